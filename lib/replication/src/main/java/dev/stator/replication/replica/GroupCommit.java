package dev.stator.replication.replica;

import dev.stator.replication.Proposal;
import dev.stator.replication.ProposalOptions;
import dev.stator.replication.replica.EntryLog.Role;
import dev.stator.runtime.concurrent.FlushScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Group commit: combines queued commands into one log entry.
 *
 * <p>A Raft round costs about the same whatever it carries, so the goal is few rounds. Commands
 * queue while entries are in flight. When an entry is applied, all queued commands (up to the entry
 * limits) form the next one. A single command on an idle log is sent immediately. Only one thread
 * at a time appends entries, so that they keep their order; other threads enqueue their command and
 * return.
 *
 * <p><b>Linger.</b> Clients that were answered together send their next commands at nearly the same
 * time. Without a linger, the first would take a whole round and the others would wait for it. So
 * after an entry of n commands, the next is sent when n / 2 are queued or a quarter of the previous
 * round's duration has passed. A second entry is sent while one is in flight only if it has as many
 * commands. There is no linger after an entry of one command.
 *
 * <p><b>Short of CPU.</b> On a busy machine a round costs other clients more than a linger does.
 * The linger is then longer, and waits for n commands beyond those already queued. A second entry
 * is sent only when it is full. Commands that arrive one at a time would still run rounds back to
 * back. So after a round that was delayed by queueing ({@link Congestion}), a small batch of
 * several clients waits for as long as that delay. A single client with one command at a time never
 * waits.
 *
 * <p><b>Many groups.</b> On a busy machine an entry that is not full also waits for its group's
 * turn ({@link SharedLinger}). While groups wait for turns, that wait replaces the group's own
 * linger.
 *
 * <p><b>Background commands.</b> A command that no client waits for, such as index rows, joins the
 * next entry. If nothing else arrives it gets its own entry, but not within an interval after the
 * last entry with background commands. This bounds their entries per partition without delaying the
 * first.
 *
 * <p><b>Alone.</b> A command that changes the group itself gets an entry of its own. It is sent
 * before the queued commands, so that its proposer knows which entries precede it. Like all
 * commands, it is held back during a lease release.
 *
 * <p><b>Overload.</b> {@link CommandQueue} chooses an entry's commands, and refuses those that wait
 * too long. If no entry was applied during that wait, the log is stalled rather than busy. The
 * proposer is then told to look for another leader, so that a failover throttles no client.
 *
 * <p><b>Memory.</b> Large commands wait while the log has no memory for their entry. Empty entries
 * are still sent, so that the lease is renewed.
 *
 * <p><b>Terms.</b> A command's term is checked when it enters and leaves the queue, so that a late
 * command does not fail the others in its entry. Only the log's own check is atomic with the
 * append.
 *
 * <p>A follower rejects commands. A leader that is elected but not yet ready queues them.
 */
final class GroupCommit<R> {
  private final EntryLog log;
  private final Timers timers;
  private final SharedLinger sharedLinger;
  private final SharedLinger.Turn turn;
  private final LongSupplier nanoClock;
  private final Consumer<Batch<R>> sender;
  private final CommandQueue<R> queue;
  private final Map<Long, Batch<R>> inFlight = new HashMap<>();
  private final Runnable deferredPump = this::pump;
  private @Nullable Batch<R> release;

  /** Whether an entry with background commands was sent within the last interval. */
  private boolean backgroundSentRecently;

  private int entriesInFlight;
  private int commandsInFlight;

  /** The number of commands to linger for, until the timer of {@link #round} fires. */
  private int lingerCommands;

  /** Whether small batches wait until the same timer fires. */
  private boolean congested;

  /** Whether the machine was short of CPU at the end of the last round. */
  private boolean shortOfCpu;

  private final Congestion congestion = new Congestion();
  private long round;
  private boolean emptyWanted;
  private boolean awaitsMemory;
  private boolean sending;
  private boolean held;
  private boolean closed;

  /**
   * @param nanoClock monotonic
   * @param sender stamps a batch, calls {@link #sent} and hands the entry to the log
   */
  GroupCommit(
      EntryLog log,
      Timers timers,
      SharedLinger sharedLinger,
      LongSupplier nanoClock,
      Consumer<Batch<R>> sender) {
    this.log = log;
    this.timers = timers;
    this.sharedLinger = sharedLinger;
    this.turn = sharedLinger.newTurn(this::takeTurn);
    this.nanoClock = nanoClock;
    this.sender = sender;
    this.queue = new CommandQueue<>(nanoClock, log);
  }

  CompletableFuture<Proposal<R>> propose(long term, byte[] command) {
    return await(QueuedCommand.internal(term, command, false), false);
  }

  CompletableFuture<Proposal<R>> proposeInGroup(
      byte[] command, int group, ProposalOptions options) {
    return await(QueuedCommand.ofClient(command, group, options), false);
  }

  /** Proposes a command that may wait for others to share its entry. */
  CompletableFuture<Proposal<R>> proposeBackground(long term, byte[] command) {
    return await(QueuedCommand.internal(term, command, true), false);
  }

  /** Proposes a command in its own entry, after those in flight and before queued commands. */
  CompletableFuture<Proposal<R>> proposeAlone(long term, byte[] command) {
    return await(QueuedCommand.internal(term, command, false), true);
  }

  private CompletableFuture<Proposal<R>> await(QueuedCommand<R> waiting, boolean alone) {
    byte[] command = waiting.command;
    if (command.length > ReplicaLimits.COMMAND_BYTES_MAX) {
      throw new IllegalArgumentException("the command is too large: " + command.length + " bytes");
    }
    synchronized (this) {
      var refusal = refusal(waiting);
      if (refusal != null) {
        return CompletableFuture.completedFuture(refusal);
      }
      waiting.round = round;
      queue.add(waiting, alone);
    }
    pumpAfterCalls();
    return waiting.future;
  }

  /**
   * Calls that arrive together share an entry, and a network thread leaves the append to another.
   */
  private void pumpAfterCalls() {
    if (!FlushScope.defer(deferredPump)) {
      pump();
    }
  }

  /** Returns the reason to reject a command, or null if it can be queued. */
  private @Nullable Proposal<R> refusal(QueuedCommand<R> command) {
    if (closed || log.role() == Role.FOLLOWING || !log.isInTerm(command.term)) {
      return new Proposal.NotLeader<>(closed ? null : log.leader());
    }
    return queue.hasRoomFor(command) ? null : new Proposal.Overloaded<>();
  }

  /** Ensures that an entry is sent after this call, an empty one if nothing is queued. */
  void sendEntry() {
    synchronized (this) {
      emptyWanted = true;
    }
    pumpAfterCalls();
  }

  /** Sends an entry unless one is in flight, which renews the lease just as well. */
  void sendEntryUnlessInFlight() {
    synchronized (this) {
      if (entriesInFlight > 0) {
        return;
      }
      emptyWanted = true;
    }
    pumpAfterCalls();
  }

  /**
   * Sends an entry that releases the lease of {@code term}, after those in flight and before queued
   * commands.
   */
  CompletableFuture<Boolean> sendRelease(long term) {
    var batch = new Batch<R>(term);
    synchronized (this) {
      if (closed || release != null) {
        return CompletableFuture.completedFuture(false);
      }
      release = batch;
    }
    pump();
    return batch.applied;
  }

  /** Holds back every entry except a lease release, or resumes sending. */
  void hold(boolean hold) {
    synchronized (this) {
      held = hold;
    }
    pump();
  }

  /**
   * Sends the entries that are due or, on a follower, rejects the queue. Called after every
   * relevant state change.
   */
  void pump() {
    sendDue();
    List<QueuedCommand<R>> refused;
    long lastRound;
    boolean lacksMemory;
    synchronized (this) {
      refused = queue.takeRefused();
      lastRound = round;
      lacksMemory = awaitsMemory;
    }
    for (var each : refused) {
      boolean stalled = each.round == lastRound && !lacksMemory && !each.isAbandoned();
      each.future.complete(
          stalled || !log.isInTerm(each.term)
              ? new Proposal.NotLeader<>(null)
              : new Proposal.Overloaded<>());
    }
  }

  private void sendDue() {
    while (true) {
      Batch<R> batch;
      List<QueuedCommand<R>> dropped;
      synchronized (this) {
        if (sending) {
          return;
        }
        var role = closed ? Role.FOLLOWING : log.role();
        dropped = role == Role.FOLLOWING ? drain() : List.of();
        batch = role == Role.LEADING ? next() : null;
        if (batch != null) {
          sending = true;
          entriesInFlight++;
        }
      }
      if (batch == null) {
        dropped.forEach(waiting -> waiting.future.complete(new Proposal.NotLeader<>(log.leader())));
        return;
      }
      try {
        sender.accept(batch);
      } finally {
        synchronized (this) {
          sending = false;
        }
      }
    }
  }

  private @Nullable Batch<R> next() {
    if (entriesInFlight >= ReplicaLimits.ENTRIES_IN_FLIGHT_MAX) {
      return null;
    }
    if (release != null) {
      var batch = release;
      release = null;
      return batch;
    }
    if (held) {
      return null;
    }
    var alone = queue.nextAlone();
    if (alone != null) {
      return alone;
    }
    if (!emptyWanted && (queue.size() == 0 || waitsForMore() || smallBatchShouldWait())) {
      return null;
    }
    boolean lacksMemory = queue.bytes() > ReplicaLimits.SMALL_ENTRY_BYTES_MAX && !log.hasMemory();
    if (lacksMemory) {
      awaitMemory();
      if (!emptyWanted) {
        return null;
      }
    }
    if (!emptyWanted && !isFull() && log.isShortOfCpu() && !turn.tryBegin()) {
      return null;
    }
    emptyWanted = false;
    lingerCommands = 0;
    var batch = lacksMemory ? new Batch<R>(0) : queue.nextBatch(shortOfCpu);
    if (batch.background > 0) {
      startBackgroundInterval();
    }
    return batch;
  }

  private void takeTurn() {
    pump();
    synchronized (this) {
      if (entriesInFlight == 0) {
        turn.skip();
      }
    }
  }

  private void awaitMemory() {
    if (!awaitsMemory) {
      awaitsMemory = true;
      timers.after(ReplicaLimits.MEMORY_RETRY_NANOS, this::retryForMemory);
    }
  }

  private void retryForMemory() {
    synchronized (this) {
      awaitsMemory = false;
    }
    pump();
  }

  private boolean smallBatchShouldWait() {
    return queue.size() < ReplicaLimits.EFFICIENT_BATCH_COMMANDS
        && queue.bytes() < ReplicaLimits.EFFICIENT_BATCH_BYTES
        && (congested || (backgroundSentRecently && queue.backgroundCommands() == queue.size()));
  }

  private void startBackgroundInterval() {
    if (!backgroundSentRecently) {
      backgroundSentRecently = true;
      timers.after(ReplicaLimits.BACKGROUND_INTERVAL_NANOS, this::endBackgroundInterval);
    }
  }

  private void endBackgroundInterval() {
    synchronized (this) {
      backgroundSentRecently = false;
    }
    pump();
  }

  private boolean isFull() {
    return queue.size() >= ReplicaLimits.ENTRY_COMMANDS_MAX
        || queue.bytes() >= ReplicaLimits.ENTRY_BYTES_MAX;
  }

  private boolean waitsForMore() {
    if (isFull()) {
      return false;
    }
    return entriesInFlight == 0
        ? queue.size() < lingerCommands
        : shortOfCpu || queue.size() < commandsInFlight;
  }

  /** Starts the linger after a round, because the batch's clients may send again soon. */
  private void startLinger(Batch<R> batch) {
    shortOfCpu = log.isShortOfCpu();
    long thisRound = ++round;
    long roundNanos = nanoClock.getAsLong() - batch.sentNanos;
    int commands = batch.commands().size();
    int answered = commands - batch.background;
    int clients = answered + queue.size() - queue.backgroundCommands();
    long lingerNanos;
    if (shortOfCpu) {
      lingerCommands = answered > 1 ? clients : 0;
      lingerNanos =
          Math.min(
              Math.max(roundNanos / 2, answered * ReplicaLimits.BUSY_LINGER_NANOS_PER_COMMAND),
              ReplicaLimits.BUSY_LINGER_NANOS_MAX);
    } else {
      lingerCommands = commands / 2;
      lingerNanos = Math.min(roundNanos / 4, ReplicaLimits.LINGER_NANOS_MAX);
    }
    long delayNanos = congestion.delayNanos(roundNanos);
    if (sharedLinger.isContended()) {
      lingerCommands = 0;
      delayNanos = 0;
    }
    congested =
        shortOfCpu
            && clients > 1
            && commands / 2 < ReplicaLimits.EFFICIENT_BATCH_COMMANDS
            && delayNanos > lingerNanos;
    if (congested || lingerCommands > 0) {
      timers.after(congested ? delayNanos : lingerNanos, () -> endLinger(thisRound));
    }
  }

  private void endLinger(long ofRound) {
    synchronized (this) {
      if (round != ofRound) {
        return;
      }
      lingerCommands = 0;
      congested = false;
    }
    pump();
  }

  private List<QueuedCommand<R>> drain() {
    var dropped = queue.drain();
    emptyWanted = false;
    if (release != null) {
      release.applied.complete(false);
      release = null;
    }
    return dropped;
  }

  /** The batch is about to be handed to the log under this sequence. */
  synchronized void sent(long sequence, Batch<R> batch) {
    batch.sentNanos = nanoClock.getAsLong();
    commandsInFlight += batch.commands().size();
    inFlight.put(sequence, batch);
  }

  /** Whether an entry in flight changes the group or its leader, so all followers need it now. */
  synchronized boolean isUrgent(long sequence) {
    var batch = inFlight.get(sequence);
    return batch != null && (batch.alone || batch.releaseTerm != 0);
  }

  /** The entry of this sequence was applied: returns its batch once, then null. */
  synchronized @Nullable Batch<R> settle(long sequence) {
    var batch = abandon(sequence);
    if (batch != null) {
      startLinger(batch);
    }
    return batch;
  }

  /** Like {@link #settle}, for a rejected or lost entry, which says nothing about round times. */
  synchronized @Nullable Batch<R> abandon(long sequence) {
    var batch = inFlight.remove(sequence);
    if (batch != null) {
      entriesInFlight--;
      commandsInFlight -= batch.commands().size();
      turn.end();
    }
    return batch;
  }

  /** Records that a batch was not sent because its header could not be created. */
  synchronized void unsent() {
    entriesInFlight--;
    turn.end();
  }

  synchronized boolean hasEntriesInFlight() {
    return entriesInFlight > 0;
  }

  /**
   * Rejects the queued commands, and completes those in flight with an unknown outcome. Unlike
   * {@link #pump}, this works while the sending thread is blocked.
   */
  void resigned() {
    List<Batch<R>> open;
    List<QueuedCommand<R>> dropped;
    synchronized (this) {
      if (log.role() != Role.FOLLOWING) {
        return; // elected again, so the log has already reported the earlier entries as lost
      }
      open = List.copyOf(inFlight.values());
      List.copyOf(inFlight.keySet()).forEach(this::abandon);
      dropped = drain();
    }
    dropped.forEach(waiting -> waiting.future.complete(new Proposal.NotLeader<>(null)));
    open.forEach(batch -> batch.unknown(null));
  }

  synchronized long pendingNanos() {
    long now = nanoClock.getAsLong();
    return inFlight.values().stream().mapToLong(batch -> now - batch.sentNanos).max().orElse(0);
  }

  synchronized int queued() {
    return queue.size();
  }

  /** Rejects queued and future commands. Commands in flight complete with an unknown outcome. */
  void close() {
    List<Batch<R>> open;
    synchronized (this) {
      closed = true;
      open = new ArrayList<>(inFlight.values());
      inFlight.clear();
    }
    open.forEach(batch -> batch.unknown(null));
    pump();
  }
}
