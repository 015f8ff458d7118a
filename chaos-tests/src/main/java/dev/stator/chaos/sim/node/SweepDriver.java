package dev.stator.chaos.sim.node;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.stream.StreamTrimPlanner;
import dev.stator.storage.ttl.ExpiryCursor;
import dev.stator.storage.ttl.TtlScanner;
import java.util.ArrayList;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Runs TTL and stream trimming for one replica while it leads. It replaces the threads of the real
 * sweepers, and uses their scanner and planner. A command is proposed after a delay, sometimes
 * twice, and by whichever replica leads then.
 */
public final class SweepDriver {
  static final long INTERVAL_NANOS = 60_000_000;

  private static final long DELAY_NANOS_MAX = 30_000_000;
  private static final long RETENTION_MILLIS = 60_000;
  private static final long TRIM_SLACK_MILLIS = 1_000;
  private static final int DUPLICATE_ONE_IN = 4;
  private static final int FAST_CLOCK_ONE_IN = 4;

  /** Small, so that the few simulated items need several steps. */
  private static final int BACKFILL_ROWS_MAX = 6;

  private final SimulatedNode.World world;
  private final SimulatedNode node;
  private final SimulatedNode.Replica replica;
  private final Random random;

  public SweepDriver(SimulatedNode.World world, SimulatedNode node, SimulatedNode.Replica replica) {
    this.world = world;
    this.node = node;
    this.replica = replica;
    this.random = world.simulation().random();
  }

  /** Whether a leader's TTL scanner finds nothing to do. */
  public static boolean isIdle(PartitionStateMachine state) {
    var scanner = new TtlScanner(state);
    return scanner.backfillStep() == null && scanner.due() == null;
  }

  public void step() {
    var state = replica.state();
    if (!replica.log().status().serving() || state.physicalMillis() == 0) {
      return;
    }
    var scanner = new TtlScanner(state);
    var backfill = scanner.backfillStep();
    if (backfill != null) {
      int rows = 1 + random.nextInt(BACKFILL_ROWS_MAX);
      send(new LogCommand.ListExpiries(backfill.tableId(), rows, backfill.bytes()));
    }
    send(scanner.due());
    if (world.simulation().rough()) {
      if (random.nextInt(FAST_CLOCK_ONE_IN) == 0) {
        expireEverything();
      }
      long cutoff = node.nowMillis() - RETENTION_MILLIS;
      world.cluster().allowTrimBefore(cutoff);
      send(new StreamTrimPlanner(state.store()).trim(cutoff, TRIM_SLACK_MILLIS));
    }
  }

  /** Sends what a leader with a clock far ahead would send. Apply must keep what is not due. */
  private void expireEverything() {
    var items = new ArrayList<LogCommand.Expiring>();
    try (var cursor = new ExpiryCursor(replica.state().store(), null, 1, Long.MAX_VALUE)) {
      for (var next = cursor.next(); next != null; next = cursor.next()) {
        items.add(new LogCommand.Expiring(next.rowKey(), next.seconds()));
      }
    }
    send(items.isEmpty() ? null : new LogCommand.Expire(items));
  }

  private void send(LogCommand.@Nullable Body body) {
    if (body == null) {
      return;
    }
    var command = Invocation.of(new ModelOperation.Background(body));
    world.cluster().register(command);
    boolean alone = body instanceof LogCommand.ListExpiries;
    for (int copies = random.nextInt(DUPLICATE_ONE_IN) == 0 ? 2 : 1; copies > 0; copies--) {
      world.simulation().later(random.nextLong(DELAY_NANOS_MAX), () -> propose(command, alone));
    }
  }

  private void propose(Invocation command, boolean alone) {
    var leader = Leader.of(world, world.cluster().get(replica.partitionId()));
    if (leader != null && !world.writesPaused(replica.partitionId())) {
      var log = leader.replica().log();
      byte[] bytes = command.bytes().toArray();
      var _ = alone ? log.proposeAlone(ANY_TERM, bytes) : log.propose(ANY_TERM, bytes);
    }
  }
}
