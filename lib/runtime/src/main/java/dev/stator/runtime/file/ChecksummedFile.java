package dev.stator.runtime.file;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * A file whose header describes its content: {@code format(1) length(8) contentCrc(4) headerCrc(4)
 * content}, big endian, with CRC32C.
 */
public final class ChecksummedFile {
  private static final byte FORMAT = 1;
  private static final int HEADER_BYTES = 17;

  private ChecksummedFile() {}

  /** The length and checksum of some content. */
  record Header(long length, int checksum) {
    /** Reads a stream to its end. Returns null if the disk cannot read it. */
    static @Nullable Header measure(InputStream content) throws IOException {
      var crc = new CRC32C();
      try {
        long length =
            new CheckedInputStream(content, crc).transferTo(OutputStream.nullOutputStream());
        return new Header(length, (int) crc.getValue());
      } catch (ClosedChannelException interrupted) {
        throw interrupted;
      } catch (IOException unreadable) {
        return null;
      }
    }

    /** Returns null if the header is damaged or unreadable. */
    static @Nullable Header read(InputStream in) throws IOException {
      byte[] bytes = new byte[HEADER_BYTES];
      try {
        new DataInputStream(in).readFully(bytes);
      } catch (ClosedChannelException interrupted) {
        throw interrupted;
      } catch (IOException unreadable) {
        return null;
      }
      var fields = ByteBuffer.wrap(bytes).position(1);
      var header = new Header(fields.getLong(), fields.getInt());
      return Arrays.equals(bytes, header.encode()) ? header : null;
    }

    byte[] encode() {
      byte[] bytes = new byte[HEADER_BYTES];
      var fields = ByteBuffer.wrap(bytes).put(FORMAT).putLong(length).putInt(checksum);
      fields.putInt(crc(bytes, fields.position()));
      return bytes;
    }
  }

  /** Atomically and durably replaces a file. */
  public static void write(Path file, byte[] content) throws IOException {
    write(file, content, /* fsync= */ true);
  }

  /** Atomically replaces a file. */
  public static void write(Path file, byte[] content, boolean fsync) throws IOException {
    DurableFile.replace(
        file,
        out -> {
          out.write(new Header(content.length, crc(content, content.length)).encode());
          out.write(content);
        },
        fsync);
  }

  /** Verifies a file and opens its content. Returns null if it is missing or damaged. */
  public static @Nullable InputStream open(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return null;
    }
    var channel = Files.newByteChannel(file);
    boolean intact = false;
    try {
      var in = Channels.newInputStream(channel);
      var header = Header.read(in);
      intact = header != null && header.equals(Header.measure(in));
      return intact ? Channels.newInputStream(channel.position(HEADER_BYTES)) : null;
    } finally {
      if (!intact) {
        channel.close();
      }
    }
  }

  private static int crc(byte[] bytes, int length) {
    var crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  /**
   * Checks a temporary file without a header, whose CRC32C the caller has kept in memory.
   *
   * @param detail for the {@link DamagedFileException}
   */
  public static void require(Path file, long crc32c, String detail) throws IOException {
    try (var in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
      in.transferTo(OutputStream.nullOutputStream());
      if (in.getChecksum().getValue() != crc32c) {
        throw new DamagedFileException(file, detail);
      }
    }
  }
}
