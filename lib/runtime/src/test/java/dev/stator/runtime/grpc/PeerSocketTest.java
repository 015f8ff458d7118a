package dev.stator.runtime.grpc;

import dev.stator.runtime.net.SimulatedNetwork;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import io.grpc.BindableService;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class PeerSocketTest {
  @Test
  void aCutLinkDisconnectsAChannelUntilItIsOnlySlow() throws IOException {
    int port = TestPorts.reserve();
    BindableService service = () -> ServerServiceDefinition.builder("test").build();
    try (var network = SimulatedNetwork.PROCESS;
        var _ = GrpcServer.start("127.0.0.1", port, service);
        var channels = new GrpcChannels()) {
      network.setDelays(Map.of());
      var channel = channels.to("127.0.0.1:" + port);
      awaitState(channel, ConnectivityState.READY);
      network.setDelays(Map.of(port, SimulatedNetwork.CUT));
      awaitState(channel, ConnectivityState.TRANSIENT_FAILURE);
      network.setDelays(Map.of(port, 2L));
      awaitState(channel, ConnectivityState.READY);
    }
  }

  private static void awaitState(ManagedChannel channel, ConnectivityState state) {
    Await.until(state.name(), () -> channel.getState(/* requestConnection= */ true) == state);
  }
}
