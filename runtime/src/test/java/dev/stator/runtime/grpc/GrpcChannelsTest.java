package dev.stator.runtime.grpc;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class GrpcChannelsTest {
  /** Before the last of so many, gRPC by itself would wait for more than 13 s. */
  private static final int ATTEMPTS = 8;

  @Test
  void aPeerThatStaysAwayIsNotTriedEverMoreRarely() throws IOException {
    try (var channels = new GrpcChannels();
        var peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      peer.setSoTimeout(10_000);
      channels.to("127.0.0.1:" + peer.getLocalPort()).getState(true);
      for (int i = 1; i <= ATTEMPTS; i++) {
        assertDoesNotThrow(peer::accept, "attempt " + i).close();
      }
    }
  }
}
