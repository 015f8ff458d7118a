package dev.stator.proto.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Parses API requests, which are UTF-8 without a byte order mark. Thread-safe.
 *
 * <p>Most requests repeat the same few names, and Jackson's cache saves a string for each of them.
 * Jackson limits only the number of cached names. This class therefore counts the bytes of the
 * names that miss the cache. At the limit it replaces the cache, and the request that has reached
 * the limit starts again without one.
 */
public final class RequestParsers {
  /** The parsers of this process. */
  public static final RequestParsers SHARED = new RequestParsers();

  /** Holds as many short names as Jackson keeps at most. */
  static final int CACHE_BYTES_MAX = 1_280 << 10;

  /** The string and the slots of one name. */
  private static final int NAME_OVERHEAD_BYTES = 160;

  /** The cache has a name as UTF-8 and as a string. */
  private static final int COPIES = 3;

  private static final int NAME_BYTES_MAX = 1 << 20;

  /** A map attribute takes two levels of nesting. */
  private static final int DEPTH_MAX = 3_400;

  private final JsonFactory uncached = factory(null);
  private volatile JsonFactory cached = factory(new AtomicLong());

  /** Reads a body from its start. It can be called twice, and must let I/O exceptions pass. */
  public interface Reading<T> {
    T read(JsonParser parser) throws IOException;
  }

  RequestParsers() {}

  /**
   * @throws NameTooLongException for a name of more than 1 MiB
   */
  public <T> T parse(byte[] body, int length, Reading<T> reading) throws IOException {
    try (var parser = cached.createParser(body, 0, length)) {
      return reading.read(parser);
    } catch (CacheFullException e) {
      cached = factory(new AtomicLong());
    }
    try (var parser = uncached.createParser(body, 0, length)) {
      return reading.read(parser);
    }
  }

  /**
   * @param cachedBytes null for a factory without a cache
   */
  private static JsonFactory factory(@Nullable AtomicLong cachedBytes) {
    return new Utf8JsonFactory(
        JsonFactories.builder()
            .configure(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES, cachedBytes != null)
            .streamReadConstraints(new Constraints(cachedBytes)));
  }

  /** Jackson validates the length of each name that it does not find in the cache. */
  private static final class Constraints extends StreamReadConstraints {
    private static final long serialVersionUID = 1L;

    private final @Nullable AtomicLong cachedBytes;

    Constraints(@Nullable AtomicLong cachedBytes) {
      super(
          DEPTH_MAX,
          DEFAULT_MAX_DOC_LEN,
          DEFAULT_MAX_NUM_LEN,
          DEFAULT_MAX_STRING_LEN,
          NAME_BYTES_MAX,
          DEFAULT_MAX_TOKEN_COUNT);
      this.cachedBytes = cachedBytes;
    }

    @Override
    public void validateNameLength(int length) throws StreamConstraintsException {
      if (length > NAME_BYTES_MAX) {
        throw new NameTooLongException();
      }
      if (cachedBytes != null
          && cachedBytes.addAndGet(NAME_OVERHEAD_BYTES + (long) COPIES * length)
              > CACHE_BYTES_MAX) {
        throw new CacheFullException();
      }
    }
  }

  private static final class CacheFullException extends StreamConstraintsException {
    private static final long serialVersionUID = 1L;

    CacheFullException() {
      super("The cache of names is full");
    }
  }
}
