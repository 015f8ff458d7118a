package dev.stator.storage.datatask;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.json.ArchiveJson;
import dev.stator.archive.store.ObjectStores;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.NotLeaderException;
import dev.stator.archive.task.StoreIdCache;
import dev.stator.archive.task.TaskFailures;
import dev.stator.archive.task.TaskType;
import dev.stator.model.Bytes;
import dev.stator.rpc.node.DataTaskClient.Outcome;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.memory.MemoryBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node's tasks on a bounded number of threads in each pool. Thread-safe. */
public final class TaskRunner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TaskRunner.class);

  /** A bulk task holds up to 24 MiB, so all of them hold at most a tenth of the heap. */
  private static final long HEAP_PER_TASK = 240L << 20;

  private static final long QUEUED_BYTES_MAX = 16 << 20;
  private static final Duration IDLE_THREAD_TIMEOUT = Duration.ofSeconds(30);

  private final Map<String, DataTaskHandler<?, ?>> handlers = new HashMap<>();
  private final ObjectStores stores;
  private final StoreIdCache storeIds;
  private final ArchiveKeys keys;
  private final BackgroundPacer pacer;
  private final Path scratch;
  private final ThreadPoolExecutor bulkPool;
  private final ThreadPoolExecutor shortPool;
  private final AtomicLong requestBytes = new AtomicLong();
  private final AtomicLong started = new AtomicLong();

  /** A task that is queued or running. Cancelling the future interrupts it. */
  public record Task(TaskContext context, Future<Outcome> outcome) {}

  /** Deletes what an earlier process left in {@code scratch}. */
  public TaskRunner(
      List<DataTaskHandler<?, ?>> handlers,
      ObjectStores stores,
      ArchiveKeys keys,
      Path scratch,
      BackgroundPacer pacer) {
    this.pacer = pacer;
    handlers.forEach(handler -> this.handlers.put(handler.type().name(), handler));
    this.stores = stores;
    this.storeIds = new StoreIdCache(stores);
    this.keys = keys;
    this.scratch = scratch;
    int threads =
        Math.clamp(
            MemoryBudget.heapBytes() / HEAP_PER_TASK,
            1,
            Runtime.getRuntime().availableProcessors());
    this.bulkPool = pool("bulk-task-", threads);
    this.shortPool = pool("short-task-", 2 * threads);
    deleteTree(scratch);
  }

  private static ThreadPoolExecutor pool(String name, int threads) {
    var pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_THREAD_TIMEOUT.toSeconds(),
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name(name, 0).daemon().factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  public Task submit(String type, byte[] request, String storeId) {
    var directory = scratch.resolve(Long.toString(started.incrementAndGet()));
    var context = new TaskContext(stores, keys, directory);
    var handler = handlers.get(type);
    if (handler == null) {
      return refused(context, "The node does not support the task " + type + ". Upgrade it.");
    }
    long queued = requestBytes.getAndAdd(request.length);
    if (queued > QUEUED_BYTES_MAX) {
      requestBytes.addAndGet(-request.length);
      return refused(context, "The node has too many tasks.");
    }
    var pool = handler.type().pool() == TaskType.Pool.BULK ? bulkPool : shortPool;
    var future =
        new FutureTask<Outcome>(() -> run(handler, request, storeId, context, directory)) {
          @Override
          protected void done() {
            requestBytes.addAndGet(-request.length);
            pool.remove(this);
          }
        };
    try {
      pool.execute(future);
    } catch (RejectedExecutionException e) {
      return refused(context, "The node is shutting down.");
    }
    return new Task(context, future);
  }

  private static Task refused(TaskContext context, String why) {
    return new Task(context, CompletableFuture.completedFuture(new Outcome.Retry(why)));
  }

  private <Q, R> Outcome run(
      DataTaskHandler<Q, R> handler,
      byte[] request,
      String storeId,
      TaskContext context,
      Path directory) {
    try {
      if (handler.type().usesStore()) {
        storeIds.require(storeId);
      }
      Q parsed = ArchiveJson.read(request, handler.type().request());
      context.paceWith(handler.startWork(parsed, pacer));
      R result = handler.run(parsed, context);
      return new Outcome.Done(Bytes.wrap(ArchiveJson.write(result)));
    } catch (NotLeaderException e) {
      return new Outcome.NotLeader(Objects.requireNonNullElse(e.leader(), ""));
    } catch (InterruptedException e) {
      return new Outcome.Retry("The task was interrupted.");
    } catch (IOException | RuntimeException | Error e) {
      var failure = TaskFailures.permanent(e);
      if (failure != null) {
        return new Outcome.Failed(failure.code(), failure.message());
      }
      if (TaskFailures.isTransient(e) || Thread.currentThread().isInterrupted()) {
        return new Outcome.Retry(TaskFailures.describe(e));
      }
      UnexpectedExceptions.check(handler.type().name(), e);
      LOG.error("The task {} failed", handler.type().name(), e);
      return new Outcome.Failed(DataJobException.INTERNAL, e.toString());
    } finally {
      deleteTree(directory);
    }
  }

  private static void deleteTree(Path directory) {
    try {
      DurableFile.delete(directory);
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("Cannot delete {}: {}", directory, e.toString());
    }
  }

  @Override
  public void close() {
    var pools = List.of(bulkPool, shortPool);
    for (var pool : pools) {
      pool.shutdownNow().forEach(queued -> ((Future<?>) queued).cancel(false));
    }
    try {
      for (var pool : pools) {
        if (!pool.awaitTermination(2, TimeUnit.SECONDS)) {
          LOG.warn("A task is still running at shutdown");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
