package dev.stator.chaos.sim;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.chaos.sim.check.ClusterHistory;
import dev.stator.chaos.sim.check.PartitionHistory;
import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.chaos.sim.node.Leader;
import dev.stator.chaos.sim.node.SimulatedNode;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.Proposal;
import dev.stator.storage.merge.CopyKeys;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.MergeSource;
import dev.stator.storage.merge.MergeState;
import dev.stator.storage.merge.MergeState.State;
import dev.stator.storage.merge.MergeTables;
import dev.stator.storage.merge.PartDigest;
import dev.stator.storage.merge.StoredPart;
import dev.stator.storage.store.PartitionStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs random merges, in place of the left leader's coordinator. An attempt runs step by step until
 * a step fails or its node crashes. The next step follows from the partition's state, so a new
 * leader continues the merge, while a deposed one may still be running too.
 */
final class MergeDriver {
  private static final long STEP_DELAY_NANOS = 400_000;

  /**
   * An attempt without progress for this long is assumed to have failed, and another one starts.
   */
  private static final long TIMEOUT_NANOS = 25_000_000;

  private static final int CANCEL_ONE_IN = 60;
  private static final int COMPARE_BEFORE_FREEZE_ONE_IN = 3;
  private static final int SKIP_RETIRE_ONE_IN = 4;
  private static final int PART_BYTES_MAX = 300;
  private static final int INDEXED_PART_BYTES_MAX = 1_500;
  private static final long DRAIN_NANOS_MAX = 300_000_000;
  private static final long DRAIN_POLL_NANOS = 2_000_000;
  private static final int CANCEL_UNDRAINED_ONE_IN = 3;

  private final SimulatedNode.World world;
  private final ClusterHistory cluster;
  private final Random random;
  private final LongSupplier jobIds;
  private final Map<Long, Attempt> attempts = new TreeMap<>();
  private int merged;

  MergeDriver(SimulatedNode.World world, LongSupplier jobIds) {
    this.world = world;
    this.cluster = world.cluster();
    this.random = world.simulation().random();
    this.jobIds = jobIds;
  }

  /** Returns the number of partitions that were merged and removed. */
  int merged() {
    return merged;
  }

  boolean idle() {
    return cluster.all().stream()
        .allMatch(
            each -> each.survivor() == null ? !each.model().merging().inProgress() : isGone(each));
  }

  /** Tries to start a merge of two random neighbours. */
  void begin() {
    var lefts = cluster.active();
    var left = lefts.get(random.nextInt(lefts.size()));
    var right = neighbour(left);
    var leader = Leader.of(world, left);
    if (right != null && leader != null && mayBegin(leader, left, right)) {
      long jobId = jobIds.getAsLong();
      var begin = new LogCommand.MergeBegin(jobId, right.mapRecord(), origins(right));
      propose(leader, left, begin, false, () -> {});
    }
  }

  /** The leader's state must be current, or it could miss a split and its queued changes. */
  private boolean mayBegin(Leader leader, PartitionHistory left, PartitionHistory right) {
    var state = leader.replica().state();
    return !world.indexed()
        || (left.model().range().equals(state.range())
            && !state.features().delaysMerge(state.store(), right.model().range().keys()));
  }

  private @Nullable PartitionHistory neighbour(PartitionHistory left) {
    var end = left.model().range().end();
    return cluster.active().stream()
        .filter(other -> Objects.equals(other.model().range().start(), end))
        .findFirst()
        .orElse(null);
  }

  /** Asks any replica, which may be outdated. The merge is then cancelled before its commit. */
  private List<Long> origins(PartitionHistory right) {
    for (var member : world.members().values()) {
      var replica = member.replica(right.partitionId());
      if (replica != null && replica.state().range() != null) {
        var state = replica.state();
        return CopyKeys.origins(state.features(), new MergeSource(state).facts());
      }
    }
    return List.of();
  }

  /** RocksDB's size estimate varies between runs. Apply does not use it. */
  private static LogCommand.CopiedFacts withoutSizeEstimate(LogCommand.CopiedFacts facts) {
    return new LogCommand.CopiedFacts(
        facts.clock(),
        facts.outcomes(),
        facts.counts(),
        facts.tables(),
        facts.droppedTables(),
        facts.indexSources(),
        facts.unshipped(),
        facts.shards(),
        facts.sequence(),
        0,
        facts.semanticsVersion(),
        facts.feedConsumers(),
        facts.feedShards(),
        facts.stampBounds(),
        facts.skewPeriods());
  }

  /** Continues running merges, and removes the replicas of merged partitions. */
  void advance() throws IOException {
    long now = world.simulation().nowNanos();
    for (var left : List.copyOf(cluster.active())) {
      var leader = Leader.of(world, left);
      var known = attempts.get(left.partitionId());
      boolean running =
          known != null && now - known.lastNanos <= TIMEOUT_NANOS && known.leader.equals(leader);
      if (leader != null && !running) {
        var merge = MergeFeature.state(leader.replica().state().store());
        if (merge != null && !merge.settled()) {
          var attempt = new Attempt(leader, left, merge);
          attempts.put(left.partitionId(), attempt);
          attempt.next();
        }
      }
    }
    for (var partition : List.copyOf(cluster.all())) {
      var survivor = partition.survivor();
      if (survivor != null && !survivor.model().merging().inProgress() && !isGone(partition)) {
        remove(partition);
      }
    }
  }

  private boolean isGone(PartitionHistory partition) {
    return world.members().values().stream()
        .allMatch(member -> member.isRemoved(partition.partitionId()));
  }

  private void remove(PartitionHistory partition) throws IOException {
    for (var member : List.copyOf(world.members().values())) {
      if (member.alive()) {
        member.remove(partition.partitionId());
      }
    }
    merged += isGone(partition) ? 1 : 0;
  }

  private void propose(
      Leader leader,
      PartitionHistory partition,
      LogCommand.Body step,
      boolean alone,
      Runnable then) {
    var epoch = partition.model().range().rangeEpoch();
    var command = Invocation.of(new ModelOperation.MergeStep(step), epoch);
    cluster.register(command);
    var log = leader.replica().log();
    byte[] bytes = command.bytes().toArray();
    var proposed = alone ? log.proposeAlone(ANY_TERM, bytes) : log.propose(ANY_TERM, bytes);
    proposed.thenAccept(proposal -> {
      if (proposal instanceof Proposal.Committed<Outcome>(var _, var outcome)
          && outcome instanceof Outcome.Done) {
        leader.member().later(random.nextLong(STEP_DELAY_NANOS), then);
      }
    });
  }

  /** One leader's attempt at a merge, starting from the partition's current state. */
  private final class Attempt {
    private final Leader leader;
    private final PartitionHistory left;
    private final PartitionHistory right;
    private final long jobId;
    private long n;
    private boolean frozen;
    private long lastNanos;

    Attempt(Leader leader, PartitionHistory left, MergeState merge) {
      this.leader = leader;
      this.left = left;
      this.right = cluster.get(merge.neighbour().partitionId());
      this.jobId = merge.jobId();
      this.n = merge.n();
    }

    /** Takes the next step, unless the node crashes before it does. */
    void next() {
      lastNanos = world.simulation().nowNanos();
      if (leader.member().crashesHere() || !leader.isOpen()) {
        return;
      }
      var merge = MergeFeature.state(store());
      if (merge == null || merge.jobId() != jobId) {
        return;
      }
      if (!merge.open()) {
        end(merge);
      } else if (isToBeCancelled(merge)) {
        propose(new LogCommand.MergeCancel(jobId, "no reason"), false, this::next);
      } else {
        copy(merge);
      }
    }

    private PartitionStore store() {
      return leader.replica().state().store();
    }

    private void propose(LogCommand.Body step, boolean alone, Runnable then) {
      MergeDriver.this.propose(leader, left, step, alone, then);
    }

    /** A merge is cancelled at random, and when the neighbour's range has changed. */
    private boolean isToBeCancelled(MergeState merge) {
      return right.model().range().rangeEpoch() != merge.neighbour().rangeEpoch()
          || random.nextInt(CANCEL_ONE_IN) == 0;
    }

    private void copied() {
      n++;
      next();
    }

    private void copy(MergeState merge) {
      var source = source();
      if (source == null) {
        return;
      }
      var parts = List.copyOf(MergeFeature.parts(store()).values());
      var missing = parts.stream().filter(part -> !part.copied()).findFirst().orElse(null);
      boolean compare = frozen || random.nextInt(COMPARE_BEFORE_FREEZE_ONE_IN) == 0;
      var part = missing == null && compare ? different(parts, source) : missing;
      if (part != null) {
        var rows =
            source.part(
                part.start(),
                part.end(),
                world.indexed() ? INDEXED_PART_BYTES_MAX : PART_BYTES_MAX);
        propose(new LogCommand.MergeRows(jobId, n, rows), false, this::copied);
      } else if (frozen) {
        copyTheRest(merge, parts, source);
      } else if (world.indexed()) {
        drainThenFreeze(merge, world.simulation().nowNanos() + random.nextLong(DRAIN_NANOS_MAX));
      } else {
        freeze(merge);
      }
    }

    /** Pauses the neighbour's writes until its index queue is empty, but freezes it in any case. */
    private void drainThenFreeze(MergeState merge, long deadlineNanos) {
      lastNanos = world.simulation().nowNanos();
      var theirs = Leader.of(world, right);
      if (theirs == null) {
        return;
      }
      var state = theirs.replica().state();
      if (lastNanos < deadlineNanos && state.features().hasMergeBacklog(state.store())) {
        world.writesPausedUntil().put(right.partitionId(), lastNanos + 2 * DRAIN_POLL_NANOS);
        leader.member().later(DRAIN_POLL_NANOS, () -> drainThenFreeze(merge, deadlineNanos));
      } else {
        freeze(merge);
      }
    }

    private void copyTheRest(MergeState merge, List<StoredPart> parts, MergeSource source) {
      var outcomes = source.page(merge.outcomes());
      if (source.isEmpty(outcomes)) {
        commit(merge, parts, withoutSizeEstimate(source.facts()));
      } else {
        propose(new LogCommand.MergeOutcomes(jobId, n, outcomes), false, this::copied);
      }
    }

    private void commit(MergeState merge, List<StoredPart> parts, LogCommand.CopiedFacts facts) {
      var starts = parts.stream().map(StoredPart::start).collect(Collectors.toSet());
      var features = leader.replica().state().features();
      var obstacle = CopyKeys.obstacle(features, store(), merge.range().keys(), facts, starts);
      if (obstacle != null || (facts.unshipped() && random.nextInt(CANCEL_UNDRAINED_ONE_IN) == 0)) {
        propose(new LogCommand.MergeCancel(jobId, "cannot commit"), false, this::next);
      } else if (!facts.unshipped()) {
        var tables = new MergeTables(store(), facts, merge.range());
        var digest = PartDigest.over(parts);
        propose(
            new LogCommand.MergeCommit(jobId, n, digest, tables.facts(), tables.obsolete()),
            true,
            this::next);
      }
    }

    /**
     * Returns any replica of the neighbour. After the freeze, it must be one that has applied it.
     */
    private @Nullable MergeSource source() {
      var sources = new ArrayList<MergeSource>();
      for (var member : world.members().values()) {
        var replica = member.replica(right.partitionId());
        if (replica != null && replica.state().range() != null) {
          var source = new MergeSource(replica.state());
          if (!frozen || source.frozenFor() == jobId) {
            sources.add(source);
          }
        }
      }
      return sources.isEmpty() ? null : sources.get(random.nextInt(sources.size()));
    }

    private @Nullable StoredPart different(List<StoredPart> parts, MergeSource source) {
      for (var part : parts) {
        if (!part.digest().equals(source.digests(List.of(part.start()), part.end()).getFirst())) {
          return part;
        }
      }
      return null;
    }

    private void freeze(MergeState merge) {
      var theirs = Leader.of(world, right);
      if (theirs == null || theirs.member().crashesHere()) {
        return;
      }
      var held = theirs.replica().state().reader();
      if (new MergeSource(theirs.replica().state()).frozenFor() == jobId) {
        frozen();
        return;
      }
      long term = theirs.replica().log().servingTerm();
      var start = merge.neighbour().start();
      var range = held.range();
      if (term == 0
          || range == null
          || range.rangeEpoch() != merge.neighbour().rangeEpoch()
          || !held.fence(start, term)) {
        return;
      }
      var freeze = new LogCommand.Freeze(jobId, left.partitionId(), term);
      var command = Invocation.of(new ModelOperation.MergeStep(freeze), range.rangeEpoch());
      cluster.register(command);
      theirs
          .replica()
          .log()
          .proposeAlone(ANY_TERM, command.bytes().toArray())
          .thenAccept(proposal -> {
            switch (proposal) {
              case Proposal.Committed<Outcome>(var _, var outcome) -> {
                if (outcome instanceof Outcome.Done) {
                  leader.member().later(random.nextLong(STEP_DELAY_NANOS), this::frozen);
                }
              }
              case Proposal.NotLeader<Outcome> _, Proposal.Overloaded<Outcome> _ ->
                  held.unfence(start, term);
              case Proposal.Unknown<Outcome> _ -> {}
            }
          });
    }

    private void frozen() {
      frozen = true;
      next();
    }

    /**
     * Sends the result to the neighbour. After a commit, the neighbour may have no replica left.
     */
    private void end(MergeState merge) {
      boolean adopted = merge.state() == State.COMMITTED;
      var theirs = Leader.of(world, right);
      LogCommand.Body result =
          adopted ? new LogCommand.Retire(jobId, left.mapRecord()) : new LogCommand.Unfreeze(jobId);
      Runnable settle = () -> propose(new LogCommand.MergeSettled(jobId), false, () -> {});
      if (adopted && (theirs == null || random.nextInt(SKIP_RETIRE_ONE_IN) == 0)) {
        settle.run();
      } else if (theirs != null) {
        MergeDriver.this.propose(
            theirs, right, result, false, () -> leader.member().later(0, settle));
      }
    }
  }
}
