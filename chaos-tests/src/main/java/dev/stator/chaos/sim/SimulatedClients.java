package dev.stator.chaos.sim;

import dev.stator.chaos.sim.check.ClusterHistory;
import dev.stator.chaos.sim.check.PartitionHistory;
import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.chaos.sim.model.OperationGenerator;
import dev.stator.chaos.sim.model.SimulatedTables;
import dev.stator.chaos.sim.node.Leader;
import dev.stator.chaos.sim.node.SimulatedNode;
import dev.stator.model.Bytes;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Clients that write, retry and read at any node, and sometimes at a partition that no longer owns
 * the key.
 */
final class SimulatedClients {
  private static final long RETRY_NANOS = 6_000_000;
  private static final long TIMEOUT_NANOS = 40_000_000;
  private static final long RECONCILE_NANOS = 30_000_000;
  private static final int TRIES_MAX = 6;
  private static final int FORMER_HOLDER_ONE_IN = 6;

  private final SimulatedNode.World world;
  private final ClusterHistory cluster;
  private final Random random;
  private final OperationGenerator generator;
  private int reads;
  private int moved;

  SimulatedClients(SimulatedNode.World world, OperationGenerator generator) {
    this.world = world;
    this.cluster = world.cluster();
    this.random = world.simulation().random();
    this.generator = generator;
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
      new Attempt(invocation, owner(Invocation.rowKey(write)), TRIES_MAX).at(anyMember());
      return;
    }
    for (var partition : cluster.all()) {
      boolean ofAnyRange =
          invocation.operation() instanceof ModelOperation.Verify || random.nextBoolean();
      var command = ofAnyRange ? invocation : forThisRange(invocation, partition);
      new Attempt(command, partition, TRIES_MAX).at(anyMember());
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

  private final class Attempt {
    private final Invocation invocation;
    private final PartitionHistory partition;
    private final int triesLeft;

    Attempt(Invocation invocation, PartitionHistory partition, int triesLeft) {
      this.invocation = invocation;
      this.partition = partition;
      this.triesLeft = triesLeft;
    }

    void at(SimulatedNode member) {
      var replica = member.replica(partition.partitionId());
      if (replica == null) {
        retry(null);
        return;
      }
      var call = new StorageCall.Write(partition.partitionId(), invocation.bytes());
      var answer = replica.partition().call(call);
      answer.thenAccept(reply -> answered(member, reply));
      retryUnlessAnswered(answer);
    }

    private void answered(SimulatedNode member, StorageReply reply) {
      switch (reply) {
        case StorageReply.Written(var outcome) -> cluster.acknowledged(invocation, outcome);
        case StorageReply.NotLeader(var leader) -> retry(leader);
        case StorageReply.Unknown(var leader) -> retry(leader);
        case StorageReply.Moved(var known) -> {
          moved++;
          cluster.moved(member.node(), known);
          retry(null);
        }
        default -> {}
      }
    }

    private void retryUnlessAnswered(CompletableFuture<StorageReply> answer) {
      world
          .simulation()
          .later(
              TIMEOUT_NANOS,
              () -> {
                if (!answer.isDone()) {
                  retry(null);
                }
              });
    }

    private void retry(@Nullable String leader) {
      if (triesLeft == 0) {
        return;
      }
      var next = leader == null || random.nextInt(4) == 0 ? anyMember() : member(leader);
      var where =
          invocation.operation() instanceof ModelOperation.Write write
              ? owner(Invocation.rowKey(write))
              : partition;
      world
          .simulation()
          .later(
              random.nextLong(RETRY_NANOS),
              () -> new Attempt(invocation, where, triesLeft - 1).at(next));
    }
  }

  // --- Reads ---

  void read(boolean strong) {
    int table = generator.anyTable();
    var key = SimulatedTables.rowKey(table, generator.anyId());
    long partitionId = owner(key).partitionId();
    var member = anyMember();
    var replica = member.replica(partitionId);
    if (replica == null) {
      return;
    }
    long floor = cluster.floor(key);
    var who = member.node() + " for partition " + partitionId;
    replica
        .partition()
        .call(new StorageCall.Get(partitionId, table, key, strong))
        .thenAccept(reply -> {
          switch (reply) {
            case StorageReply.Found found -> {
              reads++;
              if (strong) {
                cluster.read(who, key, found.version(), floor);
              } else {
                cluster.readEventually(who, key, found.version());
              }
            }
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
