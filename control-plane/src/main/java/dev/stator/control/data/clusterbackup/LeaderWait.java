package dev.stator.control.data.clusterbackup;

import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.key.Keyspace;
import dev.stator.model.settings.BackupSettings;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Bounds how long a cluster backup waits for partitions without a leader. Thread-safe.
 *
 * <p>The timeout runs for each partition, and for all of them at once. So the backup waits only
 * once, however many tables and partitions an outage affects.
 */
final class LeaderWait {
  static final String ERROR_CODE = "PartitionUnavailable";

  private static final Duration SCAN_INTERVAL = Duration.ofMillis(200);

  /** After a longer time without a scan, a partition may have had a leader in between. */
  private static final Duration SCAN_GAP_MAX = Duration.ofMinutes(1);

  private final DataServices services;
  private Map<Long, Outage> outages = Map.of();
  private long scannedNanos = System.nanoTime() - SCAN_INTERVAL.toNanos();

  private record Outage(PartitionRecord partition, long sinceNanos) {}

  LeaderWait(DataServices services) {
    this.services = services;
  }

  /**
   * Waits until all partitions of a table have a leader.
   *
   * @param waiting receives the reason while it waits
   * @throws DataJobException with {@link #ERROR_CODE} after the timeout
   */
  void await(TableRecord table, Consumer<String> waiting) throws InterruptedException {
    var pause = Poll.of(Poll.NO_TIMEOUT, SCAN_INTERVAL);
    for (var outage = outageOf(table); outage != null; outage = outageOf(table)) {
      requireRecent(outage, outage.sinceNanos());
      waiting.accept("Partition " + outage.partition().partitionId() + " has no leader.");
      pause.pause();
    }
  }

  boolean hasLeaders(TableRecord table) {
    return outageOf(table) == null;
  }

  /**
   * Returns a listener for the progress of a table's copy, which throws like {@link #await}. A copy
   * can also wait for another table's partition, for example one that decides a transaction.
   */
  Consumer<JobProgress> guard(TableRecord table) {
    var advancedNanos = new AtomicLong(System.nanoTime());
    return progress -> {
      var own = outageOf(table);
      if (progress.waitingFor().isEmpty()) {
        advancedNanos.set(System.nanoTime());
      } else if (own != null) {
        requireRecent(own, own.sinceNanos());
      }
      for (var any : scan()) {
        long advanced = advancedNanos.get();
        requireRecent(any, any.sinceNanos() - advanced > 0 ? any.sinceNanos() : advanced);
      }
    };
  }

  private void requireRecent(Outage outage, long sinceNanos) {
    var image = services.image();
    if (System.nanoTime() - sinceNanos >= BackupSettings.LEADER_TIMEOUT.get(image).toNanos()) {
      throw new DataJobException(
          ERROR_CODE,
          "Partition %d had no leader within %s (%s). See 'stator cluster status'."
              .formatted(
                  outage.partition().partitionId(),
                  BackupSettings.LEADER_TIMEOUT.text(image),
                  BackupSettings.LEADER_TIMEOUT.name()));
    }
  }

  private @Nullable Outage outageOf(TableRecord table) {
    var ranges = Keyspace.tableRanges(table.schema());
    return scan().stream()
        .filter(outage -> ranges.stream().anyMatch(outage.partition().range()::overlaps))
        .min(Comparator.comparingLong(Outage::sinceNanos))
        .orElse(null);
  }

  private synchronized Collection<Outage> scan() {
    long now = System.nanoTime();
    if (now - scannedNanos >= SCAN_INTERVAL.toNanos()) {
      var current = new HashMap<Long, Outage>();
      for (var partition : services.image().partitions().values()) {
        long id = partition.partitionId();
        if (!services.tasks().hasLeader(id)) {
          var known = now - scannedNanos > SCAN_GAP_MAX.toNanos() ? null : outages.get(id);
          current.put(id, new Outage(partition, known == null ? now : known.sinceNanos()));
        }
      }
      outages = current;
      scannedNanos = now;
    }
    return outages.values();
  }
}
