package dev.stator.control.service;

import dev.stator.control.cluster.membership.ControlPlaneGroup;
import dev.stator.control.cluster.membership.MemberDirectory;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCodec;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.ReconcileContext.DeposedException;
import dev.stator.control.routers.trigger.TriggerAssignor;
import dev.stator.model.Bytes;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.replication.GroupStatus;
import dev.stator.replication.Proposal;
import dev.stator.replication.Reading;
import dev.stator.replication.ReplicatedLog;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This member's access to the control plane's Raft group: its role, and proposals. Thread-safe. */
public final class Leadership implements TriggerAssignor.TriggerLog, ControlPlaneGroup {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** A member whose leader has been silent for more contact limits may hold an old map. */
  private static final int CONTACT_LIMITS_MAX = 5;

  /** A follower that hears from its leader has normally applied an entry long before this. */
  private static final int LAG_CONTACT_LIMITS_MAX = 2;

  private static final GroupStatus NOT_JOINED =
      new GroupStatus("STARTING", null, false, 0, -1, -1, List.of(), Long.MAX_VALUE, true, "");

  private final Predicate<MetadataCommand> backdatesStreamEnd;
  private final PropertyQuotas quotas;
  private final Scheduler scheduler;
  private volatile @Nullable ReplicatedLog<MetadataResult> log;
  private CompletableFuture<Boolean> voterChange = CompletableFuture.completedFuture(true);

  public Leadership(Predicate<MetadataCommand> backdatesStreamEnd, Supplier<Metadata> metadata) {
    this(Scheduler.SYSTEM, backdatesStreamEnd, metadata);
  }

  public Leadership(
      Scheduler scheduler,
      Predicate<MetadataCommand> backdatesStreamEnd,
      Supplier<Metadata> metadata) {
    this.scheduler = scheduler;
    this.quotas = new PropertyQuotas(metadata);
    this.backdatesStreamEnd = backdatesStreamEnd;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  /** Called when this member joins the group. */
  public void join(ReplicatedLog<MetadataResult> log) {
    this.log = log;
  }

  @Override
  public GroupStatus status() {
    var joined = log;
    return joined == null ? NOT_JOINED : joined.status();
  }

  /** See {@link ReplicatedLog#stop}. */
  public void stop(Throwable cause) {
    var joined = log;
    if (joined != null) {
      joined.stop(cause);
    }
  }

  /** Starts {@link ReplicatedLog#transferLeadership}. */
  public void transferTo(long term, String memberId) {
    var joined = log;
    if (joined != null) {
      joined.transferLeadership(term, memberId);
    }
  }

  /** See {@link ReplicatedLog#scrub}. */
  public void scrub(LongConsumer throttleBytes) {
    var joined = log;
    if (joined != null) {
      joined.scrub(throttleBytes);
    }
  }

  /** See {@link ReplicatedLog#isResponding}. */
  boolean isResponding(String memberId) {
    var joined = log;
    return joined != null && joined.isResponding(memberId);
  }

  /** See {@link ReplicatedLog#lag}. */
  public @Nullable Duration lag() {
    var joined = log;
    return joined == null ? null : joined.lag();
  }

  @Override
  public long servingTerm() {
    var joined = log;
    return joined == null ? 0 : joined.servingTerm();
  }

  /** Whether this member believes that it leads. It may just have been deposed. */
  public boolean serving() {
    return status().serving();
  }

  /**
   * Confirms this member's leadership with a majority, which proves that its applied state is
   * current.
   *
   * @return the term in which it leads, or -1
   */
  @Override
  public long confirm() throws InterruptedException {
    var joined = log;
    var before = status();
    if (joined == null || !before.serving()) {
      return -1;
    }
    try {
      var reading = scheduler.get(joined.read(() -> true), TIMEOUT);
      boolean confirmed =
          reading instanceof Reading.Value<Boolean> && status().term() == before.term();
      return confirmed ? before.term() : -1;
    } catch (TimeoutException | ExecutionException e) {
      return -1;
    }
  }

  @Override
  public boolean setVoter(long term, String memberId, boolean votes, ControlPlaneMembers members)
      throws InterruptedException {
    try {
      return scheduler.get(startVoterChange(term, memberId, votes, members), TIMEOUT);
    } catch (TimeoutException | ExecutionException e) {
      return false;
    }
  }

  /**
   * Runs one change at a time. A learner that is still catching up is not listed as a voter, so its
   * removal would otherwise seem complete just before it gets a vote.
   */
  private synchronized CompletableFuture<Boolean> startVoterChange(
      long term, String memberId, boolean votes, ControlPlaneMembers members) {
    var joined = log;
    if (joined == null || !voterChange.isDone() || term == 0 || term != servingTerm()) {
      return CompletableFuture.completedFuture(false);
    }
    var status = status();
    if (status.isJoint()) { // an earlier leader's change, which ends by itself
      return CompletableFuture.completedFuture(false);
    }
    var ids = new HashSet<>(status.voters());
    if (votes) {
      ids.add(memberId);
    } else {
      ids.remove(memberId);
    }
    var voters =
        members.all().stream()
            .filter(member -> ids.contains(member.id()))
            .map(MemberDirectory::peer)
            .toList();
    if (voters.isEmpty() || voters.size() < ids.size()) {
      return CompletableFuture.completedFuture(false);
    }
    voterChange = joined.changeVoters(term, voters);
    return voterChange;
  }

  /** Whether this member leads, or is in contact with a leader. */
  @Override
  public boolean inTouch() {
    var joined = log;
    var status = status();
    return joined != null
        && status.alive()
        && (status.serving()
            || (status.leader() != null
                && status.leaderContactMillis()
                    <= CONTACT_LIMITS_MAX * joined.contactLimitMillis()));
  }

  /**
   * Whether this member is {@link #inTouch} and applies what the leader commits. A follower with a
   * stalled disk still receives heartbeats, but its map no longer changes.
   */
  public boolean hasRecentMap() {
    var joined = log;
    if (joined == null || !inTouch()) {
      return false;
    }
    var status = joined.status();
    var behind = status.serving() ? null : joined.timeBehind();
    return behind == null
        || behind.toMillis() - status.leaderContactMillis()
            <= LAG_CONTACT_LIMITS_MAX * joined.contactLimitMillis();
  }

  /**
   * Puts a command into the log and waits until it is applied, unless it exceeds a quota of {@link
   * PropertyQuotas}.
   *
   * @throws DeposedException when this member does not lead or lost the leadership meanwhile: the
   *     command may or may not be applied
   */
  @Override
  public MetadataResult propose(long term, Bytes requestId, MetadataCommand command)
      throws InterruptedException {
    var joined = log;
    if (joined == null) {
      throw new DeposedException("this member is still starting");
    }
    if (backdatesStreamEnd.test(command)) {
      throw new DeposedException(
          "a stream cannot end until storage nodes confirm the time, and any clock jump is corrected or accepted. Run 'stator doctor'");
    }
    return quotas.propose(
        requestId,
        command,
        checked -> append(joined, term, MetadataCodec.encode(requestId, checked)));
  }

  private MetadataResult append(ReplicatedLog<MetadataResult> joined, long term, byte[] encoded)
      throws InterruptedException {
    try {
      var proposal = scheduler.get(joined.propose(term, encoded), TIMEOUT);
      return switch (proposal) {
        case Proposal.Committed<MetadataResult>(var _, var result) -> result;
        case Proposal.NotLeader<MetadataResult>(var leader) ->
            throw new DeposedException("this member does not lead; the leader is " + leader);
        case Proposal.Overloaded<MetadataResult>() ->
            throw new DeposedException("the log's queue is full");
        case Proposal.Unknown<MetadataResult>(var leader) ->
            throw new DeposedException("leadership was lost before the outcome was known");
      };
    } catch (TimeoutException e) {
      throw new DeposedException("no majority of members answered within " + TIMEOUT);
    } catch (ExecutionException e) {
      throw new DeposedException("the log failed: " + e.getCause());
    }
  }
}
