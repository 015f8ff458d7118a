package dev.stator.control.core.metadata.apply;

import dev.stator.control.core.metadata.MetadataCommand.CompleteVectorIndex;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.cluster.TableRecord.Status;
import dev.stator.model.load.TableLoad;
import dev.stator.model.table.Derived;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.json.JsonText;
import dev.stator.proto.json.JsonTree;
import java.util.List;
import java.util.Objects;

/**
 * The life cycle of vector indexes.
 *
 * <pre>
 * ACTIVE --UpdateTable--> UPDATING        the schema has the index, backfilling
 *        --ActivateTable--> ACTIVE        every replica builds it
 *        --CompleteVectorIndex--> ACTIVE  it can be searched
 * </pre>
 *
 * The indexes of a restored or imported table are backfilling too when it becomes ACTIVE, but do
 * not prevent its deletion. Partitions do not receive the flag, so completion needs no new schema
 * version.
 */
final class VectorIndexRules {
  private VectorIndexRules() {}

  /** Keeps the ID and state of existing indexes, and marks a new index as backfilling. */
  static Derived withState(TableSchema before, Derived requested) {
    return requested.mapVectorIndexes(index ->
        Objects.requireNonNullElse(before.vectorIndex(index.name()), index.withBackfilling(true)));
  }

  static void recordLoaded(MetadataDraft draft, TableRecord table) {
    var indexes = table.schema().vectorIndexes();
    if (!indexes.isEmpty()) {
      draft.setProperty(
          loadedKey(table),
          JsonText.object(out -> {
            out.writeArrayFieldStart("ids");
            for (var index : indexes) {
              out.writeString("" + index.id());
            }
            out.writeEndArray();
          }));
    }
  }

  /** Whether an index that UpdateTable has added is backfilling. */
  static boolean backfillsAddedIndex(MetadataDraft draft, TableRecord table) {
    String json = draft.properties().values().get(loadedKey(table));
    List<String> loaded = json == null ? List.of() : JsonTree.read(json).texts("ids");
    return table.schema().vectorIndexes().stream()
        .anyMatch(index -> index.backfilling() && !loaded.contains("" + index.id()));
  }

  private static String loadedKey(TableRecord table) {
    return ClusterProperties.tableKey(table, TableLoad.VECTOR_INDEXES);
  }

  /** A command that arrives during an update has no effect. The reconciler repeats it. */
  static MetadataResult complete(MetadataDraft draft, CompleteVectorIndex command) {
    var table = draft.table(command.tableKey());
    if (table != null && table.status() == Status.ACTIVE) {
      var schema = table.schema();
      var derived =
          schema
              .derived()
              .mapVectorIndexes(
                  index -> index.id() == command.indexId() ? index.withBackfilling(false) : index);
      if (!derived.equals(schema.derived())) {
        draft.put(TableUpdateRules.withSchema(table, schema.with(derived)));
      }
    }
    return new MetadataResult.Done();
  }
}
