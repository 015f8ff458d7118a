package dev.stator.api.recovery;

import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.testing.cluster.TestClient;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Puts and consistent reads of the AWS SDK with its default retries, spread over all routers. They
 * start at a fixed rate, and an attempt that times out closes its connection. So a slow cluster
 * gets more requests and handshakes, as it would from applications.
 *
 * <p>A request is dropped if all connections to its router are in use. In the SDK's own queue,
 * attempts would use up their timeout before they are sent, whatever the cluster does.
 */
final class SdkLoad implements AutoCloseable {
  /** About half of what the servers and their clients can do together on two cores. */
  static final int REQUESTS_PER_SECOND = 150;

  private static final int KEYS = 10_000;
  private static final int CONNECTIONS_PER_ROUTER = 100;
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration PROMPT = Duration.ofSeconds(1);

  /**
   * The requests that ended in one period.
   *
   * @param goodput the successes per second that took at most a second, including retries
   * @param late the number of slower successes
   */
  record Period(long goodput, long late, Map<String, Integer> failures) {}

  private final List<String> tables;
  private final List<DynamoDbClient> clients = new ArrayList<>();
  private final List<Semaphore> connections = new ArrayList<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService calls = Executors.newCachedThreadPool();
  private final AtomicInteger started = new AtomicInteger();
  private final LongAdder prompt = new LongAdder();
  private final LongAdder late = new LongAdder();
  private final Map<String, Integer> failures = new ConcurrentHashMap<>();

  SdkLoad(ThrowawayCluster cluster, List<String> tables) {
    this.tables = tables;
    var security = cluster.clientSecurity();
    for (var router : cluster.endpoints()) {
      connections.add(new Semaphore(CONNECTIONS_PER_ROUTER));
      clients.add(
          TestClient.configure(DynamoDbClient.builder(), URI.create(router.url()))
              .credentialsProvider(security.providerFor(router))
              .overrideConfiguration(
                  c -> c.apiCallAttemptTimeout(ATTEMPT_TIMEOUT).apiCallTimeout(CALL_TIMEOUT))
              .httpClientBuilder(
                  Apache5HttpClient.builder()
                      .maxConnections(CONNECTIONS_PER_ROUTER)
                      .tlsTrustManagersProvider(security.authorities()::managers))
              .build());
    }
    var _ =
        timer.scheduleAtFixedRate(
            this::start, 0, 1_000_000 / REQUESTS_PER_SECOND, TimeUnit.MICROSECONDS);
  }

  private void start() {
    int number = started.getAndIncrement();
    int router = number % clients.size();
    if (!connections.get(router).tryAcquire()) {
      failures.merge("dropped", 1, Integer::sum);
      return;
    }
    calls.execute(() -> {
      try {
        call(clients.get(router), number);
      } finally {
        connections.get(router).release();
      }
    });
  }

  private void call(DynamoDbClient client, int number) {
    String table = tables.get(number / 2 % tables.size());
    var key = Map.of("pk", fromS("key" + number / 2 % KEYS));
    long startNanos = System.nanoTime();
    try {
      if (number % 2 == 0) {
        client.putItem(put -> put.tableName(table).item(key));
      } else {
        client.getItem(get -> get.tableName(table).key(key).consistentRead(true));
      }
      (System.nanoTime() - startNanos <= PROMPT.toNanos() ? prompt : late).increment();
    } catch (SdkException e) {
      failures.merge(e.getClass().getSimpleName(), 1, Integer::sum);
    }
  }

  /** Counts the requests that end during the given time from now. */
  Period measure(Duration time) throws InterruptedException {
    prompt.reset();
    late.reset();
    failures.clear();
    long startNanos = System.nanoTime();
    Thread.sleep(time);
    long goodput = prompt.sum() * 1_000_000_000 / (System.nanoTime() - startNanos);
    return new Period(goodput, late.sum(), new TreeMap<>(failures));
  }

  @Override
  public void close() {
    timer.close();
    calls.close();
    clients.forEach(DynamoDbClient::close);
  }
}
