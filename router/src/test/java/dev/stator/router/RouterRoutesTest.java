package dev.stator.router;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RouterRoutesTest {
  @Test
  void aMemberThatTheMapDoesNotListIsProbed() throws IOException {
    String member = "127.0.0.1:" + TestPorts.reserve();
    try (var channels = new GrpcChannels();
        var routes = new RouterRoutes(channels, null);
        var controlPlane = new ControlPlaneClient(List.of(member), channels::to)) {
      routes.start(() -> ClusterImage.EMPTY, controlPlane, _ -> false);
      Await.until(
          "the link is reported",
          () -> {
            var _ = routes.members().to(member); // a link in use is probed more often
            return !routes.problems().isEmpty();
          });
      assertEquals(member, routes.problems().getFirst().address());
    }
  }

  @Test
  void serversInThisProcessAreNotProbed() throws IOException {
    var local = unreachableNode("n1");
    var remote = unreachableNode("n2");
    var map =
        new ClusterImage("test", 1, Map.of("n1", local, "n2", remote), new TreeMap<>(), Map.of());
    try (var channels = new GrpcChannels();
        var routes = new RouterRoutes(channels, null);
        var allLocal = new RouterRoutes(channels, null);
        var controlPlane = new ControlPlaneClient(List.of(remote.serviceAddress()), channels::to)) {
      allLocal.start(() -> map, controlPlane, _ -> true);
      routes.start(() -> map, controlPlane, "n1"::equals);
      Await.until(
          "the links to the remote node and member are reported",
          () -> {
            var _ = routes.nodes().to(local.serviceAddress());
            var _ = routes.nodes().to(remote.serviceAddress());
            var _ = routes.members().to(remote.serviceAddress());
            var _ = allLocal.members().to(remote.serviceAddress());
            return !routes.nodes().problems().isEmpty() && !routes.members().problems().isEmpty();
          });
      assertFalse(routes.nodes().shouldAvoid(local.serviceAddress()));
      assertFalse(allLocal.members().shouldAvoid(remote.serviceAddress()));
    }
  }

  private static NodeRecord unreachableNode(String id) throws IOException {
    String address = "127.0.0.1:" + TestPorts.reserve();
    return new NodeRecord(id, "r", "az", "127.0.0.1", address, address, address, null, false);
  }
}
