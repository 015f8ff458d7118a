package dev.stator.api.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.StoreDirectory;
import dev.stator.client.HostPort;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.client.support.http.ErrorKind;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import dev.stator.testing.TestServers;
import dev.stator.testing.cluster.TestAdmin;
import dev.stator.testing.cluster.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine;

/**
 * Three nodes in one {@code stator local} process, with a {@link SkippingClock} and the default
 * settings of a deployed cluster.
 */
final class AgingCluster implements AutoCloseable {
  private static final String SERVER = "local";
  private static final String EXTRA_NODE = "extra-node";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  final SkippingClock clock;
  final Path data;
  final StoreDirectory store;
  final TestClient client;
  final AdminClient admin;

  private final TestServers servers = new TestServers();
  private final int port = TestPorts.reserve();
  private final int metricsPort = TestPorts.reserve();
  private final Path trace;

  AgingCluster(Path directory) throws IOException {
    clock = new SkippingClock(directory);
    data = directory.resolve("data");
    store = new StoreDirectory(directory.resolve("objects"));
    trace = directory.resolve("trace");
    start();
    var member = new Properties();
    try (var in = Files.newInputStream(data.resolve("control-plane/member"))) {
      member.load(in);
    }
    String controlPlane = "127.0.0.1:" + member.getProperty("service-port");
    var router = HostPort.parse("127.0.0.1:" + port);
    admin = TestAdmin.connect(List.of(controlPlane));
    client = TestClient.ofLocal(router, admin, controlPlane, null);
  }

  private void start() {
    var command =
        TestProcess.stator(
            "local",
            "--port=" + port,
            "--metrics-port=" + metricsPort,
            "--data=" + data,
            "--object-store=" + store.root(),
            "--balancer",
            "--set=clock.hold-expiry=true");
    // Pools that grow with the number of cores would take weeks to fill.
    command.environment().merge("STATOR_JAVA_OPTS", " -XX:ActiveProcessorCount=2", String::concat);
    command.environment().put("TRACE_PREFIX", store.archive().toString());
    command.environment().put("TRACE_FILE", trace.toString());
    servers.start(SERVER, clock.preload(command)).awaitOutput("Stator serves DynamoDB");
  }

  void restart() {
    servers.stop(SERVER);
    start();
  }

  /** Starts a further node in zone A as a process of its own, and returns its ID. */
  String startExtraNode() {
    var command =
        client.stator(
            "storage-node",
            "--az=A",
            "--data=" + extraNodeData(),
            "--object-store=" + store.root());
    servers.start(EXTRA_NODE, clock.preload(command));
    String id = "n4";
    await("the node reports", () -> admin.snapshot().reports().containsKey(id));
    return id;
  }

  Path extraNodeData() {
    return data.resolveSibling(EXTRA_NODE);
  }

  void killExtraNode() {
    servers.kill(EXTRA_NODE);
  }

  long pid() {
    return servers.get(SERVER).pid();
  }

  /** Like {@link #attempt}, but requires success. The body is a format string. */
  JsonNode call(String operation, String body, Object... arguments) {
    var reply = attempt(operation, String.format(body, arguments));
    assertTrue(reply.ok(), () -> operation + ": " + reply);
    return reply.json();
  }

  /** Like {@link TestClient#attempt}, whose real date a router rejects after a skip. */
  DynamoReply attempt(String operation, String body) {
    String api = operation.equals("DescribeStream") ? "DynamoDBStreams" : "DynamoDB";
    return send("dynamodb", api + "_20120810." + operation, "1.0", body);
  }

  void callAutoScaling(String operation, String body) {
    send("application-autoscaling", "AnyScaleFrontendService." + operation, "1.1", body)
        .require(operation);
  }

  private DynamoReply send(String service, String target, String jsonVersion, String body) {
    var raw = new RawClient(URI.create("http://127.0.0.1:" + port));
    var request =
        raw.request(target, body.replace('`', '"'))
            .with("Content-Type", "application/x-amz-json-" + jsonVersion)
            .with("X-Amz-Target", target)
            .with("X-Amz-Date", "20200101T000000Z")
            .with("amz-sdk-invocation-id", UUID.randomUUID().toString())
            .with(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=test/20200101/us-east-1/%s/aws4_request, SignedHeaders=host, Signature=0"
                    .formatted(service));
    var reply = new AtomicReference<DynamoReply>();
    Await.until(
        target + " is answered",
        () -> {
          var answer = raw.send(request);
          reply.set(new DynamoReply(answer.status(), answer.text()));
          return answer.status() == 200
              || ErrorKind.of(answer.status(), answer.text()) != ErrorKind.RETRYABLE;
        });
    return reply.get();
  }

  /** Runs a command in this JVM, and so with the real time. */
  void run(Object command, String... arguments) {
    var words = new ArrayList<>(List.of(arguments));
    words.add("--endpoint=127.0.0.1:" + port);
    assertEquals(
        0, new CommandLine(command).execute(words.toArray(String[]::new)), words::toString);
  }

  /** Runs a job to its end, and returns whether it was accepted and has succeeded. */
  boolean tryJob(JobSpec job) {
    try {
      return client.awaitEnd(admin.submit(job).jobId()).state() == JobRecord.State.DONE;
    } catch (AdminException e) {
      System.out.println(job + " was refused: " + e.getMessage());
      return false;
    }
  }

  void await(String description, Callable<Boolean> condition) {
    Await.until(description, Await.TIMEOUT, POLL_INTERVAL, condition);
  }

  /**
   * Waits for something that needs time to pass. The skips become rarer, so that a slow machine can
   * finish its elections between two of them.
   */
  void awaitWhileSkipping(String description, Duration step, Callable<Boolean> condition) {
    long startNanos = System.nanoTime();
    var skips = new AtomicInteger();
    await(
        description,
        () -> {
          if (condition.call()) {
            return true;
          }
          if (Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() >= 2L << skips.get()) {
            skips.incrementAndGet();
            clock.skip(step);
          }
          return false;
        });
  }

  /** Returns one line for each series. */
  List<String> series() {
    try (var in = URI.create("http://127.0.0.1:" + metricsPort + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the objects that the server has read, listed or deleted since the last call, once for
   * each access.
   */
  List<Path> takeStoreAccesses() throws IOException {
    var accesses = Files.readAllLines(trace).stream().map(Path::of).toList();
    Files.write(trace, new byte[0]);
    return accesses;
  }

  @Override
  public void close() {
    try (servers) {
      admin.close();
    }
  }
}
