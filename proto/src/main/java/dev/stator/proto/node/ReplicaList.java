package dev.stator.proto.node;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a node's report, indexed by partition ID. Immutable.
 *
 * <p>Most heartbeats change only counters. The next list then shares the statuses and the index,
 * and has a new array for each changed counter, so a heartbeat creates no object per replica.
 */
@SuppressWarnings("ReferenceEquality") // Lists share the arrays that did not change.
final class ReplicaList extends AbstractList<ReplicaReport> implements RandomAccess {
  static final int COUNTERS = 7;

  private final ReplicaReport[] statuses;
  private final long[] sortedIds;

  /** The position in the list for each of {@link #sortedIds}. */
  private final int[] positions;

  /** By counter and position, or empty if the counters of the statuses are current. */
  private final long[][] columns;

  private ReplicaList(
      ReplicaReport[] statuses, long[] sortedIds, int[] positions, long[][] columns) {
    this.statuses = statuses;
    this.sortedIds = sortedIds;
    this.positions = positions;
    this.columns = columns;
  }

  static ReplicaList copyOf(List<ReplicaReport> replicas) {
    if (replicas instanceof ReplicaList list) {
      return list;
    }
    var statuses = replicas.toArray(ReplicaReport[]::new);
    long[] ids = new long[statuses.length];
    Arrays.setAll(ids, i -> statuses[i].partitionId());
    Arrays.sort(ids);
    int[] positions = new int[ids.length];
    for (int i = ids.length - 1; i >= 0; i--) {
      positions[Arrays.binarySearch(ids, statuses[i].partitionId())] = i;
    }
    return new ReplicaList(statuses, ids, positions, new long[0][]);
  }

  @Override
  public int size() {
    return statuses.length;
  }

  @Override
  public ReplicaReport get(int index) {
    if (columns.length == 0) {
      return statuses[index];
    }
    long[] counters = new long[COUNTERS];
    for (int counter = 0; counter < COUNTERS; counter++) {
      counters[counter] = columns[counter][index];
    }
    return withCounters(statuses[index], counters);
  }

  /** Returns the first replica of a partition, or null. */
  @Nullable ReplicaReport find(long partitionId) {
    int found = Arrays.binarySearch(sortedIds, partitionId);
    return found < 0 ? null : get(positions[found]);
  }

  List<ReplicaReport> select(LongPredicate partitionIds) {
    return Arrays.stream(sortedIds)
        .filter(partitionIds)
        .mapToObj(id -> Objects.requireNonNull(find(id)))
        .toList();
  }

  boolean sharesStatuses(ReplicaList other) {
    return statuses == other.statuses;
  }

  Editor edit() {
    return new Editor();
  }

  private long[][] allColumns() {
    if (columns.length > 0) {
      return columns;
    }
    long[][] all = new long[COUNTERS][statuses.length];
    for (int i = 0; i < statuses.length; i++) {
      long[] counters = counters(statuses[i]);
      for (int counter = 0; counter < COUNTERS; counter++) {
        all[counter][i] = counters[counter];
      }
    }
    return all;
  }

  /** Builds the next list, once. */
  final class Editor {
    private final long[][] before = allColumns();
    private final long[][] after = before.clone();
    private final Map<Integer, ReplicaReport> replaced = new HashMap<>();

    void set(int index, int counter, long value) {
      if (after[counter] == before[counter]) {
        after[counter] = before[counter].clone();
      }
      after[counter][index] = value;
    }

    void replace(int index, ReplicaReport replica) {
      replaced.put(index, replica);
    }

    ReplicaList build() {
      var counted = new ReplicaList(statuses, sortedIds, positions, after);
      if (replaced.isEmpty()) {
        return counted;
      }
      var replicas = new ArrayList<>(counted);
      replaced.forEach(replicas::set);
      return copyOf(replicas);
    }
  }

  /** The order is part of the protocol. */
  static long[] counters(ReplicaReport replica) {
    return new long[] {
      replica.leaderContactMillis(),
      Math.max(-1, replica.progress().lagMillis()),
      replica.committedIndex(),
      replica.appliedIndex(),
      replica.commandsApplied(),
      replica.readsServed(),
      replica.indexLagMillis()
    };
  }

  static ReplicaReport withCounters(ReplicaReport replica, long[] counters) {
    var progress = replica.progress();
    return new ReplicaReport(
        replica.partitionId(),
        replica.role(),
        replica.leader(),
        replica.serving(),
        replica.term(),
        /* committedIndex= */ counters[2],
        /* appliedIndex= */ counters[3],
        replica.voters(),
        /* leaderContactMillis= */ counters[0],
        replica.alive(),
        replica.rangeEpoch(),
        replica.start(),
        replica.end(),
        /* commandsApplied= */ counters[4],
        /* readsServed= */ counters[5],
        /* indexLagMillis= */ counters[6],
        replica.fault(),
        replica.snapshot(),
        replica.semanticsVersion(),
        replica.verifyingVectors(),
        new ReplicaProgress(
            /* lagMillis= */ counters[1],
            progress.voteRestricted(),
            progress.awaitedVoters(),
            progress.unconfirmedCopy()),
        replica.cause(),
        replica.transition());
  }
}
