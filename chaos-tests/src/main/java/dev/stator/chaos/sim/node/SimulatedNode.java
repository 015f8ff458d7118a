package dev.stator.chaos.sim.node;

import dev.stator.chaos.sim.check.ClusterHistory;
import dev.stator.chaos.sim.check.Violations;
import dev.stator.chaos.sim.control.SimulatedControlPlane;
import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.network.SimulatedNetwork;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.PeerAddress;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.simulation.SimulatedScheduler;
import dev.stator.replication.simulation.Simulation;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.replica.Catalog;
import dev.stator.storage.replica.CatalogEntry;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.Replicas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** One simulated storage node: its disk and its clock, which survive a crash, and its process. */
public final class SimulatedNode {
  /**
   * The state that all nodes of a trial share.
   *
   * @param clockJumpMillis how far all wall clocks are ahead of simulated time
   * @param indexed whether the tables have indexes and TTL
   * @param semanticsVersion the version of the cluster and of all partitions
   */
  public record World(
      Simulation simulation,
      SimulatedNetwork network,
      SimulatedControlPlane controlPlane,
      Map<String, SimulatedNode> members,
      SimulatedDisk disk,
      Defect defect,
      ClusterHistory cluster,
      Violations violations,
      LongSupplier clockJumpMillis,
      boolean indexed,
      int semanticsVersion) {}

  public static final PartitionRecord FIRST_PARTITION =
      new PartitionRecord(1, Bytes.EMPTY, null, 1, List.of("n1", "n2", "n3"), "n1", true);

  private static final int CRASH_ONE_IN = 25;
  private static final int DELAY_ONE_IN = 6;
  private static final long DELAY_MILLIS_MAX = 1_000;

  private final String node;
  private final World world;
  private final Path folder;
  private final OrderCheck orderCheck;
  private final long skewMillis;
  private final boolean clockTrusted;
  private @Nullable NodeProcess process;

  /** Creates the node's disk, with the first partition if the node is one of its voters. */
  public SimulatedNode(String node, World world, Path folder) throws IOException {
    this.node = node;
    this.world = world;
    this.folder = Files.createDirectories(folder);
    this.orderCheck = new OrderCheck(this, world);
    this.skewMillis = world.simulation().random().nextLong(41) - 20;
    this.clockTrusted = world.simulation().random().nextInt(10) > 0;
    if (FIRST_PARTITION.replicas().contains(node)) {
      var peers =
          FIRST_PARTITION.replicas().stream().map(id -> new PeerAddress(id, id, id)).toList();
      openCatalog()
          .put(new CatalogEntry(FIRST_PARTITION.partitionId(), 0, 0, FIRST_PARTITION, peers, true));
    }
  }

  public String node() {
    return node;
  }

  public boolean alive() {
    return world.simulation().alive(node);
  }

  Path folder() {
    return folder;
  }

  Catalog openCatalog() throws IOException {
    return Catalog.open(folder.resolve("catalog"));
  }

  OrderCheck orderCheck() {
    return orderCheck;
  }

  /** Starts the node from its disk, with the last map that it received. */
  public void start() throws IOException {
    var map = process == null ? world.controlPlane().map() : replicas().map();
    closeStores();
    process = new NodeProcess(this, world);
    process.start(map);
  }

  /** Returns the replicas of the current or last process. */
  public Replicas replicas() {
    return Objects.requireNonNull(process).replicas();
  }

  public Scheduler scheduler() {
    return replicas().scheduler();
  }

  public @Nullable OpenReplica replica(long partitionId) {
    return alive() ? replicas().get(partitionId) : null;
  }

  public long nowMillis() {
    return SimulatedScheduler.EPOCH_MILLIS
        + world.simulation().nowNanos() / 1_000_000
        + world.clockJumpMillis().getAsLong()
        + skewMillis;
  }

  /** Returns 0 while the node does not trust its clock. */
  long trustedMillis() {
    return clockTrusted || !world.simulation().rough() ? nowMillis() : 0;
  }

  /** Flushes the stores, as RocksDB does by itself when memory is short. */
  public void flushStores() {
    for (var replica : replicas().all()) {
      if (replica.state().range() != null) {
        replica.state().store().flush();
      }
    }
  }

  /** Proposes a command without waiting for its result. */
  public void propose(OpenReplica replica, Invocation command) {
    world.cluster().register(command);
    replica.partition().log().propose(ReplicatedLog.ANY_TERM, command.bytes().toArray());
  }

  /** Sometimes crashes the node at a failpoint, or delays the calling thread. */
  void reached(Failpoint point) {
    var random = world.simulation().random();
    if (!world.simulation().rough() || !alive()) {
      return;
    }
    if (random.nextInt(CRASH_ONE_IN) == 0) {
      world.simulation().crashForAWhile(node);
      if (point == Failpoint.CHILD_COPIED || point == Failpoint.CHILD_LISTED) {
        // Only the caller can close the child's store, which would otherwise stay locked.
        throw new IllegalStateException(node + " has crashed");
      }
      haltIfCrashed();
    } else if (random.nextInt(DELAY_ONE_IN) == 0
        && Thread.currentThread().isVirtual()
        && !Thread.holdsLock(replicas().lifecycleLock())) {
      var elapsed = new Semaphore(0);
      scheduler().schedule(Duration.ofMillis(random.nextLong(DELAY_MILLIS_MAX)), elapsed::release);
      elapsed.acquireUninterruptibly();
    }
  }

  /** Never returns in a thread of a crashed node. Apply has no thread, and finishes its entry. */
  void haltIfCrashed() {
    if (!alive() && Thread.currentThread().isVirtual()) {
      new Semaphore(0).acquireUninterruptibly();
    }
  }

  /** Discards everything that was not flushed. */
  public void closeStores() {
    if (process != null) {
      process.closeStores();
    }
  }
}
