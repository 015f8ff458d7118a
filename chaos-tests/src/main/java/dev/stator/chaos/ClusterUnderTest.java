package dev.stator.chaos;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.chaos.fault.Driver;
import dev.stator.chaos.fault.Topology;
import dev.stator.chaos.proxy.LoadBalancer;
import dev.stator.chaos.proxy.ProxyKind;
import dev.stator.chaos.shell.Shell;
import dev.stator.chaos.workload.Answer;
import dev.stator.chaos.workload.DynamoStore;
import dev.stator.client.HostPort;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.http.DynamoClient;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.rpc.health.ClusterSnapshot;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;

/** The cluster of a run: its processes, tables and health. The caller owns the driver. */
public final class ClusterUnderTest implements AutoCloseable {
  /** Enough tables that, by chance, every partition holds one. */
  private static final int TABLES = 16;

  private static final Duration START_MAX = Duration.ofMinutes(3);
  private static final Duration HEALTHY_MAX = Duration.ofSeconds(90);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(100);
  private static final Duration JOB_MAX = Duration.ofSeconds(30);
  private static final int PROXY_PORT = 8443;
  private static final String CANARY = "canary";
  private static final String ENTRIES = "ChaosEntries";
  static final String INDEXED = "ChaosIndexed";

  /** The table with a stream. */
  static final String STREAMED = "ChaosStreamed";

  private final Driver driver;
  private volatile Topology topology;
  private final List<String> tables =
      IntStream.range(0, TABLES).mapToObj(i -> "Chaos" + i).toList();
  private final AdminClient admin;
  private final ClientSecurity security;
  private volatile String notFollowed = "";
  private volatile @Nullable LoadBalancer proxy;

  public ClusterUnderTest(Driver driver, Topology topology) throws IOException {
    this.driver = driver;
    this.topology = topology;
    var directory = topology.securityDirectory();
    this.security =
        directory == null ? ClientSecurity.of(null) : ClientSecurity.administrator(directory);
    this.admin =
        new AdminClient(
            List.of(topology.controlPlane().split(",")),
            directory == null ? Security.NONE : Security.open(directory, ProcessRole.ADMIN));
  }

  public Topology topology() {
    return topology;
  }

  /** Leaves the last storage node out of healing and of all checks, and returns its name. */
  String excludeLostNode() {
    var before = topology;
    topology = before.withoutLastStorageNode();
    return before.storageNames().getLast();
  }

  public AdminClient admin() {
    return admin;
  }

  /** Starts every member and waits until every table can be written. */
  public void start() throws IOException {
    // The first three servers need each other, so they get the first three node IDs in any order.
    var early = topology.combined() ? List.of("n1", "n2") : List.<String>of();
    for (var member : topology.members(driver::data)) {
      driver.start(member);
      if (topology.storageNames().contains(member.name()) && !early.contains(member.name())) {
        // Node ids follow the order of registration, and must match the process names.
        await(member.name() + " to register", START_MAX, () -> registered(member.name()));
      }
    }
    try (var store = store(0)) {
      await("the cluster to create its tables", START_MAX, () -> created(store));
    }
    awaitServing();
  }

  private boolean registered(String nodeId) {
    try {
      return admin.image().nodes().containsKey(nodeId);
    } catch (AdminException noControlPlane) {
      return false;
    }
  }

  private static boolean created(DynamoStore store) {
    try {
      store.createTables();
      return store.tablesActive();
    } catch (SdkException notYet) {
      return false;
    }
  }

  /** Starts a load balancer, through which all later clients send, unless they name a router. */
  public void startProxy(ProxyKind kind, Path directory) throws IOException {
    proxy = new LoadBalancer(kind, PROXY_PORT, routers(0), topology.securityDirectory(), directory);
  }

  /** Returns the load balancer's URL, or null if there is none. */
  public @Nullable URI proxyEndpoint() {
    var started = proxy;
    return started == null ? null : started.endpoint();
  }

  /** A client whose own router is the {@code first}, with the others to fall back on. */
  DynamoStore store(int first) {
    return new DynamoStore(endpoints(first), security, tables, ENTRIES, INDEXED, STREAMED);
  }

  private List<URI> endpoints(int firstRouter) {
    var balanced = proxyEndpoint();
    return balanced == null ? routers(firstRouter) : List.of(balanced);
  }

  private List<URI> routers(int first) {
    return IntStream.range(first, first + topology.routers())
        .mapToObj(i -> router(i % topology.routers()))
        .toList();
  }

  /** A client that knows one router only. */
  public DynamoStore storeOnlyBy(int router) {
    return new DynamoStore(List.of(router(router)), security, tables, ENTRIES, INDEXED, STREAMED);
  }

  /** Returns a JSON client that tries the routers in turn, from the {@code first}. */
  DynamoClient jsonClient(int first) {
    var routers = endpoints(first).stream().map(each -> HostPort.parse(each.toString())).toList();
    return new DynamoClient(routers, security, Duration.ofSeconds(12), Duration.ofSeconds(12));
  }

  private URI router(int number) {
    var plain = driver.reach(topology.routerNames().get(number), Topology.HTTP_PORT);
    return security.directory() == null ? plain : URI.create("https://" + plain.getAuthority());
  }

  /**
   * Returns the transactions that the routers of an open cluster have committed since they started,
   * by protocol.
   */
  Map<String, Long> transactionCommits() throws IOException {
    var counter = Pattern.compile("transaction_commits_total.*protocol=\"(\\w+)\".*} (\\S+)");
    var commits = new TreeMap<String, Long>();
    for (int i = 0; i < topology.routers(); i++) {
      var connection = router(i).resolve("/metrics").toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout(10_000);
      connection.setReadTimeout(10_000);
      try (var metrics = connection.getInputStream()) {
        counter
            .matcher(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
            .results()
            .forEach(each ->
                commits.merge(each.group(1), (long) Double.parseDouble(each.group(2)), Long::sum));
      }
    }
    return commits;
  }

  /** Waits until every router writes and reads. */
  void awaitServing() {
    for (int i = 0; i < topology.routers(); i++) {
      try (var store = storeOnlyBy(i)) {
        await(
            topology.routerNames().get(i) + " to write and read", HEALTHY_MAX, () -> serves(store));
      }
    }
  }

  /** Waits until every partition is led and every replica lives. */
  public void awaitFollowed() {
    try {
      await("every replica to follow its leader", HEALTHY_MAX, this::followed);
    } catch (UnhealthyException sick) {
      throw new UnhealthyException(sick.getMessage() + ": " + notFollowed);
    }
  }

  private static boolean serves(DynamoStore store) {
    return IntStream.range(0, 2 * TABLES)
        .allMatch(i ->
            store.write(CANARY + i, 1) instanceof Answer.Known<Long>
                && store.read(CANARY + i) instanceof Answer.Known<Long>);
  }

  private boolean followed() {
    ClusterSnapshot snapshot;
    try {
      snapshot = admin.snapshot();
    } catch (AdminException noControlPlane) {
      return false;
    }
    var partitions = snapshot.image().partitions().values();
    var lagging = partitions.stream().filter(each -> !snapshot.whole(each)).toList();
    notFollowed = lagging.toString();
    return !partitions.isEmpty() && lagging.isEmpty();
  }

  /** The row of the number under {@code key}. */
  Bytes rowOf(String key) {
    return rowOf(tables.get(DynamoStore.tableOf(key, TABLES)), key);
  }

  public Bytes rowOf(String table, String key) {
    return Keyspace.rowOfKey(schema(table), DynamoStore.keyOf(key));
  }

  /** A random row key of {@code table}. The row need not exist. */
  Bytes anyRow(String table, Random random) {
    return DynamoStore.anyRow(schema(table), random);
  }

  private TableSchema schema(String table) {
    return admin.image().tables().values().stream()
        .filter(record -> record.name().equals(table))
        .findFirst()
        .orElseThrow()
        .schema();
  }

  /** Has a job done, from its submission to its end; returns what was made of it. */
  public JobSpec carryOut(JobSpec spec) {
    var submitted = admin.submit(spec, /* acceptZoneRisk= */ true);
    var ended = new AtomicReference<@Nullable JobRecord>();
    await(
        spec.text(),
        JOB_MAX,
        () -> {
          var now = admin.job(submitted.jobId());
          ended.set(now);
          return now != null && !now.runs();
        });
    var last = ended.get();
    if (last != null && last.state() == JobRecord.State.FAILED) {
      throw new UnhealthyException(spec.text() + ": " + last.why());
    }
    return submitted.spec();
  }

  /** The member that leads the partition that holds {@code key}, or null. */
  @Nullable String leaderOf(String key) {
    var snapshot = admin.snapshot();
    var partition = snapshot.image().partitionOf(rowOf(key));
    var leader = partition == null ? null : snapshot.servingLeader(partition.partitionId());
    return leader == null ? null : member(leader);
  }

  /** The member that is the node {@code nodeId}. */
  public @Nullable String member(String nodeId) {
    var node = admin.image().nodes().get(nodeId);
    return node == null ? null : memberAt().get(node.host());
  }

  private Map<String, String> memberAt() {
    return topology.members(driver::data).stream()
        .collect(Collectors.toMap(m -> m.address(), m -> m.name()));
  }

  /** {@code stator cluster verify}: the replicas of every partition are equal. */
  Shell.Finished verify(int timeoutSeconds, String... flags) throws IOException {
    var command =
        new ArrayList<>(
            List.of("cluster", "verify", "--patience", Integer.toString(timeoutSeconds)));
    command.addAll(List.of(flags));
    return administer(command);
  }

  /** Runs an admin command of {@code stator} on this cluster. */
  Shell.Finished administer(List<String> command) throws IOException {
    return driver.run(Stream.concat(command.stream(), topology.adminFlags().stream()).toList());
  }

  /** Ends every fault that may still be on, and starts who is dead. */
  void heal() throws IOException {
    driver.heal();
    for (var member : topology.members(driver::data)) {
      var name = member.name();
      if (!driver.alive(name)) {
        driver.restart(name);
      } else {
        driver.resume(name);
      }
      if (member.storesItems()) {
        driver.freeDisk(name);
        driver.skew(name, Duration.ZERO);
      }
    }
  }

  public static void await(String what, Duration timeout, BooleanSupplier condition) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        throw new UnhealthyException("waited " + timeout.toSeconds() + " s for " + what);
      }
      java.util.concurrent.locks.LockSupport.parkNanos(LOOK_AGAIN.toNanos());
    }
  }

  @Override
  public void close() {
    var started = proxy;
    if (started != null) {
      started.close();
    }
    admin.close();
  }

  /** The cluster did not get well in time. */
  static final class UnhealthyException extends RuntimeException {
    UnhealthyException(String message) {
      super(message);
    }
  }
}
