package dev.stator.router.request.http;

import dev.stator.router.request.http.socket.BufferPool;
import dev.stator.router.support.memory.RequestMemory;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A response body that is produced in pieces, and compressed if the client accepts that.
 *
 * <p>The headers contain the length and the CRC of the body, so it is produced once before they are
 * sent. While memory is plentiful, it is kept in pooled buffers and sent with a gathering write.
 * Otherwise it is produced a second time, which needs no memory however large it is.
 */
final class LargeBody implements AutoCloseable {
  /** The native memory of zlib's compressor. */
  private static final int DEFLATER_BYTES = 256 << 10;

  private static final int COMPRESSED_PIECE_BYTES = 8 << 10;

  /** A small body starts in a heap buffer, so that its request stays small for the account. */
  private static final int SMALL_BYTES = 16 << 10;

  private final Consumer<OutputStream> source;
  private final @Nullable AcceptedEncoding encoding;
  private final RequestMemory memory;
  private final ClientConnection connection;
  private final BufferPool buffers;
  private final CRC32 crc = new CRC32();
  private long length;
  private final List<ByteBuffer> kept = new ArrayList<>();
  private boolean keeps = true;

  /** {@code source} must write the same small pieces each time that it is called. */
  LargeBody(
      Consumer<OutputStream> source,
      @Nullable AcceptedEncoding encoding,
      RequestMemory memory,
      ClientConnection connection,
      BufferPool buffers) {
    this.source = source;
    this.encoding = encoding;
    this.memory = memory;
    this.connection = connection;
    this.buffers = buffers;
  }

  /** Receives the pieces of a body. */
  private interface Sink {
    void write(byte[] bytes, int offset, int count) throws IOException;
  }

  /** Produces the body for the first time. */
  void measure() {
    produce((bytes, offset, count) -> {
      crc.update(bytes, offset, count);
      length += count;
      keep(bytes, offset, count);
    });
  }

  long length() {
    return length;
  }

  long crc() {
    return crc.getValue();
  }

  private void keep(byte[] bytes, int offset, int count) {
    int done = 0;
    while (keeps && done < count) {
      if (kept.isEmpty() || !kept.getLast().hasRemaining()) {
        addBuffer(kept.isEmpty() && count < SMALL_BYTES ? SMALL_BYTES : BufferPool.BUFFER_BYTES);
      } else {
        int part = Math.min(count - done, kept.getLast().remaining());
        kept.getLast().put(bytes, offset + done, part);
        done += part;
      }
    }
  }

  private void addBuffer(int bytes) {
    if (memory.tryUseSpare(bytes)) {
      var pooled = bytes == BufferPool.BUFFER_BYTES ? buffers.tryTake() : null;
      kept.add(pooled == null ? ByteBuffer.allocate(bytes) : pooled);
    } else {
      keeps = false;
      memory.release(kept.stream().mapToLong(ByteBuffer::capacity).sum());
      close();
    }
  }

  void send(HttpResponse.Head head, HttpResponse response) {
    if (keeps) {
      kept.forEach(ByteBuffer::flip);
      response.send(head, kept);
      return;
    }
    memory.charge(encoding == null ? 0 : DEFLATER_BYTES);
    try {
      var out = response.open(head);
      produce(out::write);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the pooled buffers. */
  @Override
  public void close() {
    for (var buffer : kept) {
      if (buffer.isDirect()) {
        buffers.release(buffer);
      }
    }
    kept.clear();
  }

  private void produce(Sink sink) {
    var plain =
        new OutputStream() {
          @Override
          public void write(int oneByte) throws IOException {
            sink.write(new byte[] {(byte) oneByte}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int count) throws IOException {
            sink.write(bytes, offset, count);
            connection.pace(count);
          }
        };
    try (var out = encoding == null ? plain : compressing(plain, encoding)) {
      source.accept(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static OutputStream compressing(OutputStream out, AcceptedEncoding encoding)
      throws IOException {
    if (encoding == AcceptedEncoding.GZIP) {
      return new GZIPOutputStream(out, COMPRESSED_PIECE_BYTES) {
        {
          def.setLevel(Deflater.BEST_SPEED);
        }
      };
    }
    return new DeflaterOutputStream(
        out, new Deflater(Deflater.BEST_SPEED), COMPRESSED_PIECE_BYTES) {
      @Override
      public void close() throws IOException {
        try {
          super.close();
        } finally {
          def.end();
        }
      }
    };
  }
}
