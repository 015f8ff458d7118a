package dev.stator.model.write;

import dev.stator.model.Bytes;
import dev.stator.model.item.Items;
import dev.stator.model.item.NumberCodec;
import dev.stator.model.item.ValueType;
import dev.stator.model.table.TableSchema;
import org.jspecify.annotations.Nullable;

/**
 * The rules of TTL expiry. The table names an attribute that holds seconds since 1970; values of
 * other types are ignored. These functions are pure, like {@link ItemDecider}.
 *
 * <p>An item is due once the clock has passed that time by more than the allowed clock skew. It is
 * no longer due after five years, because DynamoDB does not treat such an old value as a time.
 */
public final class Expiry {
  /** The expiry time of an item that does not expire. */
  public static final long NEVER = 0;

  /** The largest clock skew between healthy nodes. */
  public static final long CLOCKS_APART_MILLIS = 500;

  /** Five years of 365 days, plus one day. */
  private static final long FORGOTTEN_MILLIS = 1_826L * 24 * 60 * 60 * 1_000;

  /** The last second of the year 9999. A larger value is in milliseconds, or is not a time. */
  private static final long LATEST_SECONDS = 253_402_300_799L;

  private Expiry() {}

  /** When an item of the table expires, in seconds since 1970, or {@link #NEVER}. */
  public static long seconds(TableSchema schema, @Nullable Bytes item) {
    var attribute = schema.expiryAttribute();
    return attribute == null || item == null ? NEVER : seconds(item, attribute);
  }

  /** The expiry time in this attribute, or {@link #NEVER}. Rounds a fraction of a second up. */
  public static long seconds(Bytes item, String attribute) {
    var value = Items.attribute(item, attribute);
    if (value == null || Items.type(value) != ValueType.N) {
      return NEVER;
    }
    long seconds = NumberCodec.ceiling(value, LATEST_SECONDS);
    return seconds < 0 || seconds > LATEST_SECONDS ? NEVER : seconds;
  }

  /** Whether an item with this expiry time is due for deletion at this clock time. */
  public static boolean isDue(long seconds, long clockMillis) {
    return seconds >= oldestDue(clockMillis) && seconds <= newestDue(clockMillis);
  }

  /** The earliest expiry time that is still due. */
  public static long oldestDue(long clockMillis) {
    return Math.max(1, Math.ceilDiv(clockMillis - FORGOTTEN_MILLIS, 1_000));
  }

  /** The latest expiry time that is already due. */
  public static long newestDue(long clockMillis) {
    return Math.floorDiv(clockMillis - CLOCKS_APART_MILLIS, 1_000);
  }
}
