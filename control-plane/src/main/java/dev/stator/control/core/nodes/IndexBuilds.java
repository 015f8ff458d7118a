package dev.stator.control.core.nodes;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.VectorIndex;
import dev.stator.proto.cluster.IndexBuild;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.NodeClient.Backfill;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tracks index backfill progress as reported by the partitions. Kept in the leader's memory, so
 * estimates restart on failover. Thread-safe.
 */
public final class IndexBuilds {
  private final LongSupplier nanoTime;
  private final Map<Integer, Known> byIndex = new HashMap<>();
  private final Map<Long, IndexBuild> byVectorIndex = new HashMap<>();

  /**
   * @param answers each partition's latest reply
   */
  private record Known(
      long sinceNanos, long itemsThen, Map<Long, Backfill> answers, IndexBuild latest) {}

  public IndexBuilds(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * @param answers the partitions' replies, in partition order
   */
  public synchronized void update(
      TableRecord table,
      IndexSchema index,
      List<PartitionRecord> partitions,
      List<Backfill> answers) {
    var known = byIndex.get(index.id());
    var last = known == null ? Map.<Long, Backfill>of() : known.answers();
    var current = new HashMap<Long, Backfill>();
    for (int i = 0; i < answers.size(); i++) {
      var answer = answers.get(i);
      long id = partitions.get(i).partitionId();
      current.put(id, answer.said() ? answer : last.getOrDefault(id, answer));
    }
    long done = current.values().stream().mapToLong(Backfill::itemsDone).sum();
    long about = current.values().stream().mapToLong(Backfill::itemsAbout).sum();
    long now = nanoTime.getAsLong();
    // The sum can decrease when a partition splits or replies for the first time.
    long since = known == null || done < known.itemsThen() ? now : known.sinceNanos();
    long then = known == null || done < known.itemsThen() ? done : known.itemsThen();
    var latest =
        new IndexBuild(
            table.account(),
            table.region(),
            table.name(),
            index.name(),
            done,
            about,
            millisLeft(now - since, done - then, about - done),
            waitsFor(partitions, answers));
    byIndex.put(index.id(), new Known(since, then, current, latest));
  }

  private static long millisLeft(long nanos, long done, long left) {
    return done <= 0
        ? IndexBuild.UNKNOWN
        : (long) ((double) TimeUnit.NANOSECONDS.toMillis(nanos) * left / done);
  }

  private static String waitsFor(List<PartitionRecord> partitions, List<Backfill> answers) {
    for (int i = 0; i < answers.size(); i++) {
      var why =
          switch (answers.get(i).order()) {
            case OrderResult.Done(), OrderResult.Working _ -> "";
            case OrderResult.Refused(var reason) -> reason;
            case OrderResult.Impossible(var reason) -> reason;
            case OrderResult.Unreachable(var reason) -> reason;
            case OrderResult.NotLeader _ -> "it has no leader";
          };
      if (!why.isEmpty()) {
        return "partition " + partitions.get(i).partitionId() + ": " + why;
      }
    }
    return "";
  }

  public synchronized void remove(IndexSchema index) {
    byIndex.remove(index.id());
  }

  /** Replicas report only the items that they have indexed, so there is no estimate. */
  public synchronized void update(
      TableRecord table, VectorIndex index, long items, String waitsFor) {
    byVectorIndex.put(index.id(), vectorBuild(table, index, items, waitsFor));
  }

  private static IndexBuild vectorBuild(
      TableRecord table, VectorIndex index, long items, String waitsFor) {
    return new IndexBuild(
        table.account(),
        table.region(),
        table.name(),
        index.name(),
        items,
        0,
        IndexBuild.UNKNOWN,
        waitsFor);
  }

  /** Forgets the progress of all other vector indexes. */
  public synchronized void retainVectorIndexes(Set<Long> ids) {
    byVectorIndex.keySet().retainAll(ids);
  }

  /** Returns the index builds that are still running, according to the map's tables. */
  public synchronized List<IndexBuild> of(Iterable<TableRecord> tables) {
    var builds = new ArrayList<IndexBuild>();
    for (var table : tables) {
      for (var index : table.schema().globalIndexes()) {
        var known = byIndex.get(index.id());
        if (index.backfilling() && known != null) {
          builds.add(known.latest());
        }
      }
      for (var index : table.schema().vectorIndexes()) {
        if (index.backfilling() && table.status() != TableRecord.Status.DELETING) {
          builds.add(byVectorIndex.getOrDefault(index.id(), vectorBuild(table, index, 0, "")));
        }
      }
    }
    return builds;
  }
}
