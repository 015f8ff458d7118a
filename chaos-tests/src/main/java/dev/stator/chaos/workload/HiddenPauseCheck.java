package dev.stator.chaos.workload;

import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.schedule.ClusterProbe;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Overwrites items while a router and a storage node are paused, and then reads them through that
 * router. The workloads rarely make such a read, because their clients are waiting for the router
 * or have left it.
 */
public final class HiddenPauseCheck {
  public static final String CHECKER = "hidden-pause";

  /** Consecutive keys go to different tables, so the paused node leads some of their partitions. */
  private static final int KEYS = 16;

  private static final long OLD = 1;
  private static final long NEW = 2;

  /** A write can time out during the failover. */
  private static final int WRITE_ROUNDS_MAX = 3;

  /** Lets the reads reach the sockets of the paused router. */
  private static final Duration SEND_TIME = Duration.ofMillis(300);

  private final List<String> routers;
  private final IntFunction<DynamoStore> stores;
  private final List<String> staleKeys = new ArrayList<>();
  private int pauses;
  private int currentReads;

  /**
   * @param stores creates a client of only the router at an index
   */
  public HiddenPauseCheck(List<String> routers, IntFunction<DynamoStore> stores) {
    this.routers = routers;
    this.stores = stores;
  }

  /** See {@link ClusterProbe#readAcross}. */
  public void run(String router, ClusterProbe.Step pause, ClusterProbe.Step resume)
      throws IOException, InterruptedException {
    int number = routers.indexOf(router);
    String prefix = "paused-" + pauses++ + "-";
    try (var paused = stores.apply(number);
        var running = stores.apply((number + 1) % routers.size())) {
      // These writes also renew the leases, and show the leaders to the router.
      var written = write(paused, IntStream.range(0, KEYS).mapToObj(i -> prefix + i).toList(), OLD);
      pause.run();
      var overwritten = new ArrayList<String>();
      for (int round = 0; round < WRITE_ROUNDS_MAX; round++) {
        var rest = written.stream().filter(key -> !overwritten.contains(key)).toList();
        overwritten.addAll(write(running, rest, NEW));
      }
      var reads =
          CompletableFuture.supplyAsync(
              () -> callAll(overwritten, paused::read), Thread::startVirtualThread);
      Thread.sleep(SEND_TIME);
      resume.run();
      reads.join().forEach(this::record);
    }
  }

  private void record(String key, long value) {
    if (value == NEW) {
      currentReads++;
    } else {
      staleKeys.add(key);
    }
  }

  /** Returns the keys whose write was acknowledged. */
  private static List<String> write(DynamoStore store, List<String> keys, long value) {
    return List.copyOf(callAll(keys, key -> store.write(key, value)).keySet());
  }

  /** Makes the calls concurrently, and returns the results of those that succeed. */
  private static Map<String, Long> callAll(List<String> keys, Function<String, Answer<Long>> call) {
    var results = new LinkedHashMap<String, Long>();
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      var answers =
          keys.stream()
              .map(key -> CompletableFuture.supplyAsync(() -> call.apply(key), executor))
              .toList();
      for (int i = 0; i < keys.size(); i++) {
        if (answers.get(i).join() instanceof Answer.Known<Long>(var value)) {
          results.put(keys.get(i), value);
        }
      }
    }
    return results;
  }

  public Verdict judge() {
    return staleKeys.isEmpty()
        ? new Verdict.Pass("%d reads after %d pauses were current".formatted(currentReads, pauses))
        : new Verdict.Violation(
            "consistent reads after a hidden pause returned overwritten values of " + staleKeys);
  }
}
