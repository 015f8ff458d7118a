package dev.stator.replication.simulation;

import dev.stator.replication.lease.LeaseExtension;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A lease extension in progress. Its request to each voter, and the replies, are separate steps.
 * They can be arbitrarily late, and a request can arrive twice.
 */
final class SimulatedExtension {
  private final SimulatedReplica<?> leader;
  private final LeaseExtension extension;
  private final List<String> voters;
  private final Consumer<Boolean> granted;
  private final LeaseVariant variant;
  private final Set<String> grants = new HashSet<>();
  private boolean refused;
  private boolean answered;

  SimulatedExtension(
      SimulatedReplica<?> leader,
      LeaseExtension extension,
      Consumer<Boolean> granted,
      LeaseVariant variant) {
    this.leader = leader;
    this.extension = extension;
    this.voters = leader.log.voters().now();
    this.granted = granted;
    this.variant = variant;
    grants.add(leader.id());
  }

  /** Delivers the request to a voter, and returns whether that was possible. */
  boolean deliver(SimulatedReplica<?> voter) {
    if (voter.id().equals(leader.id())
        || !voters.contains(voter.id())
        || !leader.process.reaches(voter.process)) {
      return false;
    }
    boolean inTerm =
        voter.term() == extension.term() || variant == LeaseVariant.EXTENSION_IN_ANY_TERM;
    if (inTerm && voter.grantLease(extension)) {
      grants.add(voter.id());
    } else {
      refused = true;
    }
    return true;
  }

  /** Delivers the replies to the leader, if they decide the outcome. */
  boolean answer() {
    boolean enough =
        variant == LeaseVariant.EXTENSION_BY_MAJORITY
            ? Voters.of(voters).majority(grants::contains)
            : grants.containsAll(voters);
    if (answered || !(enough || refused)) {
      return false;
    }
    answered = true;
    granted.accept(enough);
    return true;
  }
}
