package dev.stator.replication.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks a group's voters for their terms, to confirm that this replica still leads. One round runs
 * at a time, and the reads that arrive meanwhile share the next. Thread-safe; never blocks.
 *
 * <p>A round first asks only the voters that a majority needs. It asks the others if one of those
 * refuses or is slow. Timers only decide whom to ask and when to give up, never what is confirmed.
 */
final class ConfirmationRounds {
  /** A round asks all voters after one tick, and fails after this many. */
  private static final int TICKS_MAX = 40;

  interface Listener {
    /**
     * @param term the term that a majority had during the round, or 0 if the round failed
     */
    void ended(long round, long term);
  }

  private final class Round {
    final long number = next++;
    final long term = servingTerm.getAsLong();
    final long startNanos = now();
    final Queue<String> unasked = new ArrayDeque<>(log.otherVoters());

    /** The voters that were asked and have not refused. */
    final Set<String> possible = new HashSet<>();

    final Set<String> agreed = new HashSet<>();
  }

  private final EntryLog log;
  private final ReplicaContext context;
  private final LongSupplier servingTerm;
  private final Listener listener;
  private final long tickNanos;
  private long next = 1;
  private @Nullable Round current;
  private boolean anotherWanted;
  private boolean timerSet;

  ConfirmationRounds(
      EntryLog log, ReplicaContext context, LongSupplier servingTerm, Listener listener) {
    this.log = log;
    this.context = context;
    this.servingTerm = servingTerm;
    this.listener = listener;
    this.tickNanos = context.times().startWaitNanos() / TICKS_MAX;
  }

  /** Returns a number such that this round and all later ones start after now. */
  synchronized long nextRound() {
    return next;
  }

  /** Ensures that a round starts after this call. */
  void request() {
    Round round;
    synchronized (this) {
      anotherWanted = current != null;
      if (anotherWanted) {
        return;
      }
      round = new Round();
      current = round;
    }
    advance(round, 0);
  }

  private void answered(Round round, String voter, long term) {
    synchronized (this) {
      if (term == round.term) {
        round.agreed.add(voter);
      } else {
        round.possible.remove(voter);
      }
    }
    advance(round, 0);
  }

  private void tick() {
    Round round;
    synchronized (this) {
      timerSet = false;
      round = current;
    }
    if (round != null) {
      advance(round, (now() - round.startNanos) / tickNanos);
    }
  }

  /** Ends the round if its outcome is known, and otherwise asks the voters that are missing. */
  private void advance(Round round, long ticks) {
    var toAsk = new ArrayList<String>();
    boolean confirmed;
    boolean ended;
    boolean another;
    boolean needsTimer;
    synchronized (this) {
      if (!round.equals(current)) {
        return;
      }
      confirmed = log.hasMajority(round.term, round.agreed::contains);
      while (!confirmed && !round.unasked.isEmpty() && (ticks > 0 || !canSucceed(round))) {
        toAsk.add(round.unasked.remove());
        round.possible.add(toAsk.getLast());
      }
      ended = confirmed || ticks >= TICKS_MAX || !canSucceed(round);
      current = ended ? null : round;
      another = ended && anotherWanted;
      needsTimer = !ended && !timerSet;
      timerSet |= needsTimer;
    }
    if (another) {
      request();
    }
    if (ended) {
      listener.ended(round.number, confirmed ? round.term : 0);
      return;
    }
    if (needsTimer) {
      context.timers().after(tickNanos, this::tick);
    }
    toAsk.forEach(voter -> log.askTerm(voter, term -> answered(round, voter, term)));
  }

  private boolean canSucceed(Round round) {
    return log.hasMajority(round.term, round.possible::contains);
  }

  private long now() {
    return context.clock().get().monotonic();
  }
}
