package dev.stator.control.data.repair;

import dev.stator.archive.load.IndexScan;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.recovery.IndexRepair;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.TableSchema;
import dev.stator.rpc.node.DataTaskClient;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over the global indexes of a repair. A new leader starts it again.
 *
 * <p>The partitions' leaders first compute bucket digests of the index's rows, and of the rows that
 * the items imply. They then send the rows of the differing buckets to the items' partitions, which
 * queue the corrections. Concurrent writes make more buckets differ, which only costs time. They
 * cannot hide a wrong row, because a write that makes the two sides equal also corrects that row.
 */
final class IndexRepairRun {
  private static final Logger LOG = LoggerFactory.getLogger(IndexRepairRun.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final JobContext context;
  private final DataServices services;
  private final IndexRepair repair;
  private final AtomicLong rows = new AtomicLong();
  private final AtomicInteger done = new AtomicInteger();
  private int total;

  private record Target(LoadTarget table, TableSchema schema, IndexSchema index) {
    String name() {
      return table.name() + "/" + index.name();
    }
  }

  IndexRepairRun(JobContext context, IndexRepair repair) {
    this.context = context;
    this.services = context.services();
    this.repair = repair;
  }

  /** Returns the indexes that were left out because their table's key is revoked. */
  List<String> run() throws InterruptedException {
    var targets = new ArrayList<Target>();
    for (var table : services.image().tables().values()) {
      for (var index : table.schema().globalIndexes()) {
        if (repair.covers(table.schema(), index)) {
          targets.add(new Target(LoadTarget.of(table), table.schema(), index));
        }
      }
    }
    total = targets.size();
    var skipped = new ArrayList<String>();
    for (var target : targets) {
      if (!repair(target) && exists(services.image(), target)) {
        LOG.warn("The index {} is not repaired, because its key is revoked", target.name());
        skipped.add(target.name());
      }
      done.incrementAndGet();
      report("");
    }
    return skipped;
  }

  /** Returns false if the index cannot be read any more. */
  private boolean repair(Target target) throws InterruptedException {
    var differences = new ConcurrentHashMap<Integer, Long>();
    boolean compared =
        scan(target, false, Bytes.EMPTY, (bucket, sum) -> differences.merge(bucket, sum, Long::sum))
            && scan(
                target,
                true,
                Bytes.EMPTY,
                (bucket, sum) -> differences.merge(bucket, -sum, Long::sum));
    var different = new BitSet();
    differences.forEach((bucket, sum) -> different.set(bucket, sum != 0));
    if (!compared || different.isEmpty()) {
      return compared;
    }
    LOG.info("Repairing {} buckets of the index {}", different.cardinality(), target.name());
    var buckets = Bytes.wrap(different.toByteArray());
    // The scan of the items comes last, because it waits until the index has all corrections.
    return scan(target, true, buckets, (_, _) -> {}) && scan(target, false, buckets, (_, _) -> {});
  }

  /** Scans the items or the index rows, in one task for each partition and slice. */
  private boolean scan(
      Target target, boolean indexRows, Bytes buckets, BiConsumer<Integer, Long> sums)
      throws InterruptedException {
    var pieces = new ArrayList<KeyRange>();
    var slices = indexRows ? target.schema.rows(target.index) : target.schema.rows();
    for (var slice : Keyspace.ranges(slices)) {
      for (var partition : services.image().partitions().values()) {
        var piece = slice.intersection(partition.range());
        if (piece != null) {
          pieces.add(piece);
        }
      }
    }
    var complete = new AtomicBoolean(true);
    Parallel.<RuntimeException>run(
        pieces.size(),
        services.tasks().parallelism(),
        at -> {
          var result =
              runTask(
                  target,
                  new IndexScan(
                      target.table, target.index.id(), indexRows, pieces.get(at), buckets));
          if (result == null) {
            complete.set(false);
          } else {
            result.sums().forEach(sums);
            rows.addAndGet(result.rows());
            report("");
          }
        });
    return complete.get();
  }

  /** Retries until it succeeds. Returns null if the index cannot be read any more. */
  private IndexScan.@Nullable Result runTask(Target target, IndexScan scan)
      throws InterruptedException {
    var poll = Poll.of(Poll.NO_TIMEOUT, RETRY_DELAY);
    while (true) {
      var image = services.image();
      if (!exists(image, target) || isRevoked(image, target)) {
        return null;
      }
      var incomplete = incompletePartition(image, target);
      if (incomplete != null) {
        report(
            "The index "
                + target.name()
                + " waits for the recovery of partition "
                + incomplete
                + ".");
        services.map().await(later -> later.version() != image.version(), RETRY_DELAY);
        continue;
      }
      try {
        var partition = Objects.requireNonNull(image.partitionOf(scan.range().start()));
        var end = partition.end();
        if (end != null && scan.range().contains(end)) {
          return runDivided(target, scan, end);
        }
        return services
            .tasks()
            .runOnLeader(partition, IndexScan.TASK, scan, DataTaskClient.Listener.NONE);
      } catch (IOException e) {
        report("The index " + target.name() + " waits: " + TaskFailures.describe(e));
        poll.pause();
      }
    }
  }

  /** Follows a split, because other nodes refuse to read a table that waits for a copy-back. */
  private IndexScan.@Nullable Result runDivided(Target target, IndexScan scan, Bytes at)
      throws InterruptedException {
    var left = runTask(target, scan.withRange(new KeyRange(scan.range().start(), at)));
    var right = runTask(target, scan.withRange(new KeyRange(at, scan.range().end())));
    if (left == null || right == null) {
      return null;
    }
    var sums = new HashMap<>(left.sums());
    right.sums().forEach((bucket, sum) -> sums.merge(bucket, sum, Long::sum));
    return new IndexScan.Result(left.rows() + right.rows(), sums);
  }

  private static boolean exists(ClusterImage image, Target target) {
    var table = target.table.find(image);
    return table != null
        && table.status() != TableRecord.Status.DELETING
        && table.schema().globalIndex(target.index.id()) != null;
  }

  private static boolean isRevoked(ClusterImage image, Target target) {
    var keys = EncryptionState.of(image);
    var tableKeys = keys.tables().get(target.table.tableUuid());
    var wrapper = tableKeys == null ? null : keys.wrapperOf(tableKeys);
    return wrapper != null && !wrapper.accessible();
  }

  /** Returns a partition of the table or the index that does not have its rows yet, or null. */
  private static @Nullable Long incompletePartition(ClusterImage image, Target target) {
    var keys = IndexRepair.keysOf(target.schema, target.index);
    for (var recovery : PartitionRecovery.all(image.propertySet())) {
      var partition = image.partition(recovery.partitionId());
      if (!recovery.restored()
          && recovery.phase() != PartitionRecovery.Phase.INDEXING
          && partition != null
          && keys.stream().anyMatch(partition.range()::overlaps)) {
        return recovery.partitionId();
      }
    }
    return null;
  }

  private void report(String waitingFor) {
    context.progress(
        new JobProgress("indexes", done.get(), total, rows.get(), 0, "").waitingFor(waitingFor));
  }
}
