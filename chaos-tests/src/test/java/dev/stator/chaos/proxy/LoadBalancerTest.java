package dev.stator.chaos.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.client.HostPort;
import dev.stator.client.operate.health.HealthProbe;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.testing.Await;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Slow;
import dev.stator.testing.TestPorts;
import dev.stator.testing.cluster.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.WriteRequest;

/** Two secure routers behind the shipped configurations, and an SDK that does not retry. */
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LoadBalancerTest {
  private static final String TABLE = "Counters";

  private final Closing closing = new Closing();
  private final Map<ProxyKind, DynamoDbClient> clients = new EnumMap<>(ProxyKind.class);
  private Path directory;
  private TestCluster cluster;

  @BeforeAll
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temporary) throws IOException {
    directory = temporary;
    for (var kind : ProxyKind.values()) {
      Prerequisites.program(kind.program());
    }
    cluster =
        closing.add(
            new TestCluster(
                new ClusterSpec(1, 3, 2, directory.resolve("cluster"))
                    .withSecurity(SecurityChoice.GENERATED)
                    .withRouterFlags(List.of("--shutdown-delay=3s"))));
    cluster.client.call(
        "CreateTable",
        """
        {"TableName": "%s", "BillingMode": "PAY_PER_REQUEST",
         "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}],
         "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}]}\
        """
            .formatted(TABLE));
    cluster.client.awaitActive(TABLE);
    for (var router : routers()) {
      awaitTable(router);
    }
    for (var kind : ProxyKind.values()) {
      clients.put(kind, client(closing.add(proxy(kind)).endpoint()));
    }
  }

  @AfterAll
  void stop() {
    closing.close();
  }

  @Test
  void aRollingRestartFailsNoRequestAndRepeatsNone() {
    var stopped = new AtomicBoolean();
    var writers = new ArrayList<CompletableFuture<Void>>();
    for (var client : clients.values()) {
      String id = "restart-" + writers.size();
      writers.add(
          CompletableFuture.runAsync(
              () -> {
                for (long count = 1; count == 1 || !stopped.get(); count++) {
                  assertEquals(count, increment(client, id));
                  LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                }
              },
              Thread::startVirtualThread));
    }
    try {
      for (var router : cluster.processes.processes(ServerRole.ROUTER)) {
        router.stop(Await.TIMEOUT);
        router.start();
        Await.until(router.name() + " is ready", () -> isReady(router));
      }
    } finally {
      stopped.set(true);
    }
    writers.forEach(CompletableFuture::join);
  }

  @Test
  void aRouterIsNotReadyWhileItIsCutOff() {
    var router = cluster.processes.processes(ServerRole.ROUTER).getFirst();
    var servers = new ArrayList<>(cluster.nodes());
    servers.addAll(cluster.processes.processes(ServerRole.CONTROL_PLANE));
    servers.forEach(ServerProcess::pause);
    try {
      Await.until("the router says why", () -> readiness(router).detail().contains("neither"));
      assertFalse(isReady(router));
      servers.subList(0, 2).forEach(ServerProcess::resume);
      Await.until("the router is ready without a control plane", () -> isReady(router));
    } finally {
      servers.stream().filter(ServerProcess::isPaused).forEach(ServerProcess::resume);
    }
    cluster.processes.awaitServing(Await.TIMEOUT);
    routers().forEach(this::awaitTable);
  }

  @ParameterizedTest
  @EnumSource
  void aBatchOfSeveralMegabytesPasses(ProxyKind kind) {
    var value = AttributeValue.fromS("x".repeat(390_000));
    var items =
        IntStream.range(0, 8)
            .mapToObj(i -> Map.of("id", AttributeValue.fromS("large-" + i), "v", value))
            .map(item -> WriteRequest.builder().putRequest(put -> put.item(item)).build())
            .toList();
    var client = clients.get(kind);
    Await.until(
        "every item is processed",
        () ->
            client
                .batchWriteItem(batch -> batch.requestItems(Map.of(TABLE, items)))
                .unprocessedItems()
                .isEmpty());
  }

  @ParameterizedTest
  @EnumSource
  void aServerOfAnotherAuthorityGetsNoRequest(ProxyKind kind) throws IOException {
    var other = SecurityDirectory.create(directory.resolve("other-" + kind)).path();
    var mixed = Files.createDirectories(directory.resolve("mixed-" + kind).resolve("router"));
    Files.copy(other.resolve("router/ca.crt"), mixed.resolve("ca.crt"));
    for (String file : List.of("tls.crt", "tls.key")) {
      Files.copy(security().resolve("router").resolve(file), mixed.resolve(file));
    }
    try (var proxy =
        new LoadBalancer(kind, TestPorts.reserve(), routers(), mixed.getParent(), mixed)) {
      var client = client(proxy.endpoint());
      var refusal = assertThrows(DynamoDbException.class, () -> increment(client, "untrusted"));
      assertEquals(kind == ProxyKind.NGINX ? 502 : 503, refusal.statusCode());
    }
  }

  private LoadBalancer proxy(ProxyKind kind) throws IOException {
    return new LoadBalancer(
        kind, TestPorts.reserve(), routers(), security(), directory.resolve(kind.program()));
  }

  private Path security() {
    return cluster.processes.securityDirectory().path();
  }

  private List<URI> routers() {
    return cluster.processes.endpoints().stream().map(each -> URI.create(each.url())).toList();
  }

  private void awaitTable(URI router) {
    var client = client(router);
    Await.until(
        router + " writes",
        () -> {
          try {
            return increment(client, "first") > 0;
          } catch (DynamoDbException e) {
            return false;
          }
        });
  }

  private static HealthProbe.Result readiness(ServerProcess router) {
    return HealthProbe.check(new HostPort(router.host(), router.metricsPort()), "/ready");
  }

  private static boolean isReady(ServerProcess router) {
    return readiness(router).status() == HealthProbe.Status.PASSED;
  }

  private DynamoDbClient client(URI endpoint) {
    var security = cluster.processes.clientSecurity();
    return closing.add(
        DynamoDbClient.builder()
            .region(Region.US_EAST_1)
            .endpointOverride(endpoint)
            .credentialsProvider(security::credentials)
            .httpClientBuilder(
                Apache5HttpClient.builder()
                    .tlsTrustManagersProvider(security.authorities()::managers))
            .overrideConfiguration(config -> config.retryStrategy(AwsRetryStrategy.doNotRetry()))
            .build());
  }

  private static long increment(DynamoDbClient client, String id) {
    var response =
        client.updateItem(update ->
            update
                .tableName(TABLE)
                .key(Map.of("id", AttributeValue.fromS(id)))
                .updateExpression("ADD n :one")
                .expressionAttributeValues(Map.of(":one", AttributeValue.fromN("1")))
                .returnValues("UPDATED_NEW"));
    return Long.parseLong(response.attributes().get("n").n());
  }
}
