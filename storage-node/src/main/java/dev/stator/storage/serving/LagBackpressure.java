package dev.stator.storage.serving;

import dev.stator.model.Bytes;
import dev.stator.model.error.OverloadCause;
import dev.stator.proto.item.StorageReply;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.memory.MemoryAccount;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Applies backpressure to the writes of one partition while their table's global or vector indexes
 * lag. Thread-safe; never blocks.
 *
 * <p>A small lag causes no delay. Beyond that, the delay grows with the lag, so that synchronous
 * writers slow down to the rate of the indexes. Above a maximum lag, writes are rejected and their
 * senders retry them. This bounds the queue without losing a write.
 */
public final class LagBackpressure {
  public static final long LAG_THRESHOLD_MILLIS = 1_000;
  public static final long LAG_MAX_MILLIS = 10_000;
  private static final long WAIT_MILLIS_MAX = 1_000;
  private static final long COMMAND_BYTES_MIN = 8 << 10;
  private static final long BYTES_WAITING_MAX = 16L << 20;

  /**
   * How long another kind of index has just delayed the write. The sum of two delays would exceed
   * the time after which a router sends the write again.
   */
  private static final ScopedValue<Long> WAITED_MILLIS = ScopedValue.newInstance();

  private final StorageReply rejection;
  private final LongFunction<Executor> afterMillis;
  private final MemoryAccount waiting = new MemoryAccount(BYTES_WAITING_MAX);

  /**
   * @param reason the message of a rejection. If it is empty, routers retry before they throttle
   */
  public LagBackpressure(String reason) {
    this(reason, Scheduler.SYSTEM);
  }

  public LagBackpressure(String reason, Scheduler scheduler) {
    this(
        reason,
        millis ->
            task -> scheduler.schedule(Duration.ofMillis(millis), () -> scheduler.execute(task)));
  }

  public LagBackpressure(String reason, LongFunction<Executor> afterMillis) {
    this.rejection = new StorageReply.Overloaded(reason, OverloadCause.INDEX_LAG);
    this.afterMillis = afterMillis;
  }

  /** Whether writes to a table with this lag are delayed or rejected. */
  public static boolean delaysWrites(long lagMillis) {
    return lagMillis > LAG_THRESHOLD_MILLIS;
  }

  /** Whether bulk loads must pause. They do so before the lag delays the writes of other tables. */
  public static boolean rejectsLoads(long lagMillis) {
    return lagMillis > LAG_THRESHOLD_MILLIS / 4;
  }

  /** Returns the delay of a write for a lag below the maximum. */
  public static long waitMillis(long lagMillis) {
    long over =
        Math.clamp(lagMillis - LAG_THRESHOLD_MILLIS, 0, LAG_MAX_MILLIS - LAG_THRESHOLD_MILLIS);
    return over * WAIT_MILLIS_MAX / (LAG_MAX_MILLIS - LAG_THRESHOLD_MILLIS);
  }

  /**
   * Runs a write after the delay for the lag of its table, if any, or rejects it as overloaded.
   *
   * @param bulk whether the write belongs to a bulk load
   */
  public CompletableFuture<StorageReply> admit(
      long lagMillis,
      boolean bulk,
      Bytes command,
      Supplier<CompletableFuture<StorageReply>> write) {
    if (bulk && rejectsLoads(lagMillis)) {
      return CompletableFuture.completedFuture(rejection);
    }
    if (!delaysWrites(lagMillis)) {
      return write.get();
    }
    long bytes = Math.max(COMMAND_BYTES_MIN, command.length());
    if (lagMillis > LAG_MAX_MILLIS || !waiting.tryReserve(bytes)) {
      return CompletableFuture.completedFuture(rejection);
    }
    long millis = waitMillis(lagMillis);
    var later = afterMillis.apply(Math.max(0, millis - WAITED_MILLIS.orElse(0L)));
    return CompletableFuture.runAsync(() -> waiting.release(bytes), later)
        .thenCompose(_ -> ScopedValue.where(WAITED_MILLIS, millis).call(write::get));
  }
}
