package dev.stator.testing;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Loopback ports for servers that cannot bind port 0, because their address must be known in
 * advance or must survive a restart.
 *
 * <p>The ports lie below the kernel's ephemeral range, so no outgoing connection takes one. Each is
 * claimed by holding the UDP port of the same number until the JVM exits, so no other test JVM
 * takes it either.
 */
public final class TestPorts {
  private static final int FIRST = 10_000;
  private static final int LAST = 11_999;
  private static final List<DatagramSocket> CLAIMS = new ArrayList<>();

  private TestPorts() {}

  /** Reserves consecutive ports, and returns the first. */
  public static synchronized int reserveRange(int count) throws IOException {
    int first = reserve();
    for (int last = first; last < first + count - 1; ) {
      int next = reserve();
      first = next == last + 1 ? first : next;
      last = next;
    }
    return first;
  }

  /** Returns a TCP port that refuses connections until the caller listens on it. */
  public static synchronized int reserve() throws IOException {
    var loopback = InetAddress.getLoopbackAddress();
    int first = CLAIMS.isEmpty() ? FIRST : CLAIMS.getLast().getLocalPort() + 1;
    for (int port = first; port <= LAST; port++) {
      try {
        CLAIMS.add(new DatagramSocket(port, loopback));
        new ServerSocket(port, 1, loopback).close();
        return port;
      } catch (BindException inUse) {
        // Try the next port.
      }
    }
    throw new BindException("All ports from " + FIRST + " to " + LAST + " are in use.");
  }
}
