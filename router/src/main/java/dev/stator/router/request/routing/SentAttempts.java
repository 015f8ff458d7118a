package dev.stator.router.request.routing;

import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.item.VoterTerm;
import dev.stator.router.request.routing.exchange.ReplyMeter;
import dev.stator.router.request.routing.replica.ReplicaRead;
import dev.stator.router.support.timing.Attempt;
import dev.stator.router.support.timing.RequestTimeline;
import dev.stator.rpc.node.ItemExchange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the attempts of one call, cancels them, and adds them to the request's timeline. Belongs to
 * the request's thread.
 */
final class SentAttempts {
  private final StorageClient client;
  private final ReplyMeter replies;
  private final long startNanos;
  private final long deadlineNanos;
  private @Nullable SentAttempt lastSent;

  /** Includes the attempts that could not be sent. */
  private @Nullable Attempt last;

  SentAttempts(StorageClient client, ReplyMeter replies, long startNanos, long deadlineNanos) {
    this.client = client;
    this.replies = replies;
    this.startNanos = startNanos;
    this.deadlineNanos = deadlineNanos;
  }

  boolean isEmpty() {
    return lastSent == null;
  }

  /**
   * @param urgent whether the attempt skips the node's queues
   * @param anyReplica measures the attempt, if a selector has chosen the node
   * @param voters the replicas that can confirm a read at the node
   */
  CompletableFuture<StorageReply> send(
      ItemExchange exchange,
      String node,
      StorageCall call,
      boolean urgent,
      @Nullable ReplicaRead anyReplica,
      List<String> voters) {
    // A node's refusal must arrive before the deadline, or a write's outcome would be unknown.
    long nowNanos = last == null ? startNanos : client.scheduler.nanoTime();
    long timeoutNanos = Math.max((deadlineNanos - nowNanos) / 4 * 3, client.attemptNanos());
    var attempt =
        new SentAttempt(
            client.scheduler,
            call.partitionId(),
            node,
            last,
            replies,
            exchange.isInProcess(),
            timeoutNanos,
            urgent,
            anyReplica == null && mayUseVoterTerm(call)
                ? voterTerm(call.partitionId(), node, voters)
                : null);
    attempt.follow(lastSent);
    lastSent = attempt;
    last = attempt;
    var reply =
        anyReplica == null
            ? exchange.call(call, attempt)
            : anyReplica.send(node, exchange, call, attempt);
    return reply.handle(attempt);
  }

  private static boolean mayUseVoterTerm(StorageCall call) {
    return call.readsItems()
        || call instanceof StorageCall.Shards
        || call instanceof StorageCall.Changes
        || call instanceof StorageCall.Count;
  }

  /**
   * Returns the latest term of another replica in this process. It is read anew for each attempt.
   */
  private @Nullable VoterTerm voterTerm(long partitionId, String leader, List<String> voters) {
    VoterTerm latest = null;
    for (String voter : voters) {
      var exchange = voter.equals(leader) ? null : client.exchanges.withoutConnecting(voter);
      long term = exchange == null ? 0 : exchange.voterTerm(partitionId, leader);
      if (term > (latest == null ? 0 : latest.term())) {
        latest = new VoterTerm(voter, term);
      }
    }
    return latest;
  }

  void recordUnsent(long partitionId, String node, String outcome) {
    long nowNanos = client.scheduler.nanoTime();
    last = new Attempt(partitionId, node, nowNanos, last);
    last.end(outcome, nowNanos);
  }

  void cancel() {
    if (lastSent != null) {
      lastSent.cancel();
    }
  }

  void report(RequestTimeline timeline) {
    if (last != null) {
      timeline.addCall(last);
      last = null;
    }
  }
}
