package dev.stator.router;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.relay.LinkProblem;
import dev.stator.rpc.relay.PeerRoutes;
import dev.stator.rpc.relay.RelayService;
import dev.stator.runtime.grpc.GrpcChannels;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A router's paths to the storage nodes and to the control plane's members.
 *
 * @param zone the router's zone, or null if it has none
 */
record RouterRoutes(
    GrpcChannels channels, PeerRoutes nodes, PeerRoutes members, @Nullable String zone)
    implements AutoCloseable {
  RouterRoutes(GrpcChannels channels, @Nullable String zone) {
    this(
        channels,
        new PeerRoutes(RelayService.NODES, channels, /* probesIdleLinks= */ true),
        new PeerRoutes(RelayService.MEMBERS, channels, /* probesIdleLinks= */ true),
        zone);
  }

  /**
   * Starts probing. The map does not list the members of every cluster.
   *
   * @param isInProcess whether the node with an ID is in this process, and so has no link to probe.
   *     If all nodes are, so is the control plane.
   */
  void start(
      Supplier<ClusterImage> map, ControlPlaneClient controlPlane, Predicate<String> isInProcess) {
    nodes.start(() -> {
      var remote = PeerRoutes.nodesOf(map.get());
      remote.values().removeIf(isInProcess);
      return remote;
    });
    members.start(() ->
        hasAllNodes(map.get(), isInProcess)
            ? Map.of()
            : controlPlane.calledAddresses().stream()
                .collect(Collectors.toMap(address -> address, address -> address)));
  }

  private static boolean hasAllNodes(ClusterImage map, Predicate<String> isInProcess) {
    var nodes = PeerRoutes.nodesOf(map).values();
    return !nodes.isEmpty() && nodes.stream().allMatch(isInProcess);
  }

  /** Returns the faulty links. Never blocks. */
  List<LinkProblem> problems() {
    return Stream.concat(nodes.problems().stream(), members.problems().stream()).toList();
  }

  @Override
  public void close() {
    nodes.close();
    members.close();
  }
}
