package dev.stator.chaos.region;

import dev.stator.admin.AdminClient;
import dev.stator.client.HostPort;
import dev.stator.client.support.discovery.RouterRegistry;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.region.RegionClient;
import dev.stator.testing.LocalStator;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestAdmin;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * A region in one {@code stator local} process, with a data directory, fixed ports and a constant
 * clock offset. It can be killed and started again.
 */
final class ChaosRegion implements AutoCloseable {
  /** The backlog overflows within seconds, and tombstones are removed during the run. */
  private static final String SETTINGS =
      "feed.backlog-limit=256KiB,global.cleanup-interval=500ms,global.silence-timeout=3s";

  final String name;
  final Duration clockOffset;
  final int regionPort = TestPorts.reserve();

  /** Does not retry, so that each call takes effect at most once. */
  final DynamoDbClient client;

  private final URI endpoint = URI.create("http://127.0.0.1:" + TestPorts.reserve());
  private final Path registry;
  private final ProcessBuilder command;
  private LocalStator server;

  ChaosRegion(Path root, String name, Duration clockOffset, List<String> flags) throws IOException {
    this.name = name;
    this.clockOffset = clockOffset;
    this.registry = root.resolve(name + "-run");
    this.command =
        TestProcess.stator(
            "local",
            "--data=" + root.resolve(name),
            "--port=" + endpoint.getPort(),
            "--region=" + name,
            "--region-port=" + regionPort,
            "--set=" + SETTINGS);
    command.command().addAll(flags);
    command.environment().put("STATOR_RUN_DIR", registry.toString());
    if (!clockOffset.isZero()) {
      TestProcess.withClock("%+ds".formatted(clockOffset.toSeconds()), command);
    }
    this.client =
        TestClient.sdk(endpoint)
            .region(Region.of(name))
            .overrideConfiguration(options -> options.retryStrategy(AwsRetryStrategy.doNotRetry()))
            .build();
  }

  /** Waits until the region serves. */
  void start() {
    server = LocalStator.start(command);
  }

  /** Sends SIGKILL, and copies the server's log to the test's output. */
  void kill() {
    if (server != null) {
      System.out.println("Log of " + name + ":");
      server.kill();
      server = null;
    }
  }

  RegionClient pairing() {
    return new RegionClient(Routers.of(List.of(HostPort.parse(endpoint.toString()))));
  }

  /** The caller closes the result. */
  AdminClient admin() {
    return TestAdmin.connect(
        List.of(new RouterRegistry(registry).list().getFirst().controlPlane()));
  }

  /** Returns the sum of a metric's series since the region was last started, or NaN. */
  double metric(String metric) throws IOException {
    try (var in = endpoint.resolve("/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith(metric + " ") || line.startsWith(metric + "{"))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .reduce(Double::sum)
          .orElse(Double.NaN);
    }
  }

  @Override
  public void close() {
    kill();
    client.close();
  }

  @Override
  public String toString() {
    return name;
  }
}
