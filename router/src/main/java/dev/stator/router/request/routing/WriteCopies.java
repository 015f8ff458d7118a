package dev.stator.router.request.routing;

import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.routing.exchange.ExchangeFailedException;
import dev.stator.router.request.routing.exchange.ItemExchanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The copies of one write whose result the router has not seen. Belongs to the request's thread.
 *
 * <p>A partition records only writes that succeeded. So after one copy has failed its condition, a
 * delayed copy is evaluated again and can succeed. A failure is therefore final only when every
 * other copy has been answered, or its node has exited. A copy that ended without a result may be
 * in the log. It precedes the failed copy there only if it ended before that copy was sent.
 */
final class WriteCopies {
  private final List<Copy> unanswered = new ArrayList<>(0);

  /** Copies whose node has refused a connection since, and is therefore taken to have exited. */
  private final List<Copy> presumedLost = new ArrayList<>(0);

  /** A copy may be in the log. */
  private boolean outcomeUnknown;

  private record Copy(String node, CompletableFuture<StorageReply> reply) {
    boolean isAnswered() {
      return reply.state() == Future.State.SUCCESS;
    }

    boolean wasNotSent() {
      return failedWith(ExchangeFailedException::unsent);
    }

    boolean failedWith(Predicate<ExchangeFailedException> cause) {
      return reply.state() == Future.State.FAILED
          && reply.exceptionNow() instanceof ExchangeFailedException failure
          && cause.test(failure);
    }

    boolean isUnknown() {
      return isAnswered() && reply.resultNow() instanceof StorageReply.Unknown;
    }

    /** Returns null unless the partition has evaluated this copy. */
    @Nullable Outcome outcome() {
      return isAnswered()
              && reply.resultNow() instanceof StorageReply.Written(var outcome)
              && !(outcome instanceof Outcome.Expired || outcome instanceof Outcome.Moved)
          ? outcome
          : null;
    }

    boolean wasRejected() {
      return isAnswered() ? outcome() == null && !isUnknown() : wasNotSent();
    }
  }

  /** Adds a copy that failed or timed out. Its reply may still arrive. */
  void add(String node, CompletableFuture<StorageReply> reply) {
    var copy = new Copy(node, reply);
    if (copy.failedWith(ExchangeFailedException::connectionRefused)) {
      // The process that received the earlier copies has exited.
      unanswered.removeIf(Copy::wasNotSent);
      unanswered.stream()
          .filter(earlier -> earlier.node.equals(node) && earlier.reply.isCompletedExceptionally())
          .forEach(presumedLost::add);
      outcomeUnknown |= unanswered.removeAll(presumedLost);
    } else {
      unanswered.add(copy);
    }
  }

  /** A node that answers through a relay has not exited: a firewall refused the connection. */
  void restoreCopiesAtRelayedNodes(ItemExchanges exchanges) {
    if (!presumedLost.isEmpty()) {
      presumedLost.stream().filter(copy -> exchanges.isRelayed(copy.node)).forEach(unanswered::add);
    }
  }

  /** Records that a replica proposed a copy and could not learn the result. */
  void outcomeUnknown() {
    outcomeUnknown = true;
  }

  /** Whether a copy may have taken effect, or still may. */
  boolean mayHaveBeenApplied() {
    return outcomeUnknown || !unanswered.stream().allMatch(Copy::wasRejected);
  }

  /** Returns an outcome that arrived after the router had stopped waiting for it, or null. */
  @Nullable Outcome lateOutcome() {
    return unanswered.stream().map(Copy::outcome).filter(Objects::nonNull).findFirst().orElse(null);
  }

  /**
   * Returns whether a copy without a result may follow the failed one in the log. If so, forgets
   * the copies, because the next one follows them all. Call it after {@link #finalOutcome} has
   * returned a failure.
   */
  boolean beginConfirmation() {
    if (unanswered.isEmpty()
        || (!outcomeUnknown && unanswered.stream().noneMatch(Copy::isUnknown))) {
      return false;
    }
    outcomeUnknown = true;
    unanswered.clear();
    return true;
  }

  /**
   * Returns the write's final outcome, given that of its latest copy. A failure is final only if no
   * other copy can be applied after it, so this waits for their replies.
   *
   * @return null if it is unknown
   */
  @Nullable Outcome finalOutcome(Outcome latest, RequestTimeouts timeouts, long deadlineNanos) {
    if (unanswered.isEmpty() || latest instanceof Outcome.Applied) {
      return latest;
    }
    awaitReplies(timeouts, deadlineNanos);
    boolean settled = true;
    for (var copy : unanswered) {
      if (!copy.isAnswered()) {
        settled &= copy.wasNotSent();
      } else if (copy.reply.resultNow() instanceof StorageReply.Written(Outcome.Applied applied)) {
        return applied;
      }
    }
    if (!settled) {
      return null;
    }
    return latest instanceof Outcome.Expired
        ? Objects.requireNonNullElse(lateOutcome(), latest)
        : latest;
  }

  /**
   * Waits only briefly if the first node has not replied, because it has probably failed, and the
   * client's retry gets a result sooner. If it has replied, the nodes are merely slow, so this
   * waits until the deadline.
   */
  private void awaitReplies(RequestTimeouts timeouts, long deadlineNanos) {
    var replies =
        CompletableFuture.allOf(
            unanswered.stream().map(Copy::reply).toArray(CompletableFuture<?>[]::new));
    try {
      if (!timeouts.await(replies) && unanswered.getFirst().isAnswered()) {
        timeouts.awaitUntil(replies, deadlineNanos);
      }
    } catch (InterruptedException e) {
      throw RetryBackoff.interrupted();
    }
  }
}
