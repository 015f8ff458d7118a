package dev.stator.control.core.reconcile.table;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.CompleteVectorIndex;
import dev.stator.control.core.nodes.IndexBuilds;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.VectorIndex;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.retry.Backoff;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;

/**
 * Polls the replicas of a table's partitions until a backfilling vector index can be searched. Each
 * replica builds its own copy when it receives the schema. The reconciler keeps no state.
 *
 * <p>A partition is done when a majority of its replicas is complete, so that a search still finds
 * a complete one after a failure. A replica counts only if it holds the partition's whole range in
 * the map; after a split, the poll therefore waits for the map with both halves.
 */
public final class VectorIndexReconciler implements Reconciler {
  private static final Duration PAUSE_MIN = Duration.ofMillis(10);
  private static final Duration PAUSE_MAX = Duration.ofMillis(500);

  private final IndexBuilds builds;
  private final Duration stepMax;

  /**
   * @param items the most that a replica has indexed
   * @param waitsFor why the partition cannot finish, or empty
   */
  private record Progress(boolean done, long items, String waitsFor) {}

  public VectorIndexReconciler(IndexBuilds builds) {
    this(builds, Duration.ofSeconds(2));
  }

  /**
   * @param stepMax after this time, a step ends and the next one starts from the current map
   */
  public VectorIndexReconciler(IndexBuilds builds, Duration stepMax) {
    this.builds = builds;
    this.stepMax = stepMax;
  }

  @Override
  public List<Work> due(Metadata metadata) {
    var work = new ArrayList<Work>();
    var ids = new HashSet<Long>();
    for (var table : metadata.image().tables().changing()) {
      for (var index : table.schema().vectorIndexes()) {
        if (index.backfilling() && table.status() == TableRecord.Status.ACTIVE) {
          ids.add(index.id());
          work.add(
              new Work(
                  Keys.index(ClusterCodec.tableKey(table), index.name()),
                  context -> poll(context, metadata.image(), table, index)));
        }
      }
    }
    builds.retainVectorIndexes(ids);
    return work;
  }

  private boolean poll(
      ReconcileContext context, ClusterImage image, TableRecord table, VectorIndex index)
      throws InterruptedException {
    var partitions = TableReconciler.holding(image, List.of(table.schema().rows()));
    var backoff = new Backoff(PAUSE_MIN, PAUSE_MAX);
    var poll = Poll.of(stepMax, _ -> backoff.next());
    do {
      var all = Parallel.map(partitions, each -> progress(context, image, table, index, each));
      builds.update(
          table,
          index,
          all.stream().mapToLong(Progress::items).sum(),
          all.stream()
              .map(Progress::waitsFor)
              .filter(why -> !why.isEmpty())
              .findFirst()
              .orElse(""));
      if (!all.isEmpty() && all.stream().allMatch(Progress::done)) {
        context.propose(new CompleteVectorIndex(ClusterCodec.tableKey(table), index.id()));
        return true;
      }
    } while (poll.pause());
    return false;
  }

  private static Progress progress(
      ReconcileContext context,
      ClusterImage image,
      TableRecord table,
      VectorIndex index,
      PartitionRecord partition) {
    var range = new KeyRange(partition.start(), partition.end());
    var firstKey =
        Keyspace.ranges(table.schema().rows()).stream()
            .filter(range::overlaps)
            .map(slice -> Objects.requireNonNull(slice.intersection(range)).start())
            .findFirst()
            .orElseThrow();
    int majority = partition.replicas().size() / 2 + 1;
    int answers = 0;
    int complete = 0;
    long items = 0;
    for (String replica : partition.replicas()) {
      var node = image.nodes().get(replica);
      var status =
          node == null
              ? null
              : context
                  .orders()
                  .vectorStatus(
                      node,
                      partition.partitionId(),
                      table.schema().tableId(),
                      index.id(),
                      firstKey);
      if (status != null && range.equals(status.range().intersection(range))) {
        answers++;
        items = Math.max(items, status.items());
        if (status.complete() && ++complete == majority) {
          return new Progress(true, items, "");
        }
      }
    }
    String stalled =
        "partition %s: %s of %s replicas answer"
            .formatted(partition.partitionId(), answers, partition.replicas().size());
    return new Progress(false, items, answers < majority ? stalled : "");
  }
}
