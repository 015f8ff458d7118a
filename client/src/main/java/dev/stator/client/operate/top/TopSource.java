package dev.stator.client.operate.top;

import dev.stator.admin.AdminClient;
import dev.stator.admin.advisor.ThrottledTable;
import dev.stator.admin.heat.HeatReader;
import dev.stator.admin.heat.NamedKey;
import dev.stator.model.cluster.TableRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads snapshots from the control plane. */
final class TopSource implements Supplier<TopSnapshot> {
  /** Sorting and filtering apply to this many of the busiest partitions. */
  private static final int PARTITIONS_MAX = 1_000;

  private static final Duration KEY_PERIOD = Duration.ofSeconds(10);

  private final AdminClient admin;
  private final HeatReader reader;
  private final @Nullable Integer tableId;

  /**
   * @param tableId null for all tables
   */
  TopSource(AdminClient admin, @Nullable Integer tableId) {
    this.admin = admin;
    this.reader = new HeatReader(admin);
    this.tableId = tableId;
  }

  /**
   * @throws AdminException if the control plane has no leader
   */
  @Override
  public TopSnapshot get() {
    var view = reader.overview(PARTITIONS_MAX);
    var keys = tableId == null ? view.hotKeys() : keysOf(view.names().table(tableId));
    return TopSnapshot.of(
        Instant.now(),
        view,
        keys,
        ThrottledTable.read(admin, view.names()),
        view.partitions().size() < PARTITIONS_MAX,
        tableId);
  }

  /** The overview has only the hottest keys of the cluster, which may all be in other tables. */
  private List<NamedKey> keysOf(@Nullable TableRecord table) {
    if (table == null) {
      return List.of();
    }
    var keys = new ArrayList<>(reader.hotKeys(table, null, KEY_PERIOD));
    table
        .schema()
        .globalIndexes()
        .forEach(index -> keys.addAll(reader.hotKeys(table, index.name(), KEY_PERIOD)));
    return List.copyOf(keys);
  }
}
