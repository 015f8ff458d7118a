package dev.stator.router.request.http;

import dev.stator.model.capacity.Limits;
import dev.stator.model.error.RequestException;
import io.helidon.common.buffers.BufferData;
import io.helidon.common.buffers.DataReader;
import io.helidon.http.BadRequestException;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.ServerConnectionException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads a socket for Helidon and reports the progress to its {@link ClientConnection}. It also
 * bounds what Helidon would buffer without limit in a chunked body: a whole chunk, and the line
 * before it.
 */
class MeteredReader extends DataReader {
  private static final int UNCOUNTED_CHUNK_BYTES = 16 << 10;
  private static final int CHUNK_LINE_BYTES_MAX = 1 << 10;
  private static final int CRLF_BYTES = 2;

  /** Blocks for the next plaintext bytes. Returns null at the end. */
  interface Source {
    byte @Nullable [] get();
  }

  private final ClientConnection connection;

  @SuppressWarnings("removal") // the factory method that replaces the constructor cannot subclass
  MeteredReader(Source socket, ClientConnection connection) {
    super(() -> receive(socket, connection));
    this.connection = connection;
  }

  private static byte @Nullable [] receive(Source socket, ClientConnection connection) {
    byte[] bytes;
    connection.awaitingClient();
    try {
      bytes = socket.get();
    } catch (UncheckedIOException e) {
      throw new ServerConnectionException("Cannot read from the client", e);
    }
    if (bytes == null) {
      return null;
    }
    if (!connection.received(bytes.length)) {
      throw new CloseConnectionException("There is no memory for large headers");
    }
    connection.pace(bytes.length);
    return bytes;
  }

  /** Helidon calls this only for the lines around chunks. */
  @Override
  public String readLine() {
    if (findNewLine(CHUNK_LINE_BYTES_MAX) == CHUNK_LINE_BYTES_MAX) {
      throw new BadRequestException("A chunk header is too long");
    }
    return super.readLine();
  }

  /** Helidon asks for more than one socket read only to get a whole chunk. */
  @Override
  public BufferData readBuffer(int length) {
    if (length <= UNCOUNTED_CHUNK_BYTES) {
      return super.readBuffer(length);
    }
    var memory = connection.requestMemory();
    if (memory == null) {
      skip(length);
      return BufferData.create(new byte[UNCOUNTED_CHUNK_BYTES]); // the caller discards it
    }
    try {
      if (length > Limits.REQUEST_BYTES_MAX) {
        throw BodyReader.tooLarge();
      }
      memory.use(length);
    } catch (RequestException refused) {
      skip(length);
      skip(CRLF_BYTES);
      throw refused;
    }
    return super.readBuffer(length);
  }
}
