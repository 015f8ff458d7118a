package dev.stator.replication.replica;

import dev.stator.replication.DeferredRead;
import dev.stator.replication.Reading;
import dev.stator.replication.lease.Lease;
import dev.stator.replication.lease.LeaseRule;
import dev.stator.replication.replica.EntryLog.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves strongly consistent reads (INV-4). Thread-safe.
 *
 * <p><b>The rule.</b> A read takes its value while this replica serves in term T ({@link
 * LeaseRule#begin}, {@link LeaseRule#holds}). By default it is answered only if a majority of the
 * voters, including this leader, was in term T at some time after the read's request arrived. No
 * clock takes part in that decision. The evidence is any of these:
 *
 * <ul>
 *   <li>a voter's term that the caller has read and sent along ({@link DeferredRead#termOf}). With
 *       three voters that is a majority, and the read runs at once on the caller's thread;
 *   <li>one of the {@link ConfirmationRounds} that began after the read arrived;
 *   <li>an applied entry of T that was sent after the read arrived. A failed round sends one,
 *       because nodes before version 6 do not report their terms.
 * </ul>
 *
 * <p><b>Why it holds.</b> A voter raises its term before it votes, and terms never fall. So no
 * voter of that majority had voted in a later term when the request arrived. Every election needs
 * one of them, so no later leader existed. The value then has every write that was acknowledged or
 * read before: this replica serves only after it has applied an entry of T, and so all earlier
 * terms, and it applies its own writes before it acknowledges them. A split or merge lets another
 * group acknowledge writes to a range, but takes effect only in the term of the leader's fence.
 *
 * <p><b>Changing voters.</b> The majority is that of this leader's latest configuration. The first
 * later leader has every entry that this one commits, so it was elected with that configuration or
 * the one before, and their majorities overlap. For that, a joint configuration needs a majority of
 * both the old and the new voters. Learners elect nobody, and do not count. Of five voters, the
 * leader and one other are not a majority, so such a read always needs a round.
 *
 * <p><b>Restricted votes.</b> A replica that has lost part of its files may have forgotten a later
 * term. It reports no term until its restriction ends, and neither does one whose history conflicts
 * with another. A replica that was deleted and created again has forgotten its terms too, and a
 * deposed leader's request can give it an old one. So a voter reports only a term of which it has
 * applied an entry. An old copy of a directory must be detected, as it must for Raft's commits.
 *
 * <p><b>Leases.</b> With {@code --reads lease}, an unexpired lease replaces the majority, and a
 * read without one waits for an entry. Every replica waits for the leases of others, and reports
 * its term, so each node's choice affects only its own reads.
 */
final class StrongReads {
  /** Longer than any caller waits. The wait for an earlier lease is added. */
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  /** The thread that ends a round also receives the replies to appends. */
  private static final int INLINE_READS_MAX = 16;

  private static final long NO_ROUND = Long.MAX_VALUE;

  private final LeaseRule rule;
  private final EntryLog log;
  private final ReplicaContext context;
  private final GroupCommit<?> commit;
  private final BooleanSupplier mayConfirm;
  private final ConfirmationRounds rounds;
  private final boolean quorum;
  private final List<Waiter> waiters = new ArrayList<>();
  private volatile boolean closed;

  /**
   * @param sequence the first entry that was sent after the read arrived
   * @param deadline in monotonic time
   */
  private record Pending<T>(
      DeferredRead<T> read, long sequence, long deadline, CompletableFuture<Reading<T>> answer) {}

  /**
   * @param round the first round that confirms the read
   */
  private record Waiter(Pending<?> pending, long round) {}

  /**
   * @param mayConfirm see {@link dev.stator.replication.ReplicatedState#mayConfirmReads}
   */
  StrongReads(
      LeaseRule rule,
      EntryLog log,
      ReplicaContext context,
      GroupCommit<?> commit,
      BooleanSupplier mayConfirm) {
    this.rule = rule;
    this.log = log;
    this.context = context;
    this.commit = commit;
    this.mayConfirm = mayConfirm;
    this.quorum = context.times().quorumReads();
    this.rounds = new ConfirmationRounds(log, context, () -> rule.lease().term(), this::roundEnded);
  }

  <T> CompletableFuture<Reading<T>> read(Supplier<T> read, DeferredRead<T> deferred) {
    long sequence = rule.nextSequence();
    var began = begin();
    if (began != null && (!quorum || isConfirmed(deferred, began.term()))) {
      try {
        var value = read.get();
        if (rule.holds(began, quorum ? 0 : sequence, context.clock().get())) {
          return CompletableFuture.completedFuture(new Reading.Value<>(value));
        }
      } catch (RuntimeException failure) {
        return CompletableFuture.failedFuture(failure);
      }
    }
    long deadline = now() + context.times().startWaitNanos() + WAIT_NANOS_MAX;
    var pending = new Pending<>(deferred, sequence, deadline, new CompletableFuture<>());
    await(pending);
    return pending.answer;
  }

  /** The check before a read. It also renews a lease that is about to expire. */
  private @Nullable Lease begin() {
    var now = context.clock().get();
    var began = rule.begin(now);
    if (began != null && rule.shouldRenew(began, now)) {
      commit.sendEntryUnlessInFlight();
    }
    return began;
  }

  /** Whether a majority is known to have been in {@code term} since the request arrived. */
  private boolean isConfirmed(DeferredRead<?> read, long term) {
    return read.confirmedTerm() == term
        || (mayConfirm.getAsBoolean()
            && log.hasMajority(term, voter -> read.termOf(voter) == term));
  }

  private void await(Pending<?> pending) {
    if (closed || now() >= pending.deadline || pending.read.isAbandoned()) {
      pending.answer.complete(new Reading.NotLeader<>(null));
      return;
    }
    if (log.role() == Role.FOLLOWING) {
      refuse(pending);
      return;
    }
    var lease = rule.lease();
    long waitNanos = lease.term() == 0 ? 0 : lease.from() - now();
    if (waitNanos > 0) {
      context.timers().after(waitNanos, () -> context.executor().execute(() -> retry(pending, 0)));
      return;
    }
    boolean byRound =
        quorum && mayConfirm.getAsBoolean() && rule.begin(context.clock().get()) != null;
    var waiter = new Waiter(pending, byRound ? rounds.nextRound() : NO_ROUND);
    synchronized (waiters) {
      waiters.add(waiter);
    }
    if (byRound) {
      rounds.request();
    } else if (quorum) {
      context.executor().execute(commit::sendEntry);
    } else {
      commit.sendEntryUnlessInFlight();
    }
    if (closed || log.role() == Role.FOLLOWING) {
      failed();
    }
  }

  /**
   * @param confirmedTerm the term that a round has confirmed for this read, or 0
   */
  private <T> void retry(Pending<T> pending, long confirmedTerm) {
    var began = begin();
    boolean confirmed =
        began != null
            && (began.term() == confirmedTerm || began.lastSequence() >= pending.sequence);
    if (began == null || (quorum && !confirmed)) {
      await(pending);
      return;
    }
    if (quorum) {
      pending.read.confirmed(began.term());
    }
    start(pending.read)
        .whenComplete((value, failure) -> {
          if (failure != null) {
            fail(pending, failure);
          } else if (rule.holds(began, quorum ? 0 : pending.sequence, context.clock().get())) {
            pending.answer.complete(new Reading.Value<>(value));
          } else {
            context.executor().execute(() -> await(pending));
          }
        });
  }

  private static <T> CompletableFuture<T> start(DeferredRead<T> read) {
    try {
      return read.start();
    } catch (RuntimeException failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  private void fail(Pending<?> pending, Throwable failure) {
    var cause =
        failure instanceof CompletionException
            ? Objects.requireNonNullElse(failure.getCause(), failure)
            : failure;
    if (cause instanceof Error error) {
      context
          .executor()
          .execute(() -> {
            throw error;
          }); // A future would hide it from the watchdog.
    } else {
      pending.answer.completeExceptionally(cause);
    }
  }

  private void refuse(Pending<?> pending) {
    pending.answer.complete(new Reading.NotLeader<>(log.leader()));
  }

  private long now() {
    return context.clock().get().monotonic();
  }

  /** The first reads continue on this thread, which saves a thread switch for each. */
  private void roundEnded(long round, long term) {
    if (term == 0) {
      context.executor().execute(commit::sendEntry);
      return;
    }
    var confirmed = take(waiter -> waiter.round <= round);
    int inline = Math.min(confirmed.size(), INLINE_READS_MAX);
    var rest = confirmed.subList(inline, confirmed.size());
    if (!rest.isEmpty()) {
      context.executor().execute(() -> rest.forEach(pending -> retry(pending, term)));
    }
    confirmed.subList(0, inline).forEach(pending -> retry(pending, term));
  }

  /** Called after the lease rule has recorded one of this replica's entries as applied. */
  void applied(long sequence) {
    for (var pending : take(waiter -> !quorum || waiter.pending.sequence <= sequence)) {
      context.executor().execute(() -> retry(pending, 0));
    }
  }

  /** Ends the reads that are abandoned or past their deadline. */
  void expire() {
    long now = now();
    refuseAll(waiter -> now >= waiter.pending.deadline || waiter.pending.read.isAbandoned());
  }

  /** Called when one of this replica's entries was rejected or lost, or leadership was lost. */
  void failed() {
    refuseAll(_ -> true);
  }

  private void refuseAll(Predicate<Waiter> due) {
    take(due).forEach(pending -> context.executor().execute(() -> refuse(pending)));
  }

  private List<Pending<?>> take(Predicate<Waiter> due) {
    var taken = new ArrayList<Pending<?>>();
    synchronized (waiters) {
      waiters.removeIf(waiter -> due.test(waiter) && taken.add(waiter.pending));
    }
    return taken;
  }

  /** Fails all waiting and future reads. */
  void close() {
    closed = true;
    failed();
  }
}
