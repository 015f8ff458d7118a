package dev.stator.runtime.grpc;

import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.connection.PendingHandshakes;
import dev.stator.runtime.security.connection.PlaintextPeerException;
import dev.stator.runtime.security.connection.RefusalLog;
import dev.stator.runtime.security.connection.TlsStream;
import dev.stator.runtime.security.tls.HandshakeCounts;
import dev.stator.runtime.security.tls.ProcessTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HexFormat;
import java.util.Objects;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The first handler of a secure gRPC connection. It passes the connection to {@link
 * ProcessTls#admit} after the handshake. On a server, it also limits the handshake, reports
 * refusals, and answers a client that does not use TLS.
 */
class ConnectionGuard extends ChannelInboundHandlerAdapter {
  /** The TLS alert unexpected_message. It is sent twice to fill an HTTP/2 frame header. */
  private static final String ALERT = "1503030002020a";

  private final ProcessTls tls;

  ConnectionGuard(ProcessTls tls) {
    this.tls = tls;
  }

  /** Returns the handler for a listening channel, which guards each accepted connection. */
  static ChannelInboundHandlerAdapter forListener(Security security) {
    var handshakes = new PendingHandshakes();
    var refusals = new RefusalLog(security, "grpc");
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object accepted) {
        ((Channel) accepted)
            .pipeline()
            .addFirst(new Accepted(security.tls(), handshakes, refusals));
        context.fireChannelRead(accepted);
      }
    };
  }

  static String ipOf(@Nullable SocketAddress address) {
    return address instanceof InetSocketAddress socket ? socket.getHostString() : "unknown";
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    context.fireChannelActive(); // a gRPC client adds its SslHandler now
    var channel = context.channel();
    var ssl = context.pipeline().get(SslHandler.class);
    if (ssl == null) {
      channel.close();
      return;
    }
    ssl.handshakeFuture()
        .addListener(handshake -> {
          if (handshake.isSuccess()) {
            admit(context, ssl.engine().getSession());
          } else {
            failed(handshake.cause());
          }
        });
  }

  /** Closing this context closes the socket at once, while gRPC would wait for its streams. */
  private void admit(ChannelHandlerContext context, SSLSession session) {
    try {
      var admission = tls.admit(session, context::close);
      context.channel().closeFuture().addListener(_ -> admission.close());
      admitted(session);
    } catch (SSLException e) {
      failed(e);
      context.close();
    }
  }

  void admitted(SSLSession session) {}

  void failed(Throwable cause) {}

  private static final class Accepted extends ConnectionGuard {
    private final PendingHandshakes handshakes;
    private final RefusalLog refusals;
    private final HandshakeCounts.Handshake counted;
    private PendingHandshakes.@Nullable Pending pending;
    private String sourceIp = "";
    private boolean receivedAny;
    private boolean plaintext;

    Accepted(ProcessTls tls, PendingHandshakes handshakes, RefusalLog refusals) {
      super(tls);
      this.handshakes = handshakes;
      this.refusals = refusals;
      this.counted = tls.handshakes().begin(HandshakeCounts.Port.GRPC);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      sourceIp = ipOf(context.channel().remoteAddress());
      var begun = handshakes.begin(sourceIp, context::close);
      pending = begun;
      context
          .channel()
          .closeFuture()
          .addListener(_ -> {
            begun.close();
            if (receivedAny) {
              counted.close();
            }
          });
      super.channelActive(context);
    }

    /** A plaintext client is left to close the connection, because a reset could lose the alert. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var bytes = (ByteBuf) message;
      if (!receivedAny && bytes.isReadable()) {
        receivedAny = true;
        plaintext = !TlsStream.startsRecord(bytes.getByte(bytes.readerIndex()));
        if (plaintext) {
          failed(new PlaintextPeerException());
          context.writeAndFlush(Unpooled.wrappedBuffer(HexFormat.of().parseHex(ALERT + ALERT)));
        }
      }
      if (plaintext) {
        bytes.release();
      } else {
        context.fireChannelRead(bytes);
      }
    }

    @Override
    void admitted(SSLSession session) {
      counted.completed(session);
      Objects.requireNonNull(pending).close();
    }

    @Override
    void failed(Throwable cause) {
      refusals.handshakeFailed(sourceIp, cause);
    }
  }
}
