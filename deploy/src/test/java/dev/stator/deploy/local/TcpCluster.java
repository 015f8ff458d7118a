package dev.stator.deploy.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.admin.AdminClient;
import dev.stator.control.ControlPlane;
import dev.stator.control.ControlPlaneConfig;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.Keyspace;
import dev.stator.router.Router;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.storage.node.StorageNode;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import io.grpc.Channel;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** The roles of a cluster in this process. Unlike in a {@link LocalCluster}, all calls use TCP. */
final class TcpCluster implements AutoCloseable {
  private static final DateTimeFormatter AMZ_DATE =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  /** The control plane's leader. */
  ControlPlane member;

  final Router router;
  final AdminClient admin;
  final ControlPlaneClient client;
  private final Closing parts = new Closing();
  private final HttpClient http =
      parts.add(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
  private final Map<String, StorageNode> nodes = new ConcurrentHashMap<>();
  private final RoleConfigs roles;
  private final Set<String> nodeAddresses = new HashSet<>();
  private final Map<String, ControlPlaneConfig> membersByAddress = new HashMap<>();

  TcpCluster(Path data, LocalConfig config) throws IOException {
    roles =
        new RoleConfigs(
            data,
            config,
            MemoryBudget.forLocalCluster(MemoryBudget.heapBytes()),
            /* sharedProcess= */ null);
    member = startMember(roles.controlPlane(new CollectorRegistry()));
    parts.add(() -> stopNodes(Set.copyOf(nodes.keySet())));
    for (String zone : List.of("A", "B", "C")) {
      startNode(zone);
    }
    router =
        parts.add(
            Router.start(roles.router(member.serviceAddress(), Map.of()), new CollectorRegistry()));
    admin =
        parts.add(
            new AdminClient(List.of(member.serviceAddress()), config.security(ProcessRole.ADMIN)));
    client = admin.ask(controlPlane -> controlPlane);
    Await.until(
        "the cluster is ready",
        () ->
            router.notReadyBecause() == null
                && nodes.values().stream().allMatch(StorageNode::ready));
  }

  String startNode(String zone) throws IOException {
    var node =
        StorageNode.start(roles.node(zone, member.serviceAddress(), new CollectorRegistry()));
    String id = node.registered().orTimeout(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    nodes.put(id, node);
    nodeAddresses.add(node.serviceAddress());
    return id;
  }

  void stopNodes(Set<String> ids) {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      ids.forEach(id -> threads.execute(nodes.remove(id)::close));
    }
  }

  ControlPlane joinMember(String id) throws IOException {
    var first = roles.controlPlane(new CollectorRegistry());
    return startMember(
        new ControlPlaneConfig(
            roles.data().resolve(id),
            id,
            /* az= */ "",
            first.host(),
            first.bind(),
            TestPorts.reserve(),
            TestPorts.reserve(),
            List.of(),
            List.of(member.serviceAddress()),
            /* rejoins= */ false,
            /* autoRejoins= */ false,
            3,
            3,
            3,
            3,
            1,
            first.streamRetention(),
            first.settings(),
            /* unsetSettings= */ Set.of(),
            first.electionTimeout(),
            first.durable(),
            first.metrics(),
            first.security(),
            first.objectStore(),
            first.sharedProcess()));
  }

  private ControlPlane startMember(ControlPlaneConfig config) throws IOException {
    var started = parts.add(ControlPlane.start(config));
    membersByAddress.put(started.serviceAddress(), config);
    return started;
  }

  /** The member then leads in a later term, without what it kept in memory. */
  void restartMember() throws IOException {
    var config = membersByAddress.get(member.serviceAddress());
    member.close();
    config.metrics().clear();
    member = startMember(config);
    Await.until("the member leads", member::leads);
  }

  boolean hasMemberPort(int port) {
    return membersByAddress.keySet().stream().anyMatch(address -> address.endsWith(":" + port));
  }

  boolean hasNodePort(int port) {
    return nodeAddresses.stream().anyMatch(address -> address.endsWith(":" + port));
  }

  List<NodeRecord> runningNodes() {
    return member.image().nodes().values().stream()
        .filter(node -> nodes.containsKey(node.nodeId()))
        .toList();
  }

  LocalConfig config() {
    return roles.config();
  }

  Channel controlChannel() {
    return admin.channel(member.serviceAddress());
  }

  /** Sends a DynamoDB request once. In the request and the response, ' stands for ". */
  String attempt(String operation, String json) throws IOException, InterruptedException {
    String date = AMZ_DATE.format(Instant.now());
    var request =
        HttpRequest.newBuilder(URI.create("http://" + router.address()))
            .timeout(Await.TIMEOUT)
            .header("X-Amz-Date", date)
            .header(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=test/%s/%s/dynamodb/aws4_request, SignedHeaders=host;x-amz-date, Signature=%s"
                    .formatted(date.substring(0, 8), roles.config().region(), "0".repeat(64)))
            .header("Content-Type", "application/x-amz-json-1.0")
            .header("X-Amz-Target", "DynamoDB_20120810." + operation)
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
        .body()
        .replace('"', '\'');
  }

  String call(String operation, String json) throws IOException, InterruptedException {
    String response = attempt(operation, json);
    assertFalse(response.contains("__type"), operation + ": " + response);
    return response;
  }

  void await(String operation, String json, String expected) {
    Await.until(
        operation + " " + json + " returns " + expected,
        () -> attempt(operation, json).contains(expected));
  }

  /** Creates the table Items, with a stream and an index on the counter {@code n}. */
  TableRecord createTable() throws IOException, InterruptedException {
    call(
        "CreateTable",
        """
        {'TableName':'Items','BillingMode':'PAY_PER_REQUEST','OnDemandThroughput':{'MaxReadRequestUnits':1234},
         'KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],
         'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'},{'AttributeName':'n','AttributeType':'N'}],
         'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'},
         'GlobalSecondaryIndexes':[{'IndexName':'ByCount','Projection':{'ProjectionType':'ALL'},
           'KeySchema':[{'AttributeName':'n','KeyType':'HASH'}]}]}
        """);
    awaitActive("Items");
    return table();
  }

  void awaitActive(String table) {
    await("DescribeTable", "{'TableName':'" + table + "'}", "'TableStatus':'ACTIVE'");
  }

  TableRecord table() {
    return member.image().table(roles.config().api().account(), roles.config().region(), "Items");
  }

  Bytes rowKey(String id) {
    return Keyspace.baseRow(
        table().schema(), new ItemWriter().beginItem().name("id").string(id).endItem().take());
  }

  /** Returns the update that increments an item's counter. */
  static String increment(String id) {
    return "{'TableName':'Items','Key':{'id':{'S':'%s'}},'UpdateExpression':'ADD n :one','ExpressionAttributeValues':{':one':{'N':'1'}}}"
        .formatted(id);
  }

  void assertCounter(String table, String id, int expected)
      throws IOException, InterruptedException {
    assertEquals(
        "{'Item':{'n':{'N':'" + expected + "'}}}",
        call(
            "GetItem",
            "{'TableName':'%s','Key':{'id':{'S':'%s'}},'ConsistentRead':true,'ProjectionExpression':'n'}"
                .formatted(table, id)));
  }

  /** Runs a job, which must succeed. */
  JobRecord run(JobSpec spec) {
    long id = client.submit(spec).jobId();
    Await.until(spec.text(), () -> !client.job(id).runs());
    var job = client.job(id);
    assertEquals(JobRecord.State.DONE, job.state(), job.toString());
    return job;
  }

  @Override
  public void close() {
    parts.close();
  }
}
