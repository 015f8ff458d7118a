package dev.stator.storage.node;

import dev.stator.model.Bytes;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.proto.node.VersionedResult;
import dev.stator.replication.Proposal;
import dev.stator.replication.VoterReplacement;
import dev.stator.rpc.node.NodeClient.Verification;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OrderResults;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.service.NodeOrders.PlannedTrim;
import dev.stator.storage.snapshot.SnapshotSender;
import dev.stator.storage.store.StoreClosedException;
import dev.stator.storage.stream.StreamTrimPlanner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Executes orders for the leader of a Raft group, each within a timeout. */
public final class LeaderAdminHandler {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

  /** A change of voters that takes longer is answered with its progress. */
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(1);

  /** The first cluster version in which every new leader keeps a joint configuration. */
  private static final int JOINT_REPLACEMENT_SINCE_VERSION = 5;

  /**
   * The last change of voters. It runs until the new voter has caught up.
   *
   * @param token the highest of all orders to change the partition's voters
   */
  private record Change(
      FencingToken token, long term, List<PeerAddress> voters, CompletableFuture<Boolean> done) {
    boolean isRunning(long termNow) {
      return term == termNow && !done.isDone();
    }
  }

  private final Replicas replicas;

  private final SnapshotSender snapshots;
  private final Map<Long, Change> changes = new ConcurrentHashMap<>();

  public LeaderAdminHandler(Replicas replicas, SnapshotSender snapshots) {
    this.replicas = replicas;

    this.snapshots = snapshots;
  }

  /**
   * A late order must not undo a later one. One process leads during a term, so the order's term
   * and the highest token in memory suffice to detect it.
   *
   * @param term 0 from an earlier release
   */
  OrderResult changeVoters(
      FencingToken token, long partitionId, long term, List<PeerAddress> voters) {
    var replica = replicas.get(partitionId);
    if (replica == null) {
      return new OrderResult.NotLeader(null);
    }
    var log = replica.partition().log();
    var status = log.status();
    if (!status.serving() || (term != 0 && term != status.term())) {
      return new OrderResult.NotLeader(status.leader());
    }
    if (replica.state().reader().children().stream().anyMatch(StoredChild::open)) {
      return new OrderResult.Refused(
          "Partition "
              + partitionId
              + " is being split: its voters can change when the new partition is running.");
    }
    var change =
        changes.compute(
            partitionId,
            (id, last) -> {
              if (last != null && token.compareTo(last.token) < 0) {
                return last;
              }
              if (last != null && last.isRunning(status.term())) {
                return new Change(token, last.term, last.voters, last.done);
              }
              var peers = voters.stream().map(Replicas::peer).toList();
              return new Change(
                  token,
                  status.term(),
                  voters,
                  log.changeVoters(status.term(), peers, replacement()));
            });
    if (!change.token.equals(token)) {
      return new OrderResult.Refused("A later change of the voters has been ordered");
    }
    if (!change.voters.equals(voters)) {
      // Two concurrent changes could produce configurations with disjoint majorities.
      return new OrderResult.Refused(
          "Another change of the voters is in progress; a leadership transfer cancels it");
    }
    var ending = change.done.handle((_, _) -> true);
    replicas.scheduler().schedule(CHANGE_TIMEOUT, () -> ending.complete(false));
    return ending.join()
        ? done(change.done, "The voters could not be changed")
        : progress(partitionId, change, status.voters());
  }

  private VoterReplacement replacement() {
    return replicas.map().clusterVersion() >= JOINT_REPLACEMENT_SINCE_VERSION
        ? VoterReplacement.JOINT
        : VoterReplacement.ADD_THEN_REMOVE;
  }

  private OrderResult progress(long partitionId, Change change, List<String> voters) {
    for (var peer : change.voters) {
      if (!voters.contains(peer.nodeId())) {
        var copied = snapshots.progress(partitionId, peer.nodeId());
        return new OrderResult.Working(
            copied == null
                ? peer.nodeId() + " catches up"
                : "copies to " + peer.nodeId() + ": " + copied);
      }
    }
    return new OrderResult.Working("changes the voters");
  }

  OrderResult transferLeadership(long partitionId, String to) {
    var replica = replicas.get(partitionId);
    if (replica == null) {
      return new OrderResult.NotLeader(null);
    }
    var log = replica.partition().log();
    var status = log.status();
    if (to.equals(status.leader())) {
      return new OrderResult.Done();
    }
    return status.serving()
        ? done(
            log.transferLeadership(status.term(), to),
            "The leadership could not be handed to " + to)
        : new OrderResult.NotLeader(status.leader());
  }

  private OrderResult done(CompletableFuture<Boolean> work, String otherwise) {
    try {
      return replicas.scheduler().get(work, REPLY_TIMEOUT)
          ? new OrderResult.Done()
          : new OrderResult.Refused(otherwise);
    } catch (ExecutionException | TimeoutException e) {
      return new OrderResult.Refused(otherwise + ": " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new OrderResult.Refused(otherwise + ": the node is closing");
    }
  }

  /** Returns the version of the outcome or, if it has none, the partition's clock after it. */
  VersionedResult propose(long partitionId, Bytes command) {
    // With a feed consumer, a backup could copy the partition while it lacks items.
    if (PartitionRecovery.isRefilling(replicas.map().propertySet(), partitionId)
        && CommandCodec.decode(command).body() instanceof FeedCommand.AddConsumer) {
      return new VersionedResult(
          new OrderResult.Refused("Partition " + partitionId + " is being refilled"), 0);
    }
    var replica = replicas.get(partitionId);
    var proposal = proposal(partitionId, currentTerm(partitionId), command);
    long version = 0;
    if (proposal instanceof Proposal.Committed<Outcome>(var _, Outcome.Applied applied)) {
      version = applied.version();
    } else if (proposal instanceof Proposal.Committed<Outcome> && replica != null) {
      version = replica.partition().state().applied().clock();
    }
    return new VersionedResult(OrderResults.of(proposal), version);
  }

  PlannedTrim planTrim(long partitionId, long expectedTerm, int tableId, long keepMillis) {
    var replica = replicas.get(partitionId);
    long term = replica == null ? 0 : replica.partition().log().servingTerm();
    if (replica == null || term == 0 || (expectedTerm != 0 && expectedTerm != term)) {
      return new PlannedTrim(notLeader(partitionId));
    }
    if (keepMillis < 0) {
      return new PlannedTrim(
          new OrderResult.Impossible("The age of the records to keep is negative"));
    }
    long nowMillis = replica.state().deletionMillis();
    if (nowMillis == 0 && keepMillis > 0) {
      return new PlannedTrim(new OrderResult.Refused("The leader does not trust its clock"));
    }
    try {
      var trim =
          new StreamTrimPlanner(replica.state().store())
              .trimTable(tableId, keepMillis == 0 ? Long.MAX_VALUE : nowMillis - keepMillis);
      // An empty command confirms that this node still leads, and so has seen all records.
      var body = Objects.requireNonNullElse(trim, new LogCommand.TrimStreams(0, List.of()));
      return new PlannedTrim(new OrderResult.Done(), CommandCodec.encode(LogCommand.of(body)));
    } catch (KeyUnavailableException e) {
      return new PlannedTrim(
          new OrderResult.Impossible(
              "The table's key is unavailable, so the age of its records is unknown. Only the whole stream can be trimmed"));
    } catch (StoreClosedException | ReplicaEmptyException e) {
      return new PlannedTrim(new OrderResult.NotLeader(null));
    }
  }

  OrderResult trimStream(long partitionId, long expectedTerm, Bytes command) {
    if (!(CommandCodec.decode(command).body() instanceof LogCommand.TrimStreams)) {
      return new OrderResult.Impossible("The command does not trim a stream");
    }
    long term = currentTerm(partitionId);
    return expectedTerm != 0 && expectedTerm != term
        ? notLeader(partitionId)
        : OrderResults.of(proposal(partitionId, term, command));
  }

  private OrderResult notLeader(long partitionId) {
    var replica = replicas.get(partitionId);
    return new OrderResult.NotLeader(
        replica == null ? null : replica.partition().log().status().leader());
  }

  Verification verify(long partitionId, long verifyId) {
    var command = CommandCodec.encode(LogCommand.of(new LogCommand.Verify(verifyId)));
    var proposal = proposal(partitionId, currentTerm(partitionId), command);
    long index =
        proposal instanceof Proposal.Committed<Outcome>(var position, var outcome)
            ? position.index()
            : -1;
    return new Verification(OrderResults.of(proposal), index);
  }

  /** Unlike the serving term, this lets an order wait for a new leader's lease. */
  private long currentTerm(long partitionId) {
    var replica = replicas.get(partitionId);
    return replica == null ? 0 : replica.partition().log().status().term();
  }

  private Proposal<Outcome> proposal(long partitionId, long term, Bytes command) {
    var replica = replicas.get(partitionId);
    if (replica == null) {
      return new Proposal.NotLeader<>(null);
    }
    try {
      return replicas
          .scheduler()
          .get(replica.partition().log().propose(term, command.toArray()), REPLY_TIMEOUT);
    } catch (ExecutionException | TimeoutException e) {
      return new Proposal.Unknown<>(null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Proposal.Unknown<>(null);
    }
  }
}
