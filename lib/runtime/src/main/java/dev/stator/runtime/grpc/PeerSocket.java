package dev.stator.runtime.grpc;

import dev.stator.runtime.net.SimulatedNetwork;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** The socket of a gRPC channel to another server. The lab's link faults apply to it. */
final class PeerSocket extends NioSocketChannel {
  @Override
  protected boolean doConnect(SocketAddress remote, SocketAddress local) throws Exception {
    var address =
        SimulatedNetwork.PROCESS.route((InetSocketAddress) remote, this::isOpen, this::abort);
    // False means that the attempt is in progress, so Netty's connect timeout ends it.
    return address != null && super.doConnect(address, local);
  }

  /** Closes the connection so that its calls fail. {@link #close} would let gRPC wait for them. */
  void abort() {
    var first = pipeline().firstContext();
    if (first != null && isRegistered()) {
      first.close();
    }
  }
}
