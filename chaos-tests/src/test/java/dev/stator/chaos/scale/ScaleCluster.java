package dev.stator.chaos.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.MetadataBackupClient;
import dev.stator.rpc.map.MapWatch;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestAdmin;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three control plane members and a router as real processes, with simulated storage nodes. All
 * listen on loopback.
 */
final class ScaleCluster implements AutoCloseable {
  /** With fewer than four cores, the default collector keeps its young generation too small. */
  private static final String MEMBER_OPTIONS =
      " -Xms1500m -Xmn900m -XX:SurvivorRatio=4 -XX:MetaspaceSize=128m -XX:+UseTransparentHugePages";

  final List<SimulatedNode> nodes = new ArrayList<>();

  /** By service address. */
  final Map<String, TestProcess> members = new LinkedHashMap<>();

  TestProcess router;
  ControlPlaneClient client;
  MapWatch map;

  private final Closing closing = new Closing();
  private final SimulatedPartitions partitions = new SimulatedPartitions();
  private final HttpClient http =
      closing.add(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
  private final EventLoop loop = GrpcChannels.newEventLoops(1, "scale-cluster").next();
  private int routerPort;
  private boolean measured;

  void start(Path data, int nodeCount, int partitionCount) throws Exception {
    closing.add(() -> loop.shutdownGracefully(200, 5_000, TimeUnit.MILLISECONDS).await());
    measured = nodeCount >= 100;
    startMembers(data);
    var addresses = List.copyOf(members.keySet());
    for (int number = 1; number <= nodeCount; number++) {
      nodes.add(closing.add(new SimulatedNode(number, loop, partitions, addresses)));
    }
    var image = SeedMap.of(nodes.stream().map(node -> node.record).toList(), partitionCount);
    loop.submit(
            () -> {
              image.partitions().values().forEach(partitions::create);
              image.nodes().keySet().forEach(partitions::reports);
            })
        .get();
    var channels = closing.add(new GrpcChannels());
    client = closing.add(new ControlPlaneClient(addresses, channels::to));
    members.values().forEach(member -> member.awaitOutput("metrics http"));
    new MetadataBackupClient(client, channels::to)
        .restore(addresses.getFirst(), SeedMap.encode(image), /* checkOnly= */ false);
    routerPort = TestPorts.reserve();
    router =
        server(
            "router",
            "--port=" + routerPort,
            "--data=" + data.resolve("router"),
            controlPlaneOption());
    map = client.watch(MapWatch.ROUTER_PREFIX + "benchmark", null, _ -> {});
    try (var admin = TestAdmin.connect(addresses)) {
      map.await(each -> each.version() > 0, Await.TIMEOUT);
      await(
          "three voters",
          () -> admin.memberReport().failuresTolerated() == 1 && admin.memberReport().healthy());
    }
    router.awaitOutput("metrics http");
    nodes.forEach(node -> node.start(map.image()));
    awaitLeader();
  }

  private void startMembers(Path data) throws IOException {
    int first = TestPorts.reserveRange(6);
    String list =
        IntStream.range(0, 3)
            .mapToObj(i -> "c%d=127.0.0.1:%d:%d".formatted(i + 1, first + 3 + i, first + i))
            .collect(Collectors.joining(","));
    for (int i = 0; i < 3; i++) {
      String id = "c" + (i + 1);
      members.put(
          "127.0.0.1:" + (first + i),
          server(
              "control-plane",
              "--id=" + id,
              "--members=" + list,
              "--raft-port=" + (first + 3 + i),
              "--service-port=" + (first + i),
              "--data=" + data.resolve(id),
              "--await-restore"));
    }
  }

  private TestProcess server(String... arguments) {
    var command = TestProcess.stator(arguments);
    command.command().addAll(List.of("--host=127.0.0.1", "--metrics-port=0"));
    command.environment().remove("STATOR_BALANCER");
    if (measured) {
      command.environment().put("STATOR_MEMORY", "4g");
      command
          .environment()
          .merge(
              "STATOR_JAVA_OPTS",
              arguments[0].equals("router") ? "" : MEMBER_OPTIONS,
              String::concat);
    }
    var process = closing.add(TestProcess.start(command));
    closing.add(process::kill);
    return process;
  }

  String controlPlaneOption() {
    return "--control-plane=" + String.join(",", members.keySet());
  }

  static void await(String description, Callable<Boolean> condition) {
    Await.until(description, Await.TIMEOUT, Duration.ofMillis(200), condition);
  }

  /**
   * Waits until one running member accepts the heartbeats of all nodes, and returns its address.
   */
  String awaitLeader() {
    await(
        "heartbeats of all nodes",
        () ->
            members.containsKey(nodes.getFirst().acceptedBy())
                && nodes.stream().map(SimulatedNode::acceptedBy).distinct().count() == 1);
    return nodes.getFirst().acceptedBy();
  }

  void stopZone(String az) throws Exception {
    var lost = nodes.stream().filter(node -> node.record.az().equals(az)).toList();
    nodes.removeAll(lost);
    lost.forEach(SimulatedNode::close);
    loop.submit(() -> lost.forEach(node -> partitions.replaceLeader(node.record.nodeId()))).get();
  }

  void dynamoDb(String operation, String json) throws Exception {
    send(
        request("/")
            .header("X-Amz-Target", "DynamoDB_20120810." + operation)
            .header("Content-Type", "application/x-amz-json-1.0")
            .header("X-Amz-Date", "20260101T000000Z")
            .header(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0")
            .POST(HttpRequest.BodyPublishers.ofString(json)));
  }

  String console(String call) throws Exception {
    return send(
        request("/console/api/cluster/" + call)
            .header("X-Stator-Console", "1")
            .POST(HttpRequest.BodyPublishers.ofString("{}")));
  }

  String statusPage(String start) throws Exception {
    return send(request("/console/status.json?start=" + start));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + routerPort + path))
        .timeout(Await.TIMEOUT);
  }

  private String send(HttpRequest.Builder request) throws Exception {
    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response::body);
    return response.body();
  }

  @Override
  public void close() {
    closing.close();
  }
}
