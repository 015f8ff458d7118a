package dev.stator.api.harness;

import dev.stator.client.HostPort;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.testing.LocalStator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.DefaultRetryStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/**
 * The endpoint that all test classes of this JVM share: one {@code stator local}, with tables split
 * as {@code stator.test.splitNewTables} says and secure if {@code stator.test.secure} is true, or,
 * when {@code stator.test.endpoint} names one, an endpoint that already runs.
 */
final class SharedEndpoint implements AutoCloseable {
  private static final String SETTINGS = "--set=export.incremental-period-min=1s";

  private final @Nullable LocalStator cluster;
  private final @Nullable StoreDirectory store;
  private final URI endpoint;
  private final ClientSecurity security;
  private final DynamoDbClient dynamo;
  private final DynamoDbStreamsClient streams;
  private final AtomicInteger namesGiven = new AtomicInteger();

  private SharedEndpoint(
      @Nullable LocalStator cluster, URI endpoint, @Nullable StoreDirectory store) {
    this.store = store;
    this.cluster = cluster;
    this.endpoint = endpoint;
    this.security =
        cluster != null && endpoint.getScheme().equals("https")
            ? ClientSecurity.administrator(cluster.securityDirectory())
            : ClientSecurity.of(null);
    this.dynamo = client(DynamoDbClient.builder());
    this.streams = client(DynamoDbStreamsClient.builder());
  }

  static SharedEndpoint open() {
    var running = System.getProperty("stator.test.endpoint");
    if (running != null) {
      return new SharedEndpoint(null, URI.create(running), null);
    }
    var partitions = System.getProperty("stator.test.splitNewTables", "4");
    var store = newStore();
    var cluster =
        Boolean.getBoolean("stator.test.secure")
            ? LocalStator.secure(
                "--split-new-tables",
                partitions,
                "--cors",
                "*",
                "--object-store",
                store.toString(),
                SETTINGS)
            : LocalStator.inMemory(
                "--split-new-tables",
                partitions,
                "--cors",
                "*",
                "--object-store",
                store.toString(),
                SETTINGS);
    return new SharedEndpoint(cluster, cluster.endpoint(), new StoreDirectory(store));
  }

  private static Path newStore() {
    try {
      return Files.createTempDirectory("stator-object-store-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Skips the test if the endpoint was already running, because its store is not known. */
  StoreDirectory store() {
    Assumptions.assumeTrue(store != null, "The test needs the server's object store");
    return store;
  }

  /** The SDK without retries, so that each test sees the first answer. */
  private <C, B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>> C client(B builder) {
    var address = HostPort.parse(endpoint.toString());
    var http = UrlConnectionHttpClient.builder();
    if (address.tls()) {
      http.tlsTrustManagersProvider(security.authorities()::managers);
    }
    return builder
        .endpointOverride(endpoint)
        .region(Region.US_EAST_1)
        .credentialsProvider(security.providerFor(address))
        .overrideConfiguration(c -> c.retryStrategy(DefaultRetryStrategy.doNotRetry()))
        .httpClientBuilder(http)
        .build();
  }

  DynamoDbStreamsClient streams() {
    return streams;
  }

  DynamoDbClient dynamo() {
    return dynamo;
  }

  RawClient raw() {
    return new RawClient(endpoint, "us-east-1", security);
  }

  /** Creates tables for one test class, whose name begins theirs. */
  Tables tables(Class<?> testClass) {
    return new Tables(dynamo, () -> testClass.getSimpleName() + "-" + namesGiven.incrementAndGet());
  }

  @Override
  public void close() throws IOException {
    dynamo.close();
    streams.close();
    if (cluster != null) {
      cluster.close();
      store.delete();
    }
  }
}
