package dev.stator.rpc.health;

import static dev.stator.runtime.health.Finding.Check.MEMBERS;

import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.node.ReplicaProgress;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.health.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Checks that every running control plane member votes and follows the leader. */
public final class MemberRules {
  private MemberRules() {}

  /**
   * Returns what a member reports about its own replica and disk.
   *
   * @param inTouch whether it leads, or hears from a leader
   */
  public static List<Finding> ofOwnProgress(
      String memberId,
      boolean inTouch,
      ReplicaProgress progress,
      Duration lagMax,
      LatencyReport latency) {
    var subject = List.of(memberId);
    var findings = new ArrayList<Finding>();
    if (ResourceRules.isStalled(latency)) {
      findings.add(ResourceRules.stalledDisk(memberId));
    }
    if (inTouch && progress.lagMillis() > lagMax.toMillis()) {
      findings.add(
          MEMBERS.warning(
              subject,
              "The member is over %d seconds behind the leader.".formatted(lagMax.toSeconds()),
              "Wait before you restart another member. If this lasts, check its disk and log."));
    }
    if (!inTouch && progress.voteRestricted() && !progress.awaitedVoters().isEmpty()) {
      findings.add(
          MEMBERS.failure(
              subject,
              "The member waits for %s: its log is torn, damaged or outdated, so its vote is restricted."
                  .formatted(String.join(" and ", progress.awaitedVoters())),
              "Start or reconnect the awaited members. If their data is lost for good, read docs/operate/recovery/damage.md."));
    }
    return findings;
  }

  /** Returns what a member reports if the members have conflicting histories. */
  public static Finding conflict(String memberId) {
    return MEMBERS.failure(
        List.of(memberId),
        "The control plane has stopped, because its members have conflicting histories. An old copy of a data directory has probably voted.",
        "Delete no data. Choose a history: see docs/operate/recovery/old-copy.md.");
  }

  /** {@link ReachabilityRules} reports a missing leader and members that do not respond. */
  static List<Finding> check(MemberReport report) {
    if (report.leader() == null) {
      return List.of();
    }
    var findings = new ArrayList<Finding>();
    for (var member : report.members()) {
      var subject = List.of(member.recorded().id());
      var state = member.recorded().state();
      if (member.running() && (!member.votes() || state != ControlPlaneMember.State.VOTER)) {
        findings.add(
            MEMBERS.warning(
                subject,
                "The member is %s the control plane."
                    .formatted(state == ControlPlaneMember.State.LEAVING ? "leaving" : "joining"),
                "Wait for the change to finish. If it does not, see 'stator cluster members' and the member's log."));
      } else if (member.running() && !member.inTouch()) {
        findings.add(
            MEMBERS.failure(
                subject,
                "The member runs but has no contact with the leader, so it does not count toward the majority.",
                "Check its log, and that the leader can reach its Raft port. 'stator doctor' tests the ports."));
      }
    }
    return report.healthy()
        ? List.of(
            MEMBERS.ok("The leader is %s, and every member votes.".formatted(report.leader())))
        : findings;
  }
}
