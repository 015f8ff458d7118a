package dev.stator.api.monitoring;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.slow.SlowRequestReport;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.model.timing.SlowRequest;
import dev.stator.model.timing.SlowRequestQuery;
import dev.stator.proto.json.JsonTree;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.TestCluster;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/** Faults in a cluster of processes appear in the right stage, whichever router had the request. */
@Soak
@Isolated("other load could cause findings about latency")
class SlowClusterTest {
  @Test
  void faultsAppearInTheirStages() throws Exception {
    try (var receiver = new OtlpReceiver();
        var cluster = new TestCluster(spec(receiver));
        var first = through(cluster, 0);
        var second = through(cluster, 1)) {
      first.createTable();
      cluster.client.awaitActive(TimedRequests.TABLE);
      Await.until(
          "both routers have the settings",
          () -> read(cluster, "").routers() == 2 && read(cluster, "").thresholdMillis() == 0);
      first.put();
      second.put();
      var partition =
          cluster.client.partitionOf(cluster.client.segmentStart(TimedRequests.TABLE, 0, 1));
      var leader = requireNonNull(cluster.processes.leaderOf(partition.partitionId()));

      var root = receiver.awaitRequest(first.put(TimedRequests.SAMPLED));
      var apply = receiver.awaitChild(root, "attempt", "node", "apply");
      assertEquals(TimedRequests.TRACE_ID, apply.traceId());

      var followers = cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
      Await.until(
          "a write waits for paused followers in Raft",
          () -> longestStage(entry(cluster, putWhilePaused(second, followers))).equals("raft"));

      requireNonNull(cluster.processes.leaderOf(partition.partitionId())).kill();
      String retried = first.put();
      var failover = entry(cluster, retried);
      assertTrue(failover.retryCount() > 0 && failover.stageMicros().containsKey("routing"));
      assertEquals("unreachable", failover.calls().getFirst().outcome());
      assertTrue(entry(cluster, second.get()).stageMicros().containsKey("node"));

      cluster.client.command(0, "slow-requests", retried);
      assertTrue(cluster.client.command(0, "slow-requests").contains(retried));
      assertTrue(cluster.client.command(1, "slow-requests", "OTHER").contains("No router has an"));

      cluster.processes.processes(ServerRole.ROUTER).getLast().pause();
      var partial = JsonTree.read(cluster.client.command(0, "slow-requests", retried, "--json"));
      cluster.processes.processes(ServerRole.ROUTER).getLast().resume();
      assertEquals(1, partial.objects("requests").size());
      assertEquals("no reply in time", partial.objects("unanswered").getFirst().text("error"));
    }
  }

  @Test
  void aSecureRouterNeitherLogsNorTracesAnUnauthenticatedRequest() throws Exception {
    try (var receiver = new OtlpReceiver();
        var stator =
            LocalStator.secure(
                "--single-node",
                "--trace-endpoint=" + receiver.url(),
                "--trace-ratio=1",
                "--set=slow-requests.threshold=0");
        var stranger = secureClient(stator, "wrong");
        var admin = secureClient(stator, stator.secretAccessKey())) {
      String rejected = assertThrows(DynamoDbException.class, stranger::listTables).requestId();
      String accepted = TimedRequests.id(admin.listTables());

      receiver.awaitRequest(accepted);
      stator.process().awaitOutput("Slow request " + accepted);
      stator.process().awaitOutput(" caller=arn:aws:");
      assertFalse(receiver.spans.toString().contains(rejected));
      assertFalse(stator.process().output().contains("Slow request " + rejected));
    }
  }

  @Test
  void withoutTracingNoClassOfOpenTelemetryIsLoaded(@TempDir Path folder) throws Exception {
    var classes = folder.resolve("classes");
    var command = TestProcess.stator("local", "--port=0", "--in-memory", "--single-node");
    command.environment().put("STATOR_JAVA_OPTS", "-Xlog:class+load:file=" + classes);
    try (var stator = LocalStator.start(command);
        var requests = new TimedRequests(TestClient.sdk(stator.endpoint()).build())) {
      requests.createTable();
      requests.put(TimedRequests.SAMPLED);

      var loaded = Files.readAllLines(classes);
      assertTrue(loaded.stream().anyMatch(line -> line.contains(".RequestReporter ")));
      assertEquals(
          List.of(), loaded.stream().filter(line -> line.contains(" io.opentelemetry.")).toList());
    }
  }

  private static DynamoDbClient secureClient(LocalStator stator, String secret) {
    return TestClient.sdk(stator.endpoint())
        .httpClientBuilder(
            UrlConnectionHttpClient.builder().tlsTrustManagersProvider(stator::trustManagers))
        .credentialsProvider(() -> AwsBasicCredentials.create(stator.accessKeyId(), secret))
        .build();
  }

  private static ClusterSpec spec(OtlpReceiver receiver) {
    return new ClusterSpec(1, 3, 2, null)
        .withRouterFlags(List.of("--trace-endpoint=" + receiver.url(), "--trace-ratio=0"))
        .withSettings(Map.of("slow-requests.threshold", "0ms"));
  }

  private static TimedRequests through(TestCluster cluster, int router) {
    var url = URI.create(cluster.processes.endpoints().get(router).url());
    return new TimedRequests(TestClient.sdk(url).build());
  }

  private static String putWhilePaused(TimedRequests requests, List<ServerProcess> nodes) {
    nodes.forEach(ServerProcess::pause);
    var resumed =
        CompletableFuture.runAsync(
            () -> nodes.forEach(ServerProcess::resume),
            CompletableFuture.delayedExecutor(400, TimeUnit.MILLISECONDS));
    String requestId = requests.put();
    resumed.join();
    return requestId;
  }

  private static SlowRequestReport read(TestCluster cluster, String id)
      throws InterruptedException {
    return SlowRequestReport.read(cluster.admin(), new SlowRequestQuery(id, "", 1));
  }

  private static SlowRequest entry(TestCluster cluster, String id) throws InterruptedException {
    Await.until("the entry exists", () -> !read(cluster, id).requests().isEmpty());
    var entry = read(cluster, id).requests().getFirst();
    System.out.println(entry);
    return entry;
  }

  private static String longestStage(SlowRequest entry) {
    return entry.stageMicros().entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .orElseThrow()
        .getKey();
  }
}
