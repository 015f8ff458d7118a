package dev.stator.control.cluster.membership;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.model.membership.ControlPlaneMember.State;
import dev.stator.model.membership.ControlPlaneMembers;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes membership changes. It records that a joining member has got its vote, and takes the
 * vote from a leaving member before it records the removal. Each step follows from the record and
 * the Raft configuration alone, so a new leader continues where the previous one stopped.
 */
public final class MemberReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(MemberReconciler.class);

  private final ControlPlaneGroup group;
  private final MemberChanges changes;

  public MemberReconciler(ControlPlaneGroup group, MemberChanges changes) {
    this.group = group;
    this.changes = changes;
  }

  @Override
  public List<Work> due(Metadata metadata) {
    long term = group.servingTerm();
    var image = metadata.image();
    return MemberRules.unsettled(ControlPlaneMembers.of(image), group.status().voters()).stream()
        .map(member ->
            new Work("members", "member/" + member.id(), _ -> settle(term, image, member)))
        .toList();
  }

  private boolean settle(long term, ClusterImage image, ControlPlaneMember member)
      throws InterruptedException {
    if (member.state() == State.JOINING) {
      changes.record(term, image, member.withState(State.VOTER));
      return true;
    }
    var members = ControlPlaneMembers.of(image);
    // Checked again, because a member may have stopped since the removal was accepted.
    var staying = new ArrayList<>(group.status().voters());
    if (staying.remove(member.id())
        && !MemberRules.hasMajority(staying, changes.running(members, member.id()))) {
      LOG.warn("The removal of {} waits until a majority of {} is running", member.id(), staying);
      return false;
    }
    if (!group.setVoter(term, member.id(), /* votes= */ false, members)) {
      return false;
    }
    if (!member.removed()) {
      changes.record(term, image, member.withState(State.REMOVED));
    }
    return true;
  }
}
