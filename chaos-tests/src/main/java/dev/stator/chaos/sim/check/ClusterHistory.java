package dev.stator.chaos.sim.check;

import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.chaos.sim.model.PartitionModel;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.row.StoredRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The results of all logs, and the responses that clients received.
 *
 * <p>A child's history continues at its parent's split entry. After a merge, the survivor's history
 * continues after both logs. Each key therefore has one sequence of positions, whichever partitions
 * owned it. That sequence alone determines which responses are valid for the key.
 */
public final class ClusterHistory {
  /** An item between two positions. {@code row} is null if it did not exist. */
  private record RowVersion(long from, long until, PartitionModel.@Nullable Row row) {}

  /** One change of one row. */
  private record RowChange(Bytes rowKey, long version) {}

  /**
   * Includes the key, because reuse of an ID for another item is detected only by a partition that
   * has the first record.
   */
  private record Request(Bytes id, Bytes rowKey) {}

  private record SplitOrder(long jobId, long term) {}

  private record HistoryPosition(PartitionHistory history, long at) {}

  /** The positions between which a partition owned a range. */
  private static final class Ownership {
    private final PartitionHistory owner;
    private final StoredRange range;
    private final long from;
    private long until = Long.MAX_VALUE;

    Ownership(PartitionHistory owner, StoredRange range, long from) {
      this.owner = owner;
      this.range = range;
      this.from = from;
    }
  }

  private final Violations violations;
  private final TreeMap<Long, PartitionHistory> partitions = new TreeMap<>();

  /** In chronological order for each key. */
  private final List<Ownership> ownerships = new ArrayList<>();

  private final Map<Bytes, Invocation> invocation = new HashMap<>();
  private final Map<Bytes, TreeMap<Long, RowVersion>> rows = new TreeMap<>();
  private final Map<Bytes, List<Outcome>> outcomes = new HashMap<>();
  private final Map<Request, RowChange> effects = new HashMap<>();
  private final Map<RowChange, HistoryPosition> changePositions = new HashMap<>();

  private final Map<String, Long> backgroundCommands = new TreeMap<>();
  private final Set<Long> rangeChangingJobs = new HashSet<>();
  private final Set<SplitOrder> splitOrders = new HashSet<>();
  private long trimCutoffMillis;

  public ClusterHistory(Violations violations) {
    this.violations = violations;
  }

  /** Adds the initial partition. */
  public void begin(long partitionId, StoredRange range, int semanticsVersion) {
    var model = new PartitionModel(range, semanticsVersion, other -> get(other).model());
    enter(new PartitionHistory(partitionId, null, -1, model, this, violations), -1);
  }

  private void enter(PartitionHistory history, long position) {
    partitions.put(history.partitionId(), history);
    ownerships.add(new Ownership(history, history.model().range(), position));
  }

  /** Records a split. */
  public void split(PartitionHistory parent, PartitionModel.Child child, long index) {
    long position = parent.historyPosition(index);
    end(parent, position);
    ownerships.add(new Ownership(parent, parent.model().range(), position));
    enter(
        new PartitionHistory(
            child.childId(), parent, child.index(), child.model(), this, violations),
        position);
  }

  /** Records a merge. */
  public void adopted(PartitionHistory survivor, PartitionHistory neighbour, long index) {
    end(survivor, survivor.historyPosition(index));
    end(neighbour, neighbour.lastHistoryPosition());
    neighbour.mergedInto(survivor);
    ownerships.add(
        new Ownership(survivor, survivor.model().range(), survivor.historyPosition(index)));
  }

  private void end(PartitionHistory owner, long position) {
    for (var ownership : ownerships) {
      if (ownership.owner == owner) {
        ownership.until = Math.min(ownership.until, position);
      }
    }
  }

  public PartitionHistory get(long partitionId) {
    return Objects.requireNonNull(partitions.get(partitionId), "there is no such partition");
  }

  boolean knows(long partitionId) {
    return partitions.containsKey(partitionId);
  }

  public Collection<PartitionHistory> all() {
    return partitions.values();
  }

  /** Returns the partitions that own keys. */
  public List<PartitionHistory> active() {
    return all().stream().filter(partition -> partition.survivor() == null).toList();
  }

  /** Returns the changes of items in all partitions. */
  public List<PartitionModel.Change> changes() {
    return all().stream().flatMap(partition -> partition.model().changes().stream()).toList();
  }

  /** Records that stream records older than this time may be trimmed. */
  public void allowTrimBefore(long millis) {
    trimCutoffMillis = Math.max(trimCutoffMillis, millis);
  }

  /** Returns counts under keys such as "IndexRows Stale". */
  public Map<String, Long> backgroundCommands() {
    return backgroundCommands;
  }

  long trimCutoffMillis() {
    return trimCutoffMillis;
  }

  // --- Commands ---

  /** Registers a command before it is first sent. */
  public void register(Invocation command) {
    invocation.put(command.bytes(), command);
  }

  public Invocation invocation(Bytes command) {
    return invocation.computeIfAbsent(command, Invocation::ofEncoded);
  }

  /** Records a command's outcome on the first replica that applied it. */
  void commandApplied(
      PartitionHistory by, long position, long index, Invocation command, Outcome outcome) {
    outcomes.computeIfAbsent(command.bytes(), bytes -> new ArrayList<>()).add(outcome);
    if (outcome instanceof Outcome.Done) {
      recordRangeChange(command.operation());
    }
    if (command.operation() instanceof ModelOperation.Background(var body)) {
      var kind = body.getClass().getSimpleName() + " " + outcome.getClass().getSimpleName();
      backgroundCommands.merge(kind, 1L, Long::sum);
      if (body instanceof LogCommand.IndexesShipped shipped && !shipped.deferred().isEmpty()) {
        backgroundCommands.merge(kind + " with deferred slices", 1L, Long::sum);
      }
    }
    if (command.operation() instanceof ModelOperation.Write write
        && outcome instanceof Outcome.Applied applied
        && !Objects.equals(applied.before(), applied.after())) {
      var change = new RowChange(Invocation.rowKey(write), applied.version());
      changePositions.putIfAbsent(change, new HistoryPosition(by, position));
      if (!command.requestId().isEmpty()) {
        var request = new Request(command.requestId(), change.rowKey);
        var former = effects.putIfAbsent(request, change);
        violations.check(
            former == null || former.equals(change) || by.hasExpired(command.requestId()),
            "a request took effect twice, the second time at entry " + by.at(index));
      }
    }
  }

  /** Records that a partition's leader has received a split order in a term. */
  public void splitOrdered(long jobId, long term) {
    splitOrders.add(new SplitOrder(jobId, term));
  }

  private void recordRangeChange(ModelOperation operation) {
    if (operation instanceof ModelOperation.Split(var split)) {
      rangeChangingJobs.add(split.jobId());
      violations.check(
          splitOrders.contains(new SplitOrder(split.jobId(), split.fencedTerm())),
          "a split took effect in a term in which it was not ordered");
    } else if (operation instanceof ModelOperation.MergeStep(LogCommand.MergeCommit commit)) {
      rangeChangingJobs.add(commit.jobId());
    }
  }

  /** Whether a partition's log has committed the job's split or merge, or is merging for it. */
  public boolean hasTakenEffect(long jobId) {
    return rangeChangingJobs.contains(jobId)
        || all().stream().anyMatch(partition -> partition.model().merging().isOpen(jobId));
  }

  // --- Rows ---

  /** Records a partition's items after an entry. */
  void recordRows(StoredRange range, Map<Bytes, PartitionModel.Row> now, long index) {
    now.forEach((key, row) -> recordRows(key, row, index));
    for (var key : rows.keySet()) {
      if (range.contains(key) && !now.containsKey(key)) {
        recordRows(key, null, index);
      }
    }
  }

  private void recordRows(Bytes key, PartitionModel.@Nullable Row row, long index) {
    var history =
        rows.computeIfAbsent(
            key, fresh -> new TreeMap<>(Map.of(-1L, new RowVersion(-1, Long.MAX_VALUE, null))));
    var last = Objects.requireNonNull(history.lastEntry()).getValue();
    if (!Objects.equals(last.row, row)) {
      history.put(last.from, new RowVersion(last.from, index, last.row));
      history.put(index, new RowVersion(index, Long.MAX_VALUE, row));
    }
  }

  /** Returns the items of a range at a position. */
  public Map<Bytes, PartitionModel.Row> rowsAt(StoredRange range, long index) {
    var then = new TreeMap<Bytes, PartitionModel.Row>();
    rows.forEach((key, history) -> {
      if (range.contains(key)) {
        var row = Objects.requireNonNull(history.floorEntry(index)).getValue().row;
        if (row != null) {
          then.put(key, row);
        }
      }
    });
    return then;
  }

  // --- Ownership ---

  private List<Ownership> ownershipsOf(Bytes key) {
    return ownerships.stream().filter(ownership -> ownership.range.contains(key)).toList();
  }

  /** Returns the owners of a key in chronological order. The last is the current one. */
  public List<PartitionHistory> owners(Bytes key) {
    return ownershipsOf(key).stream().map(ownership -> ownership.owner).toList();
  }

  /**
   * Returns the last position in a key's history that a client has observed. Later consistent reads
   * must not be older.
   */
  public long floor(Bytes key) {
    long floor = -1;
    for (var ownership : ownershipsOf(key)) {
      long observed = ownership.owner.observed();
      if (observed >= ownership.from) {
        floor = Math.max(floor, Math.min(observed, ownership.until));
      }
    }
    return floor;
  }

  private void observe(Bytes key, long position) {
    for (var ownership : ownershipsOf(key)) {
      if (position <= ownership.until) {
        ownership.owner.observe(position);
        return;
      }
    }
  }

  // --- Responses ---

  /** Returns the outcome of each copy of a command that a log has applied. */
  public List<Outcome> outcomes(Invocation command) {
    return outcomes.getOrDefault(command.bytes(), List.of());
  }

  public void acknowledged(Invocation command, Outcome outcome) {
    var recorded = outcomes(command);
    violations.check(
        recorded.contains(outcome),
        "a client received "
            + outcome
            + " of "
            + command.operation()
            + ", the logs say "
            + recorded);
    if (outcome instanceof Outcome.Applied applied
        && command.operation() instanceof ModelOperation.Write write) {
      var position =
          changePositions.get(new RowChange(Invocation.rowKey(write), applied.version()));
      if (position != null) {
        position.history.observe(position.at);
      }
    }
  }

  /** Checks that each range in a redirect was created by a split or a merge. */
  public void moved(String who, List<PartitionRecord> known) {
    for (var record : known) {
      boolean right =
          knows(record.partitionId())
              && get(record.partitionId())
                  .had(new StoredRange(record.start(), record.end(), record.rangeEpoch()));
      violations.check(right, who + " redirected to the unknown range " + record);
    }
  }

  /**
   * Checks that a consistent read returned a version that was current at some time since the
   * request.
   *
   * @param floor the result of {@link #floor} at the time of the request
   */
  public void read(String who, Bytes key, long version, long floor) {
    RowVersion found = null;
    for (var held : rows.getOrDefault(key, new TreeMap<>()).values()) {
      if (version(held) == version && held.until > floor) {
        found = held;
        break;
      }
    }
    boolean never = version == 0 && !rows.containsKey(key);
    if (found != null) {
      observe(key, found.from);
    } else if (!never) {
      violations.report(
          who
              + " answered with version "
              + version
              + " of "
              + key
              + " although entry "
              + floor
              + " was known; it was "
              + rows.get(key)
              + " in "
              + owners(key).stream().map(PartitionHistory::summary).toList());
    }
  }

  /** Like {@link #read}, for a page, which has items without their versions. */
  public void readItem(String who, Bytes key, @Nullable Bytes item, long floor) {
    long version = item == null ? 0 : -1;
    for (var held : rows.getOrDefault(key, new TreeMap<>()).values()) {
      if (held.row != null && Objects.equals(held.row.item(), item)) {
        version = held.row.version();
        if (held.until > floor) {
          break;
        }
      }
    }
    read(who, key, version, floor);
  }

  /** Checks that an eventually consistent read returned a version that has existed. */
  public void readEventually(String who, Bytes key, long version) {
    boolean known =
        version == 0
            || rows.getOrDefault(key, new TreeMap<>()).values().stream()
                .anyMatch(held -> version(held) == version);
    violations.check(known, who + " answered with version " + version + ", which never existed");
  }

  private static long version(RowVersion held) {
    return held.row == null ? 0 : held.row.version();
  }

  /** Returns a hash that is equal for equal runs. */
  public long fingerprint() {
    long fingerprint = 0;
    for (var history : all()) {
      fingerprint = fingerprint * 31 + history.fingerprint();
    }
    return fingerprint;
  }
}
