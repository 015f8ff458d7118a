package dev.stator.chaos.sim;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.chaos.sim.check.ClusterHistory;
import dev.stator.chaos.sim.check.PartitionHistory;
import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.chaos.sim.model.OperationGenerator;
import dev.stator.chaos.sim.node.Leader;
import dev.stator.chaos.sim.node.SimulatedNode;
import dev.stator.model.Bytes;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.Peer;
import dev.stator.replication.Proposal;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.split.SplitFeature;
import dev.stator.storage.split.SplitStatsScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs random splits and replica moves, in place of the control plane and the nodes' coordinators.
 * Each job is retried on the current leader until it is done. A partition has one membership change
 * at a time. {@link MergeDriver} runs the merges.
 */
final class JobDriver {
  private static final long INTERVAL_NANOS = 10_000_000;
  private static final long STEP_DELAY_NANOS = 2_000_000;
  private static final int PARTITIONS_MAX = 4;
  private static final int PARTITIONS_EVER_MAX = 10;
  private static final int MERGE_ONE_IN = 3;
  private static final int MOVE_ONE_IN = 6;
  private static final int DUPLICATE_ONE_IN = 6;
  private static final int OTHER_VOTERS_ONE_IN = 12;
  static final int VOTERS = 3;

  private record Split(
      long jobId, PartitionHistory partition, long rangeEpoch, Bytes at, long childId) {}

  /** {@code leaving} is removed when the voters are the wanted ones. */
  private record Move(PartitionHistory partition, List<String> wanted, String leaving) {}

  private final SimulatedNode.World world;
  private final ClusterHistory cluster;
  private final OperationGenerator generator;
  private final Random random;
  private final MergeDriver merges;
  private final boolean merging;
  private final Map<Long, Move> moves = new TreeMap<>();
  private @Nullable Split split;
  private long jobs;
  private long childIds = 1;
  private boolean settling;
  private int moved;

  /**
   * @param merging whether to run merges too
   */
  JobDriver(SimulatedNode.World world, OperationGenerator generator, boolean merging) {
    this.world = world;
    this.merging = merging;
    this.merges = new MergeDriver(world, () -> ++jobs);
    this.cluster = world.cluster();
    this.generator = generator;
    this.random = world.simulation().random();
  }

  void begin() {
    world.simulation().later(random.nextLong(INTERVAL_NANOS), this::next);
  }

  /** Starts no more jobs. Running ones are completed. */
  void settle() {
    settling = true;
  }

  boolean idle() {
    return moves.isEmpty() && merges.idle();
  }

  int merged() {
    return merges.merged();
  }

  /** Returns the number of completed moves. */
  int moved() {
    return moved;
  }

  private void next() {
    try {
      moves.values().removeIf(move -> move.partition.survivor() != null);
      for (var move : List.copyOf(moves.values())) {
        advance(move);
      }
      repair();
      if (merging) {
        merges.advance();
      }
      if (!settling) {
        if (merging && random.nextInt(MERGE_ONE_IN) == 0) {
          merges.begin();
        } else if (random.nextInt(MOVE_ONE_IN) == 0) {
          beginMove();
        } else {
          split();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    begin();
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  // --- Splits ---

  private void split() {
    var job = split;
    if (job == null
        || job.partition.model().range().rangeEpoch() != job.rangeEpoch
        || random.nextInt(8) == 0) {
      job = newSplit();
      split = job;
    }
    var leader = job == null ? null : Leader.of(world, job.partition);
    if (job != null && leader != null) {
      prepare(job, leader);
    }
  }

  private @Nullable Split newSplit() {
    boolean many = cluster.all().size() >= PARTITIONS_EVER_MAX;
    if (many || cluster.active().size() >= PARTITIONS_MAX) {
      return null;
    }
    var partition = any(cluster.active());
    var at = generator.anySplitKey();
    long epoch = partition.model().range().rangeEpoch();
    return new Split(++jobs, partition, epoch, at, ++childIds);
  }

  private void prepare(Split job, Leader leader) {
    var state = leader.replica().state();
    var voters = state.voters();
    if (voters == null || state.reader().children().stream().anyMatch(StoredChild::open)) {
      return;
    }
    var named =
        random.nextInt(OTHER_VOTERS_ONE_IN) == 0
            ? List.copyOf(world.members().keySet()).subList(0, VOTERS)
            : voters.nodeIds();
    var counting = SplitFeature.statsScanner(state).expect(job.jobId);
    var body = new LogCommand.PrepareSplit(job.jobId, job.at);
    var command = Invocation.of(new ModelOperation.PrepareSplit(body), job.rangeEpoch);
    cluster.register(command);
    leader
        .replica()
        .log()
        .propose(ANY_TERM, command.bytes().toArray())
        .thenAccept(proposal -> {
          if (proposal instanceof Proposal.Committed<Outcome>(var _, var outcome)
              && outcome instanceof Outcome.Done) {
            leader
                .member()
                .later(
                    random.nextLong(STEP_DELAY_NANOS),
                    () -> {
                      if (counting.isDone()) {
                        cut(job, leader, named, counting.join());
                      }
                    });
          }
        });
  }

  private void cut(Split job, Leader leader, List<String> voters, SplitStatsScanner.Count count) {
    var log = leader.replica().log();
    long term = log.servingTerm();
    if (term == 0 || !leader.replica().state().reader().fence(job.at, term)) {
      return;
    }
    var body =
        new LogCommand.Split(
            job.jobId, job.at, job.childId, voters, term, count.index(), count.tables());
    var command = Invocation.of(new ModelOperation.Split(body), job.rangeEpoch);
    cluster.register(command);
    boolean duplicate = random.nextInt(DUPLICATE_ONE_IN) == 0;
    log.proposeAlone(ANY_TERM, command.bytes().toArray())
        .thenAccept(proposal -> {
          switch (proposal) {
            case Proposal.Committed<Outcome> _ -> {
              if (duplicate) {
                log.proposeAlone(ANY_TERM, command.bytes().toArray());
              }
            }
            case Proposal.NotLeader<Outcome> _, Proposal.Overloaded<Outcome> _ ->
                leader.replica().state().reader().unfence(job.at, term);
            case Proposal.Unknown<Outcome> _ -> {}
          }
        });
  }

  // --- Moves ---

  private void beginMove() throws IOException {
    var partition = any(cluster.active());
    var voters = partition.model().voters();
    if (voters == null || voters.changing() || moves.containsKey(partition.partitionId())) {
      return;
    }
    var others = new ArrayList<>(world.members().keySet());
    others.removeAll(voters.nodeIds());
    boolean wholeLog = partition.baseIndex() < 0;
    if (wholeLog && partition.model().range().rangeEpoch() > 1) {
      return; // its log starts with a range that is no longer recorded
    }
    if (wholeLog) {
      // A returning node replays the log from the start, and would vote by an old configuration.
      others.removeIf(node -> hadReplica(node, partition.partitionId()));
    }
    if (others.isEmpty()) {
      return;
    }
    var wanted = new ArrayList<>(voters.nodeIds());
    var leaving = any(wanted);
    wanted.remove(leaving);
    if (wanted.size() < VOTERS) {
      wanted.add(any(others));
    }
    var move = new Move(partition, List.copyOf(wanted), leaving);
    moves.put(partition.partitionId(), move);
    advance(move);
  }

  private boolean hadReplica(String node, long partitionId) {
    var member = world.members().get(node);
    return member != null && member.catalogEntry(partitionId) != null;
  }

  private void advance(Move move) throws IOException {
    long partitionId = move.partition.partitionId();
    var leader = Leader.of(world, move.partition);
    if (leader == null || !allJoined(move)) {
      return;
    }
    var state = leader.replica().state();
    var voters = state.voters();
    if (voters != null && voters.are(move.wanted)) {
      var leaving = world.members().get(move.leaving);
      if (leaving != null && leaving.alive()) {
        moves.remove(partitionId);
        moved++;
        leaving.remove(partitionId);
      }
    } else if (state.reader().children().stream().noneMatch(StoredChild::open)) {
      List<Peer> peers = move.wanted.stream().map(SimulatedNode::peer).toList();
      leader.replica().log().changeVoters(peers);
    }
  }

  /** Creates the missing replicas of the new voters. Returns false if one of the nodes is down. */
  private boolean allJoined(Move move) throws IOException {
    long partitionId = move.partition.partitionId();
    for (var node : move.wanted) {
      var member = world.members().get(node);
      if (member == null || !member.alive()) {
        return false;
      }
      if (member.hasNoReplica(partitionId)) {
        member.join(partitionId, move.partition.baseIndex() < 0);
      }
    }
    return true;
  }

  private void repair() throws IOException {
    restartWithStopped();
    joinWithoutBase();
  }

  /**
   * Restarts nodes with a replica that stopped after losing its vote, because the replica may still
   * be needed.
   */
  private void restartWithStopped() {
    for (var member : world.members().values()) {
      if (member.replicas().stream().anyMatch(replica -> !replica.log().status().alive())
          && member.alive()) {
        world.crash().accept(member.node());
      }
    }
  }

  /** A voter that lost its base together with the parent's replica joins without one. */
  private void joinWithoutBase() throws IOException {
    for (var partition : cluster.active()) {
      var voters = partition.model().voters();
      var leader = Leader.of(world, partition);
      if (leader == null || voters == null || partition.baseIndex() < 0) {
        continue;
      }
      for (var node : voters.nodeIds()) {
        var member = world.members().get(node);
        if (member != null
            && member.alive()
            && member.catalogEntry(partition.partitionId()) == null
            && !member.awaitsBase(partition)) {
          member.join(partition.partitionId(), false);
        }
      }
    }
  }
}
