package dev.stator.replication.replica;

import dev.stator.replication.DeferredRead;
import dev.stator.replication.DiskNotice;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.replication.Proposal;
import dev.stator.replication.ProposalOptions;
import dev.stator.replication.Reading;
import dev.stator.replication.ReplicatedState;
import dev.stator.replication.lease.Lease;
import dev.stator.replication.lease.LeaseRule;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.observe.EntryTimes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a Raft group: proposes commands, applies committed entries and serves reads.
 *
 * <p>A command passes through {@link #propose}, {@link GroupCommit}, {@link #send}, {@link
 * EntryLog}, {@link #apply} and {@link #reveal}. The owner calls {@link #apply}, {@link #skip},
 * {@link #configured}, {@link #flush} and {@link #install} from one thread at a time, in log order.
 * All other methods are thread-safe.
 */
public final class Replica<R> {
  private static final long REVEAL_RETRY_NANOS = 1_000_000;

  private final ReplicatedState<R> state;
  private final EntryLog log;
  private final ReplicaContext context;
  private final LeaseRule rule;
  private final GroupCommit<R> commit;
  private final StrongReads reads;
  private volatile LogPosition applied = LogPosition.NONE;

  public Replica(ReplicatedState<R> state, EntryLog log, ReplicaContext context) {
    this(
        state,
        log,
        context,
        new LeaseRule(context.times(), context.incarnations().getAsLong(), context.clock().get()));
  }

  /** Creates a replica with the given lease rule, which must be new and not shared. */
  public Replica(ReplicatedState<R> state, EntryLog log, ReplicaContext context, LeaseRule rule) {
    this.state = state;
    this.log = log;
    this.context = context;
    this.rule = rule;
    this.commit =
        new GroupCommit<>(
            log,
            context.timers(),
            context.linger(),
            () -> context.clock().get().monotonic(),
            this::send);
    this.reads = new StrongReads(rule, log, context, commit, state::mayConfirmReads);
  }

  /** See {@link ReplicatedState#isFitToLead}. */
  public boolean isFitToLead() {
    return state.isFitToLead();
  }

  public String groupName() {
    return state.groupName();
  }

  /** See {@link ReplicatedState#diskNotice}. */
  public DiskNotice diskNotice() {
    return state.diskNotice();
  }

  /** Opens the state; returns the position up to which it is durable. */
  public LogPosition open() throws IOException {
    var position = state.open();
    applied = position;
    synchronized (rule) {
      rule.opened(position.index() < 0 || state.releasedBase());
    }
    return position;
  }

  public CompletableFuture<Proposal<R>> propose(long term, byte[] command) {
    return commit.propose(term, command);
  }

  /** See {@link dev.stator.replication.ReplicatedLog#proposeInGroup}. */
  public CompletableFuture<Proposal<R>> proposeInGroup(
      byte[] command, int group, ProposalOptions options) {
    return commit.proposeInGroup(command, group, options);
  }

  /** See {@link dev.stator.replication.ReplicatedLog#proposeBackground}. */
  public CompletableFuture<Proposal<R>> proposeBackground(long term, byte[] command) {
    return commit.proposeBackground(term, command);
  }

  /** See {@link dev.stator.replication.ReplicatedLog#proposeAlone}. */
  public CompletableFuture<Proposal<R>> proposeAlone(long term, byte[] command) {
    return commit.proposeAlone(term, command);
  }

  /** Sends an entry immediately, empty if no command is queued. */
  public void renew() {
    commit.sendEntry();
  }

  public <T> CompletableFuture<Reading<T>> read(Supplier<T> read) {
    return read(read, () -> CompletableFuture.supplyAsync(read, context.readers()));
  }

  public <T> CompletableFuture<Reading<T>> read(Supplier<T> read, DeferredRead<T> deferred) {
    return reads.read(read, deferred);
  }

  /** Returns the age of the oldest entry in flight, or 0. */
  public long pendingCommitNanos() {
    return commit.pendingNanos();
  }

  public LogPosition applied() {
    return applied;
  }

  /**
   * Returns whether this replica leads and may answer. It can have been deposed without knowing.
   */
  public boolean serving() {
    return servingTerm() != 0;
  }

  /** The term of the lease under which it may answer, or 0. */
  public long servingTerm() {
    var lease = log.role() == EntryLog.Role.LEADING ? rule.begin(context.clock().get()) : null;
    return lease == null ? 0 : lease.term();
  }

  /** Returns the lease state, for diagnostics and the simulation. */
  public Lease lease() {
    return rule.lease();
  }

  private void send(Batch<R> batch) {
    byte[] stamp;
    try {
      stamp = state.stamp();
    } catch (RuntimeException refusal) {
      commit.unsent();
      synchronized (rule) {
        rule.releaseRefused(batch.releaseTerm);
      }
      batch.notLeader(null);
      reads.failed();
      return;
    }
    var now = context.clock().get();
    byte[] entry;
    long sequence;
    synchronized (rule) {
      var lease = rule.send(batch.releaseTerm, now);
      sequence = lease.sequence();
      entry = EntryFrame.encode(lease, stamp, batch.commands());
    }
    batch.appendedNanos = System.nanoTime();
    commit.sent(sequence, batch);
    var receipt = new AppendReceipt(sequence);
    try {
      entry = batch.commands().isEmpty() ? entry : state.encodeEntry(entry);
    } catch (RuntimeException refusal) {
      UnexpectedExceptions.check("encode-entry", refusal);
      context.executor().execute(receipt::refused);
      return;
    }
    log.append(batch.term, entry, receipt);
  }

  /** Handles an entry that will not be applied here. */
  private final class AppendReceipt implements EntryLog.Receipt {
    private final long sequence;

    private AppendReceipt(long sequence) {
      this.sequence = sequence;
    }

    @Override
    public void refused() {
      var batch = commit.abandon(sequence);
      if (batch != null) {
        synchronized (rule) {
          rule.releaseRefused(batch.releaseTerm);
        }
        batch.notLeader(log.leader());
        reads.failed();
        commit.pump();
      }
    }

    @Override
    public void lost() {
      var batch = commit.abandon(sequence);
      if (batch != null) {
        batch.unknown(log.leader());
        reads.failed();
        commit.pump();
      }
    }
  }

  /**
   * Applies a committed entry.
   *
   * @param arrived monotonic time at which this replica appended it, or null when it does not know
   */
  public void apply(LogPosition position, ByteBuffer entry, @Nullable Long arrived) {
    long applyStartNanos = System.nanoTime();
    var frame =
        EntryFrame.decode(EntryFrame.isEmpty(entry) ? entry : state.decodeEntry(position, entry));
    var stamp = frame.lease();
    boolean own = stamp.incarnation() == rule.incarnation();
    if (!own) {
      var now = context.clock().get();
      synchronized (rule) {
        rule.applied(stamp, position.term(), arrived == null ? now.monotonic() : arrived);
      }
    }
    if (own && commit.isUrgent(stamp.sequence())) {
      log.committed();
    }
    List<R> results = applyToState(position, frame);
    applied = position;
    if (own) {
      var now = context.clock().get();
      synchronized (rule) {
        rule.applied(stamp, position.term(), now.monotonic());
      }
      settle(position, stamp.sequence(), results, applyStartNanos);
    }
  }

  private List<R> applyToState(LogPosition position, EntryFrame frame) {
    if (position.index() <= applied.index()) {
      return List.of();
    }
    if (frame.commands().isEmpty()) {
      state.skip(position);
      return List.of();
    }
    var results = state.apply(position, frame.stamp(), frame.commands());
    if (results.size() != frame.commands().size()) {
      throw new IllegalStateException(
          results.size() + " results for " + frame.commands().size() + " commands at " + position);
    }
    return results;
  }

  private void settle(LogPosition position, long sequence, List<R> results, long applyStartNanos) {
    long applyEndNanos = System.nanoTime();
    var batch = commit.settle(sequence);
    commit.pump();
    if (batch != null) {
      batch.applied.complete(true);
      log.recordCommit(applyEndNanos - batch.appendedNanos);
      var times = new EntryTimes(batch.appendedNanos, applyStartNanos, applyEndNanos);
      reveal(batch, position, results, times);
    }
    reads.applied(sequence);
  }

  private void reveal(Batch<R> batch, LogPosition position, List<R> results, EntryTimes times) {
    var now = context.clock().get();
    var lease = rule.lease();
    if (rule.mayReveal(position.term(), now)) {
      batch.committed(position, results, times);
    } else if (lease.term() == position.term()) {
      long wait = Math.max(lease.from() - now.monotonic(), REVEAL_RETRY_NANOS);
      context
          .timers()
          .after(
              wait,
              () -> context.executor().execute(() -> reveal(batch, position, results, times)));
    } else {
      batch.unknown(log.leader());
    }
  }

  /** Applies a committed Raft-internal entry that has no content. */
  public void skip(LogPosition position) {
    if (position.index() > applied.index()) {
      state.skip(position);
      applied = position;
    }
  }

  /** Applies a committed configuration entry. It has no lease header, so it grants no lease. */
  public void configured(LogPosition position, List<String> voters, boolean changing) {
    if (changing) {
      var now = context.clock().get();
      synchronized (rule) {
        rule.votersChanging(now);
      }
    }
    if (position.index() > applied.index()) {
      state.configured(position, voters, changing);
      applied = position;
    }
  }

  public LogPosition flush() throws IOException {
    return state.flush();
  }

  public LogPosition fetch(Peer source) throws IOException {
    return state.fetch(source);
  }

  public void discardFetched() throws IOException {
    state.discardFetched();
  }

  public long fetchProgress() {
    return state.fetchProgress();
  }

  /** Installs the fetched snapshot and starts a new incarnation. */
  public LogPosition install() throws IOException {
    synchronized (rule) {
      rule.installed(context.incarnations().getAsLong(), context.clock().get());
    }
    var position = state.swap();
    applied = position;
    synchronized (rule) {
      rule.installed(context.incarnations().getAsLong(), context.clock().get());
    }
    return position;
  }

  /**
   * Called once the leader's first Raft entry is applied. Sends the entry that starts its lease.
   */
  public void ready() {
    commit.sendEntry();
  }

  /** Whether an entry was handed to the log and is not applied yet. */
  public boolean hasEntriesInFlight() {
    return commit.hasEntriesInFlight();
  }

  /** Ends all waiting requests of a former leader whose log is too stalled to report them lost. */
  public void resigned() {
    reads.failed();
    commit.resigned();
  }

  /** Ends the reads that are abandoned or past their deadline. Call about once a second. */
  public void expireReads() {
    reads.expire();
  }

  /** Called after any role change other than {@link #ready}. */
  public void roleChanged() {
    commit.pump();
    if (log.role() == EntryLog.Role.FOLLOWING) {
      reads.failed();
    }
  }

  /**
   * Releases the lease and holds back proposals until {@link #resume}. Completes with true once the
   * release entry is applied here, or false if there was no lease or the entry was rejected or
   * lost.
   */
  public CompletableFuture<Boolean> release() {
    long term;
    synchronized (rule) {
      term = rule.release(context.clock().get());
    }
    if (term == 0) {
      return CompletableFuture.completedFuture(false);
    }
    commit.hold(true);
    return commit.sendRelease(term);
  }

  /** Resumes after {@link #release}. A replica that still leads sends an entry and serves again. */
  public void resume() {
    commit.hold(false);
    commit.sendEntry();
  }

  /** Closes the replica. It rejects all further requests. */
  public void close() {
    fence();
    state.close();
  }

  /** Stops serving after a failure, although the log may still be running. */
  public void fence() {
    synchronized (rule) {
      rule.closed();
    }
    commit.close();
    reads.close();
  }
}
