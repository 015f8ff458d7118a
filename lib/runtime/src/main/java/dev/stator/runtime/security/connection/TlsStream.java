package dev.stator.runtime.security.connection;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * TLS over a pair of blocking streams. One thread may read while another writes.
 *
 * <p>Unlike an SSLSocket, it reads a record with one system call, and it does not own the socket.
 * The owner closes the plain socket, which never waits for a blocked writer or for the peer.
 */
@SuppressWarnings("ByteBufferBackingArray") // all buffers come from ByteBuffer.allocate
public final class TlsStream {
  private static final int RECORD_ALERT = 21;
  private static final int RECORD_HANDSHAKE = 22;
  private static final int RECEIVED_BYTES_MIN = 4 << 10;

  /** Room for the largest record. The engine needs that much to encrypt even one byte. */
  private static final int BUFFER_BYTES = 17 << 10;

  /** Shared, so that an idle connection holds no large buffer. */
  private static final BlockingQueue<ByteBuffer> BUFFERS = new ArrayBlockingQueue<>(64);

  /** Runs a computation of the handshake on the calling thread, possibly after a wait. */
  public interface TaskRunner {
    void run(Runnable task) throws IOException;
  }

  private final SSLEngine engine;
  private final InputStream in;
  private final OutputStream out;
  private final ReentrantLock writing = new ReentrantLock();
  private ByteBuffer received = ByteBuffer.allocate(RECEIVED_BYTES_MIN).flip();
  private boolean receivedAny;
  private TaskRunner tasks = Runnable::run;

  public TlsStream(SSLEngine engine, InputStream in, OutputStream out) {
    this.engine = engine;
    this.in = in;
    this.out = out;
  }

  /** Whether a peer that sends this byte first uses TLS. */
  public static boolean startsRecord(int firstByte) {
    return firstByte == RECORD_HANDSHAKE || firstByte == RECORD_ALERT;
  }

  /**
   * Runs the handshake. The caller limits its duration by closing the socket.
   *
   * @throws PlaintextPeerException if the peer does not use TLS
   */
  public SSLSession handshake() throws IOException {
    engine.beginHandshake();
    try {
      advanceHandshake();
      while (engine.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
        if (readRecord() == null) {
          throw new EOFException("the connection was closed during the TLS handshake");
        }
      }
    } catch (PlaintextPeerException e) {
      throw e;
    } catch (SSLException e) {
      finish(); // sends the alert
      throw e;
    }
    return engine.getSession();
  }

  /** Runs the handshake, and passes its computations to {@code runner}. */
  public SSLSession handshake(TaskRunner runner) throws IOException {
    tasks = runner;
    try {
      return handshake();
    } finally {
      tasks = Runnable::run;
    }
  }

  /** Whether the peer has sent anything. A TCP health check sends nothing. */
  public boolean hasReceived() {
    return receivedAny;
  }

  /** Returns the content of the next record, which is not empty, or null at the end. */
  public byte @Nullable [] read() throws IOException {
    byte[] content;
    do {
      content = readRecord();
    } while (content != null && content.length == 0);
    return content;
  }

  private byte @Nullable [] readRecord() throws IOException {
    while (received.hasRemaining() || receive()) {
      var buffer = takeBuffer();
      SSLEngineResult result;
      byte[] content;
      try {
        result = engine.unwrap(received, buffer);
        content = Arrays.copyOf(buffer.array(), buffer.position());
      } finally {
        release(buffer);
      }
      switch (result.getStatus()) {
        case OK -> {
          if (result.getHandshakeStatus() != SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING) {
            advanceHandshake();
          }
          return content;
        }
        case BUFFER_UNDERFLOW -> {
          if (!receive()) {
            return null;
          }
        }
        case BUFFER_OVERFLOW -> throw new SSLException("a TLS record is too large");
        case CLOSED -> {
          return null;
        }
      }
    }
    return null;
  }

  /** Appends bytes from the peer. Returns false at the end of the stream. */
  private boolean receive() throws IOException {
    if (received.remaining() == BUFFER_BYTES) {
      throw new SSLException("a TLS record is too large");
    }
    received =
        received.remaining() == received.capacity()
            ? ByteBuffer.allocate(BUFFER_BYTES).put(received)
            : received.compact();
    int count = 0;
    try {
      count = in.read(received.array(), received.position(), received.remaining());
    } finally {
      received.position(received.position() + Math.max(count, 0)).flip();
    }
    if (count > 0 && !receivedAny) {
      receivedAny = true;
      if (!startsRecord(received.get(0))) {
        throw new PlaintextPeerException();
      }
    }
    return count > 0;
  }

  /** Does what the handshake needs, up to the next read. Key updates also pass through here. */
  private void advanceHandshake() throws IOException {
    while (true) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> {
          for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
            tasks.run(task);
          }
        }
        case NEED_WRAP -> write();
        case NEED_UNWRAP, NEED_UNWRAP_AGAIN, FINISHED, NOT_HANDSHAKING -> {
          return;
        }
      }
    }
  }

  /** Sends the parts in as few records as possible: one, if they total less than 16 KB. */
  public void write(ByteBuffer... parts) throws IOException {
    ByteBuffer[] sources = parts.length > 0 ? parts : new ByteBuffer[] {ByteBuffer.allocate(0)};
    var buffer = takeBuffer();
    writing.lock();
    try {
      do {
        var result = engine.wrap(sources, buffer.clear());
        if (result.bytesProduced() > 0) {
          out.write(buffer.array(), 0, buffer.position());
        } else if (result.getStatus() != SSLEngineResult.Status.OK || hasRemaining(sources)) {
          throw new IOException("cannot write to the TLS connection: " + result.getStatus());
        }
      } while (hasRemaining(sources));
    } finally {
      writing.unlock();
      release(buffer);
    }
  }

  private static boolean hasRemaining(ByteBuffer[] buffers) {
    for (var buffer : buffers) {
      if (buffer.hasRemaining()) {
        return true;
      }
    }
    return false;
  }

  /** Tells the peer that no more data follows, if it is still connected. May block. */
  public void finish() {
    engine.closeOutbound();
    try {
      while (!engine.isOutboundDone()) {
        write();
      }
    } catch (IOException e) {
      // The peer has closed the connection.
    }
  }

  /** Returns a stream of the decrypted bytes. Call this once, and instead of {@link #read}. */
  public InputStream input() {
    return new ChunkInputStream(this::read);
  }

  private static ByteBuffer takeBuffer() {
    var buffer = BUFFERS.poll();
    return buffer == null ? ByteBuffer.allocate(BUFFER_BYTES) : buffer.clear();
  }

  private static void release(ByteBuffer buffer) {
    var _ = BUFFERS.offer(buffer);
  }
}
