package dev.stator.router;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RouterRoutesTest {
  @Test
  void aMemberThatTheMapDoesNotListIsProbed() throws IOException {
    String member = "127.0.0.1:" + TestPorts.reserve();
    try (var channels = new GrpcChannels();
        var routes = new RouterRoutes(channels, null);
        var controlPlane = new ControlPlaneClient(List.of(member), channels::to)) {
      routes.start(() -> ClusterImage.EMPTY, controlPlane);
      Await.until(
          "the link is reported",
          () -> {
            var _ = routes.members().to(member); // a link in use is probed more often
            return !routes.problems().isEmpty();
          });
      assertEquals(member, routes.problems().getFirst().address());
    }
  }
}
