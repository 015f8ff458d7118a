package dev.stator.chaos.sim;

import dev.stator.chaos.sim.check.ClusterHistory;
import dev.stator.chaos.sim.check.PartitionHistory;
import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.chaos.sim.model.OperationGenerator;
import dev.stator.chaos.sim.model.SimulatedTables;
import dev.stator.chaos.sim.node.Leader;
import dev.stator.chaos.sim.node.SimulatedNode;
import dev.stator.chaos.sim.router.SimulatedRouter;
import dev.stator.model.Bytes;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjIntConsumer;

/**
 * Sends half of the reads and writes through a {@link SimulatedRouter}. The others go directly to a
 * replica, once. They stand for what an outdated router or an SDK can send: calls to a deposed
 * leader or a former owner, repeated request IDs and expired deadlines.
 */
final class SimulatedClients {
  private static final long TIMEOUT_NANOS = 40_000_000;
  private static final long RECONCILE_NANOS = 30_000_000;
  private static final int TRIES_MAX = 6;
  private static final int PROBE_READS = 6;
  private static final int FORMER_HOLDER_ONE_IN = 6;
  private static final int BATCH_READ_ONE_IN = 3;

  private final SimulatedNode.World world;
  private final ClusterHistory cluster;
  private final Random random;
  private final OperationGenerator generator;
  private final SimulatedRouter router;
  private CompletableFuture<Boolean> probe = CompletableFuture.completedFuture(false);
  private int reads;
  private int moved;

  SimulatedClients(SimulatedNode.World world, OperationGenerator generator) {
    this.world = world;
    this.cluster = world.cluster();
    this.random = world.simulation().random();
    this.generator = generator;
    this.router = new SimulatedRouter(world);
  }

  SimulatedRouter router() {
    return router;
  }

  /**
   * Whether all requests have ended, and the router has then served a write and some reads. Repeats
   * these until it has.
   */
  boolean areServed() {
    if (router.isIdle() && !probe.resultNow()) {
      int table = generator.anyTable();
      probe =
          router.write(
              new ModelOperation.Add(
                  table, generator.anyId(), 1, new ModelOperation.Precondition.Always()));
      for (int i = 0; i < PROBE_READS; i++) {
        probe =
            probe.thenCombine(
                router.read(table, SimulatedTables.rowKey(table, generator.anyId()), true),
                Boolean::logicalAnd);
      }
    }
    return router.isIdle();
  }

  int readsServed() {
    return reads;
  }

  /** Returns how many responses redirected a client to another partition. */
  int timesMoved() {
    return moved;
  }

  // --- Writes ---

  /** Sends a write to its key's partition, and any other command to every partition. */
  void send(Invocation invocation) {
    cluster.register(invocation);
    if (invocation.operation() instanceof ModelOperation.Write write) {
      // The ID decides, so that the repetitions of a direct write are direct too.
      if (!invocation.requestId().isEmpty() && invocation.requestId().get(0) < 0) {
        var _ = router.write(write);
      } else {
        var _ = callLeader(owner(Invocation.rowKey(write)), invocation);
      }
      return;
    }
    for (var partition : cluster.all()) {
      boolean ofAnyRange =
          invocation.operation() instanceof ModelOperation.Verify || random.nextBoolean();
      var command = ofAnyRange ? invocation : forThisRange(invocation, partition);
      repeatUntilApplied(partition, command, TRIES_MAX);
    }
  }

  /**
   * Repeats table commands until every partition has applied them, as the control plane does. Index
   * rows are rejected by a partition that does not know the index.
   */
  void reconcileTables() {
    for (var partition : cluster.active()) {
      var leader = Leader.of(world, partition);
      if (leader != null) {
        for (var operation : generator.missingTableCommands(partition.model())) {
          leader.member().propose(leader.replica(), Invocation.of(operation));
        }
      }
    }
    world.simulation().later(RECONCILE_NANOS, this::reconcileTables);
  }

  boolean tablesAreCurrent() {
    return cluster.active().stream()
        .allMatch(partition -> generator.missingTableCommands(partition.model()).isEmpty());
  }

  private Invocation forThisRange(Invocation invocation, PartitionHistory partition) {
    var command = Invocation.of(invocation.operation(), partition.model().range().rangeEpoch());
    cluster.register(command);
    return command;
  }

  /** Usually returns the current owner of a key, and sometimes a former one. */
  private PartitionHistory owner(Bytes key) {
    var owners = cluster.owners(key);
    return random.nextInt(FORMER_HOLDER_ONE_IN) > 0
        ? owners.getLast()
        : owners.get(random.nextInt(owners.size()));
  }

  private void repeatUntilApplied(PartitionHistory partition, Invocation command, int tries) {
    var applied = callLeader(partition, command);
    world
        .simulation()
        .later(
            TIMEOUT_NANOS,
            () -> {
              if (!applied.getNow(false) && tries > 1) {
                repeatUntilApplied(partition, command, tries - 1);
              }
            });
  }

  /** Calls any node if there is no leader. The future tells whether the command has an outcome. */
  private CompletableFuture<Boolean> callLeader(PartitionHistory partition, Invocation command) {
    var leader = Leader.of(world, partition);
    var member = leader == null ? anyMember() : leader.member();
    var replica = member.replica(partition.partitionId());
    if (replica == null) {
      return CompletableFuture.completedFuture(false);
    }
    return replica
        .partition()
        .call(new StorageCall.Write(partition.partitionId(), command.bytes()))
        .thenApply(reply -> {
          if (reply instanceof StorageReply.Written(var outcome)) {
            cluster.acknowledged(command, outcome);
          } else if (reply instanceof StorageReply.Moved(var known)) {
            moved++;
            cluster.moved(member.node(), known);
          }
          return reply instanceof StorageReply.Written;
        });
  }

  void writeBatch() {
    router.writeBatch(generator.writeBatch(anyMember().nowMillis()));
  }

  // --- Reads ---

  void read(boolean strong) {
    int table = generator.anyTable();
    var ids =
        random.nextInt(BATCH_READ_ONE_IN) == 0 ? generator.someIds() : List.of(generator.anyId());
    var keys = ids.stream().map(id -> SimulatedTables.rowKey(table, id)).toList();
    if (random.nextBoolean()) {
      readDirectly(table, keys, strong);
    } else if (keys.size() > 1) {
      router.readBatch(table, keys, strong);
    } else if (strong && random.nextBoolean()) {
      router.readPage(table, keys.getFirst());
    } else {
      var _ = router.read(table, keys.getFirst(), strong);
    }
  }

  /** Asks any replica of the first key's partition, which may not own the other keys. */
  private void readDirectly(int table, List<Bytes> keys, boolean strong) {
    long partitionId = owner(keys.getFirst()).partitionId();
    var member = anyMember();
    var replica = member.replica(partitionId);
    if (replica == null) {
      return;
    }
    var floors = keys.stream().map(cluster::floor).toList();
    var who = member.node() + " for partition " + partitionId;
    ObjIntConsumer<StorageReply.Found> check =
        (found, i) -> {
          reads++;
          if (strong) {
            cluster.read(who, keys.get(i), found.version(), floors.get(i));
          } else {
            cluster.readEventually(who, keys.get(i), found.version());
          }
        };
    var get = new StorageCall.GetMany(partitionId, table, keys, strong);
    replica
        .partition()
        .call(keys.size() > 1 ? get : get.get(0))
        .thenAccept(reply -> {
          switch (reply) {
            case StorageReply.Found found -> check.accept(found, 0);
            case StorageReply.FoundMany(var results) ->
                results.forEach(result -> check.accept(result.found(), result.position()));
            case StorageReply.Moved(var known) -> {
              moved++;
              cluster.moved(who, known);
            }
            default -> {}
          }
        });
  }

  // --- Nodes ---

  SimulatedNode anyMember() {
    Map<String, SimulatedNode> members = world.members();
    return member("n" + (1 + random.nextInt(members.size())));
  }

  private SimulatedNode member(String node) {
    var member = world.members().get(node);
    if (member == null) {
      throw new IllegalArgumentException(node);
    }
    return member;
  }
}
