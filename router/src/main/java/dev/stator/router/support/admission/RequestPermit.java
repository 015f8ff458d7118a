package dev.stator.router.support.admission;

import dev.stator.model.error.OverloadCause;
import dev.stator.model.error.RequestException;
import dev.stator.model.timing.Stage;
import dev.stator.router.support.timing.RequestTimeline;
import dev.stator.runtime.admission.AdmissionController;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One client request's use of the router's capacity, from before its first storage call until its
 * response is rendered. Uploads and downloads hold none, so a slow client delays no other.
 * Thread-safe.
 */
public final class RequestPermit implements AutoCloseable {
  /** Looking at the socket takes time, so a fast request does it only under overload. */
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long LONG_READ_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RouterAdmission admission;
  private final BooleanSupplier closedByClient;
  private final BooleanSupplier closeSeen;
  private final boolean checkBlocks;
  private final RequestTimeline timeline;
  private AdmissionController.@Nullable Ticket ticket;
  private long checkedNanos;
  private long firstReadNanos;
  private boolean hasRead;
  private boolean abandoned;
  private boolean closed;
  private boolean resubmitted;
  private volatile boolean retry;

  /** Creates a permit whose two checks of the client are the same. */
  public RequestPermit(
      RouterAdmission admission,
      BooleanSupplier closedByClient,
      boolean checkBlocks,
      RequestTimeline timeline) {
    this(admission, closedByClient, closedByClient, checkBlocks, timeline);
  }

  /**
   * @param closedByClient looks at the socket, and is not called after {@link #close}
   * @param closeSeen replaces it once the request has a ticket, and may notice a close slightly
   *     later
   * @param checkBlocks whether both calls wait for the client, so that only {@link #acquire} may
   *     make one
   */
  public RequestPermit(
      RouterAdmission admission,
      BooleanSupplier closedByClient,
      BooleanSupplier closeSeen,
      boolean checkBlocks,
      RequestTimeline timeline) {
    this.closeSeen = closeSeen;
    this.checkBlocks = checkBlocks;
    this.admission = admission;
    this.closedByClient = closedByClient;
    this.timeline = timeline;
    this.checkedNanos = admission.nanoClock.getAsLong();
  }

  /** Declares whether the client has sent this request before. */
  public void setRetry(boolean retry) {
    this.retry = retry;
  }

  /**
   * Waits for the request's turn. Later calls only update the cost, so a request is never refused
   * after it has had an effect.
   *
   * @throws RequestException a throttling error
   */
  public void acquire(int tableId, long cost) {
    if (resize(cost)) {
      return;
    }
    // It may have waited in the kernel or the scheduler for longer than its client.
    if (!checkBlocks && admission.mayReadLate() && checkClient(closedByClient)) {
      throw throttled();
    }
    var submitted = admission.controller.submit(tableId, cost, retry);
    boolean waits = !submitted.isDecided();
    if (waits && admission.isOverloaded()) {
      admission.markReadingLate();
    }
    long startNanos = waits ? admission.nanoClock.getAsLong() : 0;
    boolean admitted = submitted.await();
    if (waits) {
      timeline.addWait(Stage.ADMISSION, startNanos);
    }
    // Waiting for the socket with a ticket would leave cores idle, which raises the limit.
    if ((waits || isUnderLoad()) && hasClientLeft(closeSeen)) {
      submitted.abandon();
      throw throttled();
    }
    if (!admitted) {
      throw throttled();
    }
    keep(submitted);
  }

  /**
   * Waits for a second turn, so that the requests that a failover has delayed do not all reach the
   * new leader at once. The parts of a batch share that turn.
   *
   * @throws RequestException a throttling error, so the calling part must have had no effect
   */
  public void reacquire() {
    var second = resubmit();
    if (second != null && (!second.await() || isAbandoned())) {
      throw throttled();
    }
  }

  private synchronized AdmissionController.@Nullable Ticket resubmit() {
    if (ticket != null && !resubmitted && !closed) {
      resubmitted = true;
      ticket = ticket.resubmit();
    }
    return ticket;
  }

  private synchronized boolean resize(long cost) {
    if (ticket != null && ticket.isDecided()) {
      ticket.resize(cost);
    }
    return ticket != null;
  }

  private synchronized void keep(AdmissionController.Ticket admitted) {
    release(); // The console can run several plans at once.
    ticket = admitted;
  }

  /**
   * Whether the client has left. A client can also close only its output and wait for the response,
   * which looks the same. So this is false unless dropping the request would help others. Never
   * waits for the socket.
   */
  public boolean isAbandoned() {
    return !checkBlocks && isUnderLoad() && hasClientLeft(closeSeen);
  }

  /**
   * Notes the start of a read from storage, and returns whether it should be made. A request that
   * has been reading for a second stops when its client has left, even on an idle router.
   */
  public synchronized boolean beginRead() {
    long nowNanos = admission.nanoClock.getAsLong();
    if (!hasRead) {
      hasRead = true;
      firstReadNanos = nowNanos;
    }
    return checkBlocks || nowNanos - firstReadNanos < LONG_READ_NANOS || !hasClientLeft(closeSeen);
  }

  /** Whether requests wait for admission, or some were throttled recently. */
  public boolean isUnderLoad() {
    return admission.isContended() || admission.isOverloaded();
  }

  private synchronized boolean hasClientLeft(BooleanSupplier check) {
    return abandoned
        || (admission.nanoClock.getAsLong() - checkedNanos >= CHECK_INTERVAL_NANOS
            && checkClient(check));
  }

  /** Looks at the socket, and returns whether the client has left. */
  private synchronized boolean checkClient(BooleanSupplier check) {
    if (!abandoned && !closed) {
      checkedNanos = admission.nanoClock.getAsLong();
      abandoned = check.getAsBoolean();
      if (abandoned) {
        admission.abandoned.increment();
        if (ticket != null) {
          ticket.markAbandoned();
        }
      }
    }
    return abandoned;
  }

  /** Whether the request has yet to be admitted by a router that is throttling others. */
  public synchronized boolean isPendingUnderOverload() {
    return ticket == null && admission.isOverloaded();
  }

  /** Whether the router or a node has recently been too busy for a request. */
  public boolean isUnderOverload() {
    return admission.isOverloaded();
  }

  /** Returns the capacity. The request may continue. */
  public synchronized void release() {
    if (ticket != null && ticket.isDecided()) {
      ticket.suspend();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (ticket != null) {
      ticket.close();
    }
  }

  private static RequestException throttled() {
    return RequestException.overloaded(
        OverloadCause.ROUTER_BUSY,
        "The router receives more requests than it can serve. Try again later.");
  }
}
