package dev.stator.chaos.sim.node;

import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.Proposal;
import dev.stator.storage.gsi.DeferredQueue;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.gsi.GsiQueue;
import dev.stator.storage.gsi.GsiQueueKey;
import dev.stator.storage.gsi.StoredBackfill;
import dev.stator.storage.gsi.propagation.GsiBatch;
import dev.stator.storage.gsi.propagation.GsiCommandBuilder;
import dev.stator.storage.gsi.propagation.GsiCommandBuilder.Command;
import dev.stator.storage.gsi.propagation.SourceRanges;
import dev.stator.storage.partition.PartitionStateMachine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Propagates one replica's global index changes while it leads. It replaces the thread and the
 * transport of the real propagator, and uses the real queue, batch and command builder.
 *
 * <p>Commands are delayed, duplicated and routed by outdated maps, and responses are lost. A
 * command that has been sent still arrives after its sender was deposed or has crashed.
 *
 * <p>After a failed attempt it may defer the unacknowledged changes. Batches of the shared queue
 * and of deferred slices then alternate at random.
 */
public final class GsiDriver {
  static final long INTERVAL_NANOS = 3_000_000;

  private static final long NETWORK_NANOS_MAX = 1_000_000;
  private static final long LATE_NANOS_MAX = 300_000_000;
  private static final long TIMEOUT_NANOS = 60_000_000;
  private static final int LATE_ONE_IN = 20;
  private static final int DUPLICATE_ONE_IN = 4;
  private static final int LOST_RESPONSE_ONE_IN = 20;
  private static final int REINDEX_WHILE_BUSY_ONE_IN = 3;
  private static final int DEFER_ONE_IN = 3;

  /** Small limits, so that the few simulated items need several batches, commands and steps. */
  private static final int BATCH_CHANGES_MAX = 32;

  private static final int COMMAND_BYTES_MAX = 4_000;
  private static final int REINDEX_ITEMS_MAX = 3;

  private final SimulatedNode.World world;
  private final SimulatedNode node;
  private final SimulatedNode.Replica replica;
  private final Random random;

  private long term;
  private long sequence;
  private GsiQueueKey cursor = GsiQueueKey.NONE;

  /** The cursors of the deferred slices. */
  private final NavigableMap<Integer, GsiQueueKey> deferred = new TreeMap<>();

  /** The command that must be applied before the next batch, or null. */
  private LogCommand.@Nullable IndexesShipped awaited;

  private ClusterImage image;
  private @Nullable Attempt attempt;
  private CompletableFuture<?> recording = CompletableFuture.completedFuture(null);
  private CompletableFuture<?> reindexing = CompletableFuture.completedFuture(null);

  public GsiDriver(SimulatedNode.World world, SimulatedNode node, SimulatedNode.Replica replica) {
    this.world = world;
    this.node = node;
    this.replica = replica;
    this.random = world.simulation().random();
    this.image = currentImage();
  }

  /** Whether a replica has nothing left to send or to backfill. */
  public static boolean isIdle(PartitionStateMachine state) {
    return new GsiQueue(state.store()).isEmpty() && openBackfill(state).isEmpty();
  }

  public void step() {
    var last = attempt;
    if (last != null && !last.isOver()) {
      return;
    }
    attempt = null;
    var status = replica.log().status();
    var state = replica.state();
    if (!status.role().equals("LEADER") || state.applied().term() != status.term()) {
      return;
    }
    var queue = new GsiQueue(state.store());
    if (status.term() != term) {
      term = status.term();
      cursor = queue.sentThrough();
      recording = CompletableFuture.completedFuture(null);
      reindexing = recording;
      awaited = null;
      deferred.clear();
      loadDeferred();
    } else if (last != null && !finish(last)) {
      return;
    }
    if (isAwaitedApplied() && !(random.nextBoolean() && sendDeferredBatch())) {
      sendNextBatch(queue);
    }
  }

  /** Advances a cursor after an attempt. Returns false if the attempt is repeated. */
  private boolean finish(Attempt last) {
    var left = last.unacknowledged();
    if (!left.isEmpty()) {
      image = random.nextBoolean() ? currentImage() : image;
    }
    if (last.sliceId != null) {
      if (left.isEmpty()) {
        deferred.put(last.sliceId, last.batch.last());
      }
      return true;
    }
    boolean mayDefer =
        replica.state().semanticsVersion() >= LogCommand.IndexesShipped.DEFERRAL_SINCE_VERSION;
    if (!left.isEmpty() && !(mayDefer && random.nextInt(DEFER_ONE_IN) == 0)) {
      attempt = new Attempt(last.batch, left, null);
      return false;
    }
    var cursors =
        last.batch.toDefer(left).keySet().stream()
            .map(id -> deferred.getOrDefault(id, cursor).cursorOf(id))
            .toList();
    cursor = last.batch.last();
    if (!cursors.isEmpty()) {
      await(cursors);
    }
    return true;
  }

  private void await(List<LogCommand.SliceCursor> cursors) {
    awaited = progressCommand(cursors);
    recording = propose(awaited, false);
  }

  private LogCommand.IndexesShipped progressCommand(List<LogCommand.SliceCursor> cursors) {
    return new LogCommand.IndexesShipped(cursor.index(), cursor.ordinal(), cursors);
  }

  private boolean isAwaitedApplied() {
    var command = awaited;
    if (command == null) {
      return true;
    }
    if (!recording.isDone()) {
      return false;
    }
    if (!(recording.resultNow() instanceof Proposal.Committed<?>)) {
      recording = propose(command, false);
      return false;
    }
    awaited = null;
    loadDeferred();
    return true;
  }

  private void loadDeferred() {
    var ids =
        DeferredQueue.all(replica.state().store()).stream().map(DeferredQueue::sliceId).toList();
    deferred.keySet().retainAll(ids);
    ids.forEach(id -> deferred.putIfAbsent(id, GsiQueueKey.NONE));
  }

  /** Sends a batch of a deferred slice, or records its cursor. Returns false if there is none. */
  private boolean sendDeferredBatch() {
    if (deferred.isEmpty()) {
      return false;
    }
    int sliceId = List.copyOf(deferred.keySet()).get(random.nextInt(deferred.size()));
    var sent = Objects.requireNonNull(deferred.get(sliceId));
    var batch = new GsiBatch(Set.of(), BATCH_CHANGES_MAX);
    new DeferredQueue(replica.state().store(), sliceId).take(sent, taker(batch));
    if (batch.isEmpty() || random.nextInt(DEFER_ONE_IN) == 0) {
      await(List.of(sent.cursorOf(sliceId)));
    } else {
      attempt = new Attempt(batch, batch.rows(), sliceId);
    }
    return true;
  }

  private GsiQueue.Taker taker(GsiBatch batch) {
    var room = new AtomicInteger(1 + random.nextInt(BATCH_CHANGES_MAX));
    return (key, change) -> batch.take(key, change) && room.decrementAndGet() > 0;
  }

  private void sendNextBatch(GsiQueue queue) {
    if (recording.isDone() && cursor.compareTo(queue.sentThrough()) > 0) {
      recording = propose(progressCommand(List.of()), false);
    }
    var batch = new GsiBatch(deferred.keySet(), BATCH_CHANGES_MAX);
    queue.take(cursor, taker(batch));
    if (batch.isEmpty() || random.nextInt(REINDEX_WHILE_BUSY_ONE_IN) == 0) {
      reindex();
    }
    if (!batch.isEmpty()) {
      attempt = new Attempt(batch, batch.rows(), null);
    }
  }

  private void reindex() {
    var indexId = openBackfill(replica.state());
    if (indexId.isPresent() && reindexing.isDone() && !world.writesPaused(replica.partitionId())) {
      int items = 1 + random.nextInt(REINDEX_ITEMS_MAX);
      reindexing = propose(new LogCommand.Reindex(indexId.getAsInt(), items), true);
    }
  }

  private static OptionalInt openBackfill(PartitionStateMachine state) {
    return GsiFeature.progress(state).backfills().values().stream()
        .filter(StoredBackfill::open)
        .mapToInt(StoredBackfill::indexId)
        .min();
  }

  private CompletableFuture<?> propose(LogCommand.Body body, boolean alone) {
    var command = Invocation.of(new ModelOperation.Background(body));
    world.cluster().register(command);
    byte[] bytes = command.bytes().toArray();
    return alone
        ? replica.log().proposeAlone(term, bytes)
        : replica.log().proposeBackground(term, bytes);
  }

  private ClusterImage currentImage() {
    var partitions = new TreeMap<Bytes, PartitionRecord>();
    for (var partition : world.cluster().active()) {
      partitions.put(partition.model().range().start(), partition.mapRecord());
    }
    return new ClusterImage("", 0, Map.of(), partitions, Map.of());
  }

  /** Delivers a command to its target's leader, and reports whether it was applied. */
  private void deliver(
      PartitionRecord target, Bytes command, long nanosMax, Consumer<Boolean> result) {
    world
        .simulation()
        .later(
            random.nextLong(nanosMax),
            () -> {
              var leader = Leader.of(world, world.cluster().get(target.partitionId()));
              if (leader == null) {
                result.accept(false);
                return;
              }
              leader
                  .replica()
                  .partition()
                  .proposeDerived(command)
                  .thenAccept(reply ->
                      result.accept(reply instanceof StorageReply.Written(Outcome.Done _)));
            });
  }

  /** One attempt to send rows: in order to each partition, and to all partitions in parallel. */
  private final class Attempt {
    private final GsiBatch batch;
    private final long deadlineNanos = world.simulation().nowNanos() + TIMEOUT_NANOS;
    private final List<GsiBatch.Row> unrouted;
    private final List<Deque<Command>> pending = new ArrayList<>();
    private int targetsWaiting;

    /** The deferred slice that the batch is from, or null for the shared queue. */
    private final @Nullable Integer sliceId;

    Attempt(GsiBatch batch, List<GsiBatch.Row> rows, @Nullable Integer sliceId) {
      this.batch = batch;
      this.sliceId = sliceId;
      var range = Objects.requireNonNull(replica.state().range());
      var sources =
          sliceId == null
              ? SourceRanges.shared(range, deferred.keySet())
              : SourceRanges.slice(range, sliceId);
      var builder =
          new GsiCommandBuilder(
              sources,
              term,
              () -> ++sequence,
              batch.lastStamp(),
              random.nextInt(COMMAND_BYTES_MAX));
      var commands = builder.build(image, GsiBatch.toSend(rows, range, replica.state().reader()));
      this.unrouted = commands.unrouted();
      commands
          .byTarget()
          .forEach((target, own) -> {
            pending.add(new ArrayDeque<>(own));
            targetsWaiting++;
            send(target, pending.getLast());
          });
    }

    private void send(PartitionRecord target, Deque<Command> commands) {
      var command = commands.getFirst().bytes();
      world.cluster().register(Invocation.ofEncoded(command));
      if (faultOneIn(DUPLICATE_ONE_IN)) {
        deliver(target, command, LATE_NANOS_MAX, _ -> {});
      }
      boolean responseLost = faultOneIn(LOST_RESPONSE_ONE_IN);
      deliver(
          target,
          command,
          faultOneIn(LATE_ONE_IN) ? LATE_NANOS_MAX : NETWORK_NANOS_MAX,
          applied -> node.later(0, () -> answered(target, commands, applied && !responseLost)));
    }

    private boolean faultOneIn(int n) {
      return world.simulation().rough() && random.nextInt(n) == 0;
    }

    private void answered(PartitionRecord target, Deque<Command> commands, boolean applied) {
      if (applied) {
        commands.removeFirst();
      }
      if (applied && !commands.isEmpty() && !isOver()) {
        send(target, commands);
      } else {
        targetsWaiting--;
      }
    }

    boolean isOver() {
      return targetsWaiting == 0 || world.simulation().nowNanos() > deadlineNanos;
    }

    List<GsiBatch.Row> unacknowledged() {
      var rows = new ArrayList<>(unrouted);
      pending.forEach(commands -> commands.forEach(command -> rows.addAll(command.rows())));
      rows.sort(GsiBatch.Row.LOG_ORDER);
      return rows;
    }
  }
}
