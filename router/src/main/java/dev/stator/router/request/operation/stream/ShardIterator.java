package dev.stator.router.request.operation.stream;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.XxHash64;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.TimeUnit;

/**
 * A position in a shard that is valid for 15 minutes. Its text names no node, and any router can
 * continue from it.
 *
 * @param trimHorizon start at the oldest record that exists when the iterator is used
 * @param startsEmpty in strict mode, the next page has no records
 * @param issuedMillis since 1970
 */
record ShardIterator(
    String streamArn,
    ShardId shard,
    SequenceNumber from,
    boolean trimHorizon,
    boolean startsEmpty,
    long issuedMillis) {
  private static final long VALID_MILLIS = TimeUnit.MINUTES.toMillis(15);
  private static final int BYTES = 46;
  private static final byte FORMAT = 1;
  private static final int TRIM_HORIZON_FLAG = 1;
  private static final int STARTS_EMPTY_FLAG = 2;
  private static final String SEPARATOR = "|1|";

  /** Returns the iterator that follows the empty first page. */
  ShardIterator afterEmptyPage(long nowMillis) {
    return new ShardIterator(
        streamArn, shard, from, trimHorizon, /* startsEmpty= */ false, nowMillis);
  }

  String text() {
    return streamArn + SEPARATOR + Base64.getEncoder().encodeToString(fields());
  }

  private byte[] fields() {
    var fields =
        ByteBuffer.allocate(BYTES)
            .put(FORMAT)
            .put(
                (byte)
                    ((trimHorizon ? TRIM_HORIZON_FLAG : 0) | (startsEmpty ? STARTS_EMPTY_FLAG : 0)))
            .putLong(issuedMillis)
            .putLong(shard.number())
            .putLong(shard.partitionId())
            .putLong(from.index())
            .putInt(from.ordinal());
    return fields.putLong(checksum(fields.array(), streamArn)).array();
  }

  /** Detects a truncated or modified iterator. */
  private static long checksum(byte[] fields, String streamArn) {
    byte[] arn = streamArn.getBytes(StandardCharsets.UTF_8);
    return XxHash64.hash(fields, 0, BYTES - Long.BYTES, XxHash64.hash(arn, 0, arn.length, FORMAT));
  }

  static ShardIterator read(String text, long nowMillis) {
    int arnEnd = text.indexOf(SEPARATOR);
    if (arnEnd < 0) {
      throw malformed();
    }
    var iterator = read(text.substring(0, arnEnd), text.substring(arnEnd + SEPARATOR.length()));
    if (nowMillis - iterator.issuedMillis > VALID_MILLIS) {
      throw new RequestException(ErrorCode.EXPIRED_ITERATOR, "Shard iterator has expired");
    }
    return iterator;
  }

  private static ShardIterator read(String streamArn, String encoded) {
    byte[] fields;
    try {
      fields = Base64.getDecoder().decode(encoded);
    } catch (IllegalArgumentException e) {
      throw malformed();
    }
    var read = ByteBuffer.wrap(fields);
    if (fields.length != BYTES
        || read.get() != FORMAT
        || read.getLong(BYTES - Long.BYTES) != checksum(fields, streamArn)) {
      throw malformed();
    }
    byte flags = read.get();
    long issuedMillis = read.getLong();
    var shard = new ShardId(read.getLong(), read.getLong());
    var from = new SequenceNumber(read.getLong(), read.getInt());
    return new ShardIterator(
        streamArn,
        shard,
        from,
        (flags & TRIM_HORIZON_FLAG) != 0,
        (flags & STARTS_EMPTY_FLAG) != 0,
        issuedMillis);
  }

  private static RequestException malformed() {
    return RequestException.validation("Invalid ShardIterator");
  }
}
