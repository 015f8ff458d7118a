package dev.stator.client.experiment.lab;

import dev.stator.client.support.cluster.ReadinessProbe;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.settings.BalancerSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The lab's operations on one cluster. It lasts as long as this process. Thread-safe. */
public final class Lab {
  private static final int ADDED_NODES_MAX = 6;

  /** The cluster is polled only during a load, and for this long after a request. */
  private static final Duration IDLE_AFTER = Duration.ofSeconds(60);

  /**
   * The response to {@code status}.
   *
   * @param router the ID of the router that serves the console
   * @param balancer whether the balancer splits and moves partitions
   * @param load the current or the last one, or null
   */
  record Status(
      String router,
      List<String> zones,
      Topology topology,
      boolean allowsIoFaults,
      List<IoFaults.Active> ioFaults,
      int addableNodes,
      boolean balancer,
      LoadRun.@Nullable Status load,
      List<EventLog.Event> events) {}

  private final ThrowawayCluster cluster;
  private final EventLog events = new EventLog();
  private final LabProcesses processes;
  private final IoFaults ioFaults;
  private final ClusterWatcher watcher;
  private final ClusterLoadTarget target;
  private volatile @Nullable LoadRun load;
  private volatile long activeUntilNanos = System.nanoTime();

  private Lab(ThrowawayCluster cluster, PartitionLimitOverride limits) {
    this.cluster = cluster;
    this.processes = new LabProcesses(cluster::processes, events);
    this.ioFaults = new IoFaults(cluster::processes);
    this.watcher = new ClusterWatcher(cluster.admin(), processes::mayServe, events);
    this.target = new ClusterLoadTarget(cluster, processes, limits);
  }

  /** Creates the lab of a cluster whose processes are all running. */
  public static Lab start(ThrowawayCluster cluster, PartitionLimitOverride limits) {
    var lab = new Lab(cluster, limits);
    var probe = new ReadinessProbe(cluster.clientSecurity());
    lab.poll(Duration.ofMillis(250), lab.watcher::pollPartitions);
    lab.poll(Duration.ofSeconds(1), lab.watcher::pollControlPlane);
    lab.poll(Duration.ofMillis(500), () -> lab.processes.checkReadiness(probe::isReady));
    var apiFaults = new ApiFaultWatcher(lab.events);
    lab.poll(Duration.ofMillis(500), () -> apiFaults.poll(cluster.admin().image()));
    return lab;
  }

  Object handle(LabRequest request) {
    if (!isActive()) {
      watcher.catchUp();
    }
    activeUntilNanos = System.nanoTime() + IDLE_AFTER.toNanos();
    switch (request.operation()) {
      case "status" -> {
        return status(request.routerId());
      }
      case "start-load" -> startLoad(LoadSpec.read(request));
      case "stop-load" -> stopLoad(request);
      case "control" -> processes.apply(request);
      case "start-io-fault" -> ioFaultRequests().start(request);
      case "end-io-fault" -> ioFaultRequests().end(request);
      case "add-node" -> addNode(request);
      default ->
          throw new LabException(
              404, "UnknownOperationException", "The lab has no such operation.");
    }
    return Map.of();
  }

  private IoFaultRequests ioFaultRequests() {
    if (!cluster.allowsIoFaults()) {
      throw LabException.conflict(
          "A secure cluster simulates no disk or link faults. Start an open one.");
    }
    return new IoFaultRequests(ioFaults, processes, events);
  }

  private Status status(String routerId) {
    var run = load;
    var image = cluster.admin().image();
    return new Status(
        routerId,
        ThrowawayCluster.ZONES,
        Topology.of(cluster, processes, watcher, run == null ? null : run.table()),
        cluster.allowsIoFaults(),
        ioFaults.active(),
        Math.max(0, ADDED_NODES_MAX - cluster.addedNodeCount()),
        BalancerSettings.ENABLED.get(image) && !BalancerSettings.PAUSED.get(image),
        run == null ? null : run.status(),
        events.all());
  }

  private synchronized void startLoad(LoadSpec spec) {
    if (hasActiveLoad()) {
      throw LabException.conflict("A load is already running. Stop it first.");
    }
    var members = cluster.processes(ServerRole.CONTROL_PLANE);
    if (members.stream().filter(each -> processes.state(each).responds()).count() * 2
        <= members.size()) {
      throw LabException.conflict(
          "A load creates a table, which needs the control plane. Start or resume it first.");
    }
    var run = new LoadRun(spec, target, events);
    load = run;
    Thread.ofVirtual().name("lab-load").start(run);
  }

  private void stopLoad(LabRequest request) {
    request.allowOnly("skipReadBack");
    boolean skipReadBack = request.flag("skipReadBack");
    var run = load;
    if (run != null) {
      run.stop(skipReadBack);
    }
  }

  private synchronized void addNode(LabRequest request) {
    request.allowOnly("zone");
    String zone = request.oneOf("zone", ThrowawayCluster.ZONES);
    if (cluster.addedNodeCount() >= ADDED_NODES_MAX) {
      throw LabException.conflict(
          "The lab adds at most "
              + ADDED_NODES_MAX
              + " nodes. For more, start a new cluster with --nodes.");
    }
    // Node IDs are assigned in order of registration, and should match the directories.
    for (var node : cluster.processes(ServerRole.STORAGE_NODE)) {
      if (node.nodeId().isEmpty()) {
        throw LabException.conflict(
            node.name() + " has not registered yet. Add the next node when it has.");
      }
    }
    try {
      var node = cluster.defineStorageNode(zone);
      ioFaults.publish();
      processes.start(node);
      events.add(
          EventLog.Kind.RECOVERY,
          "add " + node.id(),
          "Added " + node.id() + " to zone " + zone + ".");
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot record the node: " + e.getMessage(), e);
    }
  }

  private boolean isActive() {
    return hasActiveLoad() || System.nanoTime() - activeUntilNanos < 0;
  }

  private boolean hasActiveLoad() {
    var run = load;
    return run != null && !run.isFinished();
  }

  private void poll(Duration interval, Runnable poll) {
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          if (isActive()) {
            pollOnce(poll);
          }
          Thread.sleep(interval);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
  }

  private static void pollOnce(Runnable poll) {
    try {
      poll.run();
    } catch (RuntimeException e) {
      // Servers are expected to fail here, and the next poll tries again.
      Logger.getLogger(Lab.class.getName()).log(Level.INFO, "A poll of the cluster failed", e);
    }
  }
}
