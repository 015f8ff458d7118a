package org.apache.ratis.server.impl;

import dev.stator.replication.ratis.internals.RatisField;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a follower's election timer from firing, by counting as a request in progress. The time of
 * the last contact stays unchanged, so votes are not affected. Thread-safe.
 */
public final class FollowerTimerHold {
  private @Nullable FollowerState held;

  /**
   * Holds or releases the timer until the next call. A new timer, which follows each vote and
   * change of role, starts released.
   *
   * @param holds receives the time since the timer was last restarted
   */
  @SuppressWarnings("ReferenceEquality")
  public synchronized void update(RaftServer.Division division, Predicate<Duration> holds) {
    var timer = ((RaftServerImpl) division).getRole().getFollowerState().orElse(null);
    var wanted =
        timer != null && holds.test(Duration.ofMillis(timer.getLastRpcTime().elapsedTimeMs()))
            ? timer
            : null;
    if (wanted != held) {
      addRequests(held, -1);
      addRequests(wanted, 1);
      held = wanted;
    }
  }

  private static void addRequests(@Nullable FollowerState timer, int count) {
    if (timer != null) {
      var requests = Objects.requireNonNull(RatisField.FOLLOWER_REQUESTS.get(timer));
      ((AtomicInteger) requests).addAndGet(count);
    }
  }
}
