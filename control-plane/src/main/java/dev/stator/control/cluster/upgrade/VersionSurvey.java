package dev.stator.control.cluster.upgrade;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.version.VersionRange;
import dev.stator.proto.upgrade.MemberVersion;
import dev.stator.proto.upgrade.UpgradeStatus;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.VersionProbe;
import dev.stator.rpc.health.StaggeredCalls;
import io.grpc.Channel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks every control plane member and storage node for its versions. Heartbeats are not enough: the
 * last one may come from a process that has since been stopped in order to roll it back.
 *
 * <p>Routers are not registered anywhere. Each watches the map on some member, which lists it.
 */
public final class VersionSurvey {
  private final Peer self;
  private final Supplier<List<Peer>> members;
  private final VersionProbe probe;

  public VersionSurvey(
      Peer self, Supplier<List<Peer>> members, Function<String, Channel> channels) {
    this.self = self;
    this.members = members;
    this.probe = new VersionProbe(channels);
  }

  /** Returns the control plane member that runs in this process. */
  public MemberVersion self() {
    return new MemberVersion(
        self.id(), MemberVersion.CONTROL_PLANE, self.serviceAddress(), ClusterVersion.supported());
  }

  /** Queries the control plane's members in parallel. */
  public List<MemberVersion> members() throws InterruptedException {
    return StaggeredCalls.start(memberCalls(), Supplier::get).stream()
        .flatMap(call -> call.join().stream())
        .filter(each -> each.role().equals(MemberVersion.CONTROL_PLANE))
        .toList();
  }

  private List<Supplier<List<MemberVersion>>> memberCalls() {
    return members.get().stream()
        .<Supplier<List<MemberVersion>>>map(
            member -> () -> probe.controlPlaneMember(member.id(), member.serviceAddress()))
        .toList();
  }

  /** Queries all processes in parallel. */
  public UpgradeStatus collect(ClusterImage image) throws InterruptedException {
    var versions = new ConcurrentHashMap<Long, Integer>();
    image
        .partitions()
        .values()
        .forEach(each -> versions.put(each.partitionId(), UpgradeStatus.UNKNOWN));
    var calls = new ArrayList<>(memberCalls());
    for (var node : image.nodes().values()) {
      if (node.replacedBy() == null) {
        calls.add(() -> ask(node, image, versions));
      }
    }
    var found =
        StaggeredCalls.start(calls, Supplier::get).stream()
            .flatMap(call -> call.join().stream())
            .distinct() // A router that has just reconnected can be listed by two members.
            .sorted(Comparator.comparing(MemberVersion::role).thenComparing(MemberVersion::name))
            .toList();
    return new UpgradeStatus(image.clusterVersion(), found, new TreeMap<>(versions));
  }

  /**
   * Also records the versions of the node's partitions. A version that any replica has applied is
   * committed, so the other replicas will follow.
   */
  private List<MemberVersion> ask(
      NodeRecord node, ClusterImage image, Map<Long, Integer> versions) {
    var report = probe.storageNode(node);
    if (report != null) {
      for (var replica : report.replicas()) {
        if (replica.alive()) {
          versions.computeIfPresent(
              replica.partitionId(), (_, known) -> Math.max(known, replica.semanticsVersion()));
        }
      }
      return List.of(node(node, report.supportedVersions()));
    }
    // Removing a node needs cluster version 2, so a drained and stopped one must not block that.
    boolean retired =
        node.draining()
            && image.partitions().values().stream()
                .noneMatch(partition -> partition.replicas().contains(node.nodeId()));
    return retired ? List.of() : List.of(node(node, null));
  }

  private static MemberVersion node(NodeRecord node, @Nullable VersionRange supported) {
    return new MemberVersion(
        node.nodeId(), MemberVersion.STORAGE_NODE, node.serviceAddress(), supported);
  }
}
