package dev.stator.router.delivery.region.transport;

import dev.stator.router.delivery.region.RegionCaller;
import dev.stator.router.delivery.region.store.RegionDirectory;
import dev.stator.runtime.audit.AuditEvent;
import dev.stator.runtime.audit.AuditLog;
import dev.stator.runtime.security.connection.PendingHandshakes;
import dev.stator.runtime.security.connection.ThrottledWarning;
import dev.stator.runtime.security.tls.HandshakeCounts;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Admits only paired regions to the region port: at the handshake, and again for every call. */
final class InboundConnections implements ServerInterceptor {
  private final RegionDirectory directory;
  private final AuditLog audit;
  private final LongAdder refused;
  private final HandshakeCounts counts;
  private final PendingHandshakes handshakes = new PendingHandshakes();
  private final Map<ChannelHandlerContext, Certificate> admitted = new ConcurrentHashMap<>();
  private final ThrottledWarning warning =
      new ThrottledWarning(LoggerFactory.getLogger(InboundConnections.class));

  /**
   * @param refused counts refused connections
   */
  InboundConnections(
      RegionDirectory directory, AuditLog audit, LongAdder refused, HandshakeCounts counts) {
    this.counts = counts;
    this.directory = directory;
    this.audit = audit;
    this.refused = refused;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String region =
        regionOf(RegionTls.peerOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
    if (region == null) {
      call.close(Status.UNAVAILABLE.withDescription("the regions are not paired"), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return Contexts.interceptCall(RegionCaller.contextOf(region), call, headers, next);
  }

  private @Nullable String regionOf(@Nullable Certificate certificate) {
    return certificate == null ? null : directory.current().regionOf(certificate);
  }

  /** Closes the connections of regions that are no longer paired, which cancels their calls. */
  void closeUnpaired() {
    admitted.forEach((connection, certificate) -> {
      if (regionOf(certificate) == null) {
        var _ = connection.close();
      }
    });
  }

  /** Returns the handler for the listening socket. */
  ChannelHandler acceptor() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object accepted) {
        ((Channel) accepted).pipeline().addFirst(new Guard());
        context.fireChannelRead(accepted);
      }
    };
  }

  private void refuse(String sourceIp, String reason) {
    refused.increment();
    audit.record(
        AuditEvent.builder(AuditEvent.Category.UNAUTHENTICATED, "region", "Connect")
            .sourceIp(sourceIp)
            .tls(true)
            .error("UNAUTHENTICATED")
            .build());
    warning.warn("Refused a connection to the region port from %s: %s".formatted(sourceIp, reason));
  }

  /** The first handler of a connection. Closing its context does not wait for gRPC's streams. */
  private final class Guard extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      String sourceIp =
          context.channel().remoteAddress() instanceof InetSocketAddress remote
              ? remote.getHostString()
              : "unknown";
      var pending = handshakes.begin(sourceIp, context::close);
      context.fireChannelActive();
      var ssl = context.pipeline().get(SslHandler.class);
      if (ssl == null) {
        var _ = context.close();
        return;
      }
      counts.begin(HandshakeCounts.Port.REGION).follow(ssl);
      var _ =
          ssl.handshakeFuture()
              .addListener(handshake -> {
                pending.close();
                if (handshake.isSuccess()) {
                  admit(context, RegionTls.peerOf(ssl.engine().getSession()), sourceIp);
                } else if (handshake.cause() instanceof SSLException) { // not a TCP health check
                  refuse(sourceIp, RegionTls.reason(handshake.cause()));
                }
              });
    }

    /** Registers before it checks, so that a concurrent removal cannot miss the connection. */
    private void admit(
        ChannelHandlerContext context, @Nullable Certificate certificate, String sourceIp) {
      if (certificate != null) {
        admitted.put(context, certificate);
        var _ = context.channel().closeFuture().addListener(_ -> admitted.remove(context));
      }
      if (regionOf(certificate) == null) {
        refuse(sourceIp, RegionTls.NOT_PAIRED);
        var _ = context.close();
      }
    }
  }
}
