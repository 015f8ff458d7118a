package dev.stator.api.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.api.harness.Tables;
import dev.stator.testing.Await;
import dev.stator.testing.Tier;
import dev.stator.testing.cluster.TestClient;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/**
 * Writes numbered items, one at a time, through one router. Like a load balancer, it switches to
 * the other router if that one fails. A write that fails on both fails the test.
 */
public final class ContinuousWriter implements AutoCloseable {
  private static final String TABLE = "Numbers";
  private static final long PAUSE_NANOS = Tier.choose(50_000_000, 10_000_000);

  private final List<DynamoDbClient> routers;
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final CompletableFuture<Void> writing;
  private volatile boolean stopped;

  public ContinuousWriter(List<String> routerAddresses) {
    routers = routerAddresses.stream().map(ContinuousWriter::client).toList();
    createTable(TABLE);
    writing = CompletableFuture.runAsync(this::write, Thread.ofPlatform()::start);
  }

  /** Creates a table and waits until every router shows it as active. */
  public void createTable(String name) {
    routers
        .getFirst()
        .createTable(request ->
            Tables.keys(request.tableName(name).billingMode(BillingMode.PAY_PER_REQUEST), "n:N"));
    routers.forEach(router -> Await.until("the table is active", () -> isActive(router, name)));
  }

  private static DynamoDbClient client(String address) {
    return TestClient.sdk(URI.create("http://" + address))
        .overrideConfiguration(
            config -> config.retryStrategy(AwsRetryStrategy.standardRetryStrategy()))
        .build();
  }

  private static boolean isActive(DynamoDbClient router, String name) {
    try {
      return router.describeTable(request -> request.tableName(name)).table().tableStatus()
          == TableStatus.ACTIVE;
    } catch (ResourceNotFoundException e) {
      return false;
    }
  }

  private void write() {
    int router = 0;
    for (int n = 0; !stopped; n++) {
      var item = Map.of("n", AttributeValue.fromN(Integer.toString(n)));
      try {
        routers.get(router).putItem(request -> request.tableName(TABLE).item(item));
      } catch (SdkException e) {
        router = (router + 1) % routers.size();
        routers.get(router).putItem(request -> request.tableName(TABLE).item(item));
      }
      acknowledged.incrementAndGet();
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /** Waits until several more writes have been acknowledged. */
  public void awaitWrites() {
    int target = acknowledged.get() + 10;
    Await.until("writes are acknowledged", () -> writing.isDone() || acknowledged.get() >= target);
    writing.getNow(null); // throws if a write has failed
  }

  /** Stops writing, and checks that the table holds exactly the acknowledged items. */
  public void assertNothingLost() {
    stopped = true;
    writing.join();
    var stored =
        routers
            .getFirst()
            .scanPaginator(request -> request.tableName(TABLE).consistentRead(true))
            .items()
            .stream()
            .map(item -> Integer.parseInt(item.get("n").n()))
            .sorted()
            .toList();
    assertEquals(IntStream.range(0, acknowledged.get()).boxed().toList(), stored);
  }

  @Override
  public void close() {
    stopped = true;
    routers.forEach(DynamoDbClient::close);
  }
}
