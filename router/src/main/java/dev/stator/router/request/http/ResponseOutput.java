package dev.stator.router.request.http;

import dev.stator.router.request.http.socket.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpChunkedInput;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.stream.ChunkedInput;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the responses of one connection from the handler's thread to the event loop.
 *
 * <p>A small response is held until the handler ends or reads, so that a request needs only one
 * task on the event loop. A large one is written from the handler's buffers while the handler
 * waits.
 */
final class ResponseOutput implements HttpResponse.Output {
  /** Bounds the native copies that the JDK makes of heap buffers. */
  private static final int PLAIN_CHUNK_BYTES = 128 << 10;

  /** The encrypted copy of a chunk is not counted, and a slow client keeps it in memory. */
  private static final int TLS_CHUNK_BYTES = 32 << 10;

  private final Channel channel;
  private final int chunkBytes;
  private final IntConsumer progress;

  /** Belongs to the handler's thread while a handler runs, and otherwise to the event loop. */
  private @Nullable FullHttpResponse held;

  /** Belongs to the event loop. */
  private ChannelFuture lastWrite;

  /**
   * @param progress receives the size of each chunk, when the previous one has been sent
   */
  ResponseOutput(Channel channel, boolean usesTls, IntConsumer progress) {
    this.channel = channel;
    this.chunkBytes = usesTls ? TLS_CHUNK_BYTES : PLAIN_CHUNK_BYTES;
    this.progress = progress;
    this.lastWrite = channel.newSucceededFuture();
  }

  @Override
  public void send(FullHttpResponse response) {
    flush();
    held = response;
  }

  /** Sends the held response while the handler continues. */
  void flush() {
    var response = takeHeld();
    if (response != null) {
      EventLoops.tryExecute(channel.eventLoop(), () -> writeAndFlush(response));
    }
  }

  /** Sends the held response from the event loop, and returns the result of the last write. */
  ChannelFuture finish() {
    var response = takeHeld();
    if (response != null) {
      writeAndFlush(response);
    }
    return lastWrite;
  }

  private @Nullable FullHttpResponse takeHeld() {
    var response = held;
    held = null;
    return response;
  }

  /** An interrupt does not end the wait, because the event loop still reads {@code content}. */
  @Override
  public void write(@Nullable HttpMessage head, ByteBuf content, boolean last) throws IOException {
    flush();
    var sent = new CompletableFuture<Boolean>();
    Runnable write =
        () -> {
          if (head != null) {
            var _ = channel.write(head);
          }
          var chunks = new Chunks(content);
          writeAndFlush(last ? new HttpChunkedInput(chunks) : chunks);
          var _ = lastWrite.addListener(result -> awaitRelease(result.isSuccess(), sent));
        };
    if (!EventLoops.tryExecute(channel.eventLoop(), write) || !sent.join()) {
      throw new ClosedChannelException();
    }
  }

  /** After a failure, the channel can refer to the content until it is closed. */
  private void awaitRelease(boolean success, CompletableFuture<Boolean> sent) {
    if (success) {
      sent.complete(true);
    } else {
      var _ = channel.closeFuture().addListener(_ -> sent.complete(false));
    }
  }

  private void writeAndFlush(Object message) {
    lastWrite = channel.writeAndFlush(message).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  /** Slices of a buffer. Netty asks for the next one when the channel is writable. */
  private final class Chunks implements ChunkedInput<ByteBuf> {
    private final ByteBuf content;
    private boolean closed;

    Chunks(ByteBuf content) {
      this.content = content;
    }

    @Override
    public ByteBuf readChunk(ByteBufAllocator allocator) {
      int count = Math.min(chunkBytes, content.readableBytes());
      progress.accept(count);
      return content.readRetainedSlice(count);
    }

    @Deprecated
    @Override
    public ByteBuf readChunk(ChannelHandlerContext context) {
      return readChunk(context.alloc());
    }

    @Override
    public boolean isEndOfInput() {
      return !content.isReadable();
    }

    @Override
    public long length() {
      return content.writerIndex();
    }

    @Override
    public long progress() {
      return content.readerIndex();
    }

    /** After a failed write, Netty calls this twice. */
    @Override
    public void close() {
      if (!closed) {
        closed = true;
        content.release();
      }
    }
  }
}
