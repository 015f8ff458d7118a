package dev.stator.control.core.reconcile;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.text.Shareable;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the reconcilers while this member leads. On every wake-up, and once a second, it collects
 * the due work and starts each runnable item on its own thread.
 */
public final class ReconcileLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReconcileLoop.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  private final Confirmation leadership;
  private final Supplier<Metadata> metadata;
  private final List<Reconciler> reconcilers;
  private final KeyedWorkQueue queue;
  private final Scheduler scheduler;
  private final Set<Thread> workers = ConcurrentHashMap.newKeySet();
  private final BackgroundLoop loop;

  /**
   * @param metadata the applied state, which is current once the leadership is confirmed
   */
  public ReconcileLoop(
      Confirmation leadership, Supplier<Metadata> metadata, List<Reconciler> reconcilers) {
    this(Scheduler.SYSTEM, leadership, metadata, reconcilers);
  }

  public ReconcileLoop(
      Scheduler scheduler,
      Confirmation leadership,
      Supplier<Metadata> metadata,
      List<Reconciler> reconcilers) {
    this.leadership = leadership;
    this.metadata = metadata;
    this.reconcilers = List.copyOf(reconcilers);
    this.scheduler = scheduler;
    this.queue = new KeyedWorkQueue(scheduler::nanoTime);
    this.loop = BackgroundLoop.virtual(scheduler, "reconcile", this::runRound);
    loop.startAfter(TICK);
  }

  /** Asks a majority to confirm that this member is the leader. */
  public interface Confirmation {
    /** Returns the context of the term in which this member leads, or null if it does not. */
    @Nullable ReconcileContext confirm() throws InterruptedException;
  }

  /** Schedules another pass. Never blocks. */
  public void wake() {
    loop.wake();
  }

  private Duration runRound() throws InterruptedException {
    schedule();
    return queue.untilNext(TICK);
  }

  private void schedule() throws InterruptedException {
    var context = hasWork() ? leadership.confirm() : null;
    if (context == null) {
      queue.begin(List.of());
      return;
    }
    // Collect the work now: the metadata is known to be current only after the confirmation.
    queue.begin(due()).forEach(work -> scheduler.start("reconciler", () -> execute(work, context)));
  }

  private boolean hasWork() {
    var now = metadata.get();
    return reconcilers.stream().anyMatch(reconciler -> !reconciler.due(now).isEmpty());
  }

  private List<Reconciler.Work> due() {
    var now = metadata.get();
    return reconcilers.stream().flatMap(reconciler -> reconciler.due(now).stream()).toList();
  }

  private void execute(Reconciler.Work work, ReconcileContext context) {
    boolean done = false;
    workers.add(Thread.currentThread());
    try {
      done = !loop.isClosed() && work.step().run(context);
    } catch (InterruptedException e) {
      LOG.debug("{} is interrupted", work.name());
    } catch (ReconcileContext.DeposedException e) {
      LOG.info("{} stops: {}", new Shareable(work.name()), e.getMessage());
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("reconciler", e);
      LOG.error("{} failed and will be retried", new Shareable(work.name()), e);
    } finally {
      workers.remove(Thread.currentThread());
      queue.finish(work, done);
      wake();
    }
  }

  @Override
  public void close() {
    loop.close();
    workers.forEach(Thread::interrupt);
  }
}
