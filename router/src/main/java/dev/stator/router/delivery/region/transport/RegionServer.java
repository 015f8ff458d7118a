package dev.stator.router.delivery.region.transport;

import dev.stator.router.delivery.region.RegionChannels;
import dev.stator.router.delivery.region.store.RegionDirectory;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.net.ListenException;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/** The region port: serves gRPC to the routers of paired regions. */
final class RegionServer implements AutoCloseable {
  private static final int KEEPALIVE_SECONDS = 10;

  private final InboundConnections connections;
  private final EventLoopGroup events;
  private final Server server;

  /**
   * @throws IOException if the port is in use
   */
  RegionServer(
      InetSocketAddress address,
      RegionDirectory directory,
      HandlerRegistry services,
      InboundConnections inbound)
      throws IOException {
    connections = inbound;
    events = GrpcChannels.newEventLoops(GrpcChannels.eventLoops(), "region-server");
    ChannelFactory<NioServerSocketChannel> listeners =
        () -> {
          var listener = new NioServerSocketChannel();
          listener.pipeline().addFirst(inbound.acceptor());
          return listener;
        };
    try {
      server =
          NettyServerBuilder.forAddress(address)
              .bossEventLoopGroup(events)
              .workerEventLoopGroup(events)
              .channelFactory(listeners)
              .sslContext(RegionTls.forServer(directory))
              .executor(Thread::startVirtualThread)
              .flowControlWindow(RegionTls.WINDOW_BYTES)
              .maxInboundMessageSize(RegionChannels.MESSAGE_BYTES_MAX)
              .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
              .keepAliveTimeout(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
              .permitKeepAliveTime(1, TimeUnit.SECONDS)
              .addService(RegionProbe.service())
              .fallbackHandlerRegistry(services)
              .intercept(inbound)
              .build()
              .start();
    } catch (IOException e) {
      var _ = events.shutdownGracefully(0, 1, TimeUnit.SECONDS);
      throw new ListenException(
          Hosts.authority(address.getHostString(), address.getPort()), RegionTls.reason(e), e);
    }
  }

  int port() {
    return server.getPort();
  }

  void closeUnpaired() {
    connections.closeUnpaired();
  }

  @Override
  public void close() {
    server.shutdown();
    try {
      var _ = server.awaitTermination(500, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    server.shutdownNow();
    var _ = events.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
