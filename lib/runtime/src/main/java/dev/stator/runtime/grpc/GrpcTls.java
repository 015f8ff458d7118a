package dev.stator.runtime.grpc;

import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.tls.ProcessTls;
import dev.stator.runtime.security.tls.TlsProtocols;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelFactory;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import javax.net.ssl.SSLContext;

/** Configures gRPC servers and channels for mutual TLS. */
final class GrpcTls {
  private GrpcTls() {}

  static void configure(NettyServerBuilder builder, Security security) {
    ChannelFactory<NioServerSocketChannel> listeners =
        () -> {
          var listener = new NioServerSocketChannel();
          listener.pipeline().addFirst(ConnectionGuard.forListener(security));
          return listener;
        };
    var authorizer = new RpcAuthorizer(security);
    builder
        .channelFactory(listeners)
        .sslContext(context(security.tls().context(), /* client= */ false))
        .addTransportFilter(authorizer)
        .intercept(authorizer);
  }

  /** Each of the channel's sockets also needs a {@link ConnectionGuard}. */
  static void configure(NettyChannelBuilder builder, ProcessTls tls, String address) {
    builder
        .sslContext(context(tls.clientContext(address), /* client= */ true))
        .intercept(new ServerRoleCheck());
  }

  private static SslContext context(SSLContext context, boolean client) {
    var parameters = TlsProtocols.internal();
    return new JdkSslContext(
        context,
        client,
        List.of(parameters.getCipherSuites()),
        IdentityCipherSuiteFilter.INSTANCE,
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            ApplicationProtocolNames.HTTP_2),
        client ? ClientAuth.NONE : ClientAuth.REQUIRE,
        parameters.getProtocols(),
        /* startTls= */ false);
  }
}
