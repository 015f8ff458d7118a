package dev.stator.api.console;

import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.Tables;
import dev.stator.testing.LocalStator;
import dev.stator.testing.TestProcess;
import dev.stator.testing.cluster.TestClient;
import java.net.URI;
import java.util.concurrent.atomic.AtomicInteger;
import software.amazon.awssdk.retries.DefaultRetryStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * The open cluster that console tests share: {@code stator cluster start} with three storage nodes,
 * one router and no balancer. A test must leave its nodes and settings as it found them.
 *
 * <p>With {@code -Dstator.test.console.local=true} it is a {@code stator local}, which starts
 * faster.
 */
public final class ConsoleCluster implements AutoCloseable {
  static final String LISTED_HOST = "listed.test";

  private final TestProcess process;
  private final URI endpoint;
  private final DynamoDbClient dynamo;
  private final AtomicInteger tableCount = new AtomicInteger();

  private ConsoleCluster(TestProcess process, URI endpoint) {
    this.process = process;
    this.endpoint = endpoint;
    dynamo =
        TestClient.sdk(endpoint)
            .overrideConfiguration(c -> c.retryStrategy(DefaultRetryStrategy.doNotRetry()))
            .build();
  }

  public static ConsoleCluster start() {
    if (Boolean.getBoolean("stator.test.console.local")) {
      var local = LocalStator.inMemory("--console-hosts=" + LISTED_HOST);
      return new ConsoleCluster(local.process(), local.endpoint());
    }
    var command = TestProcess.stator("cluster", "start", "--port=0", "--routers=1", "--lab");
    command.environment().put("STATOR_CONSOLE_HOSTS", LISTED_HOST);
    var process = TestProcess.start(command);
    try {
      var banner = process.awaitOutput("--endpoint-url (\\S+) ");
      return new ConsoleCluster(process, URI.create(banner.group(1)));
    } catch (RuntimeException | AssertionError e) {
      process.close();
      throw e;
    }
  }

  /** Returns the router's URL, without a path. */
  public URI endpoint() {
    return endpoint;
  }

  public DynamoDbClient dynamo() {
    return dynamo;
  }

  public RawClient raw() {
    return new RawClient(endpoint);
  }

  /** Runs a {@code stator} command against this cluster. */
  public TestProcess.Result stator(String... arguments) {
    return TestProcess.run(TestProcess.stator(raw().commandLine(arguments)));
  }

  /** Returns what the cluster's command has printed, which includes its banner. */
  public String output() {
    return process.output();
  }

  Tables tables(Class<?> testClass) {
    return new Tables(dynamo, () -> testClass.getSimpleName() + "-" + tableCount.incrementAndGet());
  }

  @Override
  public void close() {
    dynamo.close();
    System.out.print(process.output());
    process.close();
  }
}
