package dev.stator.storage.dedup;

import dev.stator.model.Bytes;
import dev.stator.model.key.XxHash64;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.log.LogCommand;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.dedup.OutcomeRow.Remembered;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.partition.KeylessReplay;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.StoredLong;
import dev.stator.storage.store.PartitionStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of recent writes by request ID, which let a retried write take effect once (INV-6).
 *
 * <p>A router that does not learn the result of a write sends the same command again until its
 * notAfter. Apply rejects a write once the partition's clock has passed its notAfter, and until
 * then answers a known ID with the original outcome, including images. The partition's clock
 * decides both, so a late duplicate is either rejected or recognised, whatever the wall clocks do.
 *
 * <p>An SDK's retry has the same ID but a later notAfter, so an outcome is kept for another {@link
 * #CLIENT_RETRIES_MILLIS}.
 *
 * <p>Two SDK calls can share an ID. The ID then leads to the newest outcome. An outcome that it
 * replaces is stored again under an ID derived from its nonce, where its router's retries find it.
 *
 * <p>Only successful writes are remembered, so a failed condition is evaluated again. Outcomes are
 * stored as one row per log entry, and only an {@link OutcomeIndex} is in memory. Apply removes the
 * oldest row when all its outcomes have expired, so replicas hold the same rows.
 *
 * <p>An expired outcome can stay in the store because of other tables' outcomes. From {@link
 * KeylessReplay#SINCE_VERSION}, lookups therefore ignore it.
 */
final class DedupTable implements AutoCloseable {
  /**
   * How long a write's request ID is kept after its notAfter. This covers two more attempts by a
   * router, with a timeout of ten seconds each.
   */
  static final long CLIENT_RETRIES_MILLIS = 20_000;

  static final int REQUEST_ID_BYTES = 16;

  /** The retention of the request ID of a write without a notAfter. */
  private static final long UNBOUNDED_MILLIS = 600_000;

  /** How long nothing expires after a clock jump: a router's deadline and the client's retries. */
  static final long JUMP_HOLD_MILLIS = 10_000 + CLIENT_RETRIES_MILLIS;

  /**
   * An outcome that expires later than this was dated by a wrong clock, and would keep all later
   * rows from expiring. It is removed, which is safe because leaders reject a deadline so far
   * ahead.
   */
  private static final long LIFETIME_MILLIS_MAX = 86_400_000;

  private static final long NOT_HELD = -1;

  private record Id(long upper, long lower) {
    static Id of(Bytes requestId) {
      var halves = ByteBuffer.wrap(requestId.array(), requestId.arrayOffset(), requestId.length());
      return new Id(halves.getLong(), halves.getLong());
    }

    static Id of(Remembered outcome) {
      return new Id(outcome.idUpper(), outcome.idLower());
    }

    /** Where a first attempt's outcome is found after another call has reused this ID. */
    Id replaced(SdkAttempt.First attempt) {
      return new Id(~upper, lower ^ attempt.nonce());
    }

    long fingerprint() {
      return OutcomeIndex.fingerprint(upper, lower);
    }
  }

  private final PartitionStore store;
  private final MemoryAccount account;
  private final OutcomeIndex index;

  /** The time at which expiry was suspended for a clock jump, or {@link #NOT_HELD}. */
  private long heldAtMillis;

  // The outcomes of the entry being applied.
  private final List<Remembered> fresh = new ArrayList<>();
  private final Map<Id, Remembered> freshById = new HashMap<>();
  private long freshImageBytes;

  // The row that this entry read last.
  private long cachedLogIndex = OutcomeIndex.ABSENT;
  private Map<Id, Remembered> cachedRow = Map.of();

  private DedupTable(PartitionStore store, ReplicaEnvironment environment) {
    this.store = store;
    this.heldAtMillis =
        StoredLong.decode(store.get(Bytes.wrap(DedupFeature.EXPIRY_HOLD.key())), NOT_HELD);
    this.account = environment.deduplicationMemory();
    this.index = new OutcomeIndex(account, environment.folder().root());
  }

  /** Takes over the {@code inherited} index, or else rebuilds the index from the stored rows. */
  static DedupTable of(
      PartitionStore store, @Nullable OutcomeIndex inherited, ReplicaEnvironment environment) {

    var outcomes = new DedupTable(store, environment);
    try {
      if (inherited != null) {
        inherited.copyTo(outcomes.index);
      } else {
        outcomes.load();
      }
      return outcomes;
    } catch (RuntimeException e) {
      outcomes.close();
      throw e;
    }
  }

  private void load() {
    try (var view = store.view()) {
      view.visit(
          DedupFeature.OUTCOMES,
          (key, row) -> index(RowFamily.number(key), OutcomeRow.decode(row)));
    }
    clearEntry();
  }

  /** Returns an independent index of all finished entries. The caller must close it. */
  OutcomeIndex forkIndex() {
    return index.fork();
  }

  /** Adds the rows with the known outcomes of a repeated write, or of a merge's page. */
  void addPrefetchKeys(LogCommand command, Set<Bytes> keys) {
    if (command.requestId().length() == REQUEST_ID_BYTES) {
      addPrefetchKey(Id.of(command.requestId()), keys);
    } else if (command.body() instanceof LogCommand.MergeOutcomes(_, _, var page)
        && !LogCommand.MergeOutcomes.holdsReceipts(page)) {
      OutcomeRow.decode(page.toArray()).forEach(outcome -> addPrefetchKey(Id.of(outcome), keys));
    }
  }

  private void addPrefetchKey(Id id, Set<Bytes> keys) {
    long logIndex = index.find(id.fingerprint(), _ -> true);
    if (logIndex != OutcomeIndex.ABSENT) {
      keys.add(Bytes.wrap(DedupFeature.OUTCOMES.key(logIndex)));
    }
  }

  /** Returns the answer to a command that must not be applied, or null if it is a new write. */
  @Nullable Outcome find(LogCommand command, Bytes rowKey, ApplyContext entry) {
    var id = Id.of(command.requestId());
    var found = remembered(id, entry);
    if (found == null) {
      return null;
    }
    if (found.keyHash() != hash(rowKey)) {
      return Refusals.REQUEST_ID_OF_ANOTHER_WRITE;
    }
    if (!(command.attempt() instanceof SdkAttempt.First first) || first.equals(found.attempt())) {
      return found.outcome();
    }
    if (found.attempt() instanceof SdkAttempt.Retry) {
      // Usually the SDK gave up on this attempt, and its retry was faster: applying it would repeat
      // the write. It could also be another call with the same ID, which must not be told that it
      // succeeded. An error is right for both, because nobody reads an abandoned response.
      return Refusals.FIRST_ATTEMPT_AFTER_RETRY;
    }
    var replaced = remembered(id.replaced(first), entry);
    return replaced == null ? null : replaced.outcome();
  }

  void remember(LogCommand command, Bytes rowKey, Outcome.Applied outcome, ApplyContext entry) {
    var id = Id.of(command.requestId());
    long until =
        command.notAfterMillis() != 0
            ? command.notAfterMillis() + CLIENT_RETRIES_MILLIS
            : entry.clockMillis() + UNBOUNDED_MILLIS;
    var earlier = command.attempt() instanceof SdkAttempt.First ? remembered(id, entry) : null;
    if (earlier != null) {
      // A lookup reaches the earlier outcome only through the ID, so the ID must last as long.
      until = Math.max(until, earlier.untilMillis());
      if (earlier.attempt() instanceof SdkAttempt.First first) {
        var moved = id.replaced(first);
        addFresh(earlier.withId(moved.upper, moved.lower));
      }
    }
    addFresh(new Remembered(id.upper, id.lower, until, hash(rowKey), outcome, command.attempt()));
  }

  /**
   * Remembers another partition's outcome as one of the current entry. Skips outcomes that both
   * partitions know from before a split, which each split and merge would otherwise double.
   */
  void importOutcome(Remembered outcome, ApplyContext entry) {
    var known = stored(Id.of(outcome), entry);
    // From version 3, any attempt can have replaced an expired outcome that is still stored.
    boolean mayReplace =
        outcome.attempt() instanceof SdkAttempt.First
            || entry.semanticsVersion() >= KeylessReplay.SINCE_VERSION;
    if (known == null || (mayReplace && isNewer(outcome, known, entry))) {
      // The other partition's clock can be behind, so the outcome must not count as expired here.
      addFresh(outcome.lastingUntil(expiredBeforeMillis(entry)));
    }
  }

  /**
   * Orders two outcomes of one ID. Item versions cannot order a write that changed nothing: it has
   * the version of an earlier write, or 0 for an absent item.
   */
  private boolean isNewer(Remembered outcome, Remembered known, ApplyContext entry) {
    long version = outcome.outcome().version();
    long knownVersion = known.outcome().version();
    if (entry.semanticsVersion() < WriteDeduplicator.UNCHANGED_SINCE_VERSION
        || (version != knownVersion && version != 0 && knownVersion != 0)) {
      return version > knownVersion;
    }
    if (outcome.attempt() instanceof SdkAttempt.First first && !first.equals(known.attempt())) {
      return outcome.untilMillis() >= known.untilMillis()
          && stored(Id.of(outcome).replaced(first), entry) == null;
    }
    return outcome.untilMillis() > known.untilMillis();
  }

  /** Returns the size of the item images that the current entry will store with its outcomes. */
  long freshImageBytes() {
    return freshImageBytes;
  }

  /** Records when a clock jump suspends expiry, and when it resumes. Runs after every entry. */
  void trackHold(ApplyContext entry) {
    boolean held = entry.clockJumpedWithin(JUMP_HOLD_MILLIS);
    if (held && heldAtMillis == NOT_HELD) {
      heldAtMillis = entry.startMillis();
      entry.batch().put(DedupFeature.EXPIRY_HOLD, StoredLong.encode(heldAtMillis));
    } else if (!held && heldAtMillis != NOT_HELD) {
      heldAtMillis = NOT_HELD;
      entry.batch().delete(DedupFeature.EXPIRY_HOLD, DedupFeature.EXPIRY_HOLD.key());
    }
  }

  /** Returns the time before which outcomes may have been removed. */
  private long expiredBeforeMillis(ApplyContext entry) {
    if (entry.semanticsVersion() < KeylessReplay.SINCE_VERSION) {
      return Long.MIN_VALUE;
    }
    return heldAtMillis == NOT_HELD ? entry.startMillis() : heldAtMillis;
  }

  /** Ends an entry: writes its outcomes and removes those that have expired. */
  void finish(ApplyContext entry) {
    long logIndex = entry.position().index();
    var batch = entry.batch();
    if (!fresh.isEmpty()) {
      batch.put(
          DedupFeature.OUTCOMES, DedupFeature.OUTCOMES.key(logIndex), OutcomeRow.encode(fresh));
      index(logIndex, fresh);
    }
    clearEntry();
    if (entry.clockJumpedWithin(JUMP_HOLD_MILLIS)) {
      return;
    }
    long nowMillis = entry.clockMillis();
    // After an entry without a timestamp, the partition clock can be far behind a correct deadline.
    long latestMillis =
        entry.physicalMillis() != 0 && entry.semanticsVersion() >= HybridClock.JUMP_RULES_VERSION
            ? nowMillis + LIFETIME_MILLIS_MAX
            : Long.MAX_VALUE;
    for (long expired;
        (expired = index.removeExpired(nowMillis, latestMillis)) != OutcomeIndex.ABSENT; ) {
      batch.delete(DedupFeature.OUTCOMES, DedupFeature.OUTCOMES.key(expired));
    }
  }

  private void addFresh(Remembered outcome) {
    freshById.put(Id.of(outcome), outcome);
    fresh.add(outcome);
    int imageBytes = OutcomeRow.imageBytes(outcome.outcome());
    if (imageBytes > 0) {
      freshImageBytes += imageBytes;
      account.charge(imageBytes);
    }
  }

  private void clearEntry() {
    fresh.clear();
    freshById.clear();
    if (freshImageBytes > 0) {
      account.release(freshImageBytes);
      freshImageBytes = 0;
    }
    cachedLogIndex = OutcomeIndex.ABSENT;
    cachedRow = Map.of();
  }

  private @Nullable Remembered remembered(Id id, ApplyContext entry) {
    var found = freshById.get(id);
    return found != null ? found : stored(id, entry);
  }

  private @Nullable Remembered stored(Id id, ApplyContext entry) {
    long logIndex = index.find(id.fingerprint(), candidate -> row(candidate).containsKey(id));
    var found = logIndex == OutcomeIndex.ABSENT ? null : row(logIndex).get(id);
    return found == null || found.untilMillis() < expiredBeforeMillis(entry) ? null : found;
  }

  private Map<Id, Remembered> row(long logIndex) {
    if (logIndex != cachedLogIndex) {
      byte[] row = store.get(Bytes.wrap(DedupFeature.OUTCOMES.key(logIndex)));
      if (row == null) {
        throw new StoreException(
            "the deduplication outcomes of entry "
                + logIndex
                + " are indexed but missing from the store");
      }
      var byId = new HashMap<Id, Remembered>();
      OutcomeRow.decode(row).forEach(outcome -> byId.put(Id.of(outcome), outcome));
      cachedRow = byId;
      cachedLogIndex = logIndex;
    }
    return cachedRow;
  }

  private void index(long logIndex, List<Remembered> outcomes) {
    long until = 0;
    for (var outcome : outcomes) {
      until = Math.max(until, outcome.untilMillis());
    }
    index.addRow(logIndex, until, outcomes.size());
    for (var outcome : outcomes) {
      var id = Id.of(outcome);
      index.add(id.fingerprint(), older -> !hasCollision(older, id));
    }
  }

  /** Whether a row holds another ID with the same fingerprint. */
  private boolean hasCollision(long logIndex, Id id) {
    return row(logIndex).keySet().stream()
        .anyMatch(other -> other.fingerprint() == id.fingerprint() && !other.equals(id));
  }

  private static long hash(Bytes rowKey) {
    return XxHash64.hash(rowKey.array(), rowKey.arrayOffset(), rowKey.length(), 0);
  }

  @Override
  public void close() {
    clearEntry();
    index.close();
  }
}
