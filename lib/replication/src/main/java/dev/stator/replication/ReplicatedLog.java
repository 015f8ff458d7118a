package dev.stator.replication;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A Raft group, accessed through its local replica. Thread-safe and non-blocking.
 *
 * @param <R> result of one command
 */
public interface ReplicatedLog<R> {
  long CONTACT_LIMIT_MILLIS_MIN = 1_000;

  /**
   * The term of a command that is valid under any leader, because apply alone decides its effect.
   */
  long ANY_TERM = Long.MAX_VALUE;

  UUID groupId();

  /**
   * Proposes a command. Queued commands share one entry, and those of one thread keep their order.
   * The future completes on the apply thread, so its callbacks must not block. It completes with a
   * result only when the lease rule allows that to be revealed.
   *
   * @param term the term in which the caller decided on the command, usually the {@link
   *     #servingTerm} from before it read the state. The command enters the log in that term or not
   *     at all, even if this replica is elected again (INV-11). In another term, the result is
   *     {@link Proposal.NotLeader}
   */
  CompletableFuture<Proposal<R>> propose(long term, byte[] command);

  /**
   * Like {@link #propose} in {@link #ANY_TERM}, for a client's command. Such commands are ordered
   * for fairness, not by arrival, and are refused if they wait too long.
   *
   * @param group 0, unless the command must be at the start of its entry. An entry has the commands
   *     of at most one such group, and then those of group 0. Each group therefore costs a Raft
   *     round
   */
  default CompletableFuture<Proposal<R>> proposeInGroup(
      byte[] command, int group, ProposalOptions options) {
    return propose(ANY_TERM, command);
  }

  /**
   * Proposes a command that no client waits for. It may wait a few milliseconds to share an entry,
   * which saves a Raft round.
   */
  CompletableFuture<Proposal<R>> proposeBackground(long term, byte[] command);

  /** Proposes a command in its own entry, after those in flight and before queued commands. */
  CompletableFuture<Proposal<R>> proposeAlone(long term, byte[] command);

  /**
   * Runs {@code read} and returns a value that was current at some moment during the call. It may
   * run more than once, on any thread, and must use a single snapshot of the store.
   */
  <T> CompletableFuture<Reading<T>> read(Supplier<T> read);

  /** Like {@link #read(Supplier)}, but {@code read} runs only on the calling thread. */
  default <T> CompletableFuture<Reading<T>> read(Supplier<T> read, DeferredRead<T> deferred) {
    return read(read);
  }

  /**
   * Returns this replica's current term, with which it confirms the reads of {@code leader} in that
   * term. Returns 0 if it may have voted in a later term, or does not accept that node. Does not
   * block.
   */
  default long voterTerm(String leader) {
    return 0;
  }

  GroupStatus status();

  /**
   * Returns the age of the latest commit index that a leader announced and this replica has
   * applied, or null if it has applied none since it was opened. The lag grows while there is no
   * leader. An implementation that does not measure it returns null.
   */
  default @Nullable Duration lag() {
    return null;
  }

  /**
   * Returns the {@link #lag}, or while that is unknown, the time since the first announcement. That
   * is only a lower bound: it can show that a replica is behind, but not that it is current.
   */
  default @Nullable Duration timeBehind() {
    return lag();
  }

  /**
   * Returns the silence after which a follower has lost contact with its leader: the election
   * timeout, but at least a second. An idle leader sends two heartbeats in that time.
   */
  default long contactLimitMillis() {
    return CONTACT_LIMIT_MILLIS_MIN;
  }

  /**
   * Whether this replica leads or has heard from a leader within {@code silenceMillisMax}, and has
   * applied all but {@code unappliedEntriesMax} of the committed entries. Does not block.
   *
   * <p>The default goes by {@link #status}, whose commit index leaves out the entries that a
   * follower has not received. An implementation that knows the leader's commit index uses that,
   * and also limits the {@link #lag} to a few seconds more than the silence.
   */
  default boolean isCurrent(long silenceMillisMax, long unappliedEntriesMax) {
    var status = status();
    return status.alive()
        && status.leaderContactMillis() <= silenceMillisMax
        && status.committedIndex() - status.appliedIndex() <= unappliedEntriesMax;
  }

  /** Returns the index of the oldest entry in the local log, or -1 if it is empty or unknown. */
  default long firstIndex() {
    return -1;
  }

  /** Returns the index of the newest entry in the local log, or -1 if it is empty or unknown. */
  default long lastIndex() {
    return -1;
  }

  /**
   * Takes the next step towards deleting all local log files with entries up to {@code index},
   * whatever the retention limits. Completes with true once none is left. It waits until the
   * entries are applied and no responding follower needs them, so the caller repeats it.
   */
  default CompletableFuture<Boolean> purgeThrough(long index) {
    return CompletableFuture.completedFuture(true);
  }

  /**
   * Returns the term of the lease under which this replica may answer, or 0. It may answer if it
   * leads, has waited for the previous lease to expire, and has not released its own. An idle
   * leader's lease may have lapsed; it is renewed in the same term. Actions that depend on a lease
   * must name this term, not Raft's current one.
   */
  long servingTerm();

  /**
   * Returns the latest {@link System#nanoTime} at which no leader of a later term existed, as far
   * as a majority has confirmed it. Heartbeats and entries advance it, so unlike {@link #read} it
   * costs an idle group nothing. Empty if there is no confirmation.
   *
   * @param term the result of {@link #servingTerm}
   */
  default OptionalLong confirmedNanos(long term) {
    return OptionalLong.empty();
  }

  /**
   * Sends an entry, empty if nothing is queued, which tells followers that earlier entries are
   * committed. Does nothing on a follower.
   */
  void renew();

  /**
   * Starts an election without waiting for the election timeout. Retries for a while, quickly at
   * first, because the other replicas may still be opening the group. Never deposes a leader.
   */
  void campaign();

  /**
   * Releases the lease and transfers leadership to {@code peer}. Completes with false on failure.
   *
   * @param term as for {@link #propose}. No transfer starts in another term
   */
  CompletableFuture<Boolean> transferLeadership(long term, String peer);

  /**
   * Transfers leadership to the most current voter that responds, is fit to lead and has disk
   * space. Completes with false on failure, or if the other voters have no majority.
   */
  default CompletableFuture<Boolean> handOver() {
    return CompletableFuture.completedFuture(false);
  }

  /** On the leader: returns a peer's latest report of {@link ReplicatedState#isFitToLead}. */
  default boolean isFitToLead(String peer) {
    return true;
  }

  /** On the leader: returns whether another voter has recently replied to this replica. */
  default boolean isResponding(String peer) {
    return false;
  }

  /** On the leader: returns the voters whose lack of disk space restricts writes. */
  default Map<String, DiskNotice> followerDisks() {
    return Map.of();
  }

  /**
   * Changes the voters to {@code peers}, replacing at most one. Completes with true once they are
   * committed. After false, the change may be partly done or still complete by itself, and a
   * repeated call continues from there. A leader does not remove itself: it transfers leadership to
   * a remaining voter and completes with false, and the call must be repeated there.
   *
   * @param term as for {@link #propose}. No step starts in another term. {@link #ANY_TERM} means
   *     the current one
   */
  CompletableFuture<Boolean> changeVoters(
      long term, List<Peer> peers, VoterReplacement replacement);

  /** Changes the voters in the way that is safe with members of every release. */
  default CompletableFuture<Boolean> changeVoters(long term, List<Peer> peers) {
    return changeVoters(term, peers, VoterReplacement.ADD_THEN_REMOVE);
  }

  /**
   * Stops this replica permanently because its state is wrong or unreadable, as a failed apply
   * does. It gives up its role and serves nothing until it is removed and rebuilt.
   */
  void stop(Throwable cause);

  /** Returns the failure that has stopped this replica, or null. */
  default @Nullable Throwable failure() {
    return null;
  }

  /**
   * Reads this replica's Raft files. Repairs those that have a copy, and stops the replica if its
   * log is damaged. Blocks.
   *
   * @param throttleBytes called with the size of each segment before it is read; may block
   */
  default void scrub(LongConsumer throttleBytes) {}

  /**
   * Whether this replica has discarded entries that it may have acknowledged, and awaits repair.
   */
  default boolean isVoteRestricted() {
    return false;
  }

  /** Returns the voters that do not answer this replica while its vote is restricted. */
  default List<String> awaitedVoters() {
    return List.of();
  }
}
