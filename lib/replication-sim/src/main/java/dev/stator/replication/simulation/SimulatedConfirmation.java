package dev.stator.replication.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * How one replica confirms its term, with the omissions that {@link LeaseVariant} names. Each
 * question and its reply are separate steps, which can be arbitrarily late or never happen.
 */
final class SimulatedConfirmation {
  private final SimulatedReplica<?> own;
  private final LeaseVariant variant;
  private final Map<String, LongConsumer> questions = new HashMap<>();
  private final Map<String, Runnable> replies = new HashMap<>();
  private final Map<String, Long> lastTerms = new HashMap<>();

  /** Whether this replica may have forgotten a later term. */
  boolean restricted;

  SimulatedConfirmation(SimulatedReplica<?> own, LeaseVariant variant) {
    this.own = own;
    this.variant = variant;
  }

  long voterTerm() {
    boolean unsure =
        (restricted && variant != LeaseVariant.CONFIRMED_BY_RESTRICTED_VOTER)
            || (own.appliedPosition().term() != own.term()
                && variant != LeaseVariant.CONFIRMED_BY_EMPTY_VOTER);
    return unsure ? 0 : own.term();
  }

  boolean hasMajority(long term, Predicate<String> agrees) {
    boolean leads = own.leads() && voterTerm() == term;
    if (!leads && variant != LeaseVariant.CONFIRMED_WITHOUT_OWN_TERM) {
      return false;
    }
    var voters = own.log.voters();
    var withOwn = agrees.or(own.id()::equals);
    if (variant == LeaseVariant.CONFIRMED_BY_ONE_VOTER) {
      return otherVoters().stream().anyMatch(agrees);
    }
    if (variant == LeaseVariant.CONFIRMED_BY_NEW_VOTERS) {
      return Voters.of(voters.now()).majority(withOwn);
    }
    if (variant == LeaseVariant.CONFIRMED_BY_ANY_REPLICA) {
      long agreeing = own.group.live().stream().map(SimulatedReplica::id).filter(withOwn).count();
      return 2 * agreeing > voters.now().size();
    }
    return voters.majority(withOwn);
  }

  List<String> otherVoters() {
    return own.log.voters().rules().all().stream().filter(id -> !id.equals(own.id())).toList();
  }

  void ask(String voter, LongConsumer answer) {
    var last = lastTerms.get(voter);
    if (last != null && variant == LeaseVariant.CONFIRMED_BEFORE_THE_READ) {
      replies.put(voter, () -> answer.accept(last));
    } else {
      questions.put(voter, answer);
    }
  }

  /** Delivers a question to the voter. Returns false if there is none, or it cannot arrive. */
  boolean deliver(SimulatedReplica<?> voter) {
    var answer = own.process.reaches(voter.process) ? questions.remove(voter.id()) : null;
    if (answer != null) {
      long term =
          variant == LeaseVariant.CONFIRMED_IN_ANY_TERM ? own.term() : voter.voterTerm(own.id());
      lastTerms.put(voter.id(), term);
      replies.put(voter.id(), () -> answer.accept(term));
    }
    return answer != null;
  }

  /** Delivers the voter's reply, if it has sent one. */
  boolean receive(SimulatedReplica<?> voter) {
    var reply = replies.remove(voter.id());
    if (reply != null) {
      reply.run();
    }
    return reply != null;
  }
}
