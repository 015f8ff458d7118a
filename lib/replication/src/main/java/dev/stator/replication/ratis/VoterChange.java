package dev.stator.replication.ratis;

import dev.stator.replication.VoterReplacement;
import dev.stator.replication.replica.Timers;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.impl.DivisionBridge;
import org.jspecify.annotations.Nullable;

/**
 * Changes the voters on the leader (decision 0012).
 *
 * <p>Each step is a joint configuration, which needs majorities of the old and the new voters, and
 * then the new voters alone. One step can replace a voter, because a new leader keeps a joint
 * configuration ({@code JointConfigurationBridge}). Earlier releases end it at once. That is safe
 * only if the two sets differ by one voter, so with them new voters join first, and old ones then
 * leave.
 *
 * <p>Two conditions are established before a voter leaves, so that a leader can be elected if this
 * one fails midway:
 *
 * <ul>
 *   <li>The leader is a remaining voter. A member whose log excludes it never campaigns again, and
 *       if it was the leader, no other member may have as much of the log.
 *   <li>A new voter has part of the log, without which it does not vote. Ratis waits for that
 *       before it adds a learner. After a separate addition, the remaining voters must hold the
 *       configuration in which all vote.
 * </ul>
 */
final class VoterChange {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** A voter that is silent for longer may be down, so a majority is then enough. */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  interface Step {
    CompletableFuture<Boolean> to(List<RaftPeer> voters);
  }

  private final RaftPeerId self;
  private final RatisLog log;
  private final List<RaftPeer> wanted;
  private final Step step;
  private final Predicate<String> canTakeOver;
  private final Function<String, CompletableFuture<Boolean>> handOver;
  private final Executor executor;
  private final Timers timers;

  /**
   * @param step changes the configuration at once
   */
  VoterChange(
      RaftPeerId self,
      RatisLog log,
      List<RaftPeer> wanted,
      Step step,
      Predicate<String> canTakeOver,
      Function<String, CompletableFuture<Boolean>> handOver,
      Executor executor,
      Timers timers) {
    this.self = self;
    this.log = log;
    this.wanted = wanted;
    this.step = step;
    this.canTakeOver = canTakeOver;
    this.handOver = handOver;
    this.executor = executor;
    this.timers = timers;
  }

  /**
   * Completes with false if the change is unfinished. The caller then repeats it on the current
   * leader.
   */
  CompletableFuture<Boolean> make(VoterReplacement replacement) {
    var voters = committedVoters();
    if (voters == null) {
      return no();
    }
    if (replacement.isOneStep(voters, wanted)) {
      return remains() ? step.to(wanted) : handOverTo(voters.stream().filter(wanted::contains));
    }
    // Peers are equal by ID. The wanted addresses count, because a sole voter may have changed its
    // own.
    var all = new LinkedHashSet<RaftPeer>();
    voters.forEach(
        voter -> all.add(wanted.contains(voter) ? wanted.get(wanted.indexOf(voter)) : voter));
    all.addAll(wanted);
    var joined =
        all.size() > voters.size()
            ? step.to(List.copyOf(all))
            : CompletableFuture.completedFuture(true);
    return all.size() == wanted.size()
        ? joined
        : joined.thenComposeAsync(done -> done ? leave() : no(), executor);
  }

  /**
   * Returns null during a change, which an earlier leader may have begun. Until it is committed, an
   * election can need the old voters.
   */
  private @Nullable List<RaftPeer> committedVoters() {
    try {
      var division = log.division();
      var configuration = division.getRaftConf();
      return DivisionBridge.hasCommittedVoters(division)
              && configuration.equals(division.getRaftConf())
          ? List.copyOf(configuration.getCurrentPeers())
          : null;
    } catch (IOException gone) {
      return null;
    }
  }

  private boolean remains() {
    return wanted.stream().anyMatch(peer -> peer.getId().equals(self));
  }

  private CompletableFuture<Boolean> leave() {
    if (!remains()) {
      return handOverTo(wanted.stream());
    }
    var held = new CompletableFuture<Boolean>();
    awaitHeld(System.nanoTime() + TIMEOUT_NANOS, held);
    return held.thenComposeAsync(yes -> yes ? step.to(wanted) : no(), executor);
  }

  private static CompletableFuture<Boolean> no() {
    return CompletableFuture.completedFuture(false);
  }

  /** Chooses the voter with the longest log, of those that are fit to lead if any is. */
  private CompletableFuture<Boolean> handOverTo(Stream<RaftPeer> voters) {
    var matched = matched();
    return voters
        .map(RaftPeer::getId)
        .filter(id -> canTakeOver.test(id.toString()))
        .max(
            Comparator.comparing((RaftPeerId id) -> log.notices().isFit(id.toString()))
                .thenComparing(id -> matched.getOrDefault(id, -1L)))
        .map(id -> handOver.apply(id.toString()).thenApply(_ -> false))
        .orElseGet(VoterChange::no);
  }

  private Map<RaftPeerId, Long> matched() {
    try {
      return DivisionBridge.matchIndexes(log.division());
    } catch (IOException gone) {
      return Map.of();
    }
  }

  private void awaitHeld(long deadlineNanos, CompletableFuture<Boolean> held) {
    try {
      var division = log.division();
      long holders = holders(division.getRaftConf().getLogEntryIndex());
      if (!division.getInfo().isLeader()) {
        held.complete(false);
      } else if (holders == wanted.size() || System.nanoTime() - deadlineNanos > 0) {
        held.complete(2 * holders > wanted.size());
      } else {
        timers.after(POLL_NANOS, () -> awaitHeld(deadlineNanos, held));
      }
    } catch (IOException gone) {
      held.complete(false);
    }
  }

  /** Returns how many of the wanted voters are known to have an entry. */
  private long holders(long index) {
    var matched = matched();
    return wanted.stream()
        .map(RaftPeer::getId)
        .filter(id -> id.equals(self) || matched.getOrDefault(id, -1L) >= index)
        .count();
  }
}
