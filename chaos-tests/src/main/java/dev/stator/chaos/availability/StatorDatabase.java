package dev.stator.chaos.availability;

import dev.stator.admin.AdminException;
import dev.stator.admin.status.StatusReport;
import dev.stator.chaos.ClusterUnderTest;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.NetnsDriver;
import dev.stator.chaos.fault.Topology;
import dev.stator.model.cluster.JobSpec;
import dev.stator.runtime.health.Finding;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stator, with the load sent to its first router that has no fault. */
final class StatorDatabase implements Database {
  /** The finding about a process that has been slow repeatedly lasts for up to 8 minutes. */
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(10);

  private static final String TABLE = "Chaos0";
  private static final int CATALOG_WRITE_INTERVAL = 61;
  private static final int UNCACHED_ITEMS_PER_FAULT = 300;

  /** An open cluster does not verify the signature. */
  private static final String AUTHORIZATION =
      "AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0";

  /** At least one block of the store, so that reading an item does not cache another. */
  private static final int UNCACHED_ITEM_BYTES = 8 << 10;

  private final ClusterUnderTest cluster;
  private final NetnsDriver driver;
  private final FixedRateLoad load;
  private final String tableArn;
  private final Random random;
  private final Queue<String> uncachedKeys = new ArrayDeque<>();
  private @Nullable FindingChecker expected;
  private volatile String loadedRouter;

  StatorDatabase(ClusterUnderTest cluster, NetnsDriver driver, FixedRateLoad load, long seed) {
    this.cluster = cluster;
    this.driver = driver;
    this.load = load;
    loadedRouter = cluster.topology().routerNames().getFirst();
    random = new Random(seed);
    try (var store = cluster.storeOnlyBy(0)) {
      tableArn = store.client().describeTable(b -> b.tableName(TABLE)).table().tableArn();
    }
  }

  @Override
  public void awaitRecovery() throws InterruptedException {
    awaitNoExpectedFinding();
    cluster.awaitFollowed();
    uncachedKeys.clear();
  }

  @Override
  public List<String> prepare(GrayFault fault) throws InterruptedException {
    awaitRecovery();
    if (fault.effect.affectsReadsOnly()) {
      writeUncachedItems(fault + "-");
    }
    var roles = roles(fault.target);
    var machines = roles.stream().map(Role::machine).distinct().toList();
    var routers = cluster.topology().routerNames();
    loadedRouter =
        fault.target == GrayFault.Target.NODE_AND_ROUTER
            ? machines.getLast()
            : routers.stream()
                .filter(each -> !machines.contains(each))
                .findFirst()
                .orElse(routers.getFirst());
    var sharingDisk =
        roles(GrayFault.Target.ALL_DISKS).stream()
            .filter(each -> machines.contains(each.machine()))
            .map(Role::name)
            .toList();
    expected =
        fault.target == GrayFault.Target.ALL_DISKS
            ? null
            : new FindingChecker(
                fault.effect, roles.stream().map(Role::name).toList(), sharingDisk);
    awaitNoExpectedFinding();
    return machines;
  }

  private void awaitNoExpectedFinding() throws InterruptedException {
    long deadline = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
    while (expected != null) {
      var remaining = problems().stream().filter(expected::matches).toList();
      if (remaining.isEmpty()) {
        return;
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("findings remain without a fault: " + remaining);
      }
      Thread.sleep(1000);
    }
  }

  /**
   * A small table is served from memory. A split flushes these items, so their first read needs the
   * disk.
   */
  private void writeUncachedItems(String prefix) {
    var keyByPartition = new TreeMap<Long, String>();
    for (int i = 0; i < UNCACHED_ITEMS_PER_FAULT; i++) {
      String key = prefix + i;
      ClusterUnderTest.await(
          "a put of " + key,
          RECOVERY_TIMEOUT,
          () -> load.attempt(put(key, UNCACHED_ITEM_BYTES)) == null);
      uncachedKeys.add(key);
      keyByPartition.put(partition(key), key);
    }
    keyByPartition.forEach((partition, key) ->
        cluster.carryOut(new JobSpec.Split(partition, cluster.rowOf(TABLE, key), 0)));
    cluster.awaitFollowed();
  }

  /** A node, member or router, with its name in findings and the machine that runs it. */
  private record Role(String name, String machine) {}

  private List<Role> roles(GrayFault.Target target) throws InterruptedException {
    var topology = cluster.topology();
    var snapshot = cluster.admin().snapshot();
    var leaders =
        IntStream.range(0, FixedRateLoad.KEYS)
            .mapToObj(i -> snapshot.servingLeader(partition("key-" + i)))
            .toList();
    var nodes =
        topology.storageNames().stream()
            .sorted(Comparator.comparingInt(node -> -Collections.frequency(leaders, node)))
            .map(node -> new Role(node, Objects.requireNonNull(cluster.member(node))))
            .toList();
    var routers =
        topology.routerNames().stream()
            .map(each ->
                new Role("router " + driver.reach(each, Topology.HTTP_PORT).getAuthority(), each))
            .toList();
    return switch (target) {
      case ALL_DISKS -> Stream.concat(nodes.stream(), members().stream()).toList();
      case NODE -> nodes.subList(0, 1);
      case TWO_NODES -> nodes.subList(0, 2);
      case NODE_AND_ROUTER -> List.of(nodes.getFirst(), onOtherMachine(routers, nodes.getFirst()));
      case NODE_AND_CONTROL_LEADER -> {
        var leader = controlLeader();
        yield List.of(onOtherMachine(nodes, leader), leader);
      }
      case CONTROL_LEADER -> List.of(controlLeader());
      case OTHER_ROUTER -> List.of(routers.get(1));
    };
  }

  private static Role onOtherMachine(List<Role> candidates, Role role) {
    return candidates.stream()
        .filter(each -> !each.machine().equals(role.machine()))
        .findFirst()
        .orElseThrow();
  }

  private List<Role> members() {
    var topology = cluster.topology();
    var machines = topology.controlPlaneNames();
    return IntStream.range(0, machines.size())
        .mapToObj(i -> new Role(topology.memberId(i + 1), machines.get(i)))
        .toList();
  }

  private Role controlLeader() throws InterruptedException {
    String leader = cluster.admin().memberReport().leader();
    if (leader == null) {
      throw new IllegalStateException("the control plane has no leader before the fault");
    }
    return members().stream().filter(each -> each.name().equals(leader)).findFirst().orElseThrow();
  }

  @Override
  public FixedRateLoad.Request request(int sequence) {
    if (sequence % CATALOG_WRITE_INTERVAL == 0) {
      return new FixedRateLoad.Request(
          FixedRateLoad.Kind.CATALOG_WRITE,
          0,
          call(
              "TagResource",
              "{'ResourceArn':'%s','Tags':[{'Key':'k','Value':'%d'}]}"
                  .formatted(tableArn, sequence)));
    }
    var kind = FixedRateLoad.Kind.of(sequence);
    int round = sequence / 3;
    boolean uncached = kind != FixedRateLoad.Kind.PUT && round % 4 == 0 && !uncachedKeys.isEmpty();
    String key = uncached ? uncachedKeys.remove() : "key-" + random.nextInt(FixedRateLoad.KEYS);
    return new FixedRateLoad.Request(
        kind,
        partition(key),
        kind == FixedRateLoad.Kind.PUT
            ? put(key, 100)
            : get(key, kind == FixedRateLoad.Kind.CONSISTENT_READ));
  }

  private long partition(String key) {
    return Objects.requireNonNull(cluster.admin().image().partitionOf(cluster.rowOf(TABLE, key)))
        .partitionId();
  }

  private HttpRequest put(String key, int bytes) {
    var value = new byte[bytes];
    random.nextBytes(value);
    return call(
        "PutItem",
        "{'TableName':'%s','Item':{'id':{'S':'%s'},'v':{'B':'%s'}}}"
            .formatted(TABLE, key, Base64.getEncoder().encodeToString(value)));
  }

  private HttpRequest get(String key, boolean consistent) {
    return call(
        "GetItem",
        "{'TableName':'%s','Key':{'id':{'S':'%s'}},'ConsistentRead':%s}"
            .formatted(TABLE, key, consistent));
  }

  private HttpRequest call(String operation, String singleQuotedJson) {
    var endpoint =
        Objects.requireNonNullElse(
            cluster.proxyEndpoint(), driver.reach(loadedRouter, Topology.HTTP_PORT));
    return FixedRateLoad.post(endpoint, singleQuotedJson.replace('\'', '"'))
        .header("X-Amz-Target", "DynamoDB_20120810." + operation)
        .header("Authorization", AUTHORIZATION)
        .header("X-Amz-Date", "20260101T000000Z")
        .header("Content-Type", "application/x-amz-json-1.0")
        .build();
  }

  @Override
  public Map<Long, Long> terms() {
    var terms = new TreeMap<Long, Long>();
    for (var node : cluster.admin().snapshot().reports().values()) {
      node.replicas().forEach(each -> terms.merge(each.partitionId(), each.term(), Math::max));
    }
    return terms;
  }

  @Override
  public Optional<Verdict> checkFinding() throws InterruptedException {
    return expected == null ? Optional.empty() : Optional.of(expected.judge(problems()));
  }

  private List<Finding> problems() throws InterruptedException {
    try {
      return StatusReport.collect(cluster.admin()).health().problems();
    } catch (AdminException e) {
      return List.of(
          Finding.Check.REACHABILITY.failure(
              List.of(), "The status failed: " + e.getMessage(), "See the logs."));
    }
  }
}
