package dev.stator.deploy.role.check;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/** Checks whether names resolve and addresses can be bound. */
public final class AddressChecks {
  private AddressChecks() {}

  /** Returns null if the name does not resolve now. */
  public static @Nullable InetAddress resolve(String host) {
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      return null;
    }
  }

  /** Binds without listening, so that no client can mistake the check for the server. */
  public static void tryBind(InetAddress address, int port) throws IOException {
    try (var socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(address, port));
    }
  }

  public static boolean isOfThisMachine(InetAddress address) {
    try {
      tryBind(address, 0);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
