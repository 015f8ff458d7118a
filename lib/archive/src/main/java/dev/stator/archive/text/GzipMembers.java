package dev.stator.archive.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decompresses concatenated gzip members (RFC 1952). The JDK's GZIPInputStream treats a damaged
 * header or a read error after a member as the end of the file, which would lose rows silently. It
 * also recurses for each empty member, until the stack overflows.
 */
public final class GzipMembers extends InputStream {
  private static final int HAS_HEADER_CRC = 2;
  private static final int HAS_EXTRA = 4;
  private static final int HAS_NAME = 8;
  private static final int HAS_COMMENT = 16;

  private final InputStream in;
  private final Inflater inflater = new Inflater(true);
  private final CRC32 crc = new CRC32();
  private final byte[] buffer;
  private final boolean ignoresTrailingData;
  private int position;
  private int end;
  private boolean inMember;
  private boolean afterMember;

  /** Reads a file. Only zeros may follow the last member. */
  GzipMembers(InputStream in) {
    this(in, new byte[32 * 1024], /* ignoresTrailingData= */ false);
  }

  private GzipMembers(InputStream in, byte[] buffer, boolean ignoresTrailingData) {
    this.in = in;
    this.buffer = buffer;
    this.ignoresTrailingData = ignoresTrailingData;
  }

  /** Reads an HTTP body. Like DynamoDB, it ignores other data after the last member. */
  public static InputStream ofBody(byte[] body) {
    var members =
        new GzipMembers(
            new ByteArrayInputStream(new byte[0]), body, /* ignoresTrailingData= */ true);
    members.end = body.length;
    return members;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] out, int offset, int length) throws IOException {
    int count = 0;
    while (count == 0 && length > 0) {
      if (!inMember && !readHeader()) {
        return -1;
      }
      count = inflate(out, offset, length);
      crc.update(out, offset, count);
      if (inflater.finished()) {
        readTrailer();
      }
    }
    return count;
  }

  private int inflate(byte[] out, int offset, int length) throws IOException {
    requireInput();
    inflater.setInput(buffer, position, end - position);
    try {
      int count = inflater.inflate(out, offset, length);
      position = end - inflater.getRemaining();
      return count;
    } catch (DataFormatException e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
  }

  /** Returns false at the end of the file. Zeros after a member are padding. */
  private boolean readHeader() throws IOException {
    if (!ignoresTrailingData) {
      while (fill() && buffer[position] == 0) {
        position++;
      }
      if (!fill()) {
        return false;
      }
    } else if (afterMember && !isAtMagicNumber()) {
      return false;
    }
    if (littleEndian(3) != 0x088b1f) {
      throw damaged("a member has no valid header");
    }
    int flags = littleEndian(1);
    skipBytes(6);
    if ((flags & HAS_EXTRA) != 0) {
      skipBytes(littleEndian(2));
    }
    int strings = Integer.bitCount(flags & (HAS_NAME | HAS_COMMENT));
    while (strings > 0) {
      strings -= littleEndian(1) == 0 ? 1 : 0;
    }
    if ((flags & HAS_HEADER_CRC) != 0) {
      skipBytes(2);
    }
    inflater.reset();
    crc.reset();
    inMember = true;
    return true;
  }

  /** Requires that the buffer holds the whole input. */
  private boolean isAtMagicNumber() {
    return end - position >= 2 && buffer[position] == 0x1f && buffer[position + 1] == (byte) 0x8b;
  }

  private void readTrailer() throws IOException {
    if (littleEndian(4) != (int) crc.getValue()
        || littleEndian(4) != (int) inflater.getBytesWritten()) {
      throw damaged("its checksum does not match");
    }
    inMember = false;
    afterMember = true;
  }

  private int littleEndian(int bytes) throws IOException {
    int value = 0;
    for (int i = 0; i < bytes; i++) {
      requireInput();
      value |= (buffer[position++] & 0xff) << (8 * i);
    }
    return value;
  }

  private void skipBytes(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      requireInput();
      position++;
    }
  }

  private void requireInput() throws IOException {
    if (!fill()) {
      throw new MalformedFileException("The gzip data is truncated");
    }
  }

  private boolean fill() throws IOException {
    while (position == end) {
      int count = in.read(buffer);
      if (count < 0) {
        return false;
      }
      position = 0;
      end = count;
    }
    return true;
  }

  private static MalformedFileException damaged(String detail) {
    return new MalformedFileException("The gzip data is damaged: " + detail);
  }

  @Override
  public void close() throws IOException {
    inflater.end();
    in.close();
  }
}
