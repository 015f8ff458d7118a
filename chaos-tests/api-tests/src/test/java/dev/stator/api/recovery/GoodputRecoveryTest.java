package dev.stator.api.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import dev.stator.testing.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Three secure servers with 24 partitions, under an {@link SdkLoad}, return to their earlier
 * goodput by themselves within a minute after a disturbance.
 */
@Isolated("it needs all cores")
@ProductionJvm
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GoodputRecoveryTest {
  private static final List<String> TABLES = List.of("Orders", "Carts");
  private static final int PARTITIONS = 24;
  private static final int CLIENTS = 5_000;
  private static final Duration PERIOD = Duration.ofSeconds(5);
  private static final Duration RECOVERY_MAX = Duration.ofMinutes(1);
  private static final Duration WARM_UP_MAX = Duration.ofMinutes(2);
  private static final Duration STARVATION = Duration.ofMinutes(2);

  /** The goodput has returned when this many periods in a row reach this share of it. */
  private static final int GOOD_PERIODS = 2;

  private static final double GOOD_SHARE = 0.95;

  private final Closing closing = new Closing();
  private TestCluster cluster;
  private SdkLoad load;

  @BeforeAll
  void start() {
    var spec =
        new ClusterSpec(3, 3, 3, null)
            .withCombinedRoles()
            .withSecurity(SecurityChoice.GENERATED)
            .withSettings(Map.of("balancer.enabled", "true"));
    cluster = closing.add(new TestCluster(spec));
    for (String table : TABLES) {
      cluster.client.call("CreateTable", TableRequests.create(table, PARTITIONS / TABLES.size()));
      cluster.client.awaitActive(table);
    }
    cluster.client.awaitAllReplicas();
    int partitions = cluster.admin().image().partitions().size();
    assertTrue(partitions >= PARTITIONS, partitions + " partitions");
    System.out.println(partitions + " partitions");
    load = closing.add(new SdkLoad(cluster.processes, TABLES));
  }

  @AfterAll
  void stop() {
    closing.close();
  }

  @BeforeEach
  void awaitFullGoodput() throws Exception {
    awaitGoodput("warm-up", System.nanoTime(), WARM_UP_MAX, () -> true);
  }

  @Test
  @Soak
  void afterARestartOfAllServers() throws Exception {
    cluster.processes.processes().forEach(ServerProcess::kill);
    long startNanos = System.nanoTime();
    cluster.processes.processes().forEach(ServerProcess::start);

    awaitGoodput("restart", startNanos, RECOVERY_MAX, () -> true);
  }

  @Test
  @Soak
  void afterThousandsOfClientsReconnectAtOnce() throws Exception {
    long startNanos = System.nanoTime();
    try (var clients = new ReconnectingClients(cluster.processes, TABLES.getFirst(), CLIENTS)) {
      awaitGoodput(
          "reconnect",
          startNanos,
          RECOVERY_MAX,
          () -> {
            String progress = clients.progress();
            System.out.println(progress);
            return progress.startsWith(CLIENTS + " clients served");
          });
    }
  }

  @Test
  @Soak
  void afterTwoMinutesAtAFifthOfTheCpu() throws Exception {
    var servers = cluster.processes.processes();
    double cores = Runtime.getRuntime().availableProcessors() / 5.0 / servers.size();
    long electionsBefore = elections();
    long served = 0;
    try (var quotas = new Closing()) {
      for (var server : servers) {
        quotas.add(new CpuQuota(server.pid(), cores));
      }
      long startNanos = System.nanoTime();
      while (System.nanoTime() - startNanos < STARVATION.toNanos()) {
        var period = measure("starved", startNanos);
        served += period.goodput() + period.late();
      }
    }
    long elections = elections() - electionsBefore;

    awaitGoodput("recovery", System.nanoTime(), RECOVERY_MAX, () -> true);
    assertTrue(served > 0, "the starved cluster served nothing");
    assertTrue(elections < PARTITIONS, elections + " elections while the cluster was starved");
  }

  /** The first of the good periods must end within the limit. {@code done} must hold in them. */
  private void awaitGoodput(String phase, long startNanos, Duration limit, BooleanSupplier done)
      throws Exception {
    int good = 0;
    while (good < GOOD_PERIODS) {
      long goodput = measure(phase, startNanos).goodput();
      good =
          done.getAsBoolean() && goodput >= GOOD_SHARE * SdkLoad.REQUESTS_PER_SECOND ? good + 1 : 0;
      if (good < GOOD_PERIODS && System.nanoTime() - startNanos > limit.plusSeconds(1).toNanos()) {
        cluster.processes.keepFolder();
        throw new AssertionError(
            "%s: no full goodput within %d s. The logs are in %s"
                .formatted(phase, limit.toSeconds(), cluster.processes.folder()));
      }
    }
    assertEquals(3, cluster.processes.processes().stream().filter(ServerProcess::isAlive).count());
  }

  private SdkLoad.Period measure(String phase, long startNanos) throws Exception {
    long serverMicros = serverCpuMicros();
    var ownCpu = ownCpu();
    var period = load.measure(PERIOD);
    System.out.printf(
        "%s, %d s: %s, %d elections so far, cores: servers %.2f, clients %.2f%n",
        phase,
        Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
        period,
        elections(),
        (serverCpuMicros() - serverMicros) / 1e3 / PERIOD.toMillis(),
        (double) ownCpu().minus(ownCpu).toMillis() / PERIOD.toMillis());
    return period;
  }

  private long serverCpuMicros() {
    return cluster.processes.processes().stream().mapToLong(ServerProcess::cpuMicros).sum();
  }

  private static Duration ownCpu() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
  }

  private long elections() throws IOException {
    long count = 0;
    for (var server : cluster.processes.processes()) {
      try (var lines = Files.lines(server.logFile())) {
        count += lines.filter(line -> line.contains("was elected")).count();
      }
    }
    return count;
  }
}
