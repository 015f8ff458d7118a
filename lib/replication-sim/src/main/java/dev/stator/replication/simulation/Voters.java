package dev.stator.replication.simulation;

import dev.stator.replication.ratis.election.VotingRules;
import java.util.List;
import java.util.function.Predicate;

/**
 * Who votes. While that changes, the configuration is joint: it needs a majority of those before
 * and one of those now.
 *
 * @param before empty when nothing changes
 */
record Voters(List<String> now, List<String> before) {
  static Voters of(List<String> now) {
    return new Voters(now, List.of());
  }

  /** The next step of a change: both must agree. */
  Voters towards(List<String> next) {
    return new Voters(next, now);
  }

  VotingRules<String> rules() {
    return new VotingRules<>(now, before);
  }

  boolean joint() {
    return !before.isEmpty();
  }

  boolean have(String node) {
    return now.contains(node) || before.contains(node);
  }

  /** Whether a node that starts is a voter for sure, whatever becomes of a change. */
  boolean surelyHave(String node) {
    return now.contains(node) && (!joint() || before.contains(node));
  }

  boolean majority(Predicate<String> agrees) {
    return rules().isMajority(agrees);
  }
}
