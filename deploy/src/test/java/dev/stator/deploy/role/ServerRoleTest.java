package dev.stator.deploy.role;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.admin.membership.Removals;
import dev.stator.client.HostPort;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.client.support.sizing.MemorySetting;
import dev.stator.client.support.sizing.ServerKind;
import dev.stator.deploy.role.check.StartException;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.sizing.ProcessSizing;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs servers in this JVM. Each has its own {@link RoleProcess}, and calls the others over TCP.
 */
@Slow
class ServerRoleTest {
  private static final int API_OFFSET = 5;

  @TempDir Path directory;
  private final List<Integer> firstPorts = new ArrayList<>();
  private final Map<String, RoleProcess> running = new LinkedHashMap<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger written = new AtomicInteger();
  private SecurityDirectory keys;

  @BeforeEach
  void reservePorts() throws IOException {
    for (int i = 0; i < 4; i++) {
      firstPorts.add(TestPorts.reserveRange(10));
    }
  }

  @AfterEach
  void stopAll() {
    threads.shutdownNow();
    closeAll();
  }

  private void closeAll() {
    try (var closing = Executors.newCachedThreadPool()) {
      running.values().forEach(process -> closing.execute(process::close));
    }
    running.clear();
  }

  @Test
  void aSecureClusterFormsAndRefusesAServerThatHasLostItsDisk() throws Exception {
    keys = SecurityDirectory.create(directory.resolve("keys"));
    String flags = "--initial-partitions 1 --admission-limit 24MiB";
    awaitReady(List.of(server(0, flags), server(1, flags), server(2, flags)));
    createTable();
    write(client(0));
    assertEquals(
        24 << 20,
        running.get("server0").registry.getSampleValue("stator_router_admission_limit_bytes"));
    assertTrue(Files.exists(directory.resolve("0/audit/audit.log")));
    assertMetricsAreDistinct(running.get("server0"));

    loseMachines(2);
    var refusal = assertThrows(ExecutionException.class, () -> awaitReady(List.of(server(2, ""))));
    assertTrue(refusal.getMessage().contains("add --rejoin"), refusal.toString());
    assertFalse(Files.exists(directory.resolve("2/storage-node")));
    assertNothingLost(client(0));
  }

  @Test
  void unmountedServersFormNoClusterAndServeAgainWithTheirDisks() throws Exception {
    awaitReady(recordedServers());
    createTable();
    write(client(0));
    closeAll();

    for (int i = 0; i < 3; i++) {
      int machine = i;
      move(i + "", "disk" + i);
      var refusal = assertThrows(StartException.class, () -> recordedServer(machine));
      assertTrue(refusal.remedy().startsWith("Mount"), refusal.remedy());
      assertFalse(Files.exists(directory.resolve(i + "")), "nothing is written");
    }
    closeAll();

    var unattended = server(0, "--auto-rejoin");
    var health = running.get("server0").health;
    Await.until("the member waits", () -> health.notReadyBecause().containsKey("member"));
    assertTrue(
        health.notReadyBecause().toString().contains("metadata restore"),
        health.notReadyBecause().toString());
    unattended.cancel(true);
    loseDisks(0);

    move("disk1", "0");
    var swapped = assertThrows(StartException.class, () -> recordedServer(0));
    assertTrue(swapped.getMessage().contains("c-127.0.0.1-" + port(1, 0)), swapped.getMessage());
    closeAll();
    move("0", "disk1");

    for (int i = 0; i < 3; i++) {
      move("disk" + i, i + "");
    }
    awaitReady(recordedServers());
    assertNothingLost(client(2));
  }

  @Test
  @Soak
  void theDisksReturnAfterAnotherClusterHasFormed() throws Exception {
    keys = SecurityDirectory.create(directory.resolve("keys"));
    awaitReady(List.of(server(0, ""), server(1, ""), server(2, "")));
    createTable();
    write(client(0));
    closeAll();
    for (int i = 0; i < 3; i++) {
      move(i + "", "disk" + i);
      DurableFile.delete(directory.resolve("home" + i));
    }
    awaitReady(List.of(server(0, ""), server(1, ""), server(2, "")));
    createTable();

    closeAll();

    for (int i = 0; i < 3; i++) {
      move(i + "", "mistake" + i);
      move("disk" + i, i + "");
    }
    awaitReady(List.of(server(0, ""), server(1, ""), server(2, "")));
    assertNothingLost(client(0));
  }

  private List<Future<String>> recordedServers() throws IOException {
    return List.of(recordedServer(0), recordedServer(1), recordedServer(2));
  }

  private Future<String> recordedServer(int machine) throws IOException {
    return server(machine, "--initial-partitions 1");
  }

  private void move(String from, String to) throws IOException {
    Files.move(directory.resolve(from), directory.resolve(to));
  }

  @Test
  @Soak
  void aServerRejoinsAfterLosingItsDiskAndAFourthReplacesAMember() throws Exception {
    keys = SecurityDirectory.create(directory.resolve("keys"));
    awaitReady(List.of(server(0, ""), server(1, ""), server(2, ""), server(3, "")));
    createTable();
    write(client(3));
    assertFalse(Files.exists(directory.resolve("3/control-plane")));

    try (var admin = admin()) {
      loseDisks(2);
      awaitReady(List.of(server(2, "--rejoin")));
      write(client(2));
      loseDisks(1);
      awaitReady(List.of(server(1, "--auto-rejoin")));
      write(client(1));

      stop("server3");
      awaitReady(List.of(server(3, "--id c4 --join " + join() + "," + address(3))));
      assertTrue(
          new Removals(admin, Await.TIMEOUT, _ -> {})
              .removeMember("c-127.0.0.1-" + port(0, 0), true));
      Await.until(
          "the removal is known", new ServerDirectory(directory.resolve("0"))::memberWasRemoved);
      awaitReady(List.of());
      write(client(0));
      stop("server0");
      awaitReady(List.of(server(0, "")));
      assertNothingLost(client(0));
    }
  }

  @Test
  @Soak
  void emptyServersFormNoClusterWhileAnotherServerSurvives() throws Exception {
    awaitReady(List.of(server(0, ""), server(1, ""), server(2, ""), server(3, "")));
    createTable();
    loseMachines(0, 1);
    for (var start : List.of(server(0, ""), server(1, ""))) {
      var refusal = assertThrows(ExecutionException.class, () -> awaitReady(List.of(start)));
      assertTrue(refusal.getMessage().contains("has run before"), refusal.toString());
    }

    loseMachines(0, 1, 2);
    var waits = new AtomicBoolean();
    var log = Logger.getLogger("dev.stator.control.MemberAdmission");
    log.setLevel(Level.WARNING); // A command in this JVM may have raised the default level.
    log.setFilter(line -> {
      waits.compareAndSet(false, line.getMessage().contains("forms no cluster while"));
      return true;
    });
    try {
      var starts = List.of(server(0, ""), server(1, ""), server(2, ""));
      Await.until(
          "the members wait or start",
          () -> waits.get() || starts.stream().anyMatch(Future::isDone));
      assertFalse(starts.stream().anyMatch(Future::isDone));

      stop("server3");
      awaitReady(starts);
    } finally {
      log.setFilter(null);
      log.setLevel(null);
    }
  }

  private void loseMachines(int... machines) throws IOException {
    loseDisks(machines);
    for (int machine : machines) {
      DurableFile.delete(directory.resolve("home" + machine));
    }
  }

  private void loseDisks(int... machines) throws IOException {
    for (int machine : machines) {
      running.remove("server" + machine).close();
      DurableFile.delete(directory.resolve(Integer.toString(machine)));
    }
  }

  @Test
  @Soak
  void separateRolesSwitchOneMachineAtATimeDuringWrites() throws Exception {
    String members =
        "--members "
            + IntStream.range(0, 3)
                .mapToObj(i -> "c%d=127.0.0.1:%d:%d".formatted(i, port(i, 1), port(i, 0)))
                .collect(joining(","));
    var starts = new ArrayList<Future<String>>();
    for (int i = 0; i < 3; i++) {
      starts.add(
          start(
              ControlPlaneRole::new,
              i,
              "--data %d/control-plane --id c%d --service-port %d --raft-port %d %s"
                  .formatted(i, i, port(i, 0), port(i, 1), members)));
      starts.add(
          start(
              StorageNodeRole::new,
              i,
              "--data %d/storage-node --min-free-disk-bytes 0 --control-plane %s --service-port %d --raft-port %d"
                  .formatted(i, join(), port(i, 7), port(i, 8))));
      starts.add(
          start(
              RouterRole::new,
              i,
              "--data %d/router --control-plane %s --port %d"
                  .formatted(i, join(), port(i, API_OFFSET))));
    }
    awaitReady(starts);
    createTable();
    var done = new AtomicBoolean();
    var client = client(0, 1, 2);
    var writer =
        threads.submit(() -> {
          while (!done.get()) {
            write(client);
          }
        });

    for (int i = 0; i < 3; i++) {
      for (String role : List.of("router", "storage-node", "control-plane")) {
        stop(role + i);
      }
      int before = written.get();
      Await.until("writes continue", () -> written.get() > before + 1 || writer.isDone());
      awaitReady(List.of(server(i, members)));
    }
    done.set(true);
    writer.get();

    for (int i = 0; i < 3; i++) {
      var router = running.get("server" + i);
      var before = bytesSent(router, zone(i));
      assertNothingLost(client(i));
      assertEquals(before, bytesSent(router, zone(i)), "bytes streamed to the server's own node");
    }
    try (var admin = admin()) {
      assertEquals(3, admin.image().nodes().size());
    }
  }

  @Test
  @Soak
  void theOnlyMemberOfAnExistingControlPlaneRunsInAServer() throws Exception {
    String single = " --replicas 1 --initial-nodes 1 --initial-partitions 1";
    awaitReady(
        List.of(
            start(
                ControlPlaneRole::new,
                0,
                "--data 0/control-plane --service-port %d --raft-port %d"
                        .formatted(port(0, 0), port(0, 7))
                    + single)));
    stop("control-plane0");

    awaitReady(List.of(server(0, "--join " + address(0) + single)));

    assertMetricsAreDistinct(running.get("server0"));
    createTable();
    write(client(0));
    assertNothingLost(client(0));
    assertNull(bytesSent(running.get("server0"), zone(0)));
  }

  private static Double bytesSent(RoleProcess router, String zone) {
    return router.registry.getSampleValue(
        "stator_router_storage_bytes_total",
        new String[] {"zone", "direction"},
        new String[] {zone, "sent"});
  }

  private static void assertMetricsAreDistinct(RoleProcess process) {
    var seen = new HashSet<Object>();
    for (var family : Collections.list(process.registry.metricFamilySamples())) {
      assertTrue(seen.add(family.name), family.name);
      for (var sample : family.samples) {
        assertTrue(seen.add(List.of(sample.name, sample.labelValues)), sample.toString());
      }
    }
    assertTrue(seen.containsAll(List.of("stator_raft_term", "stator_router_admission_waiting")));
  }

  private Future<String> server(int machine, String flags) throws IOException {
    return start(
        ServerRole::new,
        machine,
        "--join %s --data %d --internal-port %d --port %d --min-free-disk-bytes 0 %s"
            .formatted(join(), machine, port(machine, 0), port(machine, API_OFFSET), flags));
  }

  private Future<String> start(Function<Environment, Role> newRole, int machine, String flags)
      throws IOException {
    var variables =
        new LinkedHashMap<>(
            Map.of(
                "STATOR_AZ",
                zone(machine),
                "STATOR_BALANCER",
                "false",
                "STATOR_ELECTION_TIMEOUT_MS",
                "2000"));
    variables.put("HOME", directory.resolve("home" + machine).toString());
    if (keys != null) {
      variables.put("STATOR_SECURITY_DIR", keys.path().toString());
    }
    var environment = new Environment(variables, directory);
    var role = newRole.apply(environment);
    String command = role.schema().command();
    var settings = Settings.read(role.schema(), List.of(flags.split(" ")), environment, _ -> {});
    var process =
        new RoleProcess(
            settings,
            environment,
            ProcessSizing.detect(ServerKind.ofCommand(command), MemorySetting.Preset.SMALL));
    process.health.requireToBeReady("process", () -> null);
    running.put(command + machine, process);
    return threads.submit(role.prepare(settings, process, _ -> {})::start);
  }

  private void stop(String name) {
    try (var process = running.remove(name)) {
      process.lifecycle.drain();
    }
  }

  private void awaitReady(List<Future<String>> starts) throws Exception {
    for (var start : starts) {
      start.get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    running.forEach((name, process) ->
        Await.until(name + " is ready", () -> process.health.notReadyBecause().isEmpty()));
  }

  private void createTable() {
    var client = client(0);
    call(
        client,
        "CreateTable",
        "'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'N'}]");
    Await.until(
        "the table is active",
        () ->
            client
                .call("DescribeTable", "{\"TableName\":\"Items\"}")
                .body()
                .contains("\"TableStatus\":\"ACTIVE\""));
  }

  private void write(DynamoClient client) {
    call(client, "PutItem", "'Item':{'k':{'N':'" + written.get() + "'}}");
    written.incrementAndGet();
  }

  private void assertNothingLost(DynamoClient client) {
    String reply = call(client, "Scan", "'Select':'COUNT','ConsistentRead':true");
    assertTrue(reply.matches(".*\"Count\":" + written.get() + "\\D.*"), written + " in " + reply);
  }

  private static String call(DynamoClient client, String operation, String members) {
    return client
        .call(operation, ("{'TableName':'Items'," + members + "}").replace('\'', '"'))
        .require(operation)
        .body();
  }

  private DynamoClient client(int... machines) {
    return new DynamoClient(
        IntStream.of(machines)
            .mapToObj(i -> new HostPort("127.0.0.1", port(i, API_OFFSET), keys != null))
            .toList(),
        keys == null ? ClientSecurity.of(null) : ClientSecurity.administrator(keys.path()),
        Duration.ofSeconds(30),
        Await.TIMEOUT);
  }

  private AdminClient admin() throws IOException {
    return new AdminClient(
        List.of(join().split(",")),
        keys == null ? Security.NONE : keys.open(ProcessRole.ADMIN),
        Await.TIMEOUT);
  }

  private String join() {
    return IntStream.range(0, 3).mapToObj(this::address).collect(joining(","));
  }

  private String address(int machine) {
    return "127.0.0.1:" + port(machine, 0);
  }

  private int port(int machine, int offset) {
    return firstPorts.get(machine) + offset;
  }

  private static String zone(int machine) {
    return Character.toString('A' + machine % 3);
  }
}
