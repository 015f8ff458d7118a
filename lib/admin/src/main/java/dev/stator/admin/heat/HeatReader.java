package dev.stator.admin.heat;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.KeyText;
import dev.stator.model.heat.TableLookup;
import dev.stator.rpc.control.HeatClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads load measurements from the control plane's leader, and resolves their tables and keys.
 * Calls block, and throw {@link AdminException}.
 */
public final class HeatReader {
  private final AdminClient admin;

  public HeatReader(AdminClient admin) {
    this.admin = admin;
  }

  /** Returns the load of the last few seconds, with the busiest partitions. */
  public HeatView overview(int partitionsMax) {
    var image = admin.image();
    var overview = admin.ask(client -> new HeatClient(client).overview(partitionsMax));
    var names = TableLookup.of(image);
    var tables = new ArrayList<TableLoad>();
    for (var total : overview.tables()) {
      var table = names.table(total.indexId() == 0 ? total.tableId() : total.indexId());
      if (table != null) {
        tables.add(
            new TableLoad(table, indexName(table, total.indexId()), total.rates(), total.bytes()));
      }
    }
    var keys = new ArrayList<NamedKey>();
    for (var key : overview.hotKeys()) {
      var table = names.table(key.indexId() == 0 ? key.tableId() : key.indexId());
      if (table != null) {
        keys.add(named(table, key));
      }
    }
    return new HeatView(image, overview.nodes(), overview.partitions(), tables, keys, names);
  }

  /**
   * Returns the 25 hottest keys of each kind, hottest first.
   *
   * @param index the name of a global index, or null for the table
   * @param period how far to look back; at most five minutes are kept
   */
  public List<NamedKey> hotKeys(TableRecord table, @Nullable String index, Duration period) {
    int indexId = index == null ? 0 : indexId(table, index);
    return admin
        .ask(client -> new HeatClient(client).hotKeys(table.schema().tableId(), indexId, period))
        .stream()
        .map(key -> named(table, key))
        .toList();
  }

  private static int indexId(TableRecord table, String name) {
    return table.schema().globalIndexes().stream()
        .filter(index -> index.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            AdminException.invalidInput(
                "Table " + table.name() + " has no global secondary index " + name + ".",
                "Check the name. Local indexes count as part of their table."))
        .id();
  }

  /** Decodes a key of a table or of one of its global indexes. */
  public static NamedKey named(TableRecord table, HotKey key) {
    return new NamedKey(
        table,
        indexName(table, key.indexId()),
        key.kind(),
        KeyText.attributes(table.schema(), key),
        key.perSecond());
  }

  private static @Nullable String indexName(TableRecord table, int indexId) {
    var index = table.schema().globalIndex(indexId);
    return index == null ? null : index.name();
  }
}
