package dev.stator.runtime.grpc;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalServerChannel;
import java.util.UUID;
import java.util.function.Function;

/**
 * A channel whose connections run over byte streams instead of sockets. TLS is end to end, so the
 * process that carries the bytes can neither read calls nor change the caller's identity. The flow
 * control of the channel's own HTTP/2 connection bounds the bytes that are queued here.
 */
public final class Tunnel implements AutoCloseable {
  private final ChannelFuture listener;
  private final ManagedChannel channel;

  /** Opens the byte stream of one connection. It must not block. */
  public interface Dialer {
    /** Returns the observer of the bytes to send. Its {@code onCompleted} closes the stream. */
    StreamObserver<byte[]> dial(StreamObserver<byte[]> received);
  }

  Tunnel(EventLoopGroup events, Dialer dialer, Function<LocalAddress, ManagedChannel> open) {
    var address = new LocalAddress("tunnel-" + UUID.randomUUID());
    listener =
        new ServerBootstrap()
            .group(events)
            .channel(LocalServerChannel.class)
            .childHandler(
                new ChannelInitializer<LocalChannel>() {
                  @Override
                  protected void initChannel(LocalChannel connection) {
                    connection
                        .pipeline()
                        .addLast(new Sender(dialer.dial(new Receiver(connection))));
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    channel = open.apply(address);
  }

  public ManagedChannel channel() {
    return channel;
  }

  /** Fails the calls in flight. */
  @Override
  public void close() {
    channel.shutdownNow();
    listener.channel().close();
  }

  private static final class Sender extends SimpleChannelInboundHandler<ByteBuf> {
    private final StreamObserver<byte[]> stream;

    Sender(StreamObserver<byte[]> stream) {
      this.stream = stream;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      if (bytes.isReadable()) {
        stream.onNext(ByteBufUtil.getBytes(bytes));
      }
    }

    @Override
    public void channelUnregistered(ChannelHandlerContext context) {
      stream.onCompleted();
    }
  }

  private record Receiver(LocalChannel connection) implements StreamObserver<byte[]> {
    @Override
    public void onNext(byte[] bytes) {
      connection.writeAndFlush(Unpooled.wrappedBuffer(bytes));
    }

    @Override
    public void onError(Throwable failure) {
      onCompleted();
    }

    /** The stream can fail while the connection is still being registered. */
    @Override
    public void onCompleted() {
      if (connection.isOpen()) {
        connection.eventLoop().execute(connection::close);
      }
    }
  }
}
