package dev.stator.client.support.cluster;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.admin.upgrade.Finalization;
import dev.stator.client.CommandFailure;
import dev.stator.client.HostPort;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.client.support.sizing.ClusterMemory;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.fault.LabMode;
import dev.stator.model.version.ClusterVersion;
import dev.stator.rpc.health.ClusterSnapshot;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A real cluster of separate JVMs on this machine: control plane, storage nodes in three AZs,
 * routers. {@link #start} returns when every partition has a serving leader and every router
 * answers. Its processes can be killed, paused and started again; they exit when this process does,
 * even after SIGKILL.
 */
public final class ThrowawayCluster implements AutoCloseable {
  /** The availability zones, which the processes of each role take in turn. */
  public static final List<String> ZONES = Layout.ZONES;

  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final ClusterFolder folder;
  private final Closing renewals = new Closing();
  private final OrphanGuard guard = new OrphanGuard();
  private final Layout layout;
  private final List<ServerProcess> processes;
  private final AdminClient admin;
  private final Thread closeAtExit = new Thread(this::close, "cluster-close");
  private final boolean allowsIoFaults;
  private boolean keepFolder;
  private boolean closed;

  private ThrowawayCluster(
      ClusterSpec spec,
      int initialNodes,
      ClusterMemory memory,
      ClusterFolder folder,
      Path launcher) {
    this.folder = folder;
    this.allowsIoFaults = spec.settings().containsKey(LabMode.NAME) && folder.security() == null;
    this.keepFolder = spec.folder() != null;
    try {
      this.layout = new Layout(spec, initialNodes, memory, folder, launcher, guard);
      this.processes = new CopyOnWriteArrayList<>(layout.processes());
    } catch (IOException | NumberFormatException e) {
      throw new CommandFailure(
          "Cannot read or write the ports file in " + folder.path() + ": " + e.getMessage() + ".",
          "Check the file, or choose another directory with --dir.");
    }
    this.admin = new AdminClient(controlPlaneAddresses(), folder.administrator());
  }

  public static ThrowawayCluster start(ClusterSpec spec) {
    return start(spec, line -> {});
  }

  /**
   * Starts all processes and waits until the cluster serves.
   *
   * @param progress receives a line for each step
   * @throws CommandFailure on timeout; the folder is kept, and the message names it
   */
  public static ThrowawayCluster start(ClusterSpec spec, Consumer<String> progress) {
    return start(spec, spec.storageNodes(), progress);
  }

  /** The same, but passes each process to {@code onFailure} if the cluster does not start. */
  public static ThrowawayCluster start(
      ClusterSpec spec, Consumer<String> progress, Consumer<ServerProcess> onFailure) {
    return start(spec, spec.storageNodes(), _ -> Map.of(), START_TIMEOUT, progress, onFailure);
  }

  /** The same with only the first storage nodes. {@link #addStorageNode} starts the others. */
  public static ThrowawayCluster start(
      ClusterSpec spec, int initialNodes, Consumer<String> progress) {
    return start(spec, initialNodes, _ -> Map.of(), START_TIMEOUT, progress);
  }

  /**
   * The same with environment variables for the routers, and a timeout.
   *
   * @param routerVariables returns the variables of the router with an {@link ServerProcess#id}
   */
  public static ThrowawayCluster start(
      ClusterSpec spec,
      int initialNodes,
      Function<String, Map<String, String>> routerVariables,
      Duration timeout,
      Consumer<String> progress) {
    return start(spec, initialNodes, routerVariables, timeout, progress, _ -> {});
  }

  private static ThrowawayCluster start(
      ClusterSpec spec,
      int initialNodes,
      Function<String, Map<String, String>> routerVariables,
      Duration timeout,
      Consumer<String> progress,
      Consumer<ServerProcess> onFailure) {
    var memory = spec.divideMemory();
    var cluster =
        new ThrowawayCluster(
            spec, initialNodes, memory, ClusterFolder.prepare(spec), Launcher.find());
    Runtime.getRuntime().addShutdownHook(cluster.closeAtExit);
    spec.security().keepValid(cluster.securityDirectory(), cluster.renewals);
    try {
      if (cluster.allowsIoFaults) {
        cluster.processes.forEach(ServerProcess::enableFaultFile);
      }
      for (var router : cluster.processes(ServerRole.ROUTER)) {
        router.setVariables(routerVariables.apply(router.id()));
      }
      cluster.startProcesses(
          cluster.processes(ServerRole.STORAGE_NODE).subList(initialNodes, spec.storageNodes()),
          progress);
      var poll = Poll.of(timeout, POLL_INTERVAL);
      if (cluster.securityDirectory() != null) {
        // Secure nodes and routers cannot serve before the cluster has the newest version.
        cluster.await(
            poll,
            "the control plane has no leader",
            () -> !cluster.admin.image().clusterId().isEmpty(),
            progress);
        cluster.finalizeUpgrade(progress);
      }
      cluster.awaitPartitions(Layout.INITIAL_PARTITIONS, poll, progress);
      cluster.awaitRouters(poll, progress);
      cluster.await(
          poll, "a control plane member has no leader", cluster::everyMemberIsInTouch, progress);
      cluster.failIfAnyExited();
      return cluster;
    } catch (RuntimeException e) {
      cluster.keepFolder = true;
      cluster.close();
      cluster.processes.forEach(onFailure);
      throw e;
    }
  }

  /**
   * The control plane assigns node ids in order of registration. New storage nodes therefore start
   * one at a time, so that directory n2 and log n2.log of a new cluster belong to node n2.
   */
  private void startProcesses(List<ServerProcess> deferred, Consumer<String> progress) {
    var initial = new ArrayList<>(processes);
    initial.removeAll(deferred);
    var newNodes =
        initial.stream()
            .filter(each -> each.role() == ServerRole.STORAGE_NODE && each.nodeId().isEmpty())
            .toList();
    progress.accept("starting " + initial.size() + " processes");
    initial.stream().filter(process -> !newNodes.contains(process)).forEach(ServerProcess::start);
    newNodes.forEach(this::addStorageNode);
  }

  /** Starts a storage node for the first time, and waits until it has registered. */
  public void addStorageNode(ServerProcess node) {
    node.start();
    await(
        Poll.of(START_TIMEOUT, POLL_INTERVAL),
        "the storage node in " + node.dataFolder() + " has not registered",
        () -> node.nodeId().isPresent(),
        _ -> {});
  }

  /**
   * Adds a storage node beyond those of the {@link ClusterSpec}, without starting it. The cluster's
   * folder records the node, so that later starts include it.
   */
  public ServerProcess defineStorageNode(String zone) throws IOException {
    var node = layout.addStorageNode(zone);
    if (allowsIoFaults) {
      node.enableFaultFile();
    }
    processes.add(processes.size() - processes(ServerRole.ROUTER).size(), node);
    return node;
  }

  /** Returns how many nodes {@link #defineStorageNode} has ever added in this folder. */
  public int addedNodeCount() {
    return layout.addedNodeCount();
  }

  /** Returns the folder with each process's data and, under logs/, its output. */
  public Path folder() {
    return folder.path();
  }

  /** Returns the cluster's certificates and keys, or null if the cluster is open. */
  public @Nullable SecurityDirectory securityDirectory() {
    return folder.security();
  }

  /** Whether the servers simulate disk and link faults. Only those of an open lab do. */
  public boolean allowsIoFaults() {
    return allowsIoFaults;
  }

  /** Returns what a client needs to call the routers as the administrator. */
  public ClientSecurity clientSecurity() {
    var directory = folder.security();
    return directory == null
        ? ClientSecurity.of(null)
        : ClientSecurity.administrator(directory.path());
  }

  /** Keeps the folder when the cluster is closed. */
  public void keepFolder() {
    keepFolder = true;
  }

  /** Every process: the control plane, then storage nodes, then routers. */
  public List<ServerProcess> processes() {
    return List.copyOf(processes);
  }

  /** Returns the processes whose exit is unexpected: all of them, until the cluster is closed. */
  public synchronized List<ServerProcess> supervised() {
    return closed ? List.of() : processes();
  }

  public List<ServerProcess> processes(ServerRole role) {
    return processes.stream().filter(process -> process.runs(role)).toList();
  }

  /** The process of that name: c1, n2, r1. */
  public ServerProcess process(String name) {
    return processes.stream()
        .filter(process -> process.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            CommandFailure.usage(
                "This cluster has no process " + name + ".", "Use one of " + processes + "."));
  }

  /** The routers' addresses. */
  public List<HostPort> endpoints() {
    return processes(ServerRole.ROUTER).stream()
        .map(router -> new HostPort(router.host(), router.servicePort(), folder.security() != null))
        .toList();
  }

  public List<String> controlPlaneAddresses() {
    return processes(ServerRole.CONTROL_PLANE).stream()
        .map(member -> member.addressOf(ServerRole.CONTROL_PLANE))
        .toList();
  }

  public Routers routers() {
    return new Routers(endpoints(), clientSecurity());
  }

  /** Returns an admin client, which is closed with the cluster. */
  public AdminClient admin() {
    return admin;
  }

  /** The process that runs the storage node {@code nodeId}. */
  public ServerProcess processOf(NodeRecord node) {
    return processes(ServerRole.STORAGE_NODE).stream()
        .filter(process -> process.addressOf(ServerRole.STORAGE_NODE).equals(node.serviceAddress()))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("The node is not in this cluster: " + node));
  }

  /** The storage node that serves the partition, or null while none does. */
  public @Nullable ServerProcess leaderOf(long partitionId) {
    var snapshot = admin.snapshot();
    String leader = snapshot.servingLeader(partitionId);
    NodeRecord node = leader == null ? null : snapshot.image().nodes().get(leader);
    return node == null ? null : processOf(node);
  }

  /** The control plane's leader, or null while there is none. */
  public @Nullable ServerProcess controlPlaneLeader() {
    String leader = admin.controlPlaneLeader();
    return leader == null ? null : process(leader);
  }

  /** Waits until every partition has a serving leader and all running routers answer. */
  public void awaitServing(Duration timeout) {
    var poll = Poll.of(timeout, POLL_INTERVAL);
    awaitPartitions(1, poll, _ -> {});
    awaitRouters(poll, _ -> {});
  }

  /** All processes run this release, so data from an older one can move to its version at once. */
  public void finalizeUpgrade(Consumer<String> progress) {
    if (satisfied(() -> admin.image().clusterVersion() >= ClusterVersion.supported().newest())) {
      return;
    }
    var started =
        processes.stream()
            .flatMap(each -> Stream.of(ServerRole.values()).map(each::addressOf))
            .toList();
    try {
      Finalization.runAutomatically(admin, member -> started.contains(member.address()), progress);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  /** Until then, {@code stator cluster status} would fail. */
  private boolean everyMemberIsInTouch() {
    var addresses = controlPlaneAddresses();
    var members = admin.memberProbe().describeAll(addresses).values();
    return members.stream().filter(member -> member.inTouch()).count() == addresses.size();
  }

  private void awaitPartitions(int partitionsMin, Poll poll, Consumer<String> progress) {
    progress.accept("waiting for every partition to elect a leader");
    var faultLimit = Poll.of(START_TIMEOUT, POLL_INTERVAL);
    await(
        poll,
        "a partition has no leader",
        () -> {
          var snapshot = admin.snapshot();
          failIfStopped(snapshot, faultLimit);
          return everyPartitionServes(snapshot, partitionsMin);
        },
        progress);
  }

  /** Ends even a wait without a timeout if a partition cannot repair its stopped replicas. */
  private void failIfStopped(ClusterSnapshot snapshot, Poll faultLimit) {
    if (snapshot.reports().values().stream()
        .flatMap(node -> node.replicas().stream())
        .allMatch(each -> each.alive() || snapshot.servingLeader(each.partitionId()) != null)) {
      faultLimit.restart();
    } else if (faultLimit.expired()) {
      keepFolder = true;
      throw new CommandFailure(
          "The cluster cannot start: a partition has a stopped replica and no leader.",
          "Read the logs in " + folder().resolve("logs") + ".");
    }
  }

  private void awaitRouters(Poll poll, Consumer<String> progress) {
    try (var probe = new ReadinessProbe(clientSecurity())) {
      for (var router : processes(ServerRole.ROUTER)) {
        progress.accept("waiting for router " + router.name());
        await(
            poll,
            "router " + router.name() + " does not answer",
            () -> !router.isAlive() || probe.isHealthy(router),
            progress);
      }
    }
  }

  private static boolean everyPartitionServes(ClusterSnapshot snapshot, int partitionsMin) {
    var partitions = snapshot.image().partitions().values();
    return partitions.size() >= partitionsMin
        && partitions.stream()
            .allMatch(each -> each.active() && snapshot.servingLeader(each.partitionId()) != null);
  }

  private void await(
      Poll poll, String otherwise, BooleanSupplier condition, Consumer<String> progress) {
    while (!satisfied(condition)) {
      failIfAnyExited();
      if (poll.isReportDue(REPORT_INTERVAL)) {
        progress.accept(
            "still waiting, because " + otherwise + "; see " + folder().resolve("logs"));
      }
      if (!pause(poll)) {
        keepFolder = true;
        throw new CommandFailure(
            "The cluster did not become ready in time: " + otherwise + ".",
            "Read the logs in " + folder().resolve("logs") + ".");
      }
    }
  }

  /** A condition is false while the control plane cannot be reached. */
  private static boolean satisfied(BooleanSupplier condition) {
    try {
      return condition.getAsBoolean();
    } catch (AdminException e) {
      return false;
    }
  }

  private void failIfAnyExited() {
    for (var process : processes) {
      if (process.endedByItself()) {
        keepFolder = true;
        throw new CommandFailure(
            process.name()
                + " exited while the cluster was starting:\n"
                + process.logTail(15).indent(4),
            "The full log is " + process.logFile() + ".");
      }
    }
  }

  private static boolean pause(Poll poll) {
    try {
      return poll.pause();
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static CommandFailure interrupted() {
    Thread.currentThread().interrupt();
    return new CommandFailure("Interrupted while the cluster was starting.", "Try again.");
  }

  private void killAll() {
    processes.forEach(ServerProcess::kill);
  }

  /**
   * Stops every process, and removes the folder unless it is to be kept. Prints the unexpected
   * exceptions that servers have logged.
   *
   * @throws AssertionError if there are any and assertions are enabled, as in tests
   */
  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    renewals.close();
    admin.close();
    try {
      stopAll();
    } finally {
      guard.close();
      removeHook();
    }
    var exceptions =
        processes.stream().flatMap(each -> each.unexpectedException().stream()).toList();
    exceptions.forEach(System.err::println);
    if (!keepFolder) {
      folder.delete();
    }
    assert exceptions.isEmpty() : String.join("\n", exceptions);
  }

  /** Stops the processes gracefully if their data is kept, and otherwise kills them. */
  private void stopAll() {
    if (keepFolder) {
      var stopping =
          processes().reversed().stream()
              .map(process -> Thread.startVirtualThread(() -> process.stop(STOP_TIMEOUT)))
              .toList();
      for (var thread : stopping) {
        joinQuietly(thread);
      }
    }
    killAll();
  }

  private static void joinQuietly(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void removeHook() {
    try {
      Runtime.getRuntime().removeShutdownHook(closeAtExit);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down, and the hook has run or will find nothing to do.
    }
  }
}
