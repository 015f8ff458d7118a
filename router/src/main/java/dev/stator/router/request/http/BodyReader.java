package dev.stator.router.request.http;

import dev.stator.archive.text.GzipMembers;
import dev.stator.model.capacity.Limits;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.support.memory.RequestMemory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and decompresses a request's body, both up to the API's size limit. A body that cannot be
 * decompressed is a server error, as in DynamoDB.
 */
final class BodyReader {
  /** The pieces grow with the body, so that memory is charged shortly before bytes arrive. */
  private static final int FIRST_PIECE_BYTES = 4 << 10;

  private static final int PIECE_BYTES_MAX = 128 << 10;

  /** The body, the items parsed from it, and the commands made of those are in memory together. */
  private static final int COPIES = 3;

  /** More than any single-item request usually has. */
  private static final int UNKNOWN_SIZE_RESERVE_AT = 3 << 19;

  /** The header and the trailer. */
  private static final int GZIP_BYTES_MIN = 18;

  private BodyReader() {}

  /**
   * Reads all of {@code in} and charges it to {@code memory} as it arrives.
   *
   * @param length as announced, or -1
   */
  static byte[] read(InputStream in, long length, RequestMemory memory) throws IOException {
    return read(in, length, length, memory);
  }

  /**
   * Reserves memory for {@code expected} bytes, or for the maximum if a body of unknown size is
   * large.
   */
  private static byte[] read(InputStream in, long length, long expected, RequestMemory memory)
      throws IOException {
    if (length > Limits.REQUEST_BYTES_MAX) {
      throw tooLarge();
    }
    long limit = length < 0 ? Limits.REQUEST_BYTES_MAX + 1L : length;
    var pieces = new ArrayList<byte[]>(1);
    int total = 0;
    boolean more = true;
    boolean reserved = false;
    while (more && total < limit) {
      if (!reserved && total >= (expected < 0 ? UNKNOWN_SIZE_RESERVE_AT : FIRST_PIECE_BYTES)) {
        reserved = true;
        long bytes = expected < 0 ? Limits.REQUEST_BYTES_MAX : expected;
        memory.reserveAhead(COPIES * bytes - 2L * total);
      }
      int size =
          (int) Math.min(limit - total, Math.clamp(total, FIRST_PIECE_BYTES, PIECE_BYTES_MAX));
      memory.use(2L * size); // this piece and its copy; commands are charged when they are made
      byte[] piece = new byte[size];
      int count = in.readNBytes(piece, 0, size);
      pieces.add(piece);
      total += count;
      more = count == size;
    }
    if (total > Limits.REQUEST_BYTES_MAX) {
      throw tooLarge();
    }
    if (reserved && expected < 0) {
      memory.trim();
    }
    return joined(pieces, total);
  }

  private static byte[] joined(List<byte[]> pieces, int length) {
    if (pieces.size() == 1 && pieces.getFirst().length == length) {
      return pieces.getFirst();
    }
    byte[] body = new byte[length];
    int filled = 0;
    for (byte[] piece : pieces) {
      int count = Math.min(piece.length, length - filled);
      System.arraycopy(piece, 0, body, filled, count);
      filled += count;
    }
    return body;
  }

  /**
   * @param encoding the request's Content-Encoding, or null
   */
  static byte[] decoded(byte[] body, @Nullable String encoding, RequestMemory memory) {
    if (encoding == null || encoding.isBlank()) {
      return body;
    }
    return switch (encoding.trim().toLowerCase(Locale.ROOT)) {
      case "identity" -> body;
      case "gzip" -> inflated(body, true, memory);
      case "deflate" -> inflated(body, false, memory);
      default -> throw undecodable();
    };
  }

  private static byte[] inflated(byte[] body, boolean gzip, RequestMemory memory) {
    if (gzip && body.length < GZIP_BYTES_MIN) {
      throw undecodable();
    }
    // without a zlib header it is a raw stream, which some clients also call deflate
    var inflater = new Inflater(!gzip && !hasZlibHeader(body));
    try (var plain =
        gzip
            ? GzipMembers.ofBody(body)
            : new InflaterInputStream(new ByteArrayInputStream(body), inflater)) {
      return read(plain, -1, gzip ? announcedSize(body) : -1, memory);
    } catch (IOException e) {
      throw undecodable();
    } finally {
      inflater.end();
    }
  }

  /**
   * Returns the size in a gzip trailer. It is only a hint, because the client can write anything.
   */
  private static long announcedSize(byte[] gzip) {
    int size =
        ByteBuffer.wrap(gzip).order(ByteOrder.LITTLE_ENDIAN).getInt(gzip.length - Integer.BYTES);
    return Math.min(Integer.toUnsignedLong(size), Limits.REQUEST_BYTES_MAX);
  }

  private static boolean hasZlibHeader(byte[] body) {
    return body.length >= 2
        && (body[0] & 0x0f) == 8
        && (((body[0] & 0xff) << 8) | (body[1] & 0xff)) % 31 == 0;
  }

  static RequestException tooLarge() {
    return new RequestException(ErrorCode.REQUEST_TOO_LARGE, "");
  }

  private static RequestException undecodable() {
    return new RequestException(ErrorCode.UNDECODABLE_CONTENT, "");
  }
}
