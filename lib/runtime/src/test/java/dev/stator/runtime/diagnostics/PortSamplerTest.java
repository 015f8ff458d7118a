package dev.stator.runtime.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PortSamplerTest {
  @Test
  void everyPortGetsATurnAndAFailedOneStaysInTheSample() throws IOException {
    var loopback = InetAddress.ofLiteral("127.0.0.1");
    try (var first = new ServerSocket(0, 50, loopback);
        var second = new ServerSocket(0, 50, loopback);
        var notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(loopback, 0));
      var addresses =
          Stream.of(notListening.getLocalPort(), first.getLocalPort(), second.getLocalPort())
              .map(port -> "127.0.0.1:" + port)
              .toList();
      var sampler = new PortSampler(() -> addresses, 2);
      for (int expected : List.of(1, 2, 1)) {
        var facts = sampler.start().join();
        assertEquals(List.of(addresses.get(expected)), facts.reachable());
        assertEquals(Set.of(addresses.getFirst()), facts.unreachable().keySet());
      }
    }
  }
}
