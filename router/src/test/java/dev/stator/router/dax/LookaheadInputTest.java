package dev.stator.router.dax;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class LookaheadInputTest {
  @Test
  void lookingForTheEndNeitherLosesNorDelaysPipelinedBytes() throws IOException {
    var loopback = InetAddress.getLoopbackAddress();
    try (var listener = new ServerSocket(0, 1, loopback);
        var client = new Socket(loopback, listener.getLocalPort());
        var server = listener.accept()) {
      var in = new LookaheadInput(server);
      client.getOutputStream().write(new byte[] {1, 2, 3});
      assertEquals(1, in.peek());
      assertFalse(in.hasEnded());
      assertFalse(in.hasEnded());
      assertEquals(3, in.read(new byte[4_096]));

      client.getOutputStream().write(new byte[2_000]);
      assertFalse(in.hasEnded());
      assertArrayEquals(new byte[2_000], in.readNBytes(2_000));

      client.getOutputStream().write(4);
      client.shutdownOutput();
      Await.until("the end is seen", in::hasEnded);
      assertArrayEquals(new byte[] {4}, in.readAllBytes());
      assertEquals(0, server.getSoTimeout());
    }
  }
}
