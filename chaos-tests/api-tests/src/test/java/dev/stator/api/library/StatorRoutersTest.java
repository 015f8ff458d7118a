package dev.stator.api.library;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.sdk.StatorRouters;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/**
 * Routers a1 and a2 in zone A, and b in zone B, of a secure cluster. Every successful request
 * therefore has a valid signature. The later tests stop routers.
 */
@Soak
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StatorRoutersTest {
  private static final Duration NEVER = Duration.ofDays(1);

  private static SecureRouters cluster;
  private static AwsCredentials credentials;
  private static URI a1;
  private static URI a2;
  private static URI b;

  /** The router of every attempt. */
  private final List<URI> attempts = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void startCluster(@TempDir Path directory) throws IOException {
    cluster = new SecureRouters(directory);
    cluster.addRouter("a1", "--port 0 --az A");
    cluster.addRouter("a2", "--port 0 --az A --shutdown-delay 10m");
    cluster.addRouter("b", "--port 0 --az B");
    a1 = cluster.endpoint("a1");
    a2 = cluster.endpoint("a2");
    b = cluster.endpoint("b");
    var admin = cluster.security().adminCredentials();
    credentials = AwsBasicCredentials.create(admin.accessKeyId(), admin.secret());
    try (var routers = routers(a1, a2, b).healthCheckInterval(Duration.ofMillis(100)).build()) {
      Await.until("all routers are ready", () -> routers.readyRouters().size() == 3);
    }
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @Test
  @Order(1)
  void everyKindOfClientUsesAllRouters() {
    try (var routers = routers(a1, a2, b).build();
        var dynamo = dynamo(routers, 1);
        var async = async(routers, 1);
        var streams =
            configure(DynamoDbStreamsClient.builder(), routers, 1)
                .httpClientBuilder(apache())
                .build()) {
      for (Runnable call :
          List.<Runnable>of(
              dynamo::listTables, () -> async.listTables().join(), streams::listStreams)) {
        attempts.clear();
        Await.until(
            "all routers are used",
            () -> {
              call.run();
              return Set.copyOf(attempts).equals(Set.of(a1, a2, b));
            });
      }
    }
  }

  @Test
  @Order(2)
  void onlyTheOwnZoneIsUsedUntilThePluginIsClosed() {
    var routers = checkedOnce(routers(a1, a2, b).availabilityZone("B"), a1, a2, b);
    try (var dynamo = dynamo(routers, 1)) {
      try (routers) {
        assertEquals(Set.of(b), routersOfManyCalls(dynamo));
      }
      var error = assertThrows(IllegalStateException.class, dynamo::listTables);
      assertTrue(error.getMessage().contains("is closed"), error.getMessage());
    }
  }

  @Test
  @Order(3)
  void aDrainingRouterIsAvoidedWithoutAnyRetry() {
    try (var routers = routers(a1, a2, b).availabilityZone("A").build();
        var dynamo = dynamo(routers, 1)) {
      cluster.process("a2").terminate();
      Await.until(
          "a2 is not ready",
          () -> {
            dynamo.listTables();
            return routers.readyRouters().equals(List.of(a1, b));
          });
    }
    try (var routers = checkedOnce(routers(a1, a2, b).availabilityZone("A"), a1, b);
        var dynamo = dynamo(routers, 1)) {
      assertEquals(Set.of(a1), routersOfManyCalls(dynamo));
    }
  }

  @Test
  @Order(4)
  void theSdkRetriesInAnotherZoneWhenARouterIsKilled() {
    try (var first = checkedOnce(routers(a1, b).availabilityZone("A"), a1, b);
        var second = checkedOnce(routers(a1, b).availabilityZone("A"), a1, b);
        var withoutRetries = dynamo(first, 1);
        var dynamo = dynamo(first, 2);
        var async = async(second, 2)) {
      cluster.process("a1").kill();
      assertThrows(SdkClientException.class, withoutRetries::listTables);
      assertEquals(List.of(a1), attempts);

      attempts.clear();
      dynamo.listTables();
      async.listTables().join();
      assertEquals(List.of(a1, b, a1, b), attempts);

      Await.until("the retry has caused a check", () -> first.readyRouters().equals(List.of(b)));
      assertEquals(Set.of(b), routersOfManyCalls(withoutRetries));
    }
  }

  /** Returns a plugin that has found these routers ready, and checks again only after a retry. */
  private static StatorRouters checkedOnce(StatorRouters.Builder builder, URI... ready) {
    var result = new AtomicReference<StatorRouters>();
    Await.until(
        "the first checks succeed",
        () -> {
          result.set(builder.healthCheckInterval(NEVER).build());
          if (result.get().readyRouters().equals(List.of(ready))) {
            return true;
          }
          result.get().close(); // A check can time out on a busy machine.
          return false;
        });
    return result.get();
  }

  private Set<URI> routersOfManyCalls(DynamoDbClient dynamo) {
    attempts.clear();
    for (int i = 0; i < 20; i++) {
      dynamo.listTables();
    }
    return Set.copyOf(attempts);
  }

  private static StatorRouters.Builder routers(URI... endpoints) {
    return StatorRouters.builder()
        .endpoints(Stream.of(endpoints).map(URI::toString).toList())
        .tlsTrustManagersProvider(cluster::trustManagers);
  }

  private DynamoDbClient dynamo(StatorRouters routers, int attemptsMax) {
    return configure(DynamoDbClient.builder(), routers, attemptsMax)
        .httpClientBuilder(apache())
        .build();
  }

  private DynamoDbAsyncClient async(StatorRouters routers, int attemptsMax) {
    return configure(DynamoDbAsyncClient.builder(), routers, attemptsMax)
        .httpClientBuilder(
            NettyNioAsyncHttpClient.builder()
                .tlsNegotiationTimeout(Await.TIMEOUT)
                .tlsTrustManagersProvider(cluster::trustManagers))
        .build();
  }

  private static Apache5HttpClient.Builder apache() {
    return Apache5HttpClient.builder()
        .connectionTimeout(Await.TIMEOUT)
        .tlsTrustManagersProvider(cluster::trustManagers);
  }

  private <B extends AwsClientBuilder<B, ?>> B configure(
      B builder, StatorRouters routers, int attemptsMax) {
    var recorder =
        new ExecutionInterceptor() {
          @Override
          public void beforeTransmission(
              Context.BeforeTransmission attempt, ExecutionAttributes a) {
            var request = attempt.httpRequest();
            attempts.add(URI.create("https://" + request.host() + ":" + request.port()));
          }
        };
    var retries = AwsRetryStrategy.standardRetryStrategy().toBuilder().maxAttempts(attemptsMax);
    return builder
        .region(Region.US_EAST_1)
        .endpointOverride(b) // Keeps requests on loopback if the plugin fails to replace it.
        .credentialsProvider(() -> credentials)
        .overrideConfiguration(
            config -> config.retryStrategy(retries.build()).addExecutionInterceptor(recorder))
        .addPlugin(routers);
  }
}
