package dev.stator.chaos.fuzz.cost;

import dev.stator.chaos.fuzz.growth.GrowingRequests;
import dev.stator.chaos.fuzz.growth.Json;
import dev.stator.chaos.fuzz.growth.Request;
import dev.stator.chaos.fuzz.growth.Request.Variable;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A secure {@code stator local}, and optionally a separate router that receives the requests. */
final class Servers implements Target {
  private static final String BANNER = "DAX: ";
  private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final int INTERRUPTED_EXIT_CODE = 130;
  private static final long IDLE_BYTES_PER_POLL_MAX = 1 << 20;

  /**
   * The {@code memory} settings of the processes.
   *
   * @param router null if the router of {@code stator local} receives the requests
   */
  record Memory(String local, @Nullable String router) {}

  private final Path data = Files.createTempDirectory("stator-cost-");
  private final SecurityDirectory keys = SecurityDirectory.create(data.resolve("security"));
  private final List<ServerJvm> jvms = new CopyOnWriteArrayList<>();
  private final List<Client> clients = new ArrayList<>();

  private final Thread shutdownHook = new Thread(this::discardAndHalt);

  private Servers() throws IOException {}

  /** Starts the processes, and creates the tables and identities that the requests name. */
  static Servers start(Memory memory, Path logs) throws IOException, InterruptedException {
    var servers = new Servers();
    Runtime.getRuntime().addShutdownHook(servers.shutdownHook);
    try {
      DurableFile.delete(logs);
      Files.createDirectories(logs);
      servers.add("local", memory.local(), logs, "--single-node", "--lab");
      if (memory.router() != null) {
        var controlPlane = servers.clients.getFirst().controlPlane();
        servers.add("router", memory.router(), logs, "--control-plane", controlPlane);
      }
      servers.prepare();
      return servers;
    } catch (IOException | InterruptedException | RuntimeException e) {
      servers.close();
      throw e;
    }
  }

  private void add(String role, String memory, Path logs, String... flags) throws IOException {
    var arguments = new ArrayList<>(List.of(role, "--memory", memory, "--host", "127.0.0.1"));
    arguments.addAll(List.of("--port", "0", "--dax-port", "0", "--metrics-port", "0"));
    arguments.addAll(List.of("--data", data.resolve(role).toString()));
    arguments.addAll(List.of("--security-dir", keys.path().toString()));
    arguments.addAll(List.of(flags));
    var jvm = ServerJvm.start(arguments, BANNER, logs.resolve(role + ".log"));
    jvms.add(jvm);
    var output = jvm.output();
    var ports =
        new Client.Ports(
            Integer.parseInt(find("(?:DynamoDB at|router:) \\S*:(\\d+)", output)),
            Integer.parseInt(find(":(\\d+)/metrics", output)),
            Integer.parseInt(find(BANNER + "\\S*:(\\d+)", output)));
    clients.add(new Client(keys, ports));
  }

  private void prepare() throws IOException, InterruptedException {
    require(Request.Api.dynamoDb("ListTables", "{}"), _ -> true);
    for (var request : GrowingRequests.preparation()) {
      require(request, _ -> true);
    }
    var description = "";
    for (var table : List.of("Stored", "Fuzzed", "Vectors", "Settings", "Items")) {
      var describe = Request.Api.dynamoDb("DescribeTable", Json.of("{'TableName':'%s'}", table));
      description = require(describe, text -> !text.contains("CREATING"));
    }
    var variables = clients.getLast().variables;
    variables.put(Variable.STREAM, member("LatestStreamArn", description));
    var shards = streams("DescribeStream", "{'StreamArn':'@STREAM@'}");
    variables.put(
        Variable.SHARD, member("ShardId", require(shards, text -> text.contains("ShardId"))));
    var iterator =
        streams(
            "GetShardIterator",
            "{'StreamArn':'@STREAM@','ShardId':'@SHARD@','ShardIteratorType':'LATEST'}");
    variables.put(Variable.ITERATOR, member("ShardIterator", require(iterator, _ -> true)));
    var backup = Json.of("{'TableName':'Settings','BackupName':'sample'}");
    variables.put(
        Variable.BACKUP,
        member("BackupArn", require(Request.Api.dynamoDb("CreateBackup", backup), _ -> true)));
  }

  private static Request streams(String operation, String json) {
    return new Request.Api("DynamoDBStreams_20120810." + operation, Json.of(json));
  }

  private String require(Request request, Predicate<String> expected)
      throws IOException, InterruptedException {
    Predicate<Response> done = response -> response.isOk() && expected.test(response.text());
    var response = Poll.of(SETUP_TIMEOUT, POLL_INTERVAL).until(() -> send(request), done);
    if (!done.test(response)) {
      throw new IOException(request + " failed: " + response);
    }
    return response.text();
  }

  private static String member(String name, String json) throws IOException {
    return find('"' + name + "\":\"([^\"]*)", json);
  }

  private static String find(String regex, String text) throws IOException {
    var found = Pattern.compile(regex).matcher(text);
    if (!found.find()) {
      throw new IOException("Expected " + regex + " in " + text);
    }
    return found.group(1);
  }

  @Override
  public Response send(Request request) {
    return clients.getLast().send(request);
  }

  @Override
  public Usage usage() {
    return new Usage(
        jvms.stream().mapToLong(ServerJvm::allocatedBytes).sum(),
        jvms.stream().mapToLong(ServerJvm::cpuMillis).sum());
  }

  @Override
  public Heap heap() throws IOException {
    long live = 0;
    long accounted = 0;
    for (int i = 0; i < jvms.size(); i++) {
      live += jvms.get(i).liveBytes();
      var metrics = clients.get(i).send(new Request.Http(true, "GET", "/metrics", List.of()));
      accounted +=
          metrics
              .text()
              .lines()
              .filter(line -> line.startsWith("stator_memory_used_bytes"))
              .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
              .sum();
    }
    return new Heap(live, accounted);
  }

  @Override
  public void awaitIdle() throws InterruptedException {
    var poll = Poll.of(IDLE_TIMEOUT, POLL_INTERVAL);
    var before = usage();
    while (poll.pause()) {
      var now = usage();
      if (now.minus(before).allocatedBytes() < IDLE_BYTES_PER_POLL_MAX) {
        return;
      }
      before = now;
    }
  }

  @Override
  public boolean hasExited() throws InterruptedException {
    return Poll.of(IDLE_TIMEOUT, POLL_INTERVAL).until(this::isAnyDead);
  }

  private synchronized boolean isAnyDead() {
    return !jvms.stream().allMatch(ServerJvm::isAlive);
  }

  @Override
  public void close() {
    clients.forEach(Client::close);
    discard();
    Runtime.getRuntime().removeShutdownHook(shutdownHook);
  }

  /** Holds the monitor to the end, so that an interrupted run reports no exit of a server. */
  private synchronized void discardAndHalt() {
    discard();
    Runtime.getRuntime().halt(INTERRUPTED_EXIT_CODE);
  }

  private synchronized void discard() {
    jvms.forEach(ServerJvm::close);
    try {
      DurableFile.delete(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
