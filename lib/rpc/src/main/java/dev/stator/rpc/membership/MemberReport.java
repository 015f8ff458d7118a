package dev.stator.rpc.membership;

import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.proto.membership.MemberClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The control plane's members, each as it reports itself. Needs no leader.
 *
 * @param leader the leader's ID, or null if there is none
 */
public record MemberReport(@Nullable String leader, List<Member> members) {
  /**
   * @param running whether it responds
   * @param inTouch whether it leads, or has recently heard from the leader
   * @param appliedIndex -1 if it does not respond
   * @param az empty if it has none or does not respond
   */
  public record Member(
      ControlPlaneMember recorded,
      boolean votes,
      boolean running,
      boolean inTouch,
      long appliedIndex,
      MemberClock clock,
      String az) {}

  /** Asks the members at these addresses, and those that they name. Null if none responds. */
  public static @Nullable MemberReport collect(MemberProbe current, List<String> addresses)
      throws InterruptedException {
    var probe = current.withOlderReleases();
    var first = probe.describeAny(addresses, member -> !member.members().all().isEmpty());
    if (first == null) {
      return null;
    }
    var byId = new HashMap<String, MemberDescription>();
    probe.describeAll(first.members().addresses(addresses)).values().stream()
        .filter(each -> each.clusterId().isEmpty() || each.clusterId().equals(first.clusterId()))
        .forEach(each -> byId.put(each.memberId(), each));
    byId.putIfAbsent(first.memberId(), first);
    var newest =
        Collections.max(
            byId.values(),
            Comparator.comparing(MemberDescription::leads)
                .thenComparingLong(each -> each.members().revision())
                .thenComparingLong(MemberDescription::appliedIndex));
    var members = new ArrayList<Member>();
    for (var member : newest.members().active()) {
      var own = byId.get(member.id());
      boolean votes = newest.voters().contains(member.id());
      members.add(
          own == null
              ? new Member(member, votes, false, false, -1, MemberClock.UNKNOWN, "")
              : new Member(
                  member, votes, true, own.inTouch(), own.appliedIndex(), own.clock(), own.az()));
    }
    return new MemberReport(newest.leads() ? newest.memberId() : null, members);
  }

  /** Whether no leader answered, although a member still hears from one. */
  public boolean leaderUnknown() {
    return leader == null
        && members.stream().anyMatch(Member::inTouch)
        && !members.stream().allMatch(Member::running);
  }

  /** Whether there is a leader, and every member votes and follows it. */
  public boolean healthy() {
    return leader != null
        && members.stream()
            .allMatch(member ->
                member.votes()
                    && member.inTouch()
                    && member.recorded().state() == ControlPlaneMember.State.VOTER);
  }

  /** Returns how many more voters can fail before the control plane loses its majority. */
  public int failuresTolerated() {
    long voters = members.stream().filter(Member::votes).count();
    long running = members.stream().filter(member -> member.votes() && member.running()).count();
    return (int) Math.max(0, running - (voters / 2 + 1));
  }
}
