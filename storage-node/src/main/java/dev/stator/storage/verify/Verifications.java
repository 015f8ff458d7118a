package dev.stator.storage.verify;

import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreClosedException;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes digests of everything that a replica holds, each at one log index, so that replicas can
 * be compared. Thread-safe.
 *
 * <p>A pass takes its RocksDB snapshot when the Verify entry is applied, and reads on the node's
 * verification threads. It goes to the back of their queue after each step, so all replicas of a
 * node advance in turn and a large one does not block the others.
 *
 * <p>Each pass pins a snapshot, so a replica runs at most two: one for an operator and one for the
 * control plane. A pass is cancelled when its requester stops polling. None of this affects apply.
 *
 * <p>A replica also runs one scrub pass, which has a negative ID. It has its own thread and a
 * limited rate, so it never delays the other two.
 */
public final class Verifications {
  static final long STEP_BYTES = 8 << 20;
  static final long SCRUB_STEP_BYTES = 1 << 20;
  static final int PASSES_MAX = 2;

  /** A pass that has not been polled for this long is cancelled. */
  static final Duration POLL_TIMEOUT = Duration.ofMinutes(1);

  /** A new pass never replaces one that was polled this recently. */
  private static final Duration RECENTLY_POLLED = Duration.ofSeconds(5);

  private static final int RESULTS_MAX = 8;

  /**
   * The digest of one replica's rows and metadata.
   *
   * @param index the log index at which the digest was taken
   * @param broken why the store could not be read, or empty
   */
  public record Verified(long index, long digest, long rows, String broken) {}

  /** A queued or running pass. The enclosing object's monitor guards the mutable fields. */
  private static final class Task {
    private final long verifyId;
    private final long index;
    private final DigestPass pass;
    private long polledNanos;
    private boolean stepping;
    private boolean cancelled;

    Task(long verifyId, long index, DigestPass pass, long polledNanos) {
      this.verifyId = verifyId;
      this.index = index;
      this.pass = pass;
      this.polledNanos = polledNanos;
    }
  }

  private final Executor executor;
  private final Consumer<Throwable> onFault;
  private final LongSupplier nanoTime;
  private final Map<Long, Verified> results = new LinkedHashMap<>();
  private final Map<Long, Task> tasks = new HashMap<>();
  private volatile Executor scrubExecutor;
  private volatile Consumer<String> onOutvoted = _ -> {};

  /** The ID of the last pass that has finished on the current store. */
  private OptionalLong latestId = OptionalLong.empty();

  private volatile LongConsumer scrubThrottle = _ -> {};

  /**
   * @param onFault called when the store is corrupt
   */
  public Verifications(Executor executor, Consumer<Throwable> onFault, LongSupplier nanoTime) {
    this.executor = executor;
    this.scrubExecutor = executor;
    this.onFault = onFault;
    this.nanoTime = nanoTime;
  }

  /**
   * Sets where scrub passes run.
   *
   * @param throttleBytes called after each step with the bytes that it read; may block
   */
  public void scrubWith(Executor executor, LongConsumer throttleBytes) {
    scrubExecutor = executor;
    scrubThrottle = throttleBytes;
  }

  /** Sets the listener of {@link #outvoted}. It runs during apply, and may throw to stop that. */
  public void onOutvoted(Consumer<String> listener) {
    onOutvoted = listener;
  }

  /** Reports a log entry which says that the replica on a node differs from a majority. */
  public void outvoted(String nodeId) {
    onOutvoted.accept(nodeId);
  }

  private static boolean isScrub(long verifyId) {
    return verifyId < 0;
  }

  /** Starts a pass, unless its ID is known or two others are being polled. Never blocks. */
  public void start(long verifyId, long index, PartitionStore store, StoredRange range) {
    start(verifyId, index, store, range, Set.of());
  }

  /** Like the method above. Of rows in the given slices, only keys and headers are compared. */
  public void start(
      long verifyId, long index, PartitionStore store, StoredRange range, Set<Integer> withoutKey) {
    Task task;
    synchronized (this) {
      if (tasks.containsKey(verifyId)
          || results.containsKey(verifyId)
          || !makeRoom(isScrub(verifyId))) {
        return;
      }
      // A pass that was never polled, as after a log replay, can be replaced at once.
      long polledNanos = nanoTime.getAsLong() - RECENTLY_POLLED.toNanos();
      task =
          new Task(
              verifyId,
              index,
              new DigestPass(store.view(withoutKey::contains), range),
              polledNanos);
      tasks.put(verifyId, task);
    }
    schedule(task);
  }

  private boolean makeRoom(boolean scrub) {
    var sameKind = tasks.values().stream().filter(task -> isScrub(task.verifyId) == scrub).toList();
    if (scrub) {
      sameKind.forEach(this::cancel);
    } else if (sameKind.size() >= PASSES_MAX) {
      sameKind.stream()
          .filter(task -> unpolledFor(task, RECENTLY_POLLED))
          .min(Comparator.comparingLong(task -> task.index))
          .ifPresent(this::cancel);
    }
    return sameKind.stream().filter(task -> !task.cancelled).count() < PASSES_MAX;
  }

  private boolean unpolledFor(Task task, Duration time) {
    return nanoTime.getAsLong() - task.polledNanos >= time.toNanos();
  }

  /** Keeps a pass alive. Returns the bytes that it has read, or -1 if it is not running. */
  public synchronized long poll(long verifyId) {
    var task = tasks.get(verifyId);
    if (task == null) {
      return -1;
    }
    task.polledNanos = nanoTime.getAsLong();
    return task.pass.readBytes();
  }

  /** Returns the result of a finished pass, or null. */
  public synchronized @Nullable Verified result(long verifyId) {
    return results.get(verifyId);
  }

  public synchronized OptionalLong latestId() {
    return latestId;
  }

  /** Records that all replicas agreed in a pass, unless a snapshot may have replaced the store. */
  public synchronized void confirm(long verifyId, CopyStatus copy) throws IOException {
    if (latestId.equals(OptionalLong.of(verifyId))) {
      copy.confirmRows();
    }
  }

  /** Cancels all passes, so that closing the store waits only for steps that are running now. */
  public synchronized void cancelAll() {
    List.copyOf(tasks.values()).forEach(this::cancel);
    latestId = OptionalLong.empty();
  }

  private synchronized void cancel(Task task) {
    if (!task.cancelled) {
      task.cancelled = true;
      tasks.remove(task.verifyId);
      if (!task.stepping) {
        task.pass.close();
      }
    }
  }

  private void schedule(Task task) {
    try {
      (isScrub(task.verifyId) ? scrubExecutor : executor).execute(() -> step(task));
    } catch (RejectedExecutionException closing) {
      cancel(task);
    }
  }

  private void step(Task task) {
    if (!beginStep(task)) {
      return;
    }
    boolean scrub = isScrub(task.verifyId);
    long readBefore = task.pass.readBytes();
    boolean more = false;
    Verified result = null;
    try {
      more = !task.pass.step(scrub ? SCRUB_STEP_BYTES : STEP_BYTES);
      result = more ? null : verified(task, "");
    } catch (StoreClosedException closing) {
      result = null;
    } catch (KeyUnavailableException missing) {
      result = verified(task, String.valueOf(missing.getMessage()));
    } catch (StoreException corruption) {
      result = verified(task, String.valueOf(corruption.getMessage()));
      onFault.accept(corruption);
    } finally {
      endStep(task, more, result);
    }
    if (scrub) {
      scrubThrottle.accept(task.pass.readBytes() - readBefore);
    }
    if (more) {
      schedule(task);
    }
  }

  private static Verified verified(Task task, String broken) {
    return new Verified(task.index, task.pass.digest(), task.pass.rows(), broken);
  }

  private synchronized boolean beginStep(Task task) {
    if (unpolledFor(task, POLL_TIMEOUT)) {
      cancel(task);
    }
    task.stepping = !task.cancelled;
    return task.stepping;
  }

  private synchronized void endStep(Task task, boolean more, @Nullable Verified result) {
    task.stepping = false;
    if (result != null && !task.cancelled) {
      latestId = OptionalLong.of(task.verifyId);
    }
    if (task.cancelled) {
      task.pass.close();
    } else if (!more) {
      cancel(task);
    }
    if (result != null) {
      results.put(task.verifyId, result);
      if (results.size() > RESULTS_MAX) {
        results.remove(results.keySet().iterator().next());
      }
    }
  }
}
