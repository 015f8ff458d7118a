package dev.stator.proto.membership;

import dev.stator.model.version.VersionRange;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.wire.MembersReply;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The control plane's members, and what its leader last heard of the storage nodes.
 *
 * @param clusterId empty before the first leader formed the cluster
 * @param leader member id, if the responding member knows it
 * @param reports the latest of each node; only the leader has them
 * @param supportedVersions the cluster versions that the responding member supports
 * @param totals by node ID; empty unless they were requested from a leader that supports them
 */
public record Membership(
    String clusterId,
    @Nullable String leader,
    List<Member> members,
    List<NodeReport> reports,
    VersionRange supportedVersions,
    Map<String, Totals> totals) {
  /** Creates a membership without totals. */
  public Membership(
      String clusterId,
      @Nullable String leader,
      List<Member> members,
      List<NodeReport> reports,
      VersionRange supportedVersions) {
    this(clusterId, leader, members, reports, supportedVersions, Map.of());
  }

  public Membership {
    members = List.copyOf(members);
    reports = List.copyOf(reports);
    totals = Map.copyOf(totals);
  }

  public record Member(String memberId, String serviceAddress, String raftAddress) {}

  /**
   * The sums over all replicas of a node.
   *
   * @param writes the commands that its leaders have applied
   */
  public record Totals(int replicas, int leaders, long writes, long reads) {
    public static Totals of(NodeReport report) {
      int leaders = 0;
      long writes = 0;
      long reads = 0;
      for (var replica : report.replicas()) {
        leaders += replica.serving() ? 1 : 0;
        writes += replica.serving() ? replica.commandsApplied() : 0;
        reads += replica.readsServed();
      }
      return new Totals(report.replicas().size(), leaders, writes, reads);
    }

    public MembersReply.Totals encode() {
      return MembersReply.Totals.newBuilder()
          .setReplicas(replicas)
          .setLeaders(leaders)
          .setWrites(writes)
          .setReads(reads)
          .build();
    }

    public static Totals decode(MembersReply.Totals message) {
      return new Totals(
          message.getReplicas(), message.getLeaders(), message.getWrites(), message.getReads());
    }
  }
}
