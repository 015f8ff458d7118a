package dev.stator.router.request.capacity;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.stator.model.Bytes;
import dev.stator.model.throughput.CapacityKey;
import dev.stator.model.throughput.CapacityShare;
import dev.stator.model.throughput.ShareBucket;
import dev.stator.model.throughput.ThrottledKey;
import dev.stator.model.throughput.ThroughputLimit;
import dev.stator.model.throughput.UsageReport;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.memory.MemoryBudget;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This router's buckets, and the thread that exchanges their usage for new shares. Thread-safe.
 *
 * <p>The thread reports all buckets once a second. It reports a bucket sooner if that is new, or is
 * running out while the leader has burst capacity left. Only then can a request wait for the
 * leader, briefly and instead of being throttled.
 */
public final class RouterShares implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RouterShares.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long IDLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);
  private static final Duration PAUSE_MIN = Duration.ofMillis(10);
  private static final int REPORTS_PER_CALL_MAX = 1_000;

  /** A bucket takes about 400 bytes: at most 3% of the heap in total. */
  private static final long HEAP_BYTES_PER_BUCKET = 12 << 10;

  private final Leader leader;
  private final LongSupplier nanoTime;
  private final Cache<CapacityKey, ShareBucket> buckets =
      Caffeine.newBuilder()
          .maximumSize(MemoryBudget.heapBytes() / HEAP_BYTES_PER_BUCKET)
          .executor(Runnable::run)
          .build();
  private final ThrottledKeySampler throttledKeys = new ThrottledKeySampler();
  private final Set<ShareBucket> urgent = ConcurrentHashMap.newKeySet();
  private final BackgroundLoop loop =
      new BackgroundLoop("capacity-reports", this::runRound).withoutRetries();

  /** Completes when the buckets that are urgent now have been reported. */
  private volatile CompletableFuture<Void> nextRound = new CompletableFuture<>();

  private volatile int routers = 1;
  private volatile boolean reachable;
  private volatile boolean calling;
  private volatile long calledNanos;
  private volatile long answeredNanos;
  private volatile BooleanSupplier enabled = () -> false;

  /** When all buckets are reported next. */
  private volatile long dueNanos;

  /** The control plane leader. */
  public interface Leader {
    /** Returns the next shares, or throws if the leader cannot be reached. */
    CapacityShare.Reply report(List<UsageReport> reports, List<ThrottledKey> throttledKeys);
  }

  /** Until {@link #start}, the buckets behave as if the control plane were unreachable. */
  public RouterShares(Leader leader, LongSupplier nanoTime) {
    this.leader = leader;
    this.nanoTime = nanoTime;
    this.answeredNanos = nanoTime.getAsLong();
  }

  /**
   * @param enabled whether the cluster's version supports reports
   */
  public void start(BooleanSupplier enabled) {
    this.enabled = enabled;
    dueNanos = nanoTime.getAsLong();
    loop.start();
  }

  ShareBucket bucket(ThroughputLimit limit) {
    var bucket = buckets.getIfPresent(limit.key());
    return bucket != null
        ? bucket
        : buckets.get(limit.key(), _ -> new ShareBucket(limit, routers, nanoTime.getAsLong()));
  }

  /** Whether a request may use a limit now. */
  boolean admits(ThroughputLimit limit) {
    var bucket = bucket(limit);
    long startNanos = nanoTime.getAsLong();
    for (long nowNanos = startNanos; ; nowNanos = nanoTime.getAsLong()) {
      var level = bucket.level(limit, nowNanos);
      if (level == ShareBucket.Level.LOW && reachable) {
        var _ = reportSoon(bucket);
      }
      if (level != ShareBucket.Level.AWAITING_SHARE) {
        return level != ShareBucket.Level.EXHAUSTED;
      }
      long waitedNanos = Math.max(nowNanos - startNanos, calling ? nowNanos - calledNanos : 0);
      if (!reachable
          || waitedNanos >= WAIT_NANOS_MAX
          || !await(reportSoon(bucket), WAIT_NANOS_MAX - waitedNanos)) {
        return false;
      }
    }
  }

  /**
   * Counts a throttled request for the next report.
   *
   * @return the units per second of the limit that it exceeded
   */
  double countThrottled(ThroughputLimit limit, @Nullable Bytes rowKey) {
    var bucket = bucket(limit);
    bucket.countThrottled();
    throttledKeys.record(limit.key(), rowKey);
    return bucket.limit();
  }

  private CompletableFuture<Void> reportSoon(ShareBucket bucket) {
    urgent.add(bucket);
    var round = nextRound;
    loop.wake();
    return round;
  }

  /** Returns false if the thread is interrupted. */
  private static boolean await(CompletableFuture<Void> round, long nanos) {
    try {
      round.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private Duration runRound() throws InterruptedException {
    var round = nextRound;
    nextRound = new CompletableFuture<>();
    var requested = List.copyOf(urgent);
    requested.forEach(urgent::remove);
    long nowNanos = nanoTime.getAsLong();
    if (nowNanos - dueNanos < 0) {
      report(requested);
    } else if (enabled.getAsBoolean()) {
      dueNanos = nowNanos + INTERVAL_NANOS;
      reportAll();
    } else {
      dueNanos = nowNanos + INTERVAL_NANOS / 10;
    }
    round.complete(null);
    Thread.sleep(PAUSE_MIN); // Not part of the delay, which a wake-up would end.
    return Duration.ofNanos(dueNanos - nanoTime.getAsLong());
  }

  /** Without buckets, an empty report still lets the leader count the routers. */
  private void reportAll() {
    var all = List.copyOf(buckets.asMap().values());
    if (all.isEmpty()
        && (!reachable || nanoTime.getAsLong() - answeredNanos >= IDLE_INTERVAL_NANOS)) {
      call(all);
    }
    report(all);
  }

  private void report(List<ShareBucket> due) {
    for (int from = 0;
        from < due.size() && (from == 0 || reachable);
        from += REPORTS_PER_CALL_MAX) {
      call(due.subList(from, Math.min(due.size(), from + REPORTS_PER_CALL_MAX)));
    }
  }

  private void call(List<ShareBucket> due) {
    long startNanos = nanoTime.getAsLong();
    calledNanos = startNanos;
    calling = true;
    try {
      var reports = due.stream().map(bucket -> bucket.report(startNanos)).toList();
      var reply = leader.report(reports, throttledKeys.drain());
      long nowNanos = nanoTime.getAsLong();
      for (int i = 0; i < due.size(); i++) {
        var bucket = due.get(i);
        if (!bucket.accept(reports.get(i), reply.shares().get(i), reply.routers(), nowNanos)) {
          buckets.asMap().remove(bucket.key(), bucket);
        }
      }
      routers = reply.routers();
      answeredNanos = nowNanos;
      reachable = true;
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("capacity-reports", e);
      if (reachable && !due.isEmpty() && !Thread.currentThread().isInterrupted()) {
        LOG.warn("Cannot report capacity usage; keeping the last shares: {}", e.toString());
      }
      reachable = false;
    } finally {
      calling = false;
    }
  }

  /** Whether the leader answered the latest report. */
  boolean isReachable() {
    return reachable;
  }

  double secondsSinceAnswer() {
    return (nanoTime.getAsLong() - answeredNanos) / 1e9;
  }

  @Override
  public void close() {
    reachable = false;
    loop.close();
  }
}
