package dev.stator.storage.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TokenClaim;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.TransactionCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the ledger knows of one token, as the row {@code format(1) aborts(4) { attempt(8)
 * notAfter(8) }* [ completedAt(8) attempt(8) fingerprint sizes(2) size(4)* locks(2) { rowKey
 * version(8) }* ]}. In format 2, the aborts are followed either by {@code 'E'}, a commit as above
 * and its outcomes, or by {@code 'C' claimedAt(8) decisionKey attempt(8) notAfter(8)}. Only the
 * commands of cluster version 3 create such rows. All times are those of the partition's clock,
 * which never goes back.
 *
 * @param aborts attempts that must not commit. Each is kept until its deadline rejects it anyway
 * @param completedAtMillis when all locks of the commit were known to be finished, or 0
 * @param outcomes the encoded answer to the Execute that committed, for its duplicates; else empty
 * @param claim null if there is a commit
 */
public record LedgerRow(
    List<Abort> aborts,
    @Nullable CommitRecord commit,
    long completedAtMillis,
    Bytes outcomes,
    @Nullable StoredClaim claim) {
  /** How long a completed token is remembered. */
  public static final long TOKEN_MILLIS = 600_000;

  /**
   * How long a claim is kept. Its attempt commits within a minute, which is the longest deadline.
   */
  static final long CLAIM_MILLIS = TOKEN_MILLIS + 60_000;

  static final LedgerRow EMPTY = new LedgerRow(List.of(), null, 0);

  private static final int FORMAT = 1;
  private static final int EXECUTE_FORMAT = 2;
  private static final byte EXECUTED = 'E';
  private static final byte CLAIMED = 'C';

  /** A claim and the time at which the ledger accepted it. */
  public record StoredClaim(TokenClaim claim, long claimedAtMillis) {}

  /** An aborted attempt and its deadline. */
  public record Abort(long attempt, long notAfterMillis) {}

  public LedgerRow {
    aborts = List.copyOf(aborts);
  }

  /** A row without a claim, whose commit, if any, used locks. */
  public LedgerRow(List<Abort> aborts, @Nullable CommitRecord commit, long completedAtMillis) {
    this(aborts, commit, completedAtMillis, Bytes.EMPTY, null);
  }

  /** Returns the row without what has expired. A commit that is not complete never expires. */
  LedgerRow at(long nowMillis) {
    var live =
        aborts.isEmpty()
            ? aborts
            : aborts.stream().filter(abort -> nowMillis <= abort.notAfterMillis).toList();
    long sinceMillis = claim == null ? completedAtMillis : claim.claimedAtMillis;
    return sinceMillis != 0 && nowMillis > sinceMillis + lifetimeMillis()
        ? new LedgerRow(live, null, 0)
        : withAborts(live);
  }

  /** Returns how long the row's claim or complete commit is kept. */
  long lifetimeMillis() {
    return claim == null ? TOKEN_MILLIS : CLAIM_MILLIS;
  }

  private LedgerRow withAborts(List<Abort> others) {
    return new LedgerRow(others, commit, completedAtMillis, outcomes, claim);
  }

  /** Returns the attempt that has committed and is not complete, or null. */
  @Nullable Long incompleteAttempt() {
    return commit != null && completedAtMillis == 0 ? commit.attempt() : null;
  }

  /** Returns what the row tells an attempt about the token. */
  Outcome answer() {
    return claim == null ? new Outcome.Decided(commit) : new Outcome.Claimed(claim.claim);
  }

  boolean hasCommitted(long attempt) {
    return commit != null && commit.attempt() == attempt;
  }

  boolean mayCommit(long attempt) {
    return commit == null && claim == null && !hasAborted(attempt);
  }

  private boolean hasAborted(long attempt) {
    return !aborts.isEmpty() && aborts.stream().anyMatch(abort -> abort.attempt == attempt);
  }

  /**
   * Returns the row after an attempt is decided. A commit that is refused counts as an abort, so
   * that its duplicate cannot succeed when the token has expired or is released.
   */
  LedgerRow decide(TransactionCommand.Decide command, long nowMillis) {
    long attempt = command.id().attempt();
    if (nowMillis > command.notAfterMillis() || hasCommitted(attempt)) {
      return this;
    }
    return command.commit() != null && mayCommit(attempt)
        ? new LedgerRow(aborts, command.commit(), 0)
        : abort(attempt, command.notAfterMillis());
  }

  LedgerRow abort(long attempt, long notAfterMillis) {
    return hasAborted(attempt)
        ? this
        : withAborts(
            Stream.concat(aborts.stream(), Stream.of(new Abort(attempt, notAfterMillis))).toList());
  }

  LedgerRow complete(long attempt, long nowMillis) {
    return commit != null && commit.attempt() == attempt && completedAtMillis == 0
        ? new LedgerRow(aborts, commit.withLocks(List.of()), Math.max(1, nowMillis))
        : this;
  }

  /** Returns the row after an Execute has committed. It left no locks, so it is complete. */
  LedgerRow executed(CommitRecord record, Bytes encodedOutcomes, long nowMillis) {
    return new LedgerRow(aborts, record, Math.max(1, nowMillis), encodedOutcomes, null);
  }

  LedgerRow claim(TokenClaim wanted, long nowMillis) {
    return commit == null && claim == null
        ? new LedgerRow(
            aborts, null, 0, Bytes.EMPTY, new StoredClaim(wanted, Math.max(1, nowMillis)))
        : this;
  }

  LedgerRow release(long attempt) {
    return claim != null && claim.claim.decision().attempt() == attempt
        ? new LedgerRow(aborts, null, 0)
        : this;
  }

  public byte[] encode() {
    boolean hasKind = claim != null || !outcomes.isEmpty();
    var fields = ByteBuffer.allocate(5 + 16 * aborts.size() + (hasKind ? 1 : 0) + bodyBytes());
    fields.put((byte) (hasKind ? EXECUTE_FORMAT : FORMAT)).putInt(aborts.size());
    aborts.forEach(abort -> fields.putLong(abort.attempt).putLong(abort.notAfterMillis));
    if (hasKind) {
      fields.put(claim != null ? CLAIMED : EXECUTED);
    }
    if (claim != null) {
      var decision = claim.claim.decision();
      TransactionRows.putShortString(fields.putLong(claim.claimedAtMillis), decision.ledgerKey())
          .putLong(decision.attempt())
          .putLong(claim.claim.notAfterMillis());
    } else if (commit != null) {
      TransactionRows.putShortString(
              fields.putLong(completedAtMillis).putLong(commit.attempt()), commit.fingerprint())
          .putShort((short) commit.itemSizes().size());
      commit.itemSizes().forEach(fields::putInt);
      fields.putShort((short) commit.locks().size());
      for (var lock : commit.locks()) {
        TransactionRows.putShortString(fields, lock.rowKey()).putLong(lock.version());
      }
      fields.put(outcomes.buffer());
    }
    return fields.array();
  }

  /** Returns the encoded size of the claim or the commit. */
  private int bodyBytes() {
    if (commit == null) {
      return claim == null ? 0 : 26 + claim.claim.decision().ledgerKey().length();
    }
    int bytes = 22 + commit.fingerprint().length() + 4 * commit.itemSizes().size();
    for (var lock : commit.locks()) {
      bytes += 10 + lock.rowKey().length();
    }
    return bytes + outcomes.length();
  }

  public static LedgerRow decode(byte[] value) {
    boolean hasKind = value[0] == EXECUTE_FORMAT;
    var fields = TransactionRows.fields(value, hasKind ? EXECUTE_FORMAT : FORMAT, "a ledger row");
    var aborts = repeat(fields.getInt(), () -> new Abort(fields.getLong(), fields.getLong()));
    if (!fields.hasRemaining()) {
      return new LedgerRow(aborts, null, 0);
    }
    boolean claimed = hasKind && fields.get() == CLAIMED;
    long sinceMillis = fields.getLong();
    if (claimed) {
      var decision = new TransactionId(TransactionRows.getShortString(fields), fields.getLong());
      var claim = new StoredClaim(new TokenClaim(decision, fields.getLong()), sinceMillis);
      return new LedgerRow(aborts, null, 0, Bytes.EMPTY, claim);
    }
    var commit =
        new CommitRecord(
            fields.getLong(),
            TransactionRows.getShortString(fields),
            repeat(fields.getShort(), fields::getInt),
            repeat(
                fields.getShort(),
                () -> new LockRef(TransactionRows.getShortString(fields), fields.getLong())));
    var outcomes = Bytes.wrap(value, fields.position(), fields.remaining());
    return new LedgerRow(aborts, commit, sinceMillis, outcomes, null);
  }

  private static <T> List<T> repeat(int count, Supplier<T> reader) {
    var values = new ArrayList<T>(count);
    for (int i = 0; i < count; i++) {
      values.add(reader.get());
    }
    return values;
  }
}
