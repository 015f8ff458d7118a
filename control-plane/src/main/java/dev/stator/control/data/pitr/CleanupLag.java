package dev.stator.control.data.pitr;

import dev.stator.runtime.health.Finding;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Records since when each archive has had a cleanup that is due and not complete. It is kept in the
 * leader's memory, so the times reset on failover. Thread-safe.
 */
final class CleanupLag {
  private static final Duration WARNING = Duration.ofHours(1);

  private final LongSupplier monotonicMillis;
  private final Map<String, Due> byArchive = new ConcurrentHashMap<>();

  private record Due(String table, long sinceMillis) {}

  CleanupLag(LongSupplier monotonicMillis) {
    this.monotonicMillis = monotonicMillis;
  }

  /** Keeps the time of an earlier attempt that has failed. */
  void begin(String archiveId, String table) {
    byArchive.putIfAbsent(archiveId, new Due(table, monotonicMillis.getAsLong()));
  }

  void end(String archiveId) {
    byArchive.remove(archiveId);
  }

  void retain(Set<String> archiveIds) {
    byArchive.keySet().retainAll(archiveIds);
  }

  /** Returns the longest wait, or 0. */
  long millis() {
    long now = monotonicMillis.getAsLong();
    return byArchive.values().stream().mapToLong(due -> now - due.sinceMillis()).max().orElse(0);
  }

  List<Finding> findings() {
    long now = monotonicMillis.getAsLong();
    var tables =
        byArchive.values().stream()
            .filter(due -> now - due.sinceMillis() > WARNING.toMillis())
            .map(due -> "table " + due.table())
            .distinct()
            .sorted()
            .toList();
    return tables.isEmpty()
        ? List.of()
        : List.of(
            Finding.Check.BACKUPS.warning(
                tables,
                "The cleanup of expired point-in-time recovery data is over an hour behind, so the object store keeps that data.",
                "Check that the leader may delete objects in the store, and how fast the store answers. The leader's log names any error."));
  }
}
