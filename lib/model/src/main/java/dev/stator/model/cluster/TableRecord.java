package dev.stator.model.cluster;

import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.Slices;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorIndex;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table as the control plane records it.
 *
 * <p>The definitions are kept encoded, and {@code TableDefinitionCodec} decodes them to a {@link
 * dev.stator.model.definition.TableDefinition} on demand. Every process holds all tables but few
 * read a definition, and the text passes unchanged through processes of other versions.
 *
 * @param account twelve digits
 * @param createdMillis creation time, milliseconds since 1970
 * @param definition the encoded definition that is in effect
 * @param revision increases with every change of the definition
 * @param nextDefinition the encoded definition that takes effect once every partition has the
 *     schema; empty when no update is in progress
 * @param partitions how many dedicated partitions the table gets before it is ACTIVE; 1 if it
 *     shares partitions with other tables
 * @param settling IDs of the global indexes whose creation or deletion is in its last step while
 *     the table is UPDATING. An index that is in the schema is backfilled and becomes active. The
 *     rows of an index that is not in the schema are being dropped.
 */
public record TableRecord(
    String account,
    String region,
    TableSchema schema,
    Status status,
    long createdMillis,
    String tableUuid,
    String definition,
    long revision,
    String nextDefinition,
    int partitions,
    List<Integer> settling) {

  public TableRecord {
    settling = List.copyOf(settling);
  }

  public enum Status {
    CREATING,
    UPDATING,
    ACTIVE,
    DELETING
  }

  /** Creates a new table that shares partitions with other tables. */
  public TableRecord(
      String account,
      String region,
      TableSchema schema,
      Status status,
      long createdMillis,
      String tableUuid,
      String definition) {
    this(
        account, region, schema, status, createdMillis, tableUuid, definition, 1, "", 1, List.of());
  }

  public String name() {
    return schema.name();
  }

  /** Creates a table with no settling indexes. */
  public TableRecord(
      String account,
      String region,
      TableSchema schema,
      Status status,
      long createdMillis,
      String tableUuid,
      String definition,
      long revision,
      String nextDefinition,
      int partitions) {
    this(
        account,
        region,
        schema,
        status,
        createdMillis,
        tableUuid,
        definition,
        revision,
        nextDefinition,
        partitions,
        List.of());
  }

  /** The slices of the indexes that are being deleted. */
  public List<Slices> leaving() {
    return settling.stream()
        .filter(id -> schema.globalIndex(id) == null)
        .map(id -> new Slices(id, Slices.INDEX_ROWS, schema.slices()))
        .toList();
  }

  /** The slices of the table and its global indexes, including those that are being deleted. */
  public List<Slices> allRows() {
    return Stream.concat(schema.allRows().stream(), leaving().stream()).toList();
  }

  /** Whether an index of the schema may still lack items. */
  public boolean builds(IndexSchema index) {
    return index.backfilling() || settling.contains(index.id());
  }

  /** Returns the names of the global and vector indexes that may still lack items. */
  public Set<String> backfillingIndexNames() {
    return Stream.concat(
            schema.globalIndexes().stream().filter(this::builds).map(IndexSchema::name),
            schema.vectorIndexes().stream().filter(VectorIndex::backfilling).map(VectorIndex::name))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the table without its definition and indexes, which can be large. What remains
   * identifies the table, its keys and its stream.
   */
  public TableRecord summary() {
    var withoutIndexes =
        new TableSchema(
            schema.tableId(),
            schema.version(),
            schema.name(),
            schema.partitionKey(),
            schema.sortKey(),
            schema.slices(),
            schema.derived().with(List.of()).withVectorIndexes(List.of()));
    return new TableRecord(
        account,
        region,
        withoutIndexes,
        status,
        createdMillis,
        tableUuid,
        "",
        revision,
        "",
        partitions);
  }

  /** Returns whether this record is a {@link #summary}. */
  public boolean isSummary() {
    return definition.isEmpty();
  }

  public TableRecord withStatus(Status status) {
    return with(status, settling);
  }

  public TableRecord withSettling(List<Integer> indexIds) {
    return with(status, indexIds);
  }

  private TableRecord with(Status status, List<Integer> settling) {
    return new TableRecord(
        account,
        region,
        schema,
        status,
        createdMillis,
        tableUuid,
        definition,
        revision,
        nextDefinition,
        partitions,
        settling);
  }
}
