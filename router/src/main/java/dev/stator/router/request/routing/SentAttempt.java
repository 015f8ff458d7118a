package dev.stator.router.request.routing;

import dev.stator.model.timing.SlowRequest;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.item.VoterTerm;
import dev.stator.router.request.routing.exchange.ReplyMeter;
import dev.stator.router.support.timing.Attempt;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.NodeTimer;
import dev.stator.runtime.concurrent.Scheduler;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One attempt's timeout and cancellation. It also charges the reply to the request, and records its
 * time and outcome.
 */
final class SentAttempt extends Attempt
    implements CallContext, BiFunction<@Nullable StorageReply, @Nullable Throwable, StorageReply> {
  private final Scheduler scheduler;
  private final ReplyMeter replies;
  private final boolean inProcess;
  private final long timeoutNanos;
  private final boolean urgent;
  private final @Nullable VoterTerm voterTerm;
  private volatile boolean cancelled;
  private volatile boolean ended;

  // Only the request uses these.
  private @Nullable Runnable onCancel;
  private @Nullable SentAttempt earlierUnanswered;

  SentAttempt(
      Scheduler scheduler,
      long partitionId,
      String node,
      @Nullable Attempt previous,
      ReplyMeter replies,
      boolean inProcess,
      long timeoutNanos,
      boolean urgent,
      @Nullable VoterTerm voterTerm) {
    super(partitionId, node, scheduler.nanoTime(), previous);
    this.scheduler = scheduler;
    this.replies = replies;
    this.inProcess = inProcess;
    this.timeoutNanos = timeoutNanos;
    this.urgent = urgent;
    this.voterTerm = voterTerm;
  }

  /** Makes {@link #cancel} include the request's earlier attempts. */
  void follow(@Nullable SentAttempt last) {
    earlierUnanswered = last != null && last.ended ? last.earlierUnanswered : last;
  }

  /** Lets the nodes drop this attempt and the earlier ones. Each still gets a reply. */
  void cancel() {
    for (var each = this; each != null; each = each.earlierUnanswered) {
      if (!each.ended && !each.cancelled) {
        each.cancelled = true;
        if (each.onCancel != null) {
          each.onCancel.run();
        }
      }
      each.onCancel = null;
    }
  }

  @Override
  public void onCancel(Runnable action) {
    onCancel = action;
  }

  @Override
  public boolean isAbandoned() {
    return cancelled || scheduler.nanoTime() - sentNanos() >= timeoutNanos;
  }

  @Override
  public boolean isUrgent() {
    return urgent;
  }

  @Override
  public @Nullable VoterTerm voterTerm() {
    return voterTerm;
  }

  @Override
  public int timeoutMillis() {
    return Math.clamp(
        (sentNanos() + timeoutNanos - scheduler.nanoTime()) / 1_000_000, 1, Integer.MAX_VALUE);
  }

  @Override
  public StorageReply apply(@Nullable StorageReply reply, @Nullable Throwable failure) {
    ended = true;
    long nowNanos = scheduler.nanoTime();
    if (reply == null) {
      end("unreachable", nowNanos);
      throw failure instanceof CompletionException wrapped
          ? wrapped
          : new CompletionException(failure);
    }
    if (inProcess) {
      accept(NodeTimer.measure(sentNanos(), nowNanos, reply));
    }
    var admitted = replies.admit(reply);
    end(RetryLoop.isAnswer(admitted) ? SlowRequest.ANSWERED : rejection(admitted), nowNanos);
    return admitted;
  }

  private static String rejection(StorageReply reply) {
    return switch (reply) {
      case StorageReply.NotLeader _ -> "not leader";
      case StorageReply.Overloaded _ -> "overloaded";
      case StorageReply.Throttled _ -> "throttled";
      case StorageReply.Unknown _ -> "outcome unknown";
      case StorageReply.Moved _, StorageReply.Written _ -> "moved";
      case StorageReply.NoPartition _ -> "no partition";
      case StorageReply.IndexIncomplete _ -> "index incomplete";
      default -> "unavailable";
    };
  }
}
