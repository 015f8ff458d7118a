package dev.stator.router.request.http.socket;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataWriter;
import io.helidon.common.socket.HelidonSocket;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The writer of a connection without TLS. Helidon's writer copies everything through a buffer of 8
 * KB, with a system call each time. This one can also write an array directly to the channel.
 */
public final class ChannelWriter implements DataWriter {
  /** Bounds the native buffer that the JDK keeps for each carrier thread. */
  private static final int WRITE_BYTES_MAX = 128 << 10;

  private final HelidonSocket socket;

  public ChannelWriter(HelidonSocket socket) {
    this.socket = socket;
  }

  /** Blocks until all bytes are written. */
  public void writeArray(byte[] bytes, int offset, int count) throws IOException {
    var channel = SocketInput.channelOf(socket);
    int done = 0;
    while (done < count) {
      done +=
          channel.write(
              ByteBuffer.wrap(bytes, offset + done, Math.min(count - done, WRITE_BYTES_MAX)));
    }
  }

  @Override
  public void write(BufferData... buffers) {
    writeNow(buffers);
  }

  @Override
  public void write(BufferData buffer) {
    writeNow(buffer);
  }

  @Override
  public void writeNow(BufferData... buffers) {
    writeNow(BufferData.create(buffers));
  }

  @Override
  public void writeNow(BufferData buffer) {
    socket.write(buffer);
  }
}
