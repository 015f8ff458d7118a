package dev.stator.control.placement.balance.policy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Runs the jobs of a {@link Simulation} with random durations and failures. It fails the test if
 * the policy plans a job that the control plane would reject or that would be unsafe.
 */
final class SimulatedJobs {
  private static final long MEASUREMENT_DELAY_MILLIS = 3_000;
  private static final long COPY_BYTES_PER_MILLI = 100_000;
  private static final int ENDED_JOBS_KEPT = 256;

  private record Running(JobRecord job, long endMillis) {}

  private final SimulatedCluster cluster;
  private final Random random;
  private final List<Running> running = new ArrayList<>();
  private final List<JobRecord> ended = new ArrayList<>();
  private long lastJobId;

  double failureRate = 0.03;

  SimulatedJobs(SimulatedCluster cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
  }

  List<JobRecord> records() {
    return Stream.concat(ended.stream(), running.stream().map(Running::job)).toList();
  }

  List<JobSpec> running() {
    return running.stream().map(each -> each.job().spec()).toList();
  }

  void submit(JobSpec spec, long nowMillis) {
    for (var other : running()) {
      assertTrue(Collections.disjoint(other.partitions(), spec.partitions()), "one job at a time");
    }
    long millis = 500L + random.nextInt(2_000);
    var accepted = spec;
    if (spec instanceof JobSpec.Move move) {
      admit(move);
      long copyMillis = cluster.byId.get(move.partitionId()).bytes / COPY_BYTES_PER_MILLI;
      millis += (long) (copyMillis * random.nextDouble(0.5, 2));
    } else if (spec instanceof JobSpec.Transfer(var id, var to)) {
      assertTrue(cluster.byId.get(id).replicas.contains(to), "a leader must be a voter");
      assertFalse(cluster.node(to).draining, "a draining node receives no leader");
    } else if (spec instanceof JobSpec.Split(var id, var at, _)) {
      cluster.byId.get(id).replicas.forEach(this::checkReplicaLimit);
      accepted = new JobSpec.Split(id, at, cluster.drawPartitionId());
    }
    running.add(
        new Running(JobRecord.of(++lastJobId, accepted, "", nowMillis), nowMillis + millis));
  }

  private void admit(JobSpec.Move move) {
    var partition = cluster.byId.get(move.partitionId());
    assertTrue(partition.replicas.contains(move.from()), "the source holds the replica");
    assertFalse(partition.replicas.contains(move.to()), "the target holds no replica");
    assertFalse(cluster.node(move.to()).draining, "a draining node receives no replica");
    assertTrue(
        cluster.zones(after(partition, move)) >= cluster.zones(partition.replicas), "AZ rule");
    checkReplicaLimit(move.to());
  }

  private void checkReplicaLimit(String nodeId) {
    assertTrue(cluster.replicas(nodeId) < cluster.node(nodeId).replicasMax, "the replica limit");
  }

  private static List<String> after(SimulatedPartition partition, JobSpec.Move move) {
    return partition.replicas.stream().map(id -> id.equals(move.from()) ? move.to() : id).toList();
  }

  /** Ends the jobs that are due. */
  void advance(long nowMillis) {
    for (var each : List.copyOf(running)) {
      if (each.endMillis() <= nowMillis) {
        running.remove(each);
        boolean done = random.nextDouble() >= failureRate && complete(each.job().spec(), nowMillis);
        var state = done ? JobRecord.State.DONE : JobRecord.State.FAILED;
        ended.add(each.job().ended(state, done ? "" : "simulated", nowMillis));
      }
    }
    ended.subList(0, Math.max(0, ended.size() - ENDED_JOBS_KEPT)).clear();
  }

  private boolean complete(JobSpec spec, long nowMillis) {
    long measuredFromMillis = nowMillis + MEASUREMENT_DELAY_MILLIS;
    switch (spec) {
      case JobSpec.Move move -> {
        return complete(move);
      }
      case JobSpec.Transfer(var id, var to) -> {
        if (!cluster.node(to).up) {
          return false;
        }
        cluster.byId.get(id).leader = to;
        cluster.byId.get(id).measuredFromMillis = measuredFromMillis;
      }
      case JobSpec.Split(var id, var at, var childId) -> {
        var parent = cluster.byId.get(id);
        long key = at == null ? (parent.start + parent.end) / 2 : at.buffer().getLong();
        var child = parent.split(key, childId);
        parent.measuredFromMillis = measuredFromMillis;
        child.measuredFromMillis = measuredFromMillis;
        cluster.put(child);
      }
      case JobSpec.Merge(var leftId, var rightId) -> {
        var right = cluster.byId.remove(rightId);
        cluster.byStart.remove(right.start);
        cluster.byId.get(leftId).merge(right);
        cluster.byId.get(leftId).measuredFromMillis = measuredFromMillis;
      }
      case JobSpec.Drain _, JobSpec.Undrain _ -> throw new AssertionError("Planned " + spec);
    }
    return true;
  }

  private boolean complete(JobSpec.Move move) {
    var partition = cluster.byId.get(move.partitionId());
    var target = cluster.node(move.to());
    if (!target.up || target.faulty || !cluster.hasMajority(partition)) {
      return false;
    }
    if (partition.leader.equals(move.from())) {
      // Like the move job, which hands over to another voter if there is one.
      partition.leader =
          cluster.upReplicas(partition).stream()
              .filter(id -> !id.equals(move.from()))
              .findFirst()
              .orElse(move.to());
    }
    partition.replicas.set(partition.replicas.indexOf(move.from()), move.to());
    return true;
  }
}
