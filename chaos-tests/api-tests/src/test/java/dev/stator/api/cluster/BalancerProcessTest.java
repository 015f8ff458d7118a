package dev.stator.api.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.admin.balancer.BalancerAdmin;
import dev.stator.api.harness.RawClient;
import dev.stator.client.HostPort;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.discovery.ClusterLocator;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.settings.BalancerState;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.Tier;
import dev.stator.testing.cluster.TestAdmin;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The balancer in real processes, observed through the API and the command line. */
@Soak
class BalancerProcessTest {
  private final AtomicInteger written = new AtomicInteger();

  /** The merge takes several more seconds, so only the soak tier waits for it. */
  @Test
  void aHotTableIsSplitAndThenMergedWhenItIsCold() {
    var settings =
        "--set=balancer.split-write-units=1,balancer.split-after=1s,balancer.merge-after=1s,"
            + "balancer.load-window=1s,balancer.settle-time=0s,balancer.paused=true,"
            + "balancer.split-requires-gain=false,"
            + "balancer.disk-full-percent=100";
    try (var stator = LocalStator.inMemory("--balancer", settings)) {
      var router = stator.endpoint().getAuthority();
      var api = new RawClient(stator.endpoint());
      var controlPlane =
          new ClusterLocator().controlPlaneOf(HostPort.parseAll(router), "--endpoint");
      try (var admin = TestAdmin.connect(List.of(controlPlane.split(",")))) {
        createTable(api);
        int partitions = admin.image().partitions().size();
        var balancer = new BalancerAdmin(admin);

        Await.until(
            "a split is planned",
            () -> {
              write(api, 20);
              return balancer.status().plan().stream()
                  .anyMatch(action -> action.rule().equals("SPLIT_HEAT"));
            });
        assertEquals(List.of(), admin.jobs(), "it is paused");

        assertEquals(BalancerState.ACTIVE, balancer.setPaused(false).state());
        Await.until(
            "the table is split",
            () -> {
              write(api, 20);
              return isDone(admin, "SPLIT_HEAT");
            });
        if (Tier.choose(false, true)) {
          Await.until(
              "it is merged",
              () -> isDone(admin, "MERGE") && admin.image().partitions().size() == partitions);
        }

        assertEquals(written.get(), count(api));
        assertPrints(
            List.of("cluster", "balancer", "status", "--endpoint", router),
            "The balancer is active.",
            "(balancer SPLIT_HEAT)",
            "Reason: Partition ");
      }
    }
  }

  @Test
  void aDeadNodeIsRebuiltOnTheFourthAndGetsReplicasAgainWhenItReturns() {
    var spec =
        new ClusterSpec(1, 4, 1, null)
            .withSettings(
                Map.of(
                    "balancer.enabled",
                    "true",
                    "balancer.node-timeout",
                    "6s",
                    "balancer.settle-time",
                    "8s",
                    "balancer.cooldown",
                    "1s",
                    "balancer.disk-full-percent",
                    "100"));
    try (var cluster = ThrowawayCluster.start(spec)) {
      var admin = cluster.admin();
      var router = cluster.endpoints().getFirst().toString();
      var api = new RawClient(URI.create("http://" + router));
      createTable(api);
      write(api, 200);
      assertTrue(replicasOn(admin, "n1") > 0);

      // n1 and n4 share a zone.
      cluster.process("n1").kill();
      Await.until("n1 is replaced", () -> replicasOn(admin, "n1") == 0);
      assertEquals(3, replicasOn(admin, "n4"));
      write(api, 200);
      assertPrints(
          List.of("cluster", "jobs", "--json", "--endpoint", router),
          "\"rule\" : \"REBUILD\"",
          "n1 has been silent for");

      cluster.process("n1").start();
      Await.until("n1 has replicas again", () -> replicasOn(admin, "n1") > 0);
      assertPrints(
          List.of("cluster", "balancer", "pause", "--endpoint", router), "The balancer is paused.");
      Await.until(
          "only the replicas in the map are left",
          () -> admin.jobs().stream().noneMatch(JobRecord::runs) && replicasOnDisk(admin) == 9);

      assertEquals(written.get(), count(api));
      assertPrints(List.of("cluster", "verify", "--endpoint", router));
      assertPrints(
          List.of("cluster", "balancer", "plan", "--json", "--endpoint", router),
          "\"state\" : \"PAUSED\"",
          "\"actions\"");
      assertPrints(
          List.of("cluster", "balancer", "resume", "--json", "--endpoint", router),
          "\"state\" : \"ACTIVE\"",
          "\"node\" : \"n4\"");
    }
  }

  private static boolean isDone(AdminClient admin, String rule) {
    return admin.jobs().stream()
        .anyMatch(job -> job.rule().equals(rule) && job.state() == JobRecord.State.DONE);
  }

  private static long replicasOn(AdminClient admin, String nodeId) {
    return admin.image().partitions().values().stream()
        .filter(each -> each.replicas().contains(nodeId))
        .count();
  }

  private static long replicasOnDisk(AdminClient admin) {
    return admin.snapshot().reports().values().stream()
        .flatMap(report -> report.replicas().stream())
        .filter(replica -> !replica.role().equals(ReplicaReport.REMOVED))
        .count();
  }

  private static void createTable(RawClient api) {
    api.call(
            "CreateTable",
            """
            {"TableName": "Music", "BillingMode": "PAY_PER_REQUEST",
             "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
             "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "N"}]}\
            """)
        .ok();
    Await.until(
        "the table is active",
        () ->
            api.call("DescribeTable", "{\"TableName\": \"Music\"}")
                .text()
                .contains("\"TableStatus\":\"ACTIVE\""));
  }

  private void write(RawClient api, int items) {
    for (int i = 0; i < items; i++) {
      var request =
          "{\"TableName\": \"Music\", \"Item\": {\"id\": {\"N\": \"%d\"}}}"
              .formatted(written.incrementAndGet());
      api.call("PutItem", request).ok();
    }
  }

  private static int count(RawClient api) {
    var scan = "{\"TableName\": \"Music\", \"Select\": \"COUNT\", \"ConsistentRead\": true}";
    return Integer.parseInt(String.valueOf(api.call("Scan", scan).ok().get("Count")));
  }

  private static void assertPrints(List<String> command, String... expected) {
    var result = TestProcess.run(TestProcess.stator(command.toArray(String[]::new)));
    System.out.print(result.output());
    assertEquals(0, result.exitCode(), result.output());
    for (var text : expected) {
      assertTrue(result.output().contains(text), result.output());
    }
  }
}
