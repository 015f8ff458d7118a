package dev.stator.replication.ratis.leader;

import dev.stator.replication.transport.Lane;
import dev.stator.replication.transport.LaneScheduler;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the ordinary appends to one follower over the peer's {@link Lane}, while the appender's
 * thread sleeps. The thread that logs an entry also sends it, and the lane's reader handles the
 * reply. Thread-safe.
 *
 * <p>The lane is used only after a request of the appender's thread has succeeded. Anything unusual
 * returns the follower to that thread: a rejection, a failure, a large request, a full lane. At
 * most one request is in flight on both paths together ({@link #tryAcquire}).
 */
public final class LaneSender {
  private static final Logger LOG = LoggerFactory.getLogger(LaneSender.class);

  /** The value of {@link Follower#dueInNanos} when there is nothing to send. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The appender's view of its follower. */
  public interface Follower {
    /** Whether the follower needs nothing but new entries and the commit index. */
    boolean isSteady();

    /** Returns how long there is nothing to send, unless the log or the commit index advances. */
    long dueInNanos();

    /** Builds the next request, or returns null if only the appender's thread can send it. */
    @Nullable Request nextRequest() throws IOException;

    void wakeThread();
  }

  /**
   * One request. Exactly one of {@link #replied}, {@link #failed} and {@link #unsent} is called.
   */
  public interface Request {
    int kind();

    byte[] encode();

    /** See {@link Lane.Callback#meanwhile}. */
    void meanwhile();

    /** Returns whether the follower accepted the request. */
    boolean replied(byte[] reply);

    /** Commits the accepted entries. May block, so it runs after the request has ended. */
    void commit();

    void failed(IOException cause);

    void unsent();
  }

  private final Follower follower;
  private final Supplier<@Nullable Lane> lanes;
  private final LaneScheduler scheduler;
  private final AtomicBoolean inFlight = new AtomicBoolean();
  private volatile boolean enabled;
  private boolean timerSet;
  private long timerNanos;

  public LaneSender(Follower follower, Supplier<@Nullable Lane> lanes, LaneScheduler scheduler) {
    this.follower = follower;
    this.lanes = lanes;
    this.scheduler = scheduler;
  }

  /** Takes the right to send a request. Returns false if one is in flight. */
  public boolean tryAcquire() {
    return inFlight.compareAndSet(false, true);
  }

  /** Ends a request. The caller must then check whether there is more to send. */
  public void release(boolean succeeded) {
    enabled = succeeded;
    inFlight.set(false);
  }

  /** Sends what is due, on the lane or by waking the appender's thread. */
  public void advance() {
    if (!tryAdvance()) {
      follower.wakeThread();
    }
  }

  /**
   * Sends what is due, or sets a timer for it. Returns false if the appender's thread must do that
   * instead.
   */
  public boolean tryAdvance() {
    try {
      var lane = lanes.get();
      if (lane == null || !enabled || !follower.isSteady()) {
        return false;
      }
      if (inFlight.get()) {
        return true;
      }
      long dueInNanos = follower.dueInNanos();
      if (dueInNanos <= 0) {
        return !tryAcquire() || send(lane);
      }
      if (dueInNanos != NEVER) {
        setTimer(dueInNanos);
      }
      return true;
    } catch (IOException | RuntimeException e) {
      LOG.debug("{}: cannot use the lane", follower, e); // the thread reports a lasting failure
      return false;
    }
  }

  private boolean send(Lane lane) throws IOException {
    Request request = null;
    boolean sent = false;
    try {
      // Checked again, because another request may have begun and failed meanwhile.
      request = enabled ? follower.nextRequest() : null;
      sent = request != null && lane.call(request.kind(), request.encode(), new Reply(request));
      return sent;
    } finally {
      if (!sent) {
        if (request != null) {
          request.unsent();
        }
        release(false);
      }
    }
  }

  private synchronized void setTimer(long delayNanos) {
    long dueNanos = System.nanoTime() + delayNanos;
    if (!timerSet || dueNanos - timerNanos < -LaneScheduler.TICK_NANOS) {
      timerSet = true;
      timerNanos = dueNanos;
      scheduler.atTickAfter(delayNanos, () -> timerFired(dueNanos));
    }
  }

  private void timerFired(long dueNanos) {
    synchronized (this) {
      if (dueNanos != timerNanos) {
        return; // an earlier timer has replaced this one
      }
      timerSet = false;
    }
    advance();
  }

  private final class Reply implements Lane.Callback {
    private final Request request;

    Reply(Request request) {
      this.request = request;
    }

    @Override
    public void replied(byte[] reply) {
      boolean succeeded = false;
      try {
        succeeded = request.replied(reply);
      } finally {
        release(succeeded);
        advance();
      }
      if (succeeded) {
        request.commit();
      }
    }

    @Override
    public void failed(IOException cause) {
      try {
        request.failed(cause);
      } finally {
        release(false);
        follower.wakeThread();
      }
    }

    @Override
    public void meanwhile() {
      request.meanwhile();
    }
  }
}
