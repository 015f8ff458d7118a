package dev.stator.router.request.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ResponseOutputTest {
  /** Acts like a socket whose client has reset the connection. */
  private static final class Reset extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      ReferenceCountUtil.release(message);
      promise.setFailure(new IOException("reset"));
      var _ = context.close();
    }
  }

  @Test
  void aFailedWriteReleasesTheContentOnce() throws Exception {
    var loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    var content = Unpooled.wrappedBuffer(new byte[1 << 20]).retain();
    try (var peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var channel =
          new Bootstrap()
              .group(loop)
              .channel(NioSocketChannel.class)
              .handler(new Reset())
              .connect(peer.getLocalSocketAddress())
              .sync()
              .channel();
      channel.pipeline().addLast(new ChunkedWriteHandler());
      var output = new ResponseOutput(channel, false, _ -> {});

      assertThrows(ClosedChannelException.class, () -> output.write(null, content, true));
    } finally {
      loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }
    assertEquals(1, content.refCnt());
  }
}
