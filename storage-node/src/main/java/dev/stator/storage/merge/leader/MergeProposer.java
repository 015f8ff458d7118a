package dev.stator.storage.merge.leader;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.replication.Proposal;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.MergeState;
import dev.stator.storage.merge.MergeState.State;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.OrderResults;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Reads a merge's replicated state, proposes its commands, and cancels or settles it. Used by one
 * thread.
 */
final class MergeProposer {
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(2);

  private final MergeOrder order;
  private final OpenReplica replica;
  private final NeighbourReplicas neighbour;
  private final String nodeId;
  private final MergeControl control;

  MergeProposer(
      MergeOrder order,
      OpenReplica replica,
      NeighbourReplicas neighbour,
      String nodeId,
      MergeControl control) {
    this.order = order;
    this.replica = replica;
    this.neighbour = neighbour;
    this.nodeId = nodeId;
    this.control = control;
  }

  /** Returns the state of this merge, or null if it has not begun. */
  @Nullable MergeState stateOrNull() throws JobAttemptException {
    var state = MergeFeature.state(replica.state().store());
    if (state != null && state.jobId() > order.jobId()) {
      throw new JobAttemptException(
          new OrderResult.Impossible("The partition has been merged again since."));
    }
    return state != null && state.jobId() == order.jobId() ? state : null;
  }

  MergeState state() throws JobAttemptException {
    var state = stateOrNull();
    if (state == null) {
      throw JobAttemptException.retry("begins");
    }
    return state;
  }

  /** Proposes a command, and ends the attempt unless it takes effect. */
  void propose(LogCommand.Body body) throws JobAttemptException, InterruptedException {
    var result = OrderResults.of(proposal(body));
    if (!(result instanceof OrderResult.Done)) {
      throw JobAttemptException.retry("could not commit a step: " + result);
    }
  }

  /** Whether a command is small enough for the log. */
  boolean fits(LogCommand.Body body) {
    return encode(body).length() <= MergeCoordinator.COMMAND_BYTES_MAX;
  }

  /**
   * Rejects a merge that has not begun. A MergeBegin may still come from an earlier attempt, a
   * re-elected leader or a delayed order, so this logs a cancellation. Before version 3, that ends
   * only a merge that begins earlier in the log.
   */
  void reject(String why) throws JobAttemptException, InterruptedException {
    boolean recordable =
        replica.state().semanticsVersion() >= LogCommand.MergeCancel.NEIGHBOUR_SINCE_VERSION;
    var cancelled =
        proposal(new LogCommand.MergeCancel(order.jobId(), why, recordable ? order.right() : null));
    if (!(cancelled instanceof Proposal.Committed<Outcome>)) {
      throw JobAttemptException.retry("could not commit a step: " + OrderResults.of(cancelled));
    }
    if (stateOrNull() == null) {
      throw new JobAttemptException(new OrderResult.Impossible(why));
    }
  }

  /** Cancels the merge. Always ends the attempt by throwing. */
  void cancel(String why) throws JobAttemptException, InterruptedException {
    propose(new LogCommand.MergeCancel(order.jobId(), why));
    throw new JobAttemptException(settle());
  }

  void cancelIfRequested() throws JobAttemptException, InterruptedException {
    if (control.cancelled()) {
      cancel("The merge was cancelled.");
    }
  }

  /** Notifies the neighbour of a committed or cancelled merge, and returns the job's result. */
  OrderResult settle() throws JobAttemptException, InterruptedException {
    var state = state();
    if (state.open()) {
      throw JobAttemptException.retry("continues");
    }
    boolean committed = state.state() == State.COMMITTED;
    if (!state.settled()) {
      notifyNeighbour(committed);
      propose(new LogCommand.MergeSettled(order.jobId()));
    }
    return committed ? new OrderResult.Done() : new OrderResult.Impossible(state.why());
  }

  /**
   * Retire may fail without harm, because the neighbour's replicas are removed soon. Unfreeze must
   * succeed.
   */
  private void notifyNeighbour(boolean committed) throws JobAttemptException, InterruptedException {
    long right = order.right().partitionId();
    var command =
        committed
            ? new LogCommand.Retire(order.jobId(), survivor())
            : new LogCommand.Unfreeze(order.jobId());
    var result =
        neighbour.order(
            node -> node.proposeCommand(FencingToken.NONE, right, encode(command)), NOTIFY_TIMEOUT);
    if (committed) {
      control.reached(Failpoint.RIGHT_RETIRED);
    } else if (!(result instanceof OrderResult.Done)) {
      throw JobAttemptException.retry("cannot unfreeze partition " + right + ": " + result);
    }
  }

  private PartitionRecord survivor() throws JobAttemptException {
    var range = replica.state().range();
    var voters = replica.state().voters();
    if (range == null || voters == null) {
      throw JobAttemptException.retry("waits for the partition's state");
    }
    return new PartitionRecord(
        order.left().partitionId(),
        range.start(),
        range.end(),
        range.rangeEpoch(),
        voters.nodeIds(),
        nodeId,
        true);
  }

  private Bytes encode(LogCommand.Body body) {
    var range = replica.state().range();
    return CommandCodec.encode(
        new LogCommand(Bytes.EMPTY, 0, range == null ? 0 : range.rangeEpoch(), body));
  }

  private Proposal<Outcome> proposal(LogCommand.Body body)
      throws JobAttemptException, InterruptedException {
    var log = replica.partition().log();
    byte[] command = encode(body).toArray();
    if (command.length > MergeCoordinator.COMMAND_BYTES_MAX) {
      // A stream record can hold two items, and so be larger than the command that caused it.
      cancel(
          "Partition " + order.right().partitionId() + " has data that is too large to be copied.");
    }
    try {
      var proposed =
          body instanceof LogCommand.MergeCommit
              ? log.proposeAlone(control.term(), command)
              : log.propose(control.term(), command);
      var proposal = replica.state().scheduler().get(proposed, PROPOSAL_TIMEOUT);
      if (proposal instanceof Proposal.NotLeader<Outcome>(var leader)) {
        throw new JobAttemptException(new OrderResult.NotLeader(leader));
      }
      return proposal;
    } catch (ExecutionException | TimeoutException e) {
      throw JobAttemptException.retry("does not know whether a step was committed");
    }
  }
}
