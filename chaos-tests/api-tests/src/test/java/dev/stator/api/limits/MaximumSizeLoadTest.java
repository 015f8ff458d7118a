package dev.stator.api.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.RawClient;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.testing.Await;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Many clients send every item operation at its maximum size to one router with a small heap. */
@Soak
@Isolated("its load needs all cores")
@ProductionJvm
class MaximumSizeLoadTest {
  private static final int CLIENTS = Tier.choose(48, 256);
  private static final int REPORT_SECONDS = 10;

  @TempDir Path directory;
  private final Map<String, LongAdder> succeeded = new ConcurrentSkipListMap<>();
  private final LongAdder throttled = new LongAdder();
  private final Set<String> failures = ConcurrentHashMap.newKeySet();
  private volatile boolean stop;

  @Test
  void noProcessDiesAndEveryOperationMakesProgress() throws Exception {
    run(Tier.choose(0, 120), _ -> {});
    assertEquals(Set.of(), failures);
  }

  @Test
  void theClusterSurvivesTheRestartOfANodeUnderThatLoad() throws Exception {
    run(
        40,
        cluster -> {
          var node = cluster.processes(ServerRole.STORAGE_NODE).getFirst();
          node.kill();
          node.start();
          awaitMetrics(node);
        });
    failures.removeIf(failure -> failure.contains(": 50")); // a failover may exceed the deadline
    assertEquals(Set.of(), failures);
  }

  private void run(int seconds, Consumer<ThrowawayCluster> fault) throws Exception {
    try (var cluster =
        ThrowawayCluster.start(new ClusterSpec(1, 3, 1, directory).withSplitNewTables(4))) {
      var endpoint = URI.create("http://" + cluster.endpoints().getFirst());
      var requests = new MaximumSizeRequests(new RawClient(endpoint));
      var large = requests.prepare();
      try (var clients = Executors.newCachedThreadPool()) {
        try {
          for (int i = 0; i < CLIENTS; i++) {
            var request = large.get(i % large.size());
            clients.execute(() -> repeat(request, endpoint, true));
          }
          requests
              .small()
              .forEach(request -> clients.execute(() -> repeat(request, endpoint, false)));
          int operations = large.size() + requests.small().size();
          awaitProgress(cluster, operations);
          fault.accept(cluster);
          for (int passed = 0; passed < seconds; passed += REPORT_SECONDS) {
            TimeUnit.SECONDS.sleep(REPORT_SECONDS); // the duration of the load
            report(cluster);
          }
          succeeded.clear();
          awaitProgress(cluster, operations);
        } finally {
          stop = true;
        }
      }
      for (var process : cluster.processes()) {
        Await.until(process.name() + " releases its memory", () -> requestBytes(process) == 0);
      }
    }
  }

  private void repeat(LargeRequest request, URI endpoint, boolean mayBeThrottled) {
    while (!stop) {
      String result;
      try {
        result = request.send(endpoint);
      } catch (IOException e) {
        result = e.toString();
      }
      if (result.equals("ok")) {
        succeeded.computeIfAbsent(request.name(), _ -> new LongAdder()).increment();
        continue;
      }
      if (mayBeThrottled && result.contains("ThrottlingException")) {
        throttled.increment();
      } else {
        failures.add(request.name() + ": " + result);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200)); // backoff, as in an SDK
    }
  }

  private void awaitProgress(ThrowawayCluster cluster, int operations) {
    Await.until(
        "every operation succeeds",
        () -> {
          cluster.processes().forEach(MaximumSizeLoadTest::assertAlive);
          return succeeded.size() == operations;
        });
  }

  private static void awaitMetrics(ServerProcess process) {
    Await.until(
        process.name() + " serves its metrics",
        () -> {
          try {
            return residentBytes(process) > 0;
          } catch (ConnectException e) {
            return false;
          }
        });
  }

  private static void assertAlive(ServerProcess process) {
    assertTrue(process.isAlive(), () -> process.name() + " died: " + process.logTail(20));
  }

  private void report(ThrowawayCluster cluster) throws IOException {
    var line = new StringBuilder("resident MB:");
    for (var process : cluster.processes()) {
      line.append(" " + process.name() + "=" + (residentBytes(process) >> 20));
    }
    System.out.println(
        line + "; throttled " + throttled + "; succeeded " + succeeded + "; failures " + failures);
  }

  private static long residentBytes(ServerProcess process) throws IOException {
    assertAlive(process);
    return sum(process, "process_resident_memory_bytes");
  }

  private static long requestBytes(ServerProcess process) throws IOException {
    return sum(process, "stator_memory_used_bytes\\{use=\"(?:requests|storage_calls)\",?}");
  }

  private static long sum(ServerProcess process, String series) throws IOException {
    try (var in =
        URI.create("http://127.0.0.1:" + process.metricsPort() + "/metrics").toURL().openStream()) {
      return Pattern.compile("(?m)^" + series + " (\\S+)$")
          .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
          .results()
          .mapToLong(match -> (long) Double.parseDouble(match.group(1)))
          .sum();
    }
  }
}
