package dev.stator.chaos.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.chaos.ChaosRun;
import dev.stator.chaos.ClusterUnderTest;
import dev.stator.chaos.SafetyCheck;
import dev.stator.chaos.ToolProcess;
import dev.stator.chaos.fault.NamespaceSandbox;
import dev.stator.chaos.fault.NetnsDriver;
import dev.stator.chaos.fault.Program;
import dev.stator.chaos.fault.Topology;
import dev.stator.chaos.workload.Answer;
import dev.stator.chaos.workload.WorkloadTables;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * One cluster with a storage node, a control plane member and a router in each of three regions.
 */
@Slow
@Soak
@Isolated("the servers of three regions need all cores")
class StretchedClusterTest {
  private static final Duration ROUND_TRIP = Duration.ofMillis(80);
  private static final Duration TIMEOUT = Duration.ofMinutes(4);
  private static final int CALLS_PER_PHASE = 300;

  @Test
  void staysLinearizableWhenThePreferredRegionIsCutOffAndLost(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) {
    Prerequisites.require(
        Files.isWritable(Path.of("/dev/net/tun")), "/dev/net/tun is not writable");
    var result =
        ToolProcess.run(
            StretchedClusterTest.class, Duration.ofMinutes(20), List.of(folder.toString()));
    Prerequisites.require(result.exitCode() != ChaosRun.UNABLE, result.output());
    assertEquals(ChaosRun.FINE, result.exitCode(), result.output());
  }

  /** The arguments are a directory, {@code --seed} and the seed. */
  public static void main(String[] arguments) throws Exception {
    System.exit(
        NamespaceSandbox.inside()
            ? run(Path.of(arguments[0]), Long.parseLong(arguments[2]))
            : ChaosRun.runInSandbox(StretchedClusterTest.class, List.of(arguments)));
  }

  private static int run(Path folder, long seed) throws Exception {
    var topology =
        new Topology(
            3,
            3,
            3,
            3,
            4,
            Duration.ofSeconds(1),
            List.of("--min-free-disk-bytes=32MiB"),
            List.of("--balancer"),
            null);
    try (var driver = new NetnsDriver(Program.stator(), folder, Set.of(), IO::println);
        var cluster = new ClusterUnderTest(driver, topology)) {
      cluster.start();
      for (int region = 1; region <= 3; region++) {
        for (var member : inside(region)) {
          driver.delayPackets(member, outside(region), ROUND_TRIP.dividedBy(2));
        }
      }
      try (var safety = new SafetyCheck(cluster, driver, seed, 300)) {
        cluster.admin().settings().set("balancer.settle-time", "5s");
        cluster.admin().settings().set("balancer.leader-zone", "A");
        loseFirstRegion(cluster, driver, safety);
        var verdicts = safety.judge();
        System.out.println(verdicts);
        return ChaosRun.conclude(seed, verdicts);
      }
    }
  }

  private static void loseFirstRegion(
      ClusterUnderTest cluster, NetnsDriver driver, SafetyCheck safety) throws IOException {
    awaitLeadersInFirstRegion(cluster);
    requireService("all regions up", cluster, safety, 1, 2, 3);

    // Clients still reach the first region, so a former leader could answer them.
    driver.partition(Set.copyOf(inside(1)), Set.copyOf(outside(1)));
    requireService("region 1 cut off", cluster, safety, 2, 3);
    driver.heal();
    awaitLeadersInFirstRegion(cluster);

    inside(1).forEach(driver::kill);
    requireService("region 1 lost", cluster, safety, 2, 3);
    try (var store = cluster.storeOnlyBy(1)) {
      WorkloadTables.create(
          store.client(),
          "AfterLoss",
          b ->
              b.attributeDefinitions(WorkloadTables.attribute("id", ScalarAttributeType.S))
                  .keySchema(WorkloadTables.keys("id", null)));
      ClusterUnderTest.await(
          "a new table",
          TIMEOUT,
          () ->
              store.client().describeTable(b -> b.tableName("AfterLoss")).table().tableStatus()
                  == TableStatus.ACTIVE);
    }
    for (var member : inside(1)) {
      driver.restart(member);
    }
  }

  private static void awaitLeadersInFirstRegion(ClusterUnderTest cluster) {
    ClusterUnderTest.await(
        "all leaders to be in the preferred zone",
        TIMEOUT,
        () -> {
          var snapshot = cluster.admin().snapshot();
          return snapshot.image().partitions().values().stream()
              .allMatch(each -> "n1".equals(snapshot.servingLeader(each.partitionId())));
        });
  }

  private static void requireService(
      String phase, ClusterUnderTest cluster, SafetyCheck safety, int... regions) {
    safety.awaitRegisterCalls(CALLS_PER_PHASE);
    for (int region : regions) {
      try (var store = cluster.storeOnlyBy(region - 1)) {
        long write = medianMillis(key -> store.write(key, 1));
        long read = medianMillis(store::read);
        System.out.printf(
            "%s %s, from region %d: write %d ms, consistent read %d ms%n",
            Instant.now(), phase, region, write, read);
        // A lower bound holds on a machine of any speed.
        assertTrue(write >= ROUND_TRIP.toMillis(), "a write must reach a second region");
      }
    }
  }

  private static long medianMillis(Function<String, Answer<Long>> call) {
    var millis = new long[15];
    for (int i = 0; i < millis.length; i++) {
      String key = "probe-" + i;
      long start = System.nanoTime();
      ClusterUnderTest.await(
          "a call with " + key, TIMEOUT, () -> call.apply(key) instanceof Answer.Known<Long>);
      millis[i] = (System.nanoTime() - start) / 1_000_000;
    }
    Arrays.sort(millis);
    return millis[millis.length / 2];
  }

  private static List<String> inside(int region) {
    return List.of("c" + region, "n" + region, "r" + region);
  }

  private static List<String> outside(int region) {
    return Stream.of(1, 2, 3)
        .filter(other -> other != region)
        .flatMap(other -> inside(other).stream())
        .toList();
  }
}
