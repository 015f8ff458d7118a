package dev.stator.runtime.diagnostics;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tests a bounded number of ports in each run, so that it can run often in a large cluster. It
 * takes the addresses in turn, and keeps those that failed. Concurrent callers share one run.
 * Thread-safe.
 */
public final class PortSampler {
  /**
   * Allows one retransmission. A port fails only after two attempts, so a lossy link rarely does.
   */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(1_400);

  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(1_800);

  private final Supplier<List<String>> addresses;
  private final int sampleSize;
  private CompletableFuture<PortFacts> latest = CompletableFuture.completedFuture(PortFacts.NONE);

  // Only the current run uses these.
  private Set<String> failed = Set.of();
  private long turn;

  public PortSampler(Supplier<List<String>> addresses) {
    this(addresses, PortFacts.CONNECTIONS_MAX);
  }

  PortSampler(Supplier<List<String>> addresses, int sampleSize) {
    this.addresses = addresses;
    this.sampleSize = sampleSize;
  }

  /** Starts a run unless one is in progress. It completes within four seconds. */
  public synchronized CompletableFuture<PortFacts> start() {
    if (latest.isDone()) {
      latest = CompletableFuture.supplyAsync(this::measure, Thread::startVirtualThread);
    }
    return latest;
  }

  private PortFacts measure() {
    try {
      var first = PortFacts.measure(nextSample(), CONNECT_TIMEOUT, ATTEMPT_TIMEOUT);
      var second =
          PortFacts.measure(first.unreachable().keySet(), CONNECT_TIMEOUT, ATTEMPT_TIMEOUT);
      failed = second.unreachable().keySet();
      return new PortFacts(
          Stream.concat(first.reachable().stream(), second.reachable().stream()).toList(),
          second.unreachable());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return PortFacts.NONE;
    }
  }

  private Set<String> nextSample() {
    var all = addresses.get();
    var sample = new HashSet<String>();
    all.stream().filter(failed::contains).limit(sampleSize / 2).forEach(sample::add);
    for (int i = 0; i < all.size() && sample.size() < sampleSize; i++) {
      sample.add(all.get(Math.floorMod(turn++, all.size())));
    }
    return sample;
  }
}
