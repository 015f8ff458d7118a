package dev.stator.runtime.admission;

import dev.stator.runtime.cpu.CpuShare;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits requests up to an {@link InFlightLimit}, and keeps the others in an {@link
 * AdmissionQueue}. Thread-safe. While nothing waits, a request takes no lock and no timer runs.
 */
public final class AdmissionController {
  /** A fixed limit that admits every request at once. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** So few waiting requests are never refused. After the time below, they exceed the limit. */
  static final int MODEST_QUEUE_MAX = 64;

  private static final long MODEST_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
  private static final CompletableFuture<Boolean> ADMITTED =
      CompletableFuture.completedFuture(true);

  private final LongSupplier nanoClock;
  private final DoubleSupplier cpuBusy;
  private final Executor timer;
  private final InFlightLimit limit;
  private final ReentrantLock lock = new ReentrantLock();
  private final AdmissionQueue<Ticket> queue =
      new AdmissionQueue<>((ticket, _) -> ticket.decision.complete(false));
  private volatile int waiting;
  private volatile long tickNanos;
  private boolean waitedSinceTick;
  private boolean timerSet;

  /**
   * @param cpuBusy from 0 to 1
   * @param timer runs a task about 50 ms later
   */
  public AdmissionController(
      int cores, LongSupplier nanoClock, DoubleSupplier cpuBusy, Executor timer) {
    this(cores, OptionalLong.empty(), nanoClock, cpuBusy, timer);
  }

  AdmissionController(
      int cores,
      OptionalLong fixedLimit,
      LongSupplier nanoClock,
      DoubleSupplier cpuBusy,
      Executor timer) {
    this.nanoClock = nanoClock;
    this.cpuBusy = cpuBusy;
    this.timer = timer;
    this.tickNanos = nanoClock.getAsLong();
    this.limit = new InFlightLimit(cores, fixedLimit, tickNanos);
  }

  /**
   * Returns a controller that measures the CPU of this process.
   *
   * @param fixedLimit the cost in flight at which requests wait; if empty, it follows the CPU use
   */
  public static AdmissionController of(CpuShare share, OptionalLong fixedLimit) {
    return new AdmissionController(
        (int) Math.ceil(share.cores()),
        fixedLimit,
        System::nanoTime,
        new CpuPressure()::busyShare,
        CompletableFuture.delayedExecutor(
            TICK_NANOS, TimeUnit.NANOSECONDS, Thread::startVirtualThread));
  }

  /** One request's claim on capacity. After the decision, one thread at a time may use it. */
  public final class Ticket extends AdmissionQueue.Entry implements AutoCloseable {
    CompletableFuture<Boolean> decision = ADMITTED;
    private InFlightLimit.@Nullable Period period;
    private long heldCost;

    private Ticket(Object tenant, long cost, boolean retry) {
      super(tenant, Priority.REQUEST, cost, retry);
    }

    public boolean isDecided() {
      return decision.isDone();
    }

    /** Waits for the decision, for a few seconds at most. If it is true, close the ticket later. */
    public boolean await() {
      return decision.join();
    }

    /** Replaces the cost in flight with a better estimate. Never waits. */
    public void resize(long newCost) {
      if (period != null) {
        period.add(newCost);
        period.subtract(heldCost);
        heldCost = newCost;
      }
    }

    /** Records that the client has left. Any thread may call it. */
    public void markAbandoned() {
      locked(() -> queue.recordLate(this, Refusal.ABANDONED, nanoClock.getAsLong()));
    }

    /** Closes a ticket whose client left during the wait. */
    public void abandon() {
      markAbandoned();
      suspend();
    }

    /** Closes this ticket without counting it as finished work. */
    public void suspend() {
      resize(0);
      close();
    }

    /** Returns a new ticket for a request that can continue after a failover. */
    public Ticket resubmit() {
      locked(limit::endStall);
      suspend();
      return submit(tenant, cost, retry);
    }

    @Override
    public void close() {
      if (period != null) {
        limit.finish(period, heldCost);
        period = null;
        if (waiting > 0) {
          locked(AdmissionController.this::dispatch);
        }
      }
    }

    private void start() {
      heldCost = cost;
      period = limit.start(tenant, cost);
    }
  }

  /** Asks for capacity. Never waits for it. */
  public Ticket submit(Object tenant, long cost) {
    return submit(tenant, cost, /* retry= */ false);
  }

  /** A {@code retry} gets a smaller share than a first attempt: see {@link FairQueue}. */
  public Ticket submit(Object tenant, long cost, boolean retry) {
    if (nanoClock.getAsLong() - tickNanos >= TICK_NANOS) {
      locked(this::tick);
    }
    var ticket = new Ticket(tenant, cost, retry);
    if ((waiting == 0 && limit.hasRoom()) || (Cost.isSmall(cost) && limit.hasReservedRoom())) {
      ticket.start();
    } else {
      ticket.decision = new CompletableFuture<>();
      locked(() -> enqueue(ticket));
    }
    return ticket;
  }

  public int waiting() {
    return waiting;
  }

  public long limitCost() {
    return limit.limit();
  }

  public long inFlightCost() {
    return limit.inFlight();
  }

  private void enqueue(Ticket ticket) {
    queue.add(ticket, nanoClock.getAsLong());
    waiting = queue.size(); // Before the limit is read, so that a concurrent close is not missed.
    dispatch();
  }

  private void tick() {
    long nowNanos = nanoClock.getAsLong();
    if (nowNanos - tickNanos >= TICK_NANOS) {
      tickNanos = nowNanos;
      limit.adjust(waitedSinceTick, queue.size(), cpuBusy, nowNanos);
      waitedSinceTick = false;
    }
    dispatch();
  }

  private void dispatch() {
    long nowNanos = nanoClock.getAsLong();
    for (var next = poll(nowNanos); next != null; next = poll(nowNanos)) {
      next.start();
      next.decision.complete(true);
    }
    queue.expire(nowNanos);
    waiting = queue.size();
    waitedSinceTick |= !queue.isEmpty();
    if (!queue.isEmpty() && !timerSet) {
      timerSet = true;
      timer.execute(() -> locked(this::onTimer));
    }
  }

  private void onTimer() {
    timerSet = false;
    tick();
  }

  private @Nullable Ticket poll(long nowNanos) {
    var overdue =
        queue.size() <= MODEST_QUEUE_MAX ? queue.olderThan(MODEST_WAIT_NANOS_MAX, nowNanos) : null;
    if (overdue != null) {
      queue.remove(overdue);
      return overdue;
    }
    if (limit.hasRoom()) {
      return queue.poll(nowNanos);
    }
    return limit.hasReservedRoom() ? queue.pollSmall(nowNanos) : null;
  }

  private void locked(Runnable action) {
    lock.lock();
    try {
      action.run();
    } finally {
      lock.unlock();
    }
  }
}
