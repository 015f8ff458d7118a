package dev.stator.replication.lease;

import dev.stator.runtime.clock.Moment;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a replica serves, and whether a lease lets it answer a strongly consistent read
 * (INV-4). Leases are used only with {@code --reads lease}. Otherwise D is 0, and {@code
 * StrongReads} asks a majority, but every replica still waits for the leases of others.
 *
 * <p><b>The idea.</b> Every committed command entry grants its proposer a lease of duration D, and
 * every later leader waits for that lease to expire before it serves. The log carries the leases,
 * so writes renew them without extra messages. The rule depends only on the applied log and one
 * process's clocks, not on Raft's view of the role.
 *
 * <p><b>Why not ask Raft.</b> A leader that is paused or cut off still believes that it leads while
 * its successor accepts writes, so its reads would be stale. Confirming each read with a majority
 * is safe, but costs a round trip. A lease based on heartbeats is safe only if no election
 * completes before it expires, but leadership transfers and fast failover start elections
 * immediately. Here an election may happen at any time, and only serving waits.
 *
 * <p><b>The invariant.</b> No replica returns a result in a later term while a leader of an earlier
 * term can still answer a read under its lease. This assumes bounded clock rates, and so that no
 * pause is hidden from all clocks.
 *
 * <p><b>The rule.</b>
 *
 * <ol>
 *   <li>Each instance generates a random incarnation. Every command entry carries (incarnation,
 *       sequence, D, release). The proposer records the send time once, before it appends the
 *       entry.
 *   <li>An instance without history (just opened with applied entries, or just given a snapshot)
 *       waits as if another held a lease. Applying another instance's entry stops serving and
 *       extends the wait to W = 1.1 D after that entry <i>arrived</i> here.
 *   <li>After applying its own entry of term t, an instance serves in t once the wait is over. The
 *       lease lasts D from the send time of the newest such entry. Raft's internal entries have no
 *       lease header and change nothing.
 *   <li>A read checks that the instance serves and has waited, takes its value from one store
 *       snapshot, and checks that the instance still serves in the same term with an unexpired
 *       lease. Otherwise it renews the lease and retries.
 *   <li>No state is revealed during the wait, not even the results of writes.
 *   <li>To release a lease, the leader stops serving and then proposes a release entry. Replicas
 *       that apply it need not wait. Only an instance that serves and has waited may release, and
 *       the entry counts only in the term of the released lease.
 *   <li>The second check also passes, without a lease, given an own entry that was sent after the
 *       read arrived and applied in the same term. This trusts no clock.
 * </ol>
 *
 * <p><b>Why it holds.</b> The lease of p comes from its entry x, committed in p's term. A leader q
 * of a later term has x in its log (leader completeness) and applies it before its own first entry,
 * so before it serves. x reached q after p sent it, and W covers D for any two clock rates within 5
 * %, so q's wait ends after p's lease. A majority accepted x in p's term, so no later leader
 * existed when x was sent: a value read <i>before</i> a renewal is current when that renewal is
 * applied. The first check places the value after the start of the term, and comparing terms
 * forbids a read that spans two.
 *
 * <p><b>Crashes.</b> Leases are never stored outside the log. If the leader crashes, its successor
 * waits out the rest of W after the last entry arrived, however soon it is elected. A restarted
 * replica has a new incarnation, so it treats its earlier entries as another instance's, and it
 * waits W from its start for leases in entries that it does not replay. If a leader crashes before
 * its release is logged, its successor waits as usual. If a leader is paused in the middle of a
 * read until its lease has expired, the second check discards the value.
 *
 * <p><b>Two clocks.</b> A lease expires by the clock that advanced most ({@link
 * Moment#elapsedAtMost}), because the others may have stopped with the machine. A wait ends by the
 * monotonic clock, because the others may jump ahead. Using either for both is unsafe, as
 * LeaseVariantsTest shows.
 *
 * <p><b>A release names its term.</b> Between stopping serving and logging its release, p may lose
 * and regain leadership. Another leader may have served meanwhile, and p must not release that
 * lease.
 *
 * <p><b>Released bases.</b> A split creates a child group whose replicas start from a base (the
 * parent's state at the split entry) and an empty log. That log has no entry for the parent
 * leader's lease, so nothing makes the child wait, while a parent leader that has not applied the
 * split would keep answering for the child's range. Two things prevent this. First, the parent's
 * leader stops answering for that range <i>before</i> it proposes the split, under a lease that it
 * may release. The split names that lease's term and, like any release, counts only if its entry
 * has that term. Second, leaders of later terms have the split in their log and apply it before
 * they serve. So once the split is applied, only the child can ever hold a lease on its range, and
 * it need not wait ({@link #opened}). A base from a split that released nothing waits W, like any
 * replica without history.
 *
 * <p>This holds whenever a replica is opened with nothing applied after its base, however late: the
 * child's leases come from later entries, which it has yet to apply. Once it has applied some, it
 * may have flushed past a lease that it no longer remembers, so it waits like any restarted
 * replica.
 *
 * <p><b>Empty states.</b> A state with nothing applied need not wait either. Its replica applies
 * the log from the first entry, and so sees every lease, unless it installs a snapshot and waits
 * then.
 *
 * <p>This class has no thread or clock. The owner serialises calls that change it ({@link #send},
 * {@link #opened}, {@link #applied}, {@link #release}, {@link #installed}, {@link #votersChanging}
 * and {@link #closed}); checks may run on any thread. Only tests subclass it, to show that each
 * part is needed.
 */
public class LeaseRule {
  private static final int SENT_MAX = 64;

  private final LeaseTimes times;
  private final Map<Long, Moment> sent =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Moment> eldest) {
          return size() > SENT_MAX;
        }
      };
  private volatile long nextSequence = 1;
  private volatile long incarnation;
  private volatile Lease lease;
  private boolean closed;

  public LeaseRule(LeaseTimes times, long incarnation, Moment now) {
    this.times = times;
    this.incarnation = incarnation;
    this.lease = Lease.foreign(now.monotonic() + times.startWaitNanos());
  }

  /**
   * Called when the state has been opened, before any entry is applied.
   *
   * @param noEarlierLease whether the state is empty, or is a base that no lease covers with
   *     nothing applied after it
   */
  public void opened(boolean noEarlierLease) {
    if (!closed && noEarlierLease) {
      lease = Lease.foreign(0);
    }
  }

  public long incarnation() {
    return incarnation;
  }

  /** The sequence of the next entry: every entry with at least this one is sent after now. */
  public long nextSequence() {
    return nextSequence;
  }

  /** Stamps the next entry, which must be handed to the log after {@code now}. */
  public LeaseStamp send(long releaseTerm, Moment now) {
    sent.put(nextSequence, now);
    long sequence = nextSequence;
    nextSequence = sequence + 1;
    return new LeaseStamp(incarnation, sequence, times.leaseNanos(), releaseTerm);
  }

  /**
   * Records an applied entry. Call this after an own entry's effects are readable, and before
   * another instance's are.
   *
   * @param arrived monotonic time at which this replica appended the entry, or the current time if
   *     that is unknown
   */
  public void applied(LeaseStamp stamp, long term, long arrived) {
    if (closed) {
      return;
    }
    boolean releases = stamp.releases(term);
    if (stamp.incarnation() != incarnation) {
      long until = arrived + LeaseTimes.withMargin(stamp.leaseNanos());
      lease = Lease.foreign(releases ? 0 : Math.max(lease.foreignUntil(), until));
      return;
    }
    var moment = sent.remove(stamp.sequence());
    var serving = lease.serving(term, stamp.sequence());
    if (releases) {
      lease = serving.sentAt(null).releasing(0);
    } else if (!serving.released() || term > serving.releasedTerm()) {
      // If an entry of a later term is applied first, the release was never logged and has no
      // effect.
      lease = countFrom(serving.releasing(0), moment);
    } else {
      lease = serving;
    }
  }

  private static Lease countFrom(Lease serving, @Nullable Moment moment) {
    if (moment == null) {
      return serving;
    }
    var current = serving.sent();
    return current != null && current.monotonic() > moment.monotonic()
        ? serving
        : serving.sentAt(moment);
  }

  /**
   * Records an applied joint configuration. A leader of version 5 extends its lease through its
   * voters, without an entry, so a new voter may have missed that.
   */
  public void votersChanging(Moment now) {
    long until = now.monotonic() + times.startWaitNanos();
    lease = lease.waitingUntil(Math.max(lease.foreignUntil(), until));
  }

  /**
   * Records that a snapshot replaced the state, so the leases in the skipped entries are unknown.
   */
  public void installed(long newIncarnation, Moment now) {
    if (closed) {
      return;
    }
    incarnation = newIncarnation;
    sent.clear();
    lease = Lease.foreign(Math.max(lease.foreignUntil(), now.monotonic() + times.startWaitNanos()));
  }

  /** Stops serving permanently. */
  public void closed() {
    closed = true;
    lease = new Lease(0, Lease.NEVER, null, 0, Lease.NEVER, Lease.NEVER);
  }

  /**
   * Stops serving under this term's lease.
   *
   * @return the term for the release entry, or 0 if this instance has no lease that it may release
   */
  public long release(Moment now) {
    var current = lease;
    if (current.term() == 0 || current.released() || now.monotonic() < current.from()) {
      return 0;
    }
    lease = current.releasing(current.term());
    return current.term();
  }

  /** Cancels a release whose entry is definitely not in the log. */
  public void releaseRefused(long term) {
    if (lease.releasedTerm() == term) {
      lease = lease.releasing(0);
    }
  }

  public Lease lease() {
    return lease;
  }

  /**
   * The check before a read: the lease to hand to {@link #holds} after it, or null when it may not
   * read now.
   */
  public @Nullable Lease begin(Moment now) {
    var current = lease;
    return serves(current, now) && !current.released() ? current : null;
  }

  /**
   * The check after a read: whether its value was current at some moment since it arrived.
   *
   * @param began what {@link #begin} returned
   * @param sequence {@link #nextSequence} when the read arrived, or 0 if a majority has confirmed
   *     the term since then
   */
  public boolean holds(Lease began, long sequence, Moment now) {
    var current = lease;
    return serves(current, now)
        && !current.released()
        && current.term() == began.term()
        && lasts(current, sequence, now);
  }

  /** Returns whether the results of an entry of {@code term} may be returned to clients. */
  public boolean mayReveal(long term, Moment now) {
    var current = lease;
    return current.term() == term && serves(current, now);
  }

  /**
   * Whether less than a third of the lease is left, so that renewing now saves a later read from
   * waiting.
   */
  public boolean shouldRenew(Lease current, Moment now) {
    var from = current.sent();
    return !times.quorumReads()
        && (from == null || now.elapsedAtMost(from) > times.leaseNanos() * 2 / 3);
  }

  /** Returns whether this instance has a term and has waited for earlier leases to expire. */
  protected boolean serves(Lease current, Moment now) {
    return current.term() != 0 && now.monotonic() >= current.from();
  }

  /** Returns whether the lease is unexpired or an entry since {@code sequence} is applied. */
  protected boolean lasts(Lease current, long sequence, Moment now) {
    if (current.lastSequence() >= sequence) {
      return true;
    }
    var from = current.sent();
    return !times.quorumReads() && from != null && now.elapsedAtMost(from) < times.leaseNanos();
  }
}
