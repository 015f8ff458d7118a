package dev.stator.chaos.sim;

import dev.stator.chaos.sim.check.PartitionHistory;
import dev.stator.chaos.sim.control.SimulatedControlPlane;
import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.chaos.sim.node.Leader;
import dev.stator.chaos.sim.node.SimulatedNode;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.simulation.Simulation;
import dev.stator.storage.ttl.ExpiryCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Injects the faults that last for a while. {@link Simulation} injects crashes and elections. */
final class FaultInjector {
  private static final Logger LOG = LoggerFactory.getLogger(FaultInjector.class);
  private static final long INTERVAL_NANOS_MAX = 3_000_000_000L;
  private static final long DURATION_NANOS_MAX = 2_000_000_000L;

  /** Longer than the control plane tolerates refusals. */
  private static final long WRONG_ADDRESS_NANOS = 12_000_000_000L;

  private enum Kind {
    PAUSE,
    ISOLATION,
    DISK_STALL,
    EARLY_EXPIRY
  }

  private final SimulatedNode.World world;
  private final Simulation simulation;
  private final Random random;
  private final List<String> nodeIds;
  private final List<String> processIds;
  private int stalls;

  FaultInjector(SimulatedNode.World world, List<String> nodeIds) {
    this.world = world;
    this.simulation = world.simulation();
    this.random = simulation.random();
    this.nodeIds = nodeIds;
    this.processIds =
        Stream.concat(nodeIds.stream(), SimulatedControlPlane.MEMBER_IDS.stream()).toList();
  }

  void scheduleNext() {
    simulation.later(
        random.nextLong(INTERVAL_NANOS_MAX),
        () -> {
          if (simulation.rough()) {
            inject(
                any(List.of(Kind.values())), any(processIds), random.nextLong(DURATION_NANOS_MAX));
            scheduleNext();
          }
        });
  }

  private void inject(Kind kind, String id, long nanos) {
    LOG.info("Fault {} on {}", kind, id);
    switch (kind) {
      case PAUSE -> {
        simulation.pause(id, true);
        simulation.later(nanos, () -> simulation.pause(id, false));
      }
      case ISOLATION -> {
        world.network().isolate(id, true);
        simulation.later(nanos, () -> world.network().isolate(id, false));
      }
      case DISK_STALL -> {
        stalls++;
        simulation.stallUntil(id, simulation.nowNanos() + nanos);
      }
      case EARLY_EXPIRY -> world.cluster().active().forEach(this::expireEverything);
    }
  }

  /** Proposes what a leader with a clock far ahead would. Apply must keep what is not due. */
  private void expireEverything(PartitionHistory partition) {
    var leader = Leader.of(world, partition);
    if (leader == null) {
      return;
    }
    var items = new ArrayList<LogCommand.Expiring>();
    try (var cursor = new ExpiryCursor(leader.replica().state().store(), null, 1, Long.MAX_VALUE)) {
      for (var next = cursor.next(); next != null; next = cursor.next()) {
        items.add(new LogCommand.Expiring(next.rowKey(), next.seconds()));
      }
    }
    if (!items.isEmpty()) {
      leader
          .member()
          .propose(
              leader.replica(),
              Invocation.of(new ModelOperation.Background(new LogCommand.Expire(items))));
    }
  }

  /** Ends the random faults, but stops one storage node and one control plane member for good. */
  void leaveOnlyAMajority() {
    simulation.calm();
    for (var id : List.of(any(nodeIds), any(SimulatedControlPlane.MEMBER_IDS))) {
      LOG.info("{} stays down", id);
      simulation.keepDown(id);
    }
  }

  /** Sends each node's calls to another node for a while, which refuses the orders among them. */
  void swapAddresses() {
    LOG.info("The nodes' addresses are swapped");
    for (int i = 0; i < nodeIds.size(); i++) {
      var id = nodeIds.get(i);
      world.network().resolve(id, nodeIds.get((i + 1) % nodeIds.size()));
      simulation.later(WRONG_ADDRESS_NANOS, () -> world.network().resolve(id, id));
    }
  }

  int stalls() {
    return stalls;
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
