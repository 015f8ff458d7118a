package dev.stator.chaos.sim.transaction;

import dev.stator.coordination.transaction.Recovery;
import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.LogPosition;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.Features;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.split.SplitCheckpoint;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.file.ReplicaFolder;
import dev.stator.storage.transaction.TransactionFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A partition with one real replica, whose log is a list in memory. An entry is committed as soon
 * as it is appended.
 */
final class SimulatedPartition implements AutoCloseable {
  static final long TERM = 1;
  static final List<String> VOTERS = List.of("n1");

  private static final int SKEW_MILLIS_MAX = 200;
  private static final int BATCH_MILLIS_MAX = 3;

  /** What all partitions of a simulation share. */
  record Host(EventLoop loop, Path root, StoreResources resources, Features features) {}

  private record Entry(
      LogPosition position, Bytes stamp, List<Bytes> commands, List<Outcome> outcomes) {}

  private record Proposal(Bytes command, Consumer<Outcome> reply) {}

  private final Host host;
  private final long id;
  private final ReplicaFolder folder;
  private final MemoryAccount deduplicationMemory = new MemoryAccount(64 << 20);
  private final List<Entry> log = new ArrayList<>();
  private final List<Proposal> proposals = new ArrayList<>();
  private long skewMillis;
  private boolean available = true;
  private PartitionStateMachine state;

  private SimulatedPartition(Host host, long id) {
    this.host = host;
    this.id = id;
    this.folder = new ReplicaFolder(host.root.resolve("partition-" + id));
    this.skewMillis = host.loop.random().nextLong(SKEW_MILLIS_MAX);
    this.state = newState();
  }

  /** Creates a partition that holds the whole keyspace. */
  static SimulatedPartition first(Host host, long id) throws IOException {
    var partition = new SimulatedPartition(host, id);
    PartitionStateMachine.initialise(
        partition.folder, host.resources, new StoredRange(Bytes.EMPTY, null, 1));
    partition.start();
    return partition;
  }

  /** Creates the child of the split that this partition has just applied. */
  SimulatedPartition bootstrapChild() {
    var stored = state.reader().children().getLast();
    var child = new SimulatedPartition(host, stored.childId());
    try {
      SplitCheckpoint.copy(folder.base(child.id), child.folder.current());
      var store = PartitionStore.openChild(child.folder.current(), host.resources);
      SplitCheckpoint.begin(store, stored, state.features());
      child.state.expect(CompletableFuture.completedFuture(store), state);
      child.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return child;
  }

  private void start() throws IOException {
    var position = new LogPosition(TERM, state.open().index() + 1);
    state.configured(position, VOTERS, false);
    log.add(new Entry(position, Bytes.EMPTY, List.of(), List.of()));
  }

  /** A failure of apply needs no handler, because apply also throws it. */
  private PartitionStateMachine newState() {
    return host.features.stateMachine(
        new ReplicaEnvironment(
            id,
            folder,
            true,
            host.resources,
            deduplicationMemory,
            () -> host.loop.wallMillis() + skewMillis,
            (_, _, _) -> {
              throw new IOException("The simulation has no snapshots");
            },
            Runnable::run,
            _ -> {},
            () -> {},
            Limits.ITEM_COLLECTION_BYTES_MAX,
            Failpoints.NONE));
  }

  long id() {
    return id;
  }

  /** An unavailable partition has no majority. It receives no requests and recovers nothing. */
  boolean isAvailable() {
    return available;
  }

  void setAvailable(boolean available) {
    this.available = available;
  }

  PartitionStateMachine state() {
    return state;
  }

  StoredRange range() {
    return Objects.requireNonNull(state.range());
  }

  List<Recovery.OpenTransaction> openTransactions() {
    return TransactionFeature.of(state).openTransactions();
  }

  boolean hasLocks() {
    return openTransactions().stream().anyMatch(open -> !open.lockedKeys().isEmpty());
  }

  /** Applies a command soon, in one entry with the others that arrive until then. */
  void propose(Bytes command, Consumer<Outcome> reply) {
    if (proposals.isEmpty()) {
      host.loop.within(BATCH_MILLIS_MAX, this::applyProposals);
    }
    proposals.add(new Proposal(command, reply));
  }

  private void applyProposals() {
    var batch = List.copyOf(proposals);
    proposals.clear();
    var outcomes =
        batch.isEmpty()
            ? List.<Outcome>of()
            : append(batch.stream().map(Proposal::command).toList());
    for (int i = 0; i < batch.size(); i++) {
      var proposal = batch.get(i);
      if (outcomes.get(i).equals(Refusals.ENTRY_FULL)) {
        host.loop.count("full entry");
        propose(proposal.command, proposal.reply);
      } else {
        proposal.reply.accept(outcomes.get(i));
      }
    }
  }

  /** Applies a command for the current range now, in an entry of its own. */
  Outcome apply(LogCommand.Body body) {
    return append(
            List.of(
                CommandCodec.encode(new LogCommand(Bytes.EMPTY, 0, range().rangeEpoch(), body))))
        .getFirst();
  }

  /** Like {@link #apply}, for a command that must succeed. */
  void execute(LogCommand.Body body) {
    var outcome = apply(body);
    if (!(outcome instanceof Outcome.Done)) {
      throw new IllegalStateException(
          "Partition " + id + " answered " + body.getClass().getSimpleName() + " with " + outcome);
    }
  }

  private List<Outcome> append(List<Bytes> commands) {
    var position = new LogPosition(TERM, log.getLast().position.index() + 1);
    var stamp = Bytes.wrap(state.stamp());
    var outcomes = applyEntry(position, stamp, commands);
    log.add(new Entry(position, stamp, commands, outcomes));
    host.loop.count("entry");
    return outcomes;
  }

  private List<Outcome> applyEntry(LogPosition position, Bytes stamp, List<Bytes> commands) {
    return state.apply(position, stamp.buffer(), commands.stream().map(Bytes::buffer).toList());
  }

  /**
   * Loses the proposals and everything that was not flushed, and restarts with another clock.
   * Replay must repeat each outcome.
   */
  void crash() {
    host.loop.count(hasLocks() ? "replica crash with locks" : "replica crash");
    proposals.clear();
    close();
    skewMillis = host.loop.random().nextLong(SKEW_MILLIS_MAX);
    state = newState();
    try {
      long flushed = state.open().index();
      log.stream().filter(entry -> entry.position.index() > flushed).forEach(this::replay);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void replay(Entry entry) {
    if (entry.commands.isEmpty()) {
      state.configured(entry.position, VOTERS, false);
      return;
    }
    var outcomes = applyEntry(entry.position, entry.stamp, entry.commands);
    if (!outcomes.equals(entry.outcomes)) {
      throw new IllegalStateException(
          "Partition "
              + id
              + " replayed "
              + entry.position
              + " with "
              + outcomes
              + " instead of "
              + entry.outcomes);
    }
    host.loop.count("replayed entry");
  }

  @Override
  public void close() {
    if (state.range() != null) {
      state.store().abandon();
    }
    state.close();
  }
}
