package dev.stator.replication.simulation;

import dev.stator.replication.VoterReplacement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A change of voters on its way, step by step as the leader makes it; over when it leads no more.
 *
 * <p>Those who join are <em>staged</em>: they are sent the log without having a vote. Only when
 * they hold the configuration that is in force is the joint one logged, which gives them a vote;
 * when that is committed, the new one alone. A {@link VoterReplacement#JOINT} replacement is then
 * complete, and starts only on a leader that stays. Otherwise the others leave in the same way: not
 * before the leader is one who stays, and all who stay hold the configuration in which all vote.
 * After a timeout a majority of them is enough, and a learner that has not caught up ends the
 * change.
 */
final class SimulatedVoterChange {
  private static final long TIMEOUT_NANOS = 500_000_000;

  private final Simulation world;
  private final SimulatedReplica<?> leader;
  private final long term;
  private final List<String> wanted;
  private final CompletableFuture<Boolean> done = new CompletableFuture<>();
  private final boolean oneStep;
  private boolean timedOut;

  SimulatedVoterChange(
      Simulation world,
      SimulatedReplica<?> leader,
      List<String> wanted,
      VoterReplacement replacement) {
    this.world = world;
    this.leader = leader;
    this.term = leader.term();
    this.wanted = wanted;
    this.oneStep = replacement.isOneStep(leader.log.voters().now(), wanted);
  }

  CompletableFuture<Boolean> start() {
    world.later(TIMEOUT_NANOS, () -> leader.process.execute(this::timeOut));
    goOn();
    return done;
  }

  private void timeOut() {
    timedOut = true;
    goOn();
  }

  boolean over() {
    if (!done.isDone() && (!leader.leads() || leader.term() != term)) {
      done.complete(false);
    }
    return done.isDone();
  }

  /** Whether a member is sent the log although it is no voter yet. */
  boolean stages(SimulatedReplica<?> by, String node) {
    return !over() && leader == by && wanted.contains(node) && !by.log.voters().have(node);
  }

  /** To be called whenever the leader has learned something. */
  void goOn() {
    if (over() || leader.log.votersIndex() > leader.committed) {
      return;
    }
    var voters = leader.log.voters();
    if (oneStep && !wanted.contains(leader.id())) {
      handOverTo(wanted.stream().filter(voters::have).toList());
    } else if (!voters.now().containsAll(wanted)) {
      if (wanted.stream().allMatch(node -> voters.have(node) || holdsConfiguration(node))) {
        var all = new ArrayList<>(voters.now());
        wanted.stream().filter(node -> !all.contains(node)).forEach(all::add);
        leader.appendVoters(voters.towards(oneStep ? wanted : List.copyOf(all)));
      } else if (timedOut) {
        done.complete(false);
      }
    } else if (voters.now().size() == wanted.size()) {
      done.complete(true);
    } else if (!wanted.contains(leader.id())) {
      handOverTo(wanted);
    } else if (wanted.stream().allMatch(this::holdsConfiguration)
        || (timedOut && Voters.of(wanted).majority(this::holdsConfiguration))) {
      leader.appendVoters(voters.towards(wanted));
    } else if (timedOut) {
      done.complete(false);
    }
  }

  private void handOverTo(List<String> voters) {
    leader.transferLeadership(term, voters.get(world.random().nextInt(voters.size())));
    done.complete(false);
  }

  private boolean holdsConfiguration(String node) {
    return leader.heldBy(node, leader.log.votersIndex());
  }
}
