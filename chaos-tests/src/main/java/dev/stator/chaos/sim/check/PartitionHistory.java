package dev.stator.chaos.sim.check;

import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.chaos.sim.model.PartitionModel;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.LogPosition;
import dev.stator.storage.row.StoredPosition;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.row.StoredVoters;
import dev.stator.storage.verify.Verifications.Verified;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The results of one partition's log, by entry. The first replica that applies an entry records the
 * result, which is compared with the model. Every replica that applies the entry later, or again,
 * must produce the same result.
 */
public final class PartitionHistory {
  private record EntryResult(
      long term,
      List<Bytes> commands,
      List<Outcome> outcomes,
      @Nullable StoredVoters voters,
      StoredPosition after) {}

  private final long partitionId;
  private final long baseIndex;
  private final PartitionModel model;
  private final ClusterHistory all;
  private final Violations violations;
  private final TreeMap<Long, EntryResult> results = new TreeMap<>();
  private final TreeMap<Long, StoredRange> ranges = new TreeMap<>();
  private final Map<Long, Long> clocks = new HashMap<>();
  private final Map<Long, Verified> verified = new HashMap<>();

  /** The offset from log index to history position, by the first index to which it applies. */
  private final TreeMap<Long, Long> offsets = new TreeMap<>();

  private final @Nullable PartitionHistory parent;
  private @Nullable PartitionHistory survivor;

  /** The entry that froze the partition. No row changes after it. */
  private long frozenAt = Long.MAX_VALUE;

  private @Nullable StoredPosition base;
  private long observed = -1;

  /**
   * @param parent the partition that it was split from, or null
   * @param baseIndex the index of that split, or -1
   */
  PartitionHistory(
      long partitionId,
      @Nullable PartitionHistory parent,
      long baseIndex,
      PartitionModel model,
      ClusterHistory all,
      Violations violations) {
    this.partitionId = partitionId;
    this.parent = parent;
    this.baseIndex = baseIndex;
    this.model = model;
    this.all = all;
    this.violations = violations;
    ranges.put(baseIndex, model.range());
    offsets.put(Long.MIN_VALUE, parent == null ? 0 : parent.historyPosition(baseIndex) - baseIndex);
  }

  public long partitionId() {
    return partitionId;
  }

  /** Describes the state, for violation messages. */
  String summary() {
    return "partition "
        + partitionId
        + " from "
        + baseIndex
        + " on, ranges "
        + ranges
        + ", observed up to "
        + observed
        + ", "
        + model.merging();
  }

  public String at(long index) {
    return index + " of partition " + partitionId;
  }

  public long baseIndex() {
    return baseIndex;
  }

  public long lastIndex() {
    return results.isEmpty() ? baseIndex : results.lastKey();
  }

  public long entries() {
    return results.size();
  }

  public PartitionModel model() {
    return model;
  }

  public StoredRange initialRange() {
    return Objects.requireNonNull(ranges.firstEntry()).getValue();
  }

  /** Returns the range after an entry. */
  StoredRange rangeAt(long index) {
    return Objects.requireNonNull(ranges.floorEntry(Math.max(index, baseIndex))).getValue();
  }

  public boolean hasExpired(Bytes requestId) {
    return model.dedup().hasExpired(requestId);
  }

  /** Whether it had this range at some entry. */
  public boolean had(StoredRange range) {
    return ranges.containsValue(range);
  }

  public @Nullable PartitionHistory parent() {
    return parent;
  }

  /** Returns the partition that it was merged into, or null. */
  public @Nullable PartitionHistory survivor() {
    return survivor;
  }

  /** Records that another partition now owns its keys, as they were at the freeze. */
  void mergedInto(PartitionHistory other) {
    survivor = other;
  }

  /**
   * Returns an entry's position in the history of the keys that the partition owned at the time.
   */
  public long historyPosition(long index) {
    return index + Objects.requireNonNull(offsets.floorEntry(index)).getValue();
  }

  /** Returns the position of the last entry that could change a row. */
  long lastHistoryPosition() {
    return historyPosition(Math.min(lastIndex(), frozenAt));
  }

  // --- Entries ---

  void passed(String node, LogPosition position) {
    record(node, position, result(position, List.of(), List.of(), null, StoredPosition.NONE), 0);
  }

  public void configured(String node, LogPosition position, StoredVoters voters) {
    record(node, position, result(position, List.of(), List.of(), voters, StoredPosition.NONE), 0);
  }

  public void applied(
      String node,
      LogPosition position,
      long physicalMillis,
      List<Bytes> commands,
      List<Outcome> answers,
      StoredPosition after) {
    record(node, position, result(position, commands, answers, null, after), physicalMillis);
  }

  private static EntryResult result(
      LogPosition position,
      List<Bytes> commands,
      List<Outcome> outcomes,
      @Nullable StoredVoters voters,
      StoredPosition after) {
    return new EntryResult(position.term(), commands, outcomes, voters, after);
  }

  private void record(String node, LogPosition position, EntryResult result, long physicalMillis) {
    long index = position.index();
    var known = results.putIfAbsent(index, result);
    if (known != null) {

      if (!known.equals(result)) {
        violations.report(
            node + " at entry " + at(index) + " did " + result + ", another did " + known);
      }
      return;
    }
    violations.check(
        index == 0 || index == baseIndex + 1 || results.containsKey(index - 1),
        node + " applied entry " + at(index) + ", but no replica applied the previous one");
    if (result.voters != null) {
      model.configured(result.voters);
    } else if (!result.commands.isEmpty()) {
      first(node, position, result, physicalMillis);
    }
  }

  private void first(String node, LogPosition position, EntryResult result, long physicalMillis) {
    long index = position.index();
    var invocations = result.commands.stream().map(all::invocation).toList();
    var child = model.child();
    var range = model.range();
    boolean frozen = model.merging().frozen();
    var expected = model.apply(position, physicalMillis, invocations);
    var actual =
        IntStream.range(0, invocations.size())
            .mapToObj(i -> PartitionModel.comparable(invocations.get(i), result.outcomes.get(i)))
            .toList();
    if (!expected.equals(actual)) {
      violations.report(
          "%s at entry %s answered %s to %s and should have answered %s"
              .formatted(
                  node,
                  at(index),
                  result.outcomes,
                  invocations.stream().map(Invocation::operation).toList(),
                  expected));
    }
    if (invocations.getFirst().operation()
        instanceof ModelOperation.Background(LogCommand.Reindex _)) {
      model.raiseClock(result.after.clock());
    }
    clocks.put(index, model.clock());
    var now = model.child();
    if (now != null && (child == null || child.childId() != now.childId())) {
      ranges.put(index, model.range());
      all.split(this, now, index);
    } else if (!range.equals(model.range())) {
      var adopted = all.get(model.merging().neighbourId());
      long ahead = historyPosition(index) - index;
      offsets.put(index, Math.max(ahead, adopted.lastHistoryPosition() + 1 - index));
      ranges.put(index, model.range());
      all.adopted(this, adopted, index);
    }
    if (!frozen && model.merging().frozen()) {
      frozenAt = index;
    }
    if (!model.merging().frozen()) {
      frozenAt = Long.MAX_VALUE;
    }
    for (int i = 0; i < invocations.size(); i++) {
      all.commandApplied(
          this, historyPosition(index), index, invocations.get(i), result.outcomes.get(i));
    }
    if (frozenAt == Long.MAX_VALUE) {
      all.recordRows(model.range(), model.rows(), historyPosition(index));
    }
  }

  /** Returns the items that every replica must hold after an entry. */
  public Map<Bytes, PartitionModel.Row> rowsAt(long index) {
    return all.rowsAt(rangeAt(index), historyPosition(Math.min(index, frozenAt)));
  }

  /** Checks that a store was opened at the state after some entry, or at the base. */
  public void opened(String node, StoredPosition position) {
    if (position.index() == baseIndex && baseIndex >= 0) {
      base = base == null ? position : base;
      violations.check(
          base.equals(position) && position.clock() == model.clockOfBase(),
          node + " began partition " + partitionId + " with " + position + ", others with " + base);
      return;
    }
    var result = results.get(position.digestIndex());
    if (result != null) {
      violations.check(
          result.after.digest() == position.digest() && result.after.clock() == position.clock(),
          node + " reopened with " + position + ", which is not " + result.after);
    }
  }

  void checkClock(String node, long index, long clock) {
    violations.check(
        Objects.equals(clocks.get(index), clock),
        node + " at entry " + at(index) + " has the clock " + clock);
  }

  /** Returns the partition as a cluster map would list it now. */
  public PartitionRecord mapRecord() {
    var range = model.range();
    var voters = model.voters();
    var nodes = voters == null ? List.<String>of() : voters.nodeIds();
    return new PartitionRecord(
        partitionId,
        range.start(),
        range.end(),
        range.rangeEpoch(),
        nodes,
        nodes.isEmpty() ? "" : nodes.getFirst(),
        true);
  }

  void verified(String node, long verifyId, Verified result) {
    var known = verified.putIfAbsent(verifyId * 1_000_003 + result.index(), result);
    violations.check(
        result.broken().isEmpty() && (known == null || known.equals(result)),
        node + " verified " + result + ", another " + known);
  }

  // --- Responses ---

  /** Returns the position of the last entry that a client has observed. */
  public long observed() {
    return observed;
  }

  void observe(long position) {
    observed = Math.max(observed, position);
  }

  /** Returns a hash that is equal for equal runs. */
  public long fingerprint() {
    return results.values().stream().map(EntryResult::after).toList().hashCode() * 31L + observed;
  }
}
