package dev.stator.storage.partition;

import dev.stator.model.Bytes;
import dev.stator.model.feed.SkewPeriod;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.tail.RowChange;
import dev.stator.replication.LogPosition;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFamilies;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.RowFormat;
import dev.stator.storage.row.RowFormat.Row;
import dev.stator.storage.row.StoredLong;
import dev.stator.storage.row.StoredPosition;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.row.StoredSkewPeriods;
import dev.stator.storage.row.StoredVoters;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A log entry while it is applied, and the batch that receives its effects.
 *
 * <p>The store does not show the batch. Commands of one entry that use the same row see each
 * other's effect through {@link #row}. Other rows are not kept in memory, because an entry of small
 * commands can touch hundreds of megabytes.
 *
 * <p>From {@link KeylessReplay#SINCE_VERSION}, a command advances the clock by a number of versions
 * that follows from the command alone: by default one for each row that it declares, whether or not
 * the row changes. No table's items can then influence the versions of another's.
 */
public final class ApplyContext {
  /** A row that the entry's commands have declared. */
  private static final class DeclaredRow {
    int uses;
    boolean kept;
    @Nullable Row row;
  }

  private final LogPosition position;
  private final long physicalMillis;
  private final PartitionStore store;
  private final StoreBatch batch;
  private final @Nullable StoredVoters voters;
  private final boolean alone;
  private final int semanticsVersion;
  private final Map<Bytes, DeclaredRow> rows;
  private final ItemBudget budget;
  private final long startMillis;
  private final List<Runnable> afterCommit = new ArrayList<>(0);
  private final List<RowChange> changedRows = new ArrayList<>();
  private StoredRange range;
  private long clock;
  private long lastJumpMillis;
  private long wallMillis;
  private List<SkewPeriod> skewPeriods;
  private boolean skewChanged;

  /** The versions that the entry has used, in all and before the current command. */
  private int versionsUsed;

  private int versionsBeforeCommand;
  private int versionsReserved;
  private int itemsEnded;

  /** The state of the replica before an entry. */
  record Start(
      PartitionStore store,
      StoredRange range,
      @Nullable StoredVoters voters,
      StoredPosition applied,
      int semanticsVersion) {}

  ApplyContext(
      LogPosition position,
      long physicalMillis,
      int commands,
      Start start,
      RowFamilies families,
      long lastJumpMillis,
      List<SkewPeriod> skewPeriods) {
    this.skewPeriods = skewPeriods;
    this.wallMillis = physicalMillis;
    this.lastJumpMillis = lastJumpMillis;
    this.position = position;
    this.physicalMillis = physicalMillis;
    this.alone = commands == 1;
    this.rows = HashMap.newHashMap(commands);
    this.store = start.store;
    this.range = start.range;
    this.voters = start.voters;
    this.semanticsVersion = start.semanticsVersion;
    this.budget = new ItemBudget(semanticsVersion);
    this.startMillis = HybridClock.physicalMillis(start.applied.clock());
    this.clock = HybridClock.next(start.applied.clock(), physicalMillis);
    this.batch = store.begin(start.applied.digest(), families);
  }

  public LogPosition position() {
    return position;
  }

  /** Returns the version of the rules by which this entry is applied. */
  public int semanticsVersion() {
    return semanticsVersion;
  }

  public StoreBatch batch() {
    return batch;
  }

  /**
   * Whether the entry has only one command, so that the store shows everything before that command.
   */
  public boolean alone() {
    return alone;
  }

  /** Returns the voters of the last configuration entry, or null if there was none. */
  public @Nullable StoredVoters voters() {
    return voters;
  }

  /** Returns the partition's range at this point of the entry. */
  public StoredRange range() {
    return range;
  }

  /** Changes the range. Only a command that is {@link #alone} may do this. */
  public void setRange(StoredRange changed) {
    range = changed;
  }

  /** Whether a command was proposed for the current range. */
  public boolean hasEpochOf(LogCommand command) {
    return command.rangeEpoch() == range.rangeEpoch();
  }

  /** Returns the outcome of a command for keys or an epoch that the partition does not have. */
  public Outcome moved() {
    return new Outcome.Moved(range.rangeEpoch());
  }

  /** Returns the proposer's timestamp in milliseconds since 1970, or 0 if it was not trusted. */
  public long physicalMillis() {
    return physicalMillis;
  }

  /** Returns the partition's clock at this point of the entry. */
  public long clock() {
    return clock;
  }

  /** Returns the version of the next change, without advancing the clock. */
  public long nextVersion() {
    return HybridClock.next(clock, physicalMillis);
  }

  /** Advances the clock for one change. */
  public long tick() {
    clock = nextVersion();
    versionsUsed++;
    return clock;
  }

  /** Advances the clock for a change that got its version from {@link #nextVersion}. */
  void useVersion(long version) {
    raiseClock(version);
    versionsUsed++;
  }

  /** Returns how many versions the entry has used or skipped so far. */
  public int versionsUsed() {
    return versionsUsed;
  }

  void beginCommand(LogCommand command, int declaredRows) {
    budget.setLimit(command.entryItemBytesMax());
    versionsBeforeCommand = versionsUsed;
    versionsReserved = declaredRows;
    itemsEnded = 0;
  }

  /**
   * Sets the most versions that the command can use, if that is not one for each declared row. It
   * must be called before the command looks at any item or revocation barrier.
   */
  public void reserveVersions(int count) {
    versionsReserved = count;
  }

  /**
   * Skips the version of an item that did not use it. A command that can name several tables calls
   * this after each item.
   */
  public void endItem() {
    skipVersionsUpTo(++itemsEnded);
  }

  void endCommand() {
    skipVersionsUpTo(versionsReserved);
  }

  private void skipVersionsUpTo(int ofCommand) {
    int unused = versionsBeforeCommand + ofCommand - versionsUsed;
    if (unused > 0 && semanticsVersion >= KeylessReplay.SINCE_VERSION) {
      clock += unused;
      versionsUsed += unused;
    }
  }

  /** Advances the clock to at least {@code time}. */
  public void raiseClock(long time) {
    long beforeMillis = clockMillis();
    clock = Math.max(clock, time);
    if (clockMillis() - beforeMillis > HybridClock.STEP_MILLIS_MAX) {
      recordClockJump();
    }
  }

  /** Returns {@link #clock} in milliseconds since 1970. */
  public long clockMillis() {
    return HybridClock.physicalMillis(clock);
  }

  /** Returns the partition's clock before this entry, in milliseconds since 1970. */
  public long startMillis() {
    return startMillis;
  }

  /** Records that the clock no longer tells the age of the rows that exist now. */
  public void recordClockJump() {
    if (semanticsVersion >= HybridClock.JUMP_RULES_VERSION) {
      lastJumpMillis = clockMillis();
      batch.put(CoreFamilies.CLOCK_JUMP, StoredLong.encode(lastJumpMillis));
    }
  }

  /**
   * Whether the clock jumped within this period. Rows that must last that long cannot expire yet.
   */
  public boolean clockJumpedWithin(long millis) {
    return lastJumpMillis != 0 && clockMillis() - lastJumpMillis <= millis;
  }

  long lastJumpMillis() {
    return lastJumpMillis;
  }

  /**
   * Returns the proposer's wall time, or 0 if it is not known. It can differ from the timestamp.
   */
  public long wallMillis() {
    return semanticsVersion >= HybridClock.JUMP_RULES_VERSION ? wallMillis : 0;
  }

  /** Records that the entry's timestamp differs from the proposer's wall time. */
  void recordSkew(long proposerMillis) {
    wallMillis = proposerMillis;
    setSkewPeriods(SkewPeriod.extend(skewPeriods, proposerMillis, clock));
  }

  /** Adds the periods of a partition that is merged into this one. */
  public void addSkewPeriods(List<SkewPeriod> periods) {
    setSkewPeriods(SkewPeriod.merge(skewPeriods, periods));
  }

  private void setSkewPeriods(List<SkewPeriod> periods) {
    if (semanticsVersion >= HybridClock.JUMP_RULES_VERSION && !periods.equals(skewPeriods)) {
      skewPeriods = periods;
      skewChanged = true;
      batch.put(CoreFamilies.CLOCK_SKEW, StoredSkewPeriods.encode(periods));
    }
  }

  boolean skewChanged() {
    return skewChanged;
  }

  List<SkewPeriod> skewPeriods() {
    return skewPeriods;
  }

  /** Declares one use of a row. All commands declare their rows before the first is applied. */
  void declare(Bytes key) {
    rows.computeIfAbsent(key, _ -> new DeclaredRow()).uses++;
  }

  /**
   * Reads a row of the keyspace as the entry's earlier commands left it. See {@link
   * CommandSpec#readingRows}.
   */
  public @Nullable Row row(Bytes key) {
    var declared = declared(key);
    if (declared.kept) {
      return declared.row;
    }
    byte[] value = store.get(key);
    return value == null ? null : RowFormat.decode(value);
  }

  /** Like {@link #row}, but needs no data key. Only the version and the size are meaningful. */
  public @Nullable Row rowHeader(Bytes key) {
    var declared = declared(key);
    if (declared.kept) {
      return declared.row;
    }
    byte[] value = store.pointReads().header(key);
    return value == null ? null : RowFormat.decode(value);
  }

  /**
   * Writes a declared row, or deletes it if {@code row} is null. Items change only through {@link
   * MutationCommitter}.
   */
  public void writeRow(RowFamily family, Bytes key, @Nullable Row row) {
    var declared = declared(key);
    if (declared.uses > 1) {
      declared.kept = true;
      declared.row = row;
    }
    if (row == null) {
      batch.delete(family, key.toArray());
    } else {
      batch.put(family, key.toArray(), RowFormat.encode(row.version(), row.size(), row.item()));
    }
  }

  /** Notes that an item or a global index row was written or deleted, so that caches drop it. */
  public void rowChanged(Bytes key, long version) {
    changedRows.add(new RowChange(position.index(), key, version));
  }

  /** Returns the rows that the entry has changed so far. */
  public List<RowChange> changedRows() {
    return changedRows;
  }

  private DeclaredRow declared(Bytes key) {
    var declared = rows.get(key);
    if (declared == null) {
      throw new IllegalStateException("No command of the entry declared the row " + key);
    }
    return declared;
  }

  /** Returns the limit on the items that the entry's writes read and write. */
  public ItemBudget budget() {
    return budget;
  }

  /**
   * Adds a step that runs after the batch is written, and before reads see a new range. It must not
   * write.
   */
  public void afterCommit(Runnable step) {
    afterCommit.add(step);
  }

  void committed() {
    afterCommit.forEach(Runnable::run);
  }
}
