package dev.stator.replication.simulation;

import dev.stator.replication.LogPosition;
import dev.stator.replication.lease.LeaseRule;
import dev.stator.replication.replica.ReplicaContext;
import dev.stator.runtime.clock.Moment;

/**
 * The production lease rule, plus events that only the simulation reports. The correct rule ignores
 * them; some of the {@link UnsafeLeaseRules} act on them.
 */
class SimulatedLeaseRule extends LeaseRule {
  /** Whether Raft considers this replica the leader. */
  boolean raftLeader;

  SimulatedLeaseRule(ReplicaContext context) {
    super(context.times(), context.incarnations().getAsLong(), context.clock().get());
  }

  /** Called after the replica has opened its state at {@code position}. */
  void stateOpened(LogPosition position) {}

  /** Called after the replica has applied a configuration entry that it created as leader. */
  void ownConfigurationApplied(long term, Moment sent) {}

  /** Cancels the wait for earlier leases. */
  final void skipWait() {
    opened(/* noEarlierLease= */ true);
  }
}
