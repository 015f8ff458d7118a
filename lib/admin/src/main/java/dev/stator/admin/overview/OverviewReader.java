package dev.stator.admin.overview;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.rpc.control.BalancerClient;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.HeatClient;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.diagnostics.DiagnosticsClient.AttachedRouter;
import dev.stator.rpc.membership.MemberProbe;
import dev.stator.rpc.membership.MemberReport;
import dev.stator.runtime.grpc.GrpcChannels;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the cluster's state from the control plane, with the caller's map and connections. Calls
 * block for up to several timeouts. Thread-safe.
 */
public final class OverviewReader {
  private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(1);

  private final Supplier<ClusterImage> map;
  private final ControlPlaneClient controlPlane;
  private final GrpcChannels channels;

  /**
   * @param members null if no member responds
   * @param routers those that are connected to a responding member
   */
  public record Servers(@Nullable MemberReport members, List<AttachedRouter> routers) {
    public static final Servers UNKNOWN = new Servers(null, List.of());
  }

  public OverviewReader(
      Supplier<ClusterImage> map, ControlPlaneClient controlPlane, GrpcChannels channels) {
    this.map = map;
    this.controlPlane = controlPlane;
    this.channels = channels;
  }

  /** Returns the overview, which has only the map's contents if no leader provides the rest. */
  public ClusterOverview overview() {
    try {
      var balancer = new BalancerClient(controlPlane).status();

      var heat = new HeatClient(controlPlane).overview(Integer.MAX_VALUE);
      // Only the leader has reports. The previous calls have directed the client to it.
      return ClusterOverview.of(
          new LeaderReport(controlPlane::members, balancer, heat, controlPlane.jobs()), map.get());
    } catch (ControlPlaneUnavailableException e) {
      return withoutLeader();
    } catch (RefusedException e) {
      return ClusterOverview.ofMap(
          map.get(),
          "The control plane does not report the cluster's state to this router. If an upgrade is in progress, finish it. The reply was: "
              + e.getMessage());
    }
  }

  /** Returns what is known while the leader does not respond. Does not block. */
  public ClusterOverview withoutLeader() {
    return ClusterOverview.ofMap(
        map.get(),
        "The control plane has no leader, or this router cannot reach it. Existing tables keep working, but tables and partitions cannot be changed. Check that a majority of its members is running.");
  }

  /** Asks each control plane member about itself and its routers. Needs no leader. */
  public Servers servers() throws InterruptedException {
    var members =
        MemberReport.collect(
            new MemberProbe(channels::to, MEMBER_TIMEOUT), controlPlane.addresses());
    if (members == null) {
      return Servers.UNKNOWN;
    }
    var diagnostics = new DiagnosticsClient(channels::to);
    var routers =
        members.members().stream()
            .filter(MemberReport.Member::running)
            .flatMap(member -> diagnostics.routersOf(member.recorded().serviceAddress()).stream())
            .sorted(Comparator.comparing(AttachedRouter::apiAddress))
            .toList();
    return new Servers(members, routers);
  }
}
