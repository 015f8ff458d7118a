package dev.stator.router.dax.cbor;

import com.fasterxml.jackson.core.ErrorReportConfiguration;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.io.ContentReference;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.util.BufferRecycler;

/**
 * Creates the contexts of Jackson's parsers and generators. By default each of them takes up to 24
 * KB of buffers and leaves them with the thread, which is too much for every call or connection.
 */
final class JacksonContexts {
  private static final StreamReadConstraints READ_LIMITS =
      StreamReadConstraints.builder().maxNameLength(1 << 20).build();
  private static final BufferRecycler BUFFERS = new SmallBuffers();

  private JacksonContexts() {}

  static IOContext create() {
    return new IOContext(
        READ_LIMITS,
        StreamWriteConstraints.defaults(),
        ErrorReportConfiguration.defaults(),
        BUFFERS,
        ContentReference.redacted(),
        /* managedResource= */ false);
  }

  /** Allocates small buffers and keeps none, so that all threads can share it. */
  private static final class SmallBuffers extends BufferRecycler {
    private static final int LENGTH_MIN = 64;

    @Override
    public byte[] allocByteBuffer(int kind, int lengthMin) {
      return new byte[Math.max(lengthMin, LENGTH_MIN)];
    }

    @Override
    public char[] allocCharBuffer(int kind, int lengthMin) {
      return new char[Math.max(lengthMin, LENGTH_MIN)];
    }

    @Override
    public void releaseByteBuffer(int kind, byte[] buffer) {}

    @Override
    public void releaseCharBuffer(int kind, char[] buffer) {}
  }
}
