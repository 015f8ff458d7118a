package dev.stator.chaos;

import dev.stator.admin.AdminException;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.fault.Driver;
import dev.stator.chaos.fault.Topology;
import dev.stator.chaos.fault.schedule.ClusterProbe;
import dev.stator.chaos.fault.schedule.Fault;
import dev.stator.chaos.workload.HiddenPauseCheck;
import dev.stator.client.HostPort;
import dev.stator.client.operate.health.HealthProbe;
import dev.stator.rpc.membership.MemberReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/** Requires the cluster to recover between faults, and counts the faults that it survived. */
final class RecoveryCheck implements ClusterProbe {
  static final String CHECKER = "recovery";

  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration START_ALLOWANCE = Duration.ofSeconds(10);

  private static final long CONTROL_PLANE_GROUP = -1;
  private static final int FIRST_WRITER = 1_000;
  private static final int CONNECT_MILLIS = 200;
  private static final int VERIFY_SECONDS = 10;

  /** Consecutive keys go to different tables, and so to different partitions. */
  private static final int WRITERS = 16;

  private final ClusterUnderTest cluster;
  private final Driver driver;
  private final RunLog runLog;
  private final HiddenPauseCheck hiddenPauses;
  private final IntPredicate write;
  private final BiConsumer<Fault, Instant> ended;
  private final Map<String, Integer> counts = new TreeMap<>();

  /** The log index that each group must reach in the current wait: the first that it reported. */
  private final Map<Long, Long> targets = new HashMap<>();

  private double slowestRecoverySeconds;
  private String problem = "";

  /**
   * @param write makes a checked write as the given client, and returns whether it was acknowledged
   */
  RecoveryCheck(
      ClusterUnderTest cluster,
      Driver driver,
      RunLog runLog,
      HiddenPauseCheck hiddenPauses,
      IntPredicate write,
      BiConsumer<Fault, Instant> ended) {
    this.cluster = cluster;
    this.driver = driver;
    this.runLog = runLog;
    this.hiddenPauses = hiddenPauses;
    this.write = write;
    this.ended = ended;
  }

  @Override
  public void awaitRecovered(Topology topology) {
    awaitRecovery("recovery", () -> listening(topology.names()) && caughtUp());
  }

  @Override
  public void awaitReady(String after) {
    awaitRecovery("recovery after " + after, () -> ready() && caughtUp() && nodesKeptIds());
  }

  private void awaitRecovery(String what, BooleanSupplier recovered) {
    double start = runLog.seconds();
    await(what, () -> recovered.getAsBoolean() && writesSucceed());
    double seconds = runLog.seconds() - start;
    slowestRecoverySeconds = Math.max(slowestRecoverySeconds, seconds);
    log("recovered and acknowledged %d new writes in %.1f s".formatted(WRITERS, seconds));
  }

  @Override
  public void awaitRepaired() {
    await("the repair", () -> listening(cluster.topology().names()) && caughtUp() && verified());
    log("the damage is repaired");
  }

  private void await(String what, BooleanSupplier condition) {
    targets.clear();
    try {
      ClusterUnderTest.await(
          what,
          RECOVERY_TIMEOUT,
          () -> !driver.unexplainedExits().isEmpty() || condition.getAsBoolean());
    } catch (ClusterUnderTest.UnhealthyException late) {
      throw new ClusterUnderTest.UnhealthyException(late.getMessage() + ": " + problem);
    }
    if (!driver.unexplainedExits().isEmpty()) {
      throw new ClusterUnderTest.UnhealthyException("a process exited before " + what);
    }
  }

  @Override
  public void allowStart() {
    var running = cluster.topology().names().stream().filter(driver::alive).toList();
    try {
      ClusterUnderTest.await("open ports", START_ALLOWANCE, () -> listening(running));
    } catch (ClusterUnderTest.UnhealthyException late) {
      log("continuing, although " + problem);
    }
  }

  private boolean listening(List<String> members) {
    for (var member : members) {
      boolean router =
          cluster.topology().combined() || cluster.topology().routerNames().contains(member);
      var address = driver.reach(member, router ? Topology.HTTP_PORT : Topology.SERVICE_PORT);
      try (var socket = new Socket()) {
        socket.connect(new InetSocketAddress(address.getHost(), address.getPort()), CONNECT_MILLIS);
      } catch (IOException e) {
        return require(false, member + " accepts no connection");
      }
    }
    return true;
  }

  private boolean ready() {
    for (var member : cluster.topology().names()) {
      var metrics = driver.reach(member, cluster.topology().metricsPort());
      var result = HealthProbe.check(new HostPort(metrics.getHost(), metrics.getPort()), "/ready");
      if (result.status() != HealthProbe.Status.PASSED) {
        return require(false, member + " is not ready: " + result.detail());
      }
    }
    return true;
  }

  /** A replaced node has its successor's address, so a report from there does not identify it. */
  private boolean nodesKeptIds() {
    try {
      var image = cluster.admin().image();
      var inUse = new TreeSet<String>();
      image.partitions().values().forEach(partition -> inUse.addAll(partition.replicas()));
      image.nodes().values().stream()
          .filter(node -> node.replacedBy() == null)
          .forEach(node -> inUse.add(node.nodeId()));
      return require(
          inUse.equals(Set.copyOf(cluster.topology().storageNames())),
          "the storage nodes in use are " + inUse);
    } catch (AdminException e) {
      return require(false, e);
    }
  }

  private boolean caughtUp() {
    try {
      return membersCaughtUp() && replicasCaughtUp();
    } catch (AdminException e) {
      return require(false, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private boolean membersCaughtUp() throws InterruptedException {
    for (var address : cluster.topology().controlPlane().split(",", -1)) {
      cluster.admin().channel(address).resetConnectBackoff();
    }
    var report = cluster.admin().memberReport();
    if (!report.healthy()) {
      return require(false, report);
    }
    var applied =
        report.members().stream().mapToLong(MemberReport.Member::appliedIndex).summaryStatistics();
    return require(
        applied.getMin() >= targets.computeIfAbsent(CONTROL_PLANE_GROUP, _ -> applied.getMax()),
        report);
  }

  private boolean replicasCaughtUp() {
    var snapshot = cluster.admin().snapshot();
    boolean caughtUp = true;
    for (var partition : snapshot.image().partitions().values()) {
      long id = partition.partitionId();
      var leaderNode = snapshot.servingLeader(id);
      var leader = leaderNode == null ? null : snapshot.replica(leaderNode, id);
      if (leader == null) {
        return require(
            false,
            "partition "
                + id
                + " has no serving leader: "
                + partition.replicas().stream()
                    .map(node -> node + " " + snapshot.replica(node, id))
                    .toList());
      }
      long target = targets.computeIfAbsent(id, _ -> leader.committedIndex());
      for (var node : partition.replicas()) {
        var replica = snapshot.replica(node, id);
        if (replica == null || !replica.alive() || replica.appliedIndex() < target) {
          caughtUp = require(false, "partition " + id + " lags on " + node + ": " + replica);
        }
      }
    }
    return caughtUp;
  }

  /** Verification reads every row, so it also finds damage that no request has touched. */
  private boolean verified() {
    try {
      var result = cluster.verify(VERIFY_SECONDS);
      return require(result.exitCode() == 0, result.output());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void attemptWrites() {
    var _ = writesSucceed();
  }

  @Override
  public void readAcross(String router, Step pause, Step resume)
      throws IOException, InterruptedException {
    hiddenPauses.run(router, pause, resume);
  }

  private boolean writesSucceed() {
    var writes = new ArrayList<Future<Boolean>>();
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < WRITERS; i++) {
        int client = FIRST_WRITER + i;
        writes.add(executor.submit(() -> write.test(client)));
      }
    }
    return require(writes.stream().allMatch(Future::resultNow), "writes fail");
  }

  private boolean require(boolean holds, Object otherwise) {
    if (!holds) {
      problem = otherwise.toString();
    }
    return holds;
  }

  @Override
  public void log(String event) {
    runLog.say(event);
  }

  @Override
  public void faultEnded(Fault fault, Instant start) {
    var name = fault.kind().flag();
    if (fault instanceof Fault.PowerCut(var members)) {
      boolean all = members.equals(cluster.topology().names());
      name += all ? " of all" : members.size() == 1 ? " of one" : " of several";
    }
    counts.merge(name, 1, Integer::sum);
    ended.accept(fault, start);
  }

  Verdict judge() {
    return new Verdict.Pass(
        "%s; %d disk calls failed; the longest wait for recovery was %.1f s"
            .formatted(counts, driver.ioErrors(), slowestRecoverySeconds));
  }
}
