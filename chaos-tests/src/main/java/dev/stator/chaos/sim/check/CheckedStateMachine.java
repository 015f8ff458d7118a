package dev.stator.chaos.sim.check;

import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.model.Bytes;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.replication.ReplicatedState;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.row.StoredVoters;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/**
 * Wraps a partition's state machine and reports every result to the history. It also redelivers
 * applied entries at random, which must have no effect.
 */
public final class CheckedStateMachine implements ReplicatedState<Outcome> {
  private static final int REDELIVERY_ONE_IN = 12;
  private static final int REDELIVERED_MAX = 4;

  private record Delivered(LogPosition position, ByteBuffer stamp, List<ByteBuffer> commands) {}

  private final String node;
  private final ClusterHistory cluster;
  private final PartitionStateMachine state;
  private final PartitionHistory history;
  private final Violations violations;
  private final Random random;
  private final Deque<Delivered> delivered = new ArrayDeque<>();

  public CheckedStateMachine(
      String node,
      PartitionStateMachine state,
      long partitionId,
      ClusterHistory cluster,
      Violations violations,
      Random random) {
    this.node = node;
    this.state = state;
    this.cluster = cluster;
    this.history = cluster.get(partitionId);
    this.violations = violations;
    this.random = random;
  }

  @Override
  public String groupName() {
    return "a simulated partition";
  }

  @Override
  public LogPosition open() throws IOException {
    var position = state.open();
    check();
    return position;
  }

  @Override
  public byte[] stamp() {
    return state.stamp();
  }

  @Override
  public List<Outcome> apply(LogPosition position, ByteBuffer stamp, List<ByteBuffer> commands) {
    if (random.nextInt(REDELIVERY_ONE_IN) == 0) {
      redeliver();
    }
    long physicalMillis = stamp.getLong(stamp.position() + 1);
    var bytes = new ArrayList<Bytes>(commands.size());
    for (var command : commands) {
      bytes.add(copy(command));
    }
    delivered.add(new Delivered(position, stamp.duplicate(), duplicates(commands)));
    if (delivered.size() > REDELIVERED_MAX) {
      delivered.remove();
    }
    var outcomes = state.apply(position, stamp, commands);
    history.applied(node, position, physicalMillis, bytes, outcomes, state.applied());
    var verifyIds = new ArrayList<Long>();
    for (var command : bytes) {
      switch (cluster.invocation(command).operation()) {
        case ModelOperation.Verify(var verifyId) -> verifyIds.add(verifyId);
        case ModelOperation.Background(LogCommand.Expire _) -> checkItems("after TTL deletions");
        default -> {}
      }
    }
    checkVerifications(verifyIds);
    history.checkClock(node, position.index(), state.applied().clock());
    return outcomes;
  }

  /** A replica keeps only a few results, so a later command of the entry can evict any other. */
  private void checkVerifications(List<Long> verifyIds) {
    for (long verifyId : verifyIds) {
      var result = state.verified(verifyId);
      if (result != null) {
        history.verified(node, verifyId, result);
      } else if (verifyId == verifyIds.getLast()) {
        violations.report(node + " has no result of verification " + verifyId);
      }
    }
  }

  private void redeliver() {
    var before = state.applied();
    for (var entry : delivered) {
      state.apply(entry.position, entry.stamp.duplicate(), duplicates(entry.commands));
    }
    violations.check(
        before.equals(state.applied()),
        node + " went from " + before + " to " + state.applied() + " through redelivered entries");
  }

  private static Bytes copy(ByteBuffer buffer) {
    var bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return Bytes.wrap(bytes);
  }

  private static List<ByteBuffer> duplicates(List<ByteBuffer> buffers) {
    return buffers.stream().map(ByteBuffer::duplicate).toList();
  }

  @Override
  public void skip(LogPosition position) {
    state.skip(position);
    history.passed(node, position);
  }

  @Override
  public void configured(LogPosition position, List<String> voters, boolean changing) {
    state.configured(position, voters, changing);
    history.configured(node, position, new StoredVoters(voters, changing));
  }

  @Override
  public boolean mayConfirmReads() {
    return state.mayConfirmReads();
  }

  @Override
  public boolean releasedBase() {
    return state.releasedBase();
  }

  @Override
  public LogPosition flush() throws IOException {
    return state.flush();
  }

  @Override
  public LogPosition fetch(Peer source) throws IOException {
    return state.fetch(source);
  }

  @Override
  public void discardFetched() throws IOException {
    state.discardFetched();
  }

  @Override
  public LogPosition swap() throws IOException {
    delivered.clear();
    var position = state.swap();
    check();
    return position;
  }

  /** Checks that the store holds exactly the state after its last applied entry. */
  public void check() {
    var applied = state.applied();
    if (state.range() == null) {
      return;
    }
    history.opened(node, applied);
    violations.check(
        history.rangeAt(applied.index()).equals(state.range()),
        node + " holds " + state.range() + " at entry " + history.at(applied.index()));
    checkItems("after opening its store");
    IndexCheck.checkLocalState(violations, node, state, history.rowsAt(applied.index()));
  }

  private void checkItems(String when) {
    long index = state.applied().index();
    var expected = history.rowsAt(index);
    var found = StoredRows.items(state);
    if (!StoredRows.equal(expected, found)) {
      violations.report(
          "%s has wrong items %s, at entry %s: %s instead of %s"
              .formatted(node, when, history.at(index), found, expected));
    }
  }

  @Override
  public void close() {
    state.close();
  }
}
