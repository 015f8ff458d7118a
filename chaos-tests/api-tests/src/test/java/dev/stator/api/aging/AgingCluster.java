package dev.stator.api.aging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.StoreDirectory;
import dev.stator.client.HostPort;
import dev.stator.client.operate.admin.keys.KeysCommand;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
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
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import picocli.CommandLine;

/**
 * A secure {@code stator local} process with three nodes in each region, a {@link SkippingClock}
 * and the default settings of a deployed cluster. The methods act on the first region.
 */
final class AgingCluster implements AutoCloseable {
  static final String EAST = "us-east-1";
  static final String WEST = "eu-west-1";
  static final String STORE = "object-store";
  private static final String ARCHIVE = "/" + STORE + "/archive/";
  private static final String SERVER = "local";
  private static final String EXTRA_NODE = "extra-node";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  final SkippingClock clock;
  final Path data;

  /** The data directory of each region. */
  final List<Path> regions;

  final StoreDirectory store;
  final AgingClient east;
  final TestClient client;
  final AdminClient admin;

  private final TestServers servers = new TestServers();
  private final int port = TestPorts.reserveRange(2);
  private final int metricsPort = TestPorts.reserve();
  private final SSLSocketFactory monitor;
  private final List<String> flags;
  private final SecurityDirectory keys;
  private final Path trace;
  private final String controlPlane;

  static AgingCluster oneRegion(Path directory) throws IOException {
    return new AgingCluster(directory, List.of(""), List.of());
  }

  static AgingCluster twoRegions(Path directory, List<String> flags) throws IOException {
    var all = new ArrayList<>(flags);
    all.add("--regions=" + EAST + "," + WEST);
    return new AgingCluster(directory, List.of(EAST, WEST), all);
  }

  private AgingCluster(Path directory, List<String> subdirectories, List<String> flags)
      throws IOException {
    this.flags = flags;
    clock = new SkippingClock(directory);
    data = directory.resolve("data");
    regions = subdirectories.stream().map(data::resolve).toList();
    store = new StoreDirectory(regions.getFirst().resolve(STORE));
    trace = directory.resolve("trace");
    start();
    keys = new SecurityDirectory(data.resolve("security"));
    var member = new Properties();
    try (var in = Files.newInputStream(regions.getFirst().resolve("control-plane/member"))) {
      member.load(in);
    }
    controlPlane = "127.0.0.1:" + member.getProperty("service-port");
    monitor = keys.open(ProcessRole.MONITOR).tls().context().getSocketFactory();
    east = connect(port, EAST);
    admin = TestAdmin.connect(List.of(controlPlane), keys.open(ProcessRole.ADMIN));
    client = TestClient.ofLocal(HostPort.parse(url(port)), admin, controlPlane, keys);
  }

  private static String url(int port) {
    return "https://127.0.0.1:" + port;
  }

  private AgingClient connect(int apiPort, String region) {
    var security = ClientSecurity.administrator(keys.path());
    var raw = new RawClient(URI.create(url(apiPort)), region, security);
    return new AgingClient(raw, security.credentials(), clock);
  }

  AgingClient west() {
    return connect(port + 1, WEST);
  }

  private void start() {
    var command =
        TestProcess.stator(
            "local",
            "--secure",
            "--port=" + port,
            "--metrics-port=" + metricsPort,
            "--data=" + data,
            "--balancer",
            "--set=clock.hold-expiry=true");
    command.command().addAll(flags);
    // Pools that grow with the number of cores would take weeks to fill.
    command.environment().merge("STATOR_JAVA_OPTS", " -XX:ActiveProcessorCount=2", String::concat);
    command.environment().put("TRACE_PART", ARCHIVE);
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

  /** See {@link AgingClient#call}. */
  JsonNode call(String operation, String body, Object... arguments) {
    return east.call(operation, body, arguments);
  }

  void awaitActive(String table) {
    await(
        table + " is active",
        () ->
            !call("DescribeTable", "{`TableName`:`%s`}", table)
                .toString()
                .matches(".*(CREATING|UPDATING).*"));
  }

  /** Runs a command as the administrator, with the servers' time. */
  void run(String... arguments) {
    var command = client.stator(arguments);
    command.environment().put("AWS_ENDPOINT_URL", url(port));
    command.environment().put("AWS_ACCESS_KEY_ID", east.credentials().accessKeyId());
    command.environment().put("AWS_SECRET_ACCESS_KEY", east.credentials().secretAccessKey());
    var result = TestProcess.run(clock.preload(command));
    assertEquals(0, result.exitCode(), List.of(arguments) + ": " + result.output());
  }

  /**
   * Repeats {@code stator keys} until it succeeds, because a deleted table releases its key later.
   * It signs no request, and so can run in this JVM.
   */
  void runKeys(String... arguments) {
    var words = new ArrayList<>(List.of(arguments));
    words.addAll(List.of("--control-plane=" + controlPlane, "--security-dir=" + keys.path()));
    await(
        words + " succeeds",
        () -> new CommandLine(new KeysCommand()).execute(words.toArray(String[]::new)) == 0);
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

  /** Returns one line for each series of any region. */
  List<String> series() {
    try {
      var url = URI.create(url(metricsPort) + "/metrics").toURL();
      var connection = (HttpsURLConnection) url.openConnection();
      connection.setSSLSocketFactory(monitor);
      try (var in = connection.getInputStream()) {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> !line.startsWith("#"))
            .toList();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the sum of a metric's series in the first region. */
  static double total(List<String> series, String metric) {
    return series.stream()
        .filter(line -> line.startsWith(metric) && !line.contains('"' + WEST + '"'))
        .mapToDouble(AgingCluster::value)
        .sum();
  }

  static double value(String series) {
    return Double.parseDouble(series.substring(series.lastIndexOf(' ') + 1));
  }

  /**
   * Returns the objects that the servers have written, read, listed or deleted since the last call,
   * once for each access.
   */
  List<String> takeStoreAccesses() throws IOException {
    var paths = Files.readAllLines(trace);
    Files.write(trace, new byte[0]);
    return paths.stream().map(path -> path.split(ARCHIVE, 2)[1]).toList();
  }

  @Override
  public void close() {
    try (servers) {
      admin.close();
    }
  }
}
