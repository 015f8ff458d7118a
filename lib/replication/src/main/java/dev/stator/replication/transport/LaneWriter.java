package dev.stator.replication.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the messages of one end of a lane, on the threads that produce them. All queued messages
 * leave in one write. A thread that finds another writing leaves its messages to that thread.
 * Thread-safe.
 *
 * <p>A message is the header of a {@link Connection} frame, the ID of its call (4 bytes,
 * big-endian), and the body. The length in the header is that of the body.
 */
final class LaneWriter {
  private static final int HEADER_BYTES = Connection.HEADER_BYTES + Integer.BYTES;

  private record Message(int id, Connection.Frame frame) {}

  private final Connection connection;
  private List<Message> queued = new ArrayList<>();
  private boolean writing;

  LaneWriter(Connection connection) {
    this.connection = connection;
  }

  /** Queues a message for the next {@link #flush}. */
  synchronized void add(int id, int kind, byte[] body) {
    if (queued.size() < Lane.CALLS_MAX) {
      queued.add(new Message(id, new Connection.Frame(kind, body)));
    } else {
      connection.close(); // the peer sends requests and reads no replies
    }
  }

  /** Closes the connection if a write fails. Its reader then ends the lane. */
  void flush() {
    for (var batch = take(); !batch.isEmpty(); batch = take()) {
      try {
        connection.write(encode(batch));
      } catch (IOException failed) {
        connection.close();
      } finally {
        synchronized (this) {
          writing = false;
        }
      }
    }
  }

  private synchronized List<Message> take() {
    if (writing || queued.isEmpty()) {
      return List.of();
    }
    writing = true;
    var batch = queued;
    queued = new ArrayList<>();
    return batch;
  }

  private static byte[] encode(List<Message> batch) {
    int bytes = 0;
    for (var message : batch) {
      bytes += HEADER_BYTES + message.frame.body.length;
    }
    var out = ByteBuffer.allocate(bytes);
    for (var message : batch) {
      var frame = message.frame;
      out.putInt(frame.body.length).put((byte) frame.kind).putInt(message.id).put(frame.body);
    }
    return out.array();
  }
}
