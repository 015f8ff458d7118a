package dev.stator.storage.serving;

import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.node.CallContext;
import dev.stator.runtime.admission.AdmissionQueue;
import dev.stator.runtime.admission.Cost;
import dev.stator.runtime.admission.Priority;
import dev.stator.runtime.admission.Refusal;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Platform threads for reads that must not run on an event loop. A read in RocksDB would occupy a
 * virtual thread's carrier. Reads wait in an {@link AdmissionQueue}, and their caller counts their
 * memory. Thread-safe.
 *
 * <p>A read's cost is unknown until it has run, so it is charged the recent duration of its
 * tenant's reads of the same kind.
 */
public final class ReadPool implements AutoCloseable {
  /** Converts a duration to a {@link Cost}, so that a read of up to a millisecond is small. */
  private static final long NANOS_PER_COST = 32;

  private static final StorageReply OVERLOADED = new StorageReply.Overloaded();
  private static final StorageReply STALLED =
      new StorageReply.Unavailable("the node's read threads make no progress");

  /** Reads of one tenant and kind are expected to cost about the same. */
  public enum Kind {
    ITEM,
    QUERY,
    SCAN,
    BACKGROUND
  }

  /**
   * The origin of the reads of one call.
   *
   * @param tenant a table ID, or the shard of a stream
   * @param confirmedTerm lets the steps of a strongly consistent call share one confirmation
   */
  public record Source(Object tenant, Kind kind, CallContext context, AtomicLong confirmedTerm) {
    public Source(Object tenant, Kind kind, CallContext context) {
      this(tenant, kind, context, new AtomicLong());
    }
  }

  private record FlowKey(Object tenant, Kind kind) {}

  /** The reads of one tenant and kind. It exists while one of them is queued or running. */
  private static final class Flow {
    final FlowKey key;
    long cost;
    int reads;

    Flow(FlowKey key) {
      this.key = key;
      this.cost = key.kind == Kind.ITEM || key.kind == Kind.QUERY ? Cost.CALL : 16 * Cost.CALL;
    }
  }

  private final class Read extends AdmissionQueue.Entry {
    final Flow flow;
    final CallContext context;
    final Supplier<CompletableFuture<StorageReply>> work;
    final long finishedBefore = finished;
    final CompletableFuture<CompletableFuture<StorageReply>> result = new CompletableFuture<>();

    Read(Flow flow, Source source, Supplier<CompletableFuture<StorageReply>> work) {
      super(source.tenant, priorityOf(source), flow.cost);
      this.flow = flow;
      this.context = source.context;
      this.work = work;
    }

    @Override
    public boolean isAbandoned(long nowNanos) {
      return context.isAbandoned();
    }
  }

  private final Executor executor;
  private final int threads;
  private final LongSupplier nanoClock;
  private final AdmissionQueue<Read> queue = new AdmissionQueue<>(this::refuse);
  private final Map<FlowKey, Flow> flows = new HashMap<>();

  /** Replies to refused reads. Their callbacks must run without the lock. */
  private final Queue<Runnable> refusals = new ConcurrentLinkedQueue<>();

  private int workers;
  private long finished;

  ReadPool(Executor executor, int threads, LongSupplier nanoClock) {
    this.executor = executor;
    this.threads = threads;
    this.nanoClock = nanoClock;
  }

  /** Creates a pool whose threads start on demand. */
  public static ReadPool start(String name, int threads) {
    return new ReadPool(
        Executors.newFixedThreadPool(threads, Thread.ofPlatform().name(name, 0).daemon().factory()),
        threads,
        System::nanoTime);
  }

  private static Priority priorityOf(Source source) {
    if (source.context.isUrgent()) {
      return Priority.CONTROL;
    }
    return source.kind == Kind.BACKGROUND ? Priority.BACKGROUND : Priority.REQUEST;
  }

  /** Runs {@code work} on a thread of the pool, unless it waits too long or is abandoned. */
  public CompletableFuture<StorageReply> submit(
      Source source, Supplier<CompletableFuture<StorageReply>> work) {
    Read read;
    boolean needsWorker;
    synchronized (this) {
      var flow = flows.computeIfAbsent(new FlowKey(source.tenant, source.kind), Flow::new);
      flow.reads++;
      read = new Read(flow, source, work);
      queue.add(read, nanoClock.getAsLong());
      needsWorker = workers < threads;
      workers += needsWorker ? 1 : 0;
    }
    var reply = read.result.thenCompose(started -> started);
    if (needsWorker) {
      startWorker();
    }
    sendRefusals();
    return reply;
  }

  /** Returns how many reads of this tenant and kind are queued or running, for each thread. */
  synchronized int readsPerThread(Source source) {
    var flow = flows.get(new FlowKey(source.tenant, source.kind));
    return flow == null ? 0 : flow.reads / threads;
  }

  private void startWorker() {
    try {
      executor.execute(this::work);
    } catch (RejectedExecutionException e) {
      synchronized (this) {
        workers--;
        queue
            .drain()
            .forEach(read -> drop(read, new StorageReply.Unavailable("the node is closing")));
      }
    }
  }

  private void work() {
    while (true) {
      var read = next();
      sendRefusals();
      if (read == null) {
        return;
      }
      long startNanos = nanoClock.getAsLong();
      var _ = read.result.completeAsync(read.work, Runnable::run);
      finish(read.flow, nanoClock.getAsLong() - startNanos);
    }
  }

  /** Returns null if the worker must end. */
  private synchronized @Nullable Read next() {
    var read = queue.poll(nanoClock.getAsLong());
    workers -= read == null ? 1 : 0;
    return read;
  }

  private synchronized void finish(Flow flow, long nanos) {
    finished++;
    flow.cost += (nanos / NANOS_PER_COST - flow.cost) / 8;
    leave(flow);
  }

  /** A stalled disk is a fault, so the router must try other replicas instead of throttling. */
  private void refuse(Read read, Refusal refusal) {
    boolean stalled = refusal == Refusal.QUEUE_DELAY && finished == read.finishedBefore;
    drop(read, stalled ? STALLED : OVERLOADED);
  }

  private void drop(Read read, StorageReply reply) {
    leave(read.flow);
    refusals.add(() -> read.result.complete(CompletableFuture.completedFuture(reply)));
  }

  private void leave(Flow flow) {
    if (--flow.reads == 0) {
      flows.remove(flow.key);
    }
  }

  private void sendRefusals() {
    Runnable refusal;
    while ((refusal = refusals.poll()) != null) {
      refusal.run();
    }
  }

  @Override
  public void close() {
    if (executor instanceof ExecutorService service) {
      service.shutdown();
    }
  }
}
