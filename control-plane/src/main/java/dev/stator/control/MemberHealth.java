package dev.stator.control;

import dev.stator.control.service.Leadership;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.replication.LagLimits;
import org.jspecify.annotations.Nullable;

/** The readiness of a control plane member. Thread-safe. */
final class MemberHealth {
  private final String memberId;
  private final LagLimits limits;
  private final Leadership leadership;
  private volatile boolean ready;

  MemberHealth(ControlPlaneConfig config, Leadership leadership) {
    this.memberId = config.memberId();
    this.limits = LagLimits.of(config.electionTimeout());
    this.leadership = leadership;
  }

  /** A ready member is a voter that has caught up. It stays ready during an election. */
  @Nullable String notReadyBecause(ClusterImage map) {
    var status = leadership.status();
    String reason = null;
    if (!limits.allows(leadership.lag(), ready) || !(ready || leadership.inTouch())) {
      reason =
          leadership.inTouch()
              ? "catching up with the leader " + status.leader()
              : "no leader of the control plane is known";
    } else if (!status.voters().contains(memberId)) {
      reason = "this member is not a voter";
    } else if (map.clusterId().isEmpty()) {
      reason = "the cluster is not formed yet";
    }
    ready = reason == null;
    return reason;
  }
}
