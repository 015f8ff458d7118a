package dev.stator.control.cluster.membership;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.AdmitMember;
import dev.stator.control.core.metadata.MetadataCommand.ChangeProperties;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.ReconcileContext.DeposedException;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.model.membership.ControlPlaneMember.State;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.model.version.VersionRange;
import dev.stator.proto.membership.MemberClock;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.control.RefusedException.ZoneRiskException;
import dev.stator.rpc.membership.JoinRequest;
import dev.stator.rpc.membership.MemberDescription;
import dev.stator.rpc.membership.MemberProbe;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and records membership changes on the leader. Every write is a compare-and-set of the
 * whole record, so a check never rests on an outdated one. Refusals throw {@link RefusedException}.
 * Thread-safe.
 */
public final class MemberChanges {
  private static final Logger LOG = LoggerFactory.getLogger(MemberChanges.class);

  private final ControlPlaneGroup group;
  private final MemberDirectory directory;
  private final Supplier<Metadata> metadata;
  private final MemberProbe probe;
  private final String folderId;
  private final ReentrantLock joining = new ReentrantLock();

  /**
   * @param folderId identifies this member's data directory
   */
  public MemberChanges(
      ControlPlaneGroup group,
      MemberDirectory directory,
      Supplier<Metadata> metadata,
      MemberProbe probe,
      String folderId) {
    this.group = group;
    this.directory = directory;
    this.metadata = metadata;
    this.probe = probe;
    this.folderId = folderId;
  }

  /** Describes this member, whether it leads or not. */
  public MemberDescription describe() {
    var status = group.status();
    return new MemberDescription(
        directory.selfId(),
        folderId,
        metadata.get().image().clusterId(),
        directory.current(),
        status.voters(),
        status.serving(),
        group.inTouch(),
        status.appliedIndex(),
        MemberClock.UNKNOWN);
  }

  /** Records a new member. Returns false, and records nothing, if that member is unreachable. */
  public boolean join(JoinRequest request) throws InterruptedException {
    long term = group.servingTerm();
    joining.lockInterruptibly();
    try {
      var before = metadata.get();
      var members = changeable(before.image());
      var candidate = request.member();
      String knownFolderId = before.members().getOrDefault(candidate.id(), "");
      refuseIf(MemberRules.joinRefusal(members, request, knownFolderId));
      requireSupported(before.image(), request.supportedVersions());
      if (members.find(candidate.id()) != null) {
        return true;
      }
      var reached = probe.describe(candidate.serviceAddress());
      if (reached == null || !reached.folderId().equals(request.folderId())) {
        return false;
      }
      // A single member has not recorded its directory yet. Without that, it could later vote from
      // an empty one. An ID that is not in the record has never voted, so its directory may change.
      admit(term, new AdmitMember(directory.selfId(), folderId, ""));
      admit(term, new AdmitMember(candidate.id(), request.folderId(), knownFolderId));
      record(term, before.image(), candidate);
      return true;
    } finally {
      joining.unlock();
    }
  }

  private static void requireSupported(ClusterImage image, VersionRange supported) {
    try {
      supported.require("The cluster", image.clusterVersion());
    } catch (UnsupportedVersionException e) {
      throw new RefusedException(String.valueOf(e.getMessage()));
    }
  }

  private void admit(long term, AdmitMember command) throws InterruptedException {
    if (group.propose(term, Bytes.EMPTY, command) instanceof MetadataResult.Refused(var reason)) {
      throw new RefusedException(reason);
    }
  }

  /** Starts the removal of a member. Returns whether the removal is complete. */
  public boolean remove(String memberId, boolean acceptZoneRisk) throws InterruptedException {
    long term = group.servingTerm();
    var image = metadata.get().image();
    var members = changeable(image);
    var member = members.find(memberId);
    if (member == null) {
      throw new RefusedException(
          "The control plane has no member %s. 'stator cluster members' lists them."
              .formatted(memberId));
    }
    if (member.stays()) {
      var voters = group.status().voters();
      var zones = zonesOfRunning(members.active());
      refuseIf(MemberRules.removalRefusal(members, voters, memberId, zones.keySet()));
      String risk = acceptZoneRisk ? null : MemberRules.zoneRisk(members, voters, memberId, zones);
      if (risk != null) {
        throw new ZoneRiskException(risk);
      }
      record(term, image, member.withState(State.LEAVING));
    }
    return member.removed();
  }

  /** Returns the members other than {@code except} that respond and follow a leader. */
  Set<String> running(ControlPlaneMembers members, String except) {
    return zonesOfRunning(
            members.active().stream().filter(member -> !member.id().equals(except)).toList())
        .keySet();
  }

  /** Returns the {@code --az} of each of these members that responds and follows a leader. */
  private Map<String, String> zonesOfRunning(List<ControlPlaneMember> members) {
    var addresses = members.stream().map(ControlPlaneMember::serviceAddress).toList();
    String clusterId = metadata.get().image().clusterId();
    return probe.describeAll(addresses).values().stream()
        .filter(member -> member.inTouch() && member.clusterId().equals(clusterId))
        .collect(
            Collectors.toMap(
                MemberDescription::memberId, MemberDescription::az, (first, _) -> first));
  }

  private ControlPlaneMembers changeable(ClusterImage image) {
    requireFinalized(image, "Changing the control plane's members");
    var members = directory.resolve(ControlPlaneMembers.of(image));
    for (String voter : group.status().voters()) {
      if (members.find(voter) == null) {
        throw new RefusedException(
            "Member %s was started without %s in --members. Restart it with the full list first."
                .formatted(directory.selfId(), voter));
      }
    }
    return members;
  }

  static void requireFinalized(ClusterImage image, String action) {
    if (image.clusterVersion() < ClusterProperties.SINCE_VERSION) {
      throw new RefusedException(
          "%s needs cluster version %d. Run 'stator upgrade finalize' first."
              .formatted(action, ClusterProperties.SINCE_VERSION));
    }
  }

  /**
   * Adds or replaces one member of the record in {@code image}.
   *
   * @throws DeposedException if the record has changed since; callers then retry
   */
  void record(long term, ClusterImage image, ControlPlaneMember member)
      throws InterruptedException {
    var next = directory.resolve(ControlPlaneMembers.of(image)).with(member);
    var change =
        PropertyChange.replace(
            ControlPlaneMembers.KEY,
            image.properties().get(ControlPlaneMembers.KEY),
            next.format());
    var result = group.propose(term, Bytes.EMPTY, new ChangeProperties(List.of(change)));
    if (result instanceof MetadataResult.Refused(var reason)) {
      throw new DeposedException("the members were not changed: " + reason);
    }
    LOG.info(
        "Control plane member {} at {} is now {}",
        member.id(),
        member.serviceAddress(),
        member.state());
  }

  private static void refuseIf(@Nullable String reason) {
    if (reason != null) {
      throw new RefusedException(reason);
    }
  }
}
