package dev.stator.chaos.sim.model;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.item.Items;
import dev.stator.model.key.Keyspace;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.LogPosition;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.row.StoredVoters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The reference model of a partition: plain maps, with no store, batches or decoding. It shares
 * only item encoding, item sizes, keys and ranges with the code under test. {@link MergeModel} has
 * the rules for merges.
 *
 * <p>It does not model index propagation or backfills. Their results are checked against the items
 * instead.
 */
public final class PartitionModel {
  private static final Outcome NO_SUCH_TABLE =
      new Outcome.Rejected(ErrorCode.RESOURCE_NOT_FOUND, "Requested resource not found");
  static final Outcome STALE = new Outcome.Stale("");
  private static final Outcome OTHER_ITEM =
      new Outcome.Rejected(
          ErrorCode.INTERNAL_SERVER_ERROR, "The request id was used for another item");

  /** A row as it should be stored. */
  public record Row(String id, long n, long ttl, long version, int size, Bytes item) {}

  /** A change of an item. {@code before} and {@code after} are null if the item does not exist. */
  public record Change(
      Bytes rowKey,
      String id,
      long version,
      @Nullable Bytes before,
      @Nullable Bytes after,
      boolean expired) {
    public long millis() {
      return version >> 18;
    }
  }

  /** An item is not deleted until its TTL is this far in the past, to allow for clock skew. */
  private static final long TTL_MARGIN_MILLIS = 500;

  private static final long REMEMBERED_AFTER_MILLIS = 20_000;
  private static final long REMEMBERED_WITHOUT_LIMIT_MILLIS = 600_000;
  private static final long HELD_AFTER_MERGE_MILLIS = 30_000;

  /** A split was prepared here. */
  private record Prepared(long index, Bytes at) {}

  /** A child partition. It is open until it is known to be running. */
  public record Child(long childId, Bytes at, long index, boolean open, PartitionModel model) {}

  private StoredRange range;
  private @Nullable StoredVoters voters;
  private @Nullable Prepared prepared;
  private @Nullable Child child;
  private final Map<Bytes, Row> rows = new TreeMap<>();
  private final Map<Integer, Long> tables = new HashMap<>();
  private final Set<Integer> dropped = new HashSet<>();
  private final Set<Long> childIds = new HashSet<>();
  private final DedupModel dedup = new DedupModel();
  private final List<Change> changes = new ArrayList<>();
  private final LongFunction<PartitionModel> others;
  private final MergeModel merging = new MergeModel();
  private final int semanticsVersion;
  private long index;
  private long clock;
  private long clockOfBase;
  private long cancelledThrough;

  /**
   * @param others models of other partitions, by id
   */
  public PartitionModel(
      StoredRange range, int semanticsVersion, LongFunction<PartitionModel> others) {
    this.semanticsVersion = semanticsVersion;
    this.range = range;
    this.others = others;
  }

  /** Creates a child: the parent's state before the split entry, limited to the child's range. */
  private PartitionModel(PartitionModel parent, StoredRange range) {
    this(range, parent.semanticsVersion, parent.others);
    voters = parent.voters;
    parent.rows.forEach((key, row) -> {
      if (range.contains(key)) {
        rows.put(key, row);
      }
    });
    tables.putAll(parent.tables);
    dropped.addAll(parent.dropped);
    dedup.copyFrom(parent.dedup);
    clock = parent.clock;
    clockOfBase = clock;
  }

  public StoredRange range() {
    return range;
  }

  /** The partition that was split off last, or null. */
  public @Nullable Child child() {
    return child;
  }

  /** The voters as the log last stated them. */
  public @Nullable StoredVoters voters() {
    return voters;
  }

  public void configured(StoredVoters stated) {
    voters = stated;
  }

  public Map<Bytes, Row> rows() {
    return rows;
  }

  /** Returns the changes that this partition's own log has made. */
  public List<Change> changes() {
    return changes;
  }

  /** Returns the version of each table, by ID. */
  public Map<Integer, Long> tables() {
    return tables;
  }

  boolean hasDropped(int tableId) {
    return dropped.contains(tableId);
  }

  /** Accepts a later clock. A backfill step advances it once per item, which is not modelled. */
  public void raiseClock(long observed) {
    clock = Math.max(clock, observed);
  }

  public long clock() {
    return clock;
  }

  /** Returns the clock at the split that created the partition. */
  public long clockOfBase() {
    return clockOfBase;
  }

  /** Applies one entry, and returns the expected outcome of each command. */
  public List<Outcome> apply(LogPosition position, long physicalMillis, List<Invocation> commands) {
    if (commands.size() == 1
        && commands.getFirst().operation() instanceof ModelOperation.Split(var split)
        && !merging.frozen()
        && !merging.inProgress()) {
      return List.of(split(position, physicalMillis, commands.getFirst().rangeEpoch(), split));
    }
    beginEntry(physicalMillis);
    index = position.index();
    var outcomes = new ArrayList<Outcome>();
    for (var command : commands) {
      long before = clock;
      outcomes.add(
          merging.frozen() && !MergeModel.allowedWhileFrozen(command.operation())
              ? new Outcome.Moved(range.rangeEpoch())
              : applyCommand(command, position, physicalMillis));
      skipVersionsUpTo(before + rowsOf(command.operation()));
    }
    if (!merging.frozen()) {
      expireRequests();
    }
    return List.copyOf(outcomes);
  }

  private void beginEntry(long physicalMillis) {
    if (semanticsVersion >= 3) {
      dedup.beginEntry(clock >> 18);
    }
    tick(physicalMillis);
  }

  /** From version 3, each row that a command names uses a version, even if it does not change. */
  private void skipVersionsUpTo(long version) {
    if (semanticsVersion >= 3) {
      raiseClock(version);
    }
  }

  private static int rowsOf(ModelOperation operation) {
    return switch (operation) {
      case ModelOperation.Write _ -> 1;
      case ModelOperation.Background(LogCommand.Expire expire) -> expire.items().size();
      case ModelOperation.Background(LogCommand.IndexRows changed) -> changed.rows().size();
      default -> 0;
    };
  }

  private Outcome applyCommand(Invocation command, LogPosition position, long physicalMillis) {
    long epoch = command.rangeEpoch();
    if (command.operation() instanceof ModelOperation.Write write) {
      return range.contains(Invocation.rowKey(write))
          ? once(command, write, physicalMillis)
          : new Outcome.Moved(range.rangeEpoch());
    }
    if (command.operation() instanceof ModelOperation.Background(var body)) {
      return applyBackground(body, physicalMillis);
    }
    if (command.operation() instanceof ModelOperation.MergeStep(var body)) {
      return merging.applyCommand(body, epoch, position.term(), this);
    }
    if (command.operation() instanceof ModelOperation.Split && merging.inProgress()) {
      return STALE;
    }
    if (command.operation() instanceof ModelOperation.CancelSplit(var body)) {
      return cancelSplit(body.childId(), epoch);
    }
    if (epoch != 0 && epoch != range.rangeEpoch()) {
      return new Outcome.Moved(range.rangeEpoch());
    }
    switch (command.operation()) {
      case ModelOperation.Write _,
          ModelOperation.MergeStep _,
          ModelOperation.CancelSplit _,
          ModelOperation.Background _ ->
          throw new IllegalStateException(command.toString());
      case ModelOperation.SetTable(var schema) -> {
        if (dropped.contains(schema.tableId())) {
          return NO_SUCH_TABLE;
        }
        tables.merge(schema.tableId(), schema.version(), Math::max);
      }
      case ModelOperation.DropTable(var tableId) -> {
        dropped.add(tableId);
        tables.remove(tableId);
        rows.keySet().removeIf(key -> tableOf(key) == tableId);
      }
      case ModelOperation.Verify _ -> {}
      case ModelOperation.PrepareSplit(var body) ->
          prepared = new Prepared(position.index(), body.at());
      case ModelOperation.Split _ -> {
        return STALE;
      }
      case ModelOperation.SplitDone(var body) -> {
        if (child != null && child.childId == body.childId()) {
          child = new Child(child.childId, child.at, child.index, false, child.model);
        }
      }
    }
    return new Outcome.Done();
  }

  private Outcome applyBackground(LogCommand.Body body, long physicalMillis) {
    if (body instanceof LogCommand.IndexRows(var _, var changed)
        && !changed.stream().allMatch(row -> range.contains(row.key()))) {
      return new Outcome.Moved(range.rangeEpoch());
    }
    if (body instanceof LogCommand.Expire(var items)) {
      for (var item : items) {
        long before = clock;
        var row = rows.get(item.rowKey());
        if (row != null && row.ttl == item.seconds() && isDue(item.rowKey(), row, physicalMillis)) {
          tick(physicalMillis);
          rows.remove(item.rowKey());
          changes.add(new Change(item.rowKey(), row.id, clock, row.item, null, true));
        }
        skipVersionsUpTo(before + 1);
      }
    }
    return new Outcome.Done();
  }

  /** Whether TTL may delete an item at this time. */
  public boolean isDue(Bytes rowKey, Row row, long millis) {
    int tableId = tableOf(rowKey);
    return SimulatedTables.hasTtl(tableId, tables.getOrDefault(tableId, 0L))
        && row.ttl != 0
        && row.ttl * 1_000 + TTL_MARGIN_MILLIS <= millis;
  }

  private Outcome cancelSplit(long childId, long epoch) {
    if (range.rangeEpoch() < epoch || childIds.contains(childId)) {
      return STALE;
    }
    cancelledThrough = Math.max(cancelledThrough, childId);
    return new Outcome.Done();
  }

  private Outcome split(
      LogPosition position, long physicalMillis, long epoch, LogCommand.Split split) {
    var theirs = new StoredRange(split.at(), range.end(), range.rangeEpoch() + 1);
    var childModel = new PartitionModel(this, theirs);
    beginEntry(physicalMillis);
    expireRequests();
    if (epoch != range.rangeEpoch()) {
      return new Outcome.Moved(range.rangeEpoch());
    }
    boolean valid =
        position.term() == split.fencedTerm()
            && split.childId() > cancelledThrough
            && range.contains(split.at())
            && !split.at().equals(range.start())
            && (child == null || !child.open)
            && voters != null
            && voters.are(split.voters())
            && new Prepared(split.tallyIndex(), split.at()).equals(prepared);
    if (!valid) {
      return STALE;
    }
    childIds.add(split.childId());
    child = new Child(split.childId(), split.at(), position.index(), true, childModel);
    range = new StoredRange(range.start(), split.at(), range.rangeEpoch() + 1);
    rows.keySet().removeIf(key -> !range.contains(key));
    prepared = null;
    return new Outcome.Done();
  }

  /**
   * Removes what the model does not predict from an outcome: why a command is stale, whether an
   * index or backfill command is stale, and the capacity that indexes consume.
   */
  public static Outcome comparable(Invocation command, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Stale _ ->
          command.operation() instanceof ModelOperation.Background ? new Outcome.Done() : STALE;
      case Outcome.Applied(var before, var after, int sizeBefore, int sizeAfter, long version, _) ->
          new Outcome.Applied(before, after, sizeBefore, sizeAfter, version);
      default -> outcome;
    };
  }

  private void expireRequests() {
    dedup.endEntry(clock >> 18);
  }

  // --- Merges ---

  public DedupModel dedup() {
    return dedup;
  }

  /** Adds a deduplication record to the current entry. */
  private void remember(Bytes requestId, long untilMillis, Bytes rowKey, Outcome outcome) {
    dedup.add(new DedupModel.Result(requestId, index, untilMillis, rowKey, outcome));
  }

  void importRequest(DedupModel.Result theirs) {
    dedup.importResult(theirs, index, semanticsVersion);
  }

  /** From version 3, records that another clock has dated delay all expiry. */
  void holdRequests() {
    if (semanticsVersion >= 3) {
      dedup.holdUntil((clock >> 18) + HELD_AFTER_MERGE_MILLIS);
    }
  }

  public MergeModel merging() {
    return merging;
  }

  public PartitionModel other(long partitionId) {
    return others.apply(partitionId);
  }

  boolean hasOpenChild() {
    return child != null && child.open;
  }

  /** Takes over the state of a frozen neighbour. */
  void absorb(PartitionModel neighbour, LogCommand.MergeCommit commit) {
    // The leader decides which definitions are left over from a split. One is always needed if its
    // table has keys in the range.
    tables
        .entrySet()
        .removeIf(table -> commit.obsoleteTables().contains(table.getKey()) && !hasKeysOf(table));
    commit
        .facts()
        .tables()
        .forEach(table -> tables.merge(table.tableId(), table.version(), Math::max));
    neighbour.tables.entrySet().stream()
        .filter(neighbour::hasKeysOf)
        .forEach(table -> tables.merge(table.getKey(), table.getValue(), Math::max));
    range =
        new StoredRange(
            range.start(),
            neighbour.range.end(),
            Math.max(range.rangeEpoch(), neighbour.range.rangeEpoch()) + 1);
    rows.putAll(neighbour.rows);
    dropped.addAll(neighbour.dropped);
    dedup.addExpiredOf(neighbour.dedup);
    tables.keySet().removeAll(dropped);
    rows.keySet().removeIf(key -> dropped.contains(tableOf(key)));
    prepared = null;
    raiseClock(commit.facts().clock());
    holdRequests();
  }

  private boolean hasKeysOf(Map.Entry<Integer, Long> table) {
    return Keyspace.allRanges(SimulatedTables.schema(table.getKey(), table.getValue())).stream()
        .anyMatch(range.keys()::overlaps);
  }

  public static int tableOf(Bytes rowKey) {
    return rowKey.buffer().getInt();
  }

  private void tick(long physicalMillis) {
    clock = Math.max(clock + 1, physicalMillis << 18);
  }

  private Outcome once(Invocation invocation, ModelOperation.Write write, long physicalMillis) {
    var rowKey = Invocation.rowKey(write);
    if (invocation.notAfterMillis() != 0 && clock >> 18 > invocation.notAfterMillis()) {
      return new Outcome.Expired(clock >> 18);
    }
    var done = invocation.requestId().isEmpty() ? null : dedup.get(invocation.requestId());
    if (done != null) {
      return done.rowKey().equals(rowKey) ? done.outcome() : OTHER_ITEM;
    }
    long before = clock;
    var outcome = write(write, rowKey, physicalMillis);
    boolean recorded = semanticsVersion >= 4 ? outcome instanceof Outcome.Applied : clock != before;
    if (recorded && !invocation.requestId().isEmpty()) {
      long until =
          invocation.notAfterMillis() == 0
              ? (clock >> 18) + REMEMBERED_WITHOUT_LIMIT_MILLIS
              : invocation.notAfterMillis() + REMEMBERED_AFTER_MILLIS;
      remember(invocation.requestId(), until, rowKey, outcome);
    }
    return outcome;
  }

  private Outcome write(ModelOperation.Write write, Bytes rowKey, long physicalMillis) {
    if (!tables.containsKey(write.tableId())) {
      return NO_SUCH_TABLE;
    }
    var before = rows.get(rowKey);
    if (!holds(write.precondition(), before)) {
      return new Outcome.ConditionFailed(item(before), size(before));
    }
    Long n =
        switch (write) {
          case ModelOperation.Put put -> (Long) put.n();
          case ModelOperation.Add add -> (before == null ? 0 : before.n) + add.n();
          case ModelOperation.Delete ignored -> null;
        };
    long ttl =
        write instanceof ModelOperation.Put put ? put.ttl() : before == null ? 0 : before.ttl;
    if (n == null ? before == null : before != null && before.n == n && before.ttl == ttl) {
      long version = before == null ? 0 : before.version;
      return new Outcome.Applied(item(before), item(before), size(before), size(before), version);
    }
    tick(physicalMillis);
    Row after = null;
    if (n == null) {
      rows.remove(rowKey);
    } else {
      var item = SimulatedTables.item(write.tableId(), write.id(), n, ttl);
      after = new Row(write.id(), n, ttl, clock, Items.size(item), item);
      rows.put(rowKey, after);
    }
    changes.add(new Change(rowKey, write.id(), clock, item(before), item(after), false));
    return new Outcome.Applied(item(before), item(after), size(before), size(after), clock);
  }

  private static boolean holds(ModelOperation.Precondition precondition, @Nullable Row row) {
    return switch (precondition) {
      case ModelOperation.Precondition.Always() -> true;
      case ModelOperation.Precondition.Absent() -> row == null;
      case ModelOperation.Precondition.Present() -> row != null;
      case ModelOperation.Precondition.Below(var n) -> row != null && row.n < n;
    };
  }

  private static @Nullable Bytes item(@Nullable Row row) {
    return row == null ? null : row.item;
  }

  private static int size(@Nullable Row row) {
    return row == null ? 0 : row.size;
  }
}
