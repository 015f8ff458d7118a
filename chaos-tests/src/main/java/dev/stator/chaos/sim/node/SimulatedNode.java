package dev.stator.chaos.sim.node;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.chaos.sim.check.CheckedStateMachine;
import dev.stator.chaos.sim.check.ClusterHistory;
import dev.stator.chaos.sim.check.PartitionHistory;
import dev.stator.chaos.sim.check.Violations;
import dev.stator.chaos.sim.model.Invocation;
import dev.stator.model.capacity.Limits;
import dev.stator.model.write.Outcome;
import dev.stator.replication.Peer;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.simulation.SimulatedReplication;
import dev.stator.replication.simulation.Simulation;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.serving.CallResources;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.store.file.ReplicaFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One simulated storage node. A crash closes its replicas and keeps its disk.
 *
 * <p>The disk has a catalog of current and removed replicas. A removed replica leaves a tombstone:
 * it may join its group again, but must not be bootstrapped from a base.
 */
public final class SimulatedNode {
  /**
   * The state that all nodes of a trial share.
   *
   * @param clockJumpMillis how far all wall clocks are ahead of simulated time
   * @param crash kills a node, which restarts later
   * @param indexed whether the tables have indexes and TTL, and the nodes run background work
   * @param semanticsVersion the version of all partitions
   * @param writesPausedUntil the simulated time until which each partition admits no writes
   */
  public record World(
      Simulation simulation,
      Map<String, SimulatedNode> members,
      SimulatedDisk disk,
      Defect defect,
      ClusterHistory cluster,
      Violations violations,
      LongSupplier clockJumpMillis,
      Consumer<String> crash,
      boolean indexed,
      int semanticsVersion,
      Map<Long, Long> writesPausedUntil) {
    /** Replaces the write gate, which is closed while a partition drains its index queue. */
    public boolean writesPaused(long partitionId) {
      return simulation.nowNanos() < writesPausedUntil.getOrDefault(partitionId, 0L);
    }
  }

  /**
   * A replica in the catalog.
   *
   * @param initialVoters all voters if the replica is an initial member; empty if it joined later
   * @param hasBase whether its store was created with a range
   * @param removed whether only a tombstone is left
   */
  public record CatalogEntry(
      List<Peer> initialVoters, boolean hasBase, ReplicaFolder folder, boolean removed) {}

  /** An open replica. */
  public record Replica(PartitionStateMachine state, Partition partition, ReplicaFolder folder) {
    public ReplicatedLog<Outcome> log() {
      return partition.log();
    }

    long partitionId() {
      return partition.partitionId();
    }
  }

  private static final long EPOCH_MILLIS = 1_700_000_000_000L;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** On average, a node crashes at one in this many crash points. */
  private static final int STEPS_PER_CRASH = 12;

  private final String node;
  private final World world;
  private final Features features;
  private final ChildBootstrapDriver children;
  private final Map<Long, CatalogEntry> catalog = new TreeMap<>();
  private final Map<Long, Replica> open = new TreeMap<>();
  private final List<ReplicaFolder> folders = new ArrayList<>();
  private final long skewMillis;
  private final boolean clockTrusted;
  private @Nullable SimulatedReplication replication;
  private int incarnation;

  public SimulatedNode(String node, World world) {
    this.node = node;
    this.world = world;
    this.features = world.defect().features(node.equals("n2"));
    this.children = new ChildBootstrapDriver(this, world);
    this.skewMillis = world.simulation().random().nextLong(41) - 20;
    this.clockTrusted = world.simulation().random().nextInt(10) > 0;
  }

  public String node() {
    return node;
  }

  public Peer peer() {
    return peer(node);
  }

  public static Peer peer(String node) {
    return new Peer(node, node, node);
  }

  public boolean alive() {
    return world.simulation().alive(node);
  }

  /** Schedules a task, which is dropped if the node crashes first. */
  public void later(long nanos, Runnable task) {
    int started = incarnation;
    world
        .simulation()
        .later(
            nanos,
            () -> {
              if (started == incarnation && alive()) {
                task.run();
              }
            });
  }

  /** Creates an initial replica that owns all keys. Call this before the first start. */
  public void createInitial(long partitionId, List<Peer> initialVoters) throws IOException {
    var folder = newFolder();
    world.disk().makeReplica(folder, world.semanticsVersion());
    catalog.put(partitionId, new CatalogEntry(initialVoters, true, folder, false));
  }

  /** Starts the node from its disk. */
  public void start() throws IOException {
    loseMemory();
    incarnation++;
    replication = world.simulation().start(node);
    for (var entry : new TreeMap<>(catalog).entrySet()) {
      if (entry.getValue().removed()) {
        clear(entry.getKey());
      }
    }
    for (var entry : new TreeMap<>(catalog).entrySet()) {
      if (!entry.getValue().removed() && alive()) {
        open(entry.getKey(), entry.getValue());
      }
    }
    children.watch();
  }

  // --- Replicas ---

  public @Nullable CatalogEntry catalogEntry(long partitionId) {
    return catalog.get(partitionId);
  }

  public @Nullable Replica replica(long partitionId) {
    return alive() ? open.get(partitionId) : null;
  }

  public Collection<Replica> replicas() {
    return List.copyOf(open.values());
  }

  /** Adds a replica with a complete folder to the catalog, and opens it. */
  public Replica add(long partitionId, CatalogEntry catalogEntry) throws IOException {
    catalog.put(partitionId, catalogEntry);
    return open(partitionId, catalogEntry);
  }

  private Replica open(long partitionId, CatalogEntry catalogEntry) throws IOException {
    var state =
        features.stateMachine(
            new ReplicaEnvironment(
                partitionId,
                catalogEntry.folder(),
                catalogEntry.hasBase(),
                world.disk().resources(),
                // One node spills its deduplication index, which must not change any result.
                new MemoryAccount(node.equals("n3") ? 0 : 1 << 20),
                () -> clockTrusted || !world.simulation().rough() ? nowMillis() : 0,
                this::fetch,
                Runnable::run,
                fault -> world.violations().report(node + " stopped itself: " + fault),
                children::pollSoon,
                Limits.ITEM_COLLECTION_BYTES_MAX,
                point -> crashesHere()));
    var checked =
        new CheckedStateMachine(
            node,
            state,
            partitionId,
            world.cluster(),
            world.violations(),
            world.simulation().random());
    var log =
        Objects.requireNonNull(replication)
            .open(group(partitionId), catalogEntry.initialVoters(), checked);
    var partition =
        features.partition(
            partitionId,
            log,
            state,
            CallResources.forSimulation(new MemoryAccount(64 << 20)),
            _ -> null);
    var replica = new Replica(state, partition, catalogEntry.folder());
    open.put(partitionId, replica);
    if (world.indexed()) {
      repeat(replica, GsiDriver.INTERVAL_NANOS, new GsiDriver(world, this, replica)::step);
      repeat(replica, SweepDriver.INTERVAL_NANOS, new SweepDriver(world, this, replica)::step);
    }
    return replica;
  }

  /** Runs a task at random intervals until the replica is closed. */
  private void repeat(Replica replica, long intervalNanosMax, Runnable task) {
    later(
        world.simulation().random().nextLong(intervalNanosMax),
        () -> {
          if (open.containsValue(replica)) {
            task.run();
            repeat(replica, intervalNanosMax, task);
          }
        });
  }

  /**
   * Joins a running group.
   *
   * @param hasRange whether the group's log starts at its first entry, so that the range is known
   */
  public void join(long partitionId, boolean hasRange) throws IOException {
    var known = catalog.get(partitionId);
    if (known == null || known.removed()) {
      var folder = newFolder();
      if (hasRange) {
        world.disk().makeReplica(folder, world.semanticsVersion());
      }
      add(partitionId, new CatalogEntry(List.of(), hasRange, folder, false));
    }
  }

  public boolean hasNoReplica(long partitionId) {
    var known = catalog.get(partitionId);
    return known == null || known.removed();
  }

  /** Whether the partition has a tombstone on this node. */
  public boolean isRemoved(long partitionId) {
    var known = catalog.get(partitionId);
    return known != null && known.removed();
  }

  /** Whether the parent's replica on this node can still bootstrap the child. */
  public boolean awaitsBase(PartitionHistory child) {
    for (var parent : open.entrySet()) {
      if (world.cluster().get(parent.getKey()) == child.parent()) {
        var replica = parent.getValue();
        return replica.state().applied().index() < child.baseIndex()
            || replica.folder().hasBase(child.partitionId());
      }
    }
    return false;
  }

  /**
   * Removes a replica. The tombstone is written even if the node does not know the partition yet,
   * so that it is not bootstrapped later.
   */
  public void remove(long partitionId) throws IOException {
    var known = catalog.get(partitionId);
    if (known == null || !known.removed()) {
      var folder = known == null ? newFolder() : known.folder();
      catalog.put(partitionId, new CatalogEntry(List.of(), false, folder, true));
      if (!crashesHere()) {
        clear(partitionId);
      }
    }
  }

  ReplicaFolder newFolder() {
    var folder = world.disk().newFolder();
    folders.add(folder);
    return folder;
  }

  /** Deletes the log and the files of a removed replica. */
  private void clear(long partitionId) throws IOException {
    Objects.requireNonNull(replication).remove(group(partitionId));
    var replica = open.remove(partitionId);
    if (replica != null) {
      replica.state().close();
    }
    world.disk().delete(Objects.requireNonNull(catalog.get(partitionId)).folder());
  }

  /** Marks a crash point. Returns whether the node has crashed there. */
  public boolean crashesHere() {
    if (world.simulation().random().nextInt(STEPS_PER_CRASH) > 0 || !world.simulation().rough()) {
      return false;
    }
    world.crash().accept(node);
    return true;
  }

  public static UUID group(long partitionId) {
    return new UUID(1, partitionId);
  }

  private void fetch(long partitionId, Peer source, Path to) throws IOException {
    var other = world.members().get(source.id());
    var replica = other == null ? null : other.replica(partitionId);
    if (replica == null || replica.state().range() == null) {
      throw new IOException(source.id() + " has no snapshot to send");
    }
    DurableFile.delete(to);
    replica.state().checkpoint(to);
    replica.folder().exportBases(to);
  }

  public long nowMillis() {
    return EPOCH_MILLIS
        + world.simulation().nowNanos() / NANOS_PER_MILLI
        + world.clockJumpMillis().getAsLong()
        + skewMillis;
  }

  /** Flushes the stores, as RocksDB does by itself when memory is short. */
  public void flushStores() {
    for (var replica : open.values()) {
      if (replica.state().range() != null) {
        replica.state().store().flush();
      }
    }
  }

  /** Proposes a command without waiting for its result. */
  public void propose(Replica replica, Invocation command) {
    world.cluster().register(command);
    replica.log().propose(ANY_TERM, command.bytes().toArray());
  }

  /** Discards everything that was not flushed. */
  void loseMemory() {
    for (var replica : open.values()) {
      if (replica.state().range() != null) {
        replica.state().store().abandon();
      }
      replica.state().close();
    }
    open.clear();
  }

  public void end() throws IOException {
    for (var replica : open.values()) {
      replica.state().close();
    }
    open.clear();
    for (var folder : folders) {
      world.disk().delete(folder);
    }
  }
}
