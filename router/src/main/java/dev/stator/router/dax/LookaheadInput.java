package dev.stator.router.dax;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;

/** Reads a socket, and can look ahead without consuming bytes. Large reads bypass its buffer. */
final class LookaheadInput extends BufferedInputStream {
  /** Enough for TLS closure alerts. A client that has sent more is pipelining calls. */
  private static final int AHEAD_BYTES_MAX = 512;

  private final Socket socket;

  LookaheadInput(Socket socket) throws IOException {
    super(socket.getInputStream(), AHEAD_BYTES_MAX);
    this.socket = socket;
  }

  /** Waits for the next byte. Returns -1 at the end. */
  int peek() throws IOException {
    mark(1);
    int next = read();
    reset();
    return next;
  }

  /** Whether the client has closed its side. Waits for about a millisecond. */
  boolean hasEnded() {
    try {
      socket.setSoTimeout(1);
      mark(AHEAD_BYTES_MAX);
      try {
        return readNBytes(AHEAD_BYTES_MAX - 1).length < AHEAD_BYTES_MAX - 1;
      } finally {
        reset();
        socket.setSoTimeout(0);
      }
    } catch (IOException e) {
      return !(e instanceof SocketTimeoutException);
    }
  }

  @Override
  public synchronized void reset() throws IOException {
    super.reset();
    markpos = -1;
  }

  /** The inherited method would make a second system call, to ask for available bytes. */
  @Override
  public synchronized int read(byte[] bytes, int offset, int length) throws IOException {
    return pos == count && markpos < 0
        ? in.read(bytes, offset, length)
        : super.read(bytes, offset, length);
  }
}
