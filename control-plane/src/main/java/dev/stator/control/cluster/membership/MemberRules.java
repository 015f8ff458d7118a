package dev.stator.control.cluster.membership;

import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.model.membership.ControlPlaneMember.State;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.rpc.health.ZoneTolerance;
import dev.stator.rpc.membership.JoinRequest;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Decides which membership changes are allowed. Each refusal is a message for the operator. */
final class MemberRules {
  private static final int MEMBERS_MAX = 7;

  private MemberRules() {}

  static String removedMessage(String memberId) {
    return "Member %s was removed from the control plane and cannot rejoin. To add this machine as a new member, move its directory aside, and start it with a new --id and --join. See docs/operate/recovery/disks.md."
        .formatted(memberId);
  }

  /**
   * Once the members have changed, an ID cannot use --rejoin or --join with an empty log. It may
   * have been the only voter earlier, and would elect itself if it restarted with just that part of
   * the log.
   */
  static String lostDataMessage(String memberId) {
    return "Member %s has run before, but its data directory is new or was emptied. Mount its disk, or correct --data. If the disk is lost, run 'stator cluster members remove %s', and start a member with a new --id, an empty --data and --join."
        .formatted(memberId, memberId);
  }

  /**
   * @param knownFolderId the data directory that is recorded for the requested ID, or empty
   */
  static @Nullable String joinRefusal(
      ControlPlaneMembers members, JoinRequest request, String knownFolderId) {
    var candidate = request.member();
    var known = members.find(candidate.id());
    if (known == null) {
      return newMemberRefusal(members, candidate);
    }
    if (!known.stays()) {
      return removedMessage(known.id());
    }
    if (!known.withState(candidate.state()).equals(candidate)) {
      return "The control plane already has a member %s, at %s. Give the new member another --id."
          .formatted(known.id(), known.serviceAddress());
    }
    return request.folderId().equals(knownFolderId) ? null : lostDataMessage(known.id());
  }

  private static @Nullable String newMemberRefusal(
      ControlPlaneMembers members, ControlPlaneMember candidate) {
    if (members.active().size() >= MEMBERS_MAX) {
      return "The control plane has %d members, which is the limit. Remove one first with 'stator cluster members remove'."
          .formatted(MEMBERS_MAX);
    }
    for (var member : members.active()) {
      if (!Collections.disjoint(addresses(member), addresses(candidate))) {
        return "Member %s already uses that address. Choose another --host or other ports, or run 'stator cluster members remove %s' first."
            .formatted(member.id(), member.id());
      }
    }
    for (var member : members.with(candidate).active()) {
      if (member.serviceAddress().matches("(0\\.0\\.0\\.0|\\[?::]?):\\d+")) {
        return "Other machines cannot reach member %s at %s. Restart it with its own name or address as --host."
            .formatted(member.id(), member.serviceAddress());
      }
    }
    return null;
  }

  private static List<String> addresses(ControlPlaneMember member) {
    return List.of(member.raftAddress(), member.serviceAddress());
  }

  /**
   * The voters that stay after this and all pending removals must have a running majority.
   *
   * @param running the members that respond and follow the leader
   */
  static @Nullable String removalRefusal(
      ControlPlaneMembers members, List<String> voters, String memberId, Set<String> running) {
    if (!voters.contains(memberId)) {
      return null;
    }
    var staying = staying(members, voters);
    staying.remove(memberId);
    if (staying.isEmpty()) {
      return "%s is the last voting member. Add another with 'stator control-plane --join' first."
          .formatted(memberId);
    }
    if (hasMajority(staying, running)) {
      return null;
    }
    staying.removeAll(running);
    return "Removing %s would leave the control plane without a majority. Start or remove these members first: %s."
        .formatted(memberId, String.join(", ", staying));
  }

  /** Returns the voters without those whose removal is pending. */
  private static Set<String> staying(ControlPlaneMembers members, List<String> voters) {
    var staying = new TreeSet<>(voters);
    members.all().stream()
        .filter(member -> !member.stays())
        .forEach(member -> staying.remove(member.id()));
    return staying;
  }

  /**
   * Returns why a removal needs confirmation, or null. A member that is down tolerates no failure,
   * so its removal needs none.
   *
   * @param zones the {@code --az} of each running member
   */
  static @Nullable String zoneRisk(
      ControlPlaneMembers members,
      List<String> voters,
      String memberId,
      Map<String, String> zones) {
    var staying = staying(members, voters);
    var before = tolerance(staying, zones);
    staying.remove(memberId);
    var after = tolerance(staying, zones);
    return zones.containsKey(memberId) && after.isWorseThan(before)
        ? "Without %s, the loss of %s would stop the control plane. To avoid that, add another member with 'stator control-plane --join' first."
            .formatted(memberId, String.join(" or ", after.criticalZones()))
        : null;
  }

  private static ZoneTolerance tolerance(Set<String> memberIds, Map<String, String> zones) {
    return new ZoneTolerance(
        memberIds.stream()
            .map(id -> ZoneTolerance.zoneOfMember(id, zones.getOrDefault(id, "")))
            .toList());
  }

  static boolean hasMajority(Collection<String> voters, Set<String> running) {
    return 2 * voters.stream().filter(running::contains).count() > voters.size();
  }

  /** Returns the members that have work left: a state to advance or a vote to take away. */
  static List<ControlPlaneMember> unsettled(ControlPlaneMembers members, List<String> voters) {
    return members.all().stream()
        .filter(member ->
            member.state() == State.LEAVING
                || (member.state() != State.VOTER && voters.contains(member.id())))
        .toList();
  }
}
