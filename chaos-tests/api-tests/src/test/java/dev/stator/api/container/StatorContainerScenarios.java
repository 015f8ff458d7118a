package dev.stator.api.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testcontainers.StatorContainer;
import dev.stator.testing.Await;
import dev.stator.testing.Checkout;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.testcontainers.containers.Network;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;

/** Uses StatorContainer as an application's tests do. {@link StatorContainerTest} runs it. */
final class StatorContainerScenarios {
  enum Scenario {
    OPEN_IN_MEMORY,
    SECURE_AND_KILLED,
    SECURE_AND_REUSED
  }

  private StatorContainerScenarios() {}

  public static void main(String[] arguments) throws Exception {
    switch (Scenario.valueOf(arguments[0])) {
      case OPEN_IN_MEMORY -> theFirstRequestFindsTheInitialItemsAndFaultsCanBeSet();
      case SECURE_AND_KILLED -> aSecurePersistentContainerChecksSignaturesAndSurvivesAKill();
      case SECURE_AND_REUSED -> aSecureInMemoryContainerIsReused();
    }
  }

  private static void theFirstRequestFindsTheInitialItemsAndFaultsCanBeSet() throws Exception {
    try (var stator = new StatorContainer(Image.name())) {
      var initialItems = Checkout.ROOT.resolve("deploy/src/test/resources/init");
      stator.withRegion("eu-west-1").withInit(initialItems).withLab().start();
      try (var dynamo = client(stator, stator.getSecretKey())) {
        assertEquals(2, dynamo.scan(scan -> scan.tableName("Users")).count());
        var arn = createTable(dynamo);
        assertTrue(arn.startsWith("arn:aws:dynamodb:eu-west-1:"), arn);

        stator.setFault("error-before", "--table", "Users");
        var error =
            assertThrows(
                DynamoDbException.class, () -> dynamo.scan(scan -> scan.tableName("Users")));
        assertEquals(500, error.statusCode());
        assertTrue(stator.listFaults().contains("error-before"));
        stator.clearFaults();
        assertEquals(2, dynamo.scan(scan -> scan.tableName("Users")).count());
      }
      assertEquals("", shell(stator, "ls -A /data"));
      assertThrows(IllegalStateException.class, stator::getCaCertificate);
    }
  }

  private static void aSecurePersistentContainerChecksSignaturesAndSurvivesAKill()
      throws Exception {
    var onLoopback = Map.of("com.docker.network.bridge.host_binding_ipv4", "127.0.0.1");
    try (var network =
            Network.builder()
                .createNetworkCmdModifier(each -> each.withOptions(onLoopback))
                .build();
        var stator = new StatorContainer(Image.name())) {
      stator.withSecurity().withPersistence().withSingleNode().withLab();
      stator.withNetwork(network).withNetworkAliases("orders-db");
      assertThrows(IllegalStateException.class, stator::getAccessKey);
      stator.start();
      assertTrue(certificateNames(stator).contains("orders-db"), certificateNames(stator));
      assertEquals("/data/node-a\n", shell(stator, "ls -d /data/node-*"));
      assertFalse(stator.listFaults().isEmpty());

      Set<String> acknowledged;
      try (var dynamo = client(stator, stator.getSecretKey());
          var stranger = client(stator, "wrong")) {
        createTable(dynamo);
        var error = assertThrows(DynamoDbException.class, stranger::listTables);
        assertEquals("InvalidSignatureException", error.awsErrorDetails().errorCode());
        acknowledged = writeAndKill(dynamo, stator);
      }

      stator.getDockerClient().startContainerCmd(stator.getContainerId()).exec();
      assertEquals(
          0, stator.execInContainer("stator", "health", "--ready", "--wait", "2m").getExitCode());
      try (var dynamo = client(stator, stator.getSecretKey())) {
        var lost = new TreeSet<>(acknowledged);
        dynamo
            .scanPaginator(scan -> scan.tableName("orders").consistentRead(true))
            .items()
            .forEach(item -> lost.remove(item.get("pk").s()));
        assertEquals(Set.of(), lost);
      }
    }
  }

  /** Kills the container during writes, and returns the keys of those that were acknowledged. */
  private static Set<String> writeAndKill(DynamoDbClient dynamo, StatorContainer stator) {
    Set<String> keys = ConcurrentHashMap.newKeySet();
    var writer =
        CompletableFuture.runAsync(() -> {
          while (true) {
            var key = "k" + keys.size();
            dynamo.putItem(
                put -> put.tableName("orders").item(Map.of("pk", AttributeValue.fromS(key))));
            keys.add(key);
          }
        });
    Await.until("writes are acknowledged", () -> writer.isDone() || keys.size() >= 100);
    assertFalse(writer.isDone(), writer::toString);
    stator.getDockerClient().killContainerCmd(stator.getContainerId()).exec();
    Await.until("a write fails", writer::isDone);
    assertTrue(writer.exceptionNow() instanceof SdkException, writer::toString);
    System.out.println(keys.size() + " writes were acknowledged");
    return keys;
  }

  private static void aSecureInMemoryContainerIsReused() throws Exception {
    try (var first = new StatorContainer(Image.name());
        var second = new StatorContainer(Image.name())) {
      first.withSecurity().withSingleNode().withReuse(true).start();
      try (var dynamo = client(first, first.getSecretKey())) {
        createTable(dynamo);
      }
      assertEquals("security\n", shell(first, "ls -A /data"));

      second.withSecurity().withSingleNode().withReuse(true).start();
      assertEquals(first.getContainerId(), second.getContainerId());
      try (var dynamo = client(second, second.getSecretKey())) {
        assertEquals(List.of("orders"), dynamo.listTables().tableNames());
      }
    }
  }

  private static String shell(StatorContainer stator, String script) throws Exception {
    var result = stator.execInContainer("bash", "-ec", script);
    assertEquals(0, result.getExitCode(), result.getStderr());
    return result.getStdout();
  }

  private static String certificateNames(StatorContainer stator) {
    return stator.copyFileFromContainer(
        "/data/security/router/tls.crt",
        in -> {
          var pem = new ByteArrayInputStream(in.readAllBytes());
          var certificate = CertificateFactory.getInstance("X.509").generateCertificate(pem);
          return String.valueOf(((X509Certificate) certificate).getSubjectAlternativeNames());
        });
  }

  private static DynamoDbClient client(StatorContainer stator, String secret) {
    var http = Apache5HttpClient.builder();
    if (stator.getEndpoint().getScheme().equals("https")) {
      http.tlsTrustManagersProvider(stator::getTrustManagers);
    }
    return DynamoDbClient.builder()
        .endpointOverride(stator.getEndpoint())
        .region(Region.of(stator.getRegion()))
        .credentialsProvider(() -> AwsBasicCredentials.create(stator.getAccessKey(), secret))
        .overrideConfiguration(config -> config.retryStrategy(AwsRetryStrategy.doNotRetry()))
        .httpClientBuilder(http)
        .build();
  }

  private static String createTable(DynamoDbClient dynamo) {
    return dynamo
        .createTable(table ->
            table
                .tableName("orders")
                .billingMode("PAY_PER_REQUEST")
                .attributeDefinitions(
                    AttributeDefinition.builder().attributeName("pk").attributeType("S").build())
                .keySchema(KeySchemaElement.builder().attributeName("pk").keyType("HASH").build()))
        .tableDescription()
        .tableArn();
  }
}
