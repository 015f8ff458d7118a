package dev.stator.control.metadata;

import dev.stator.control.clock.ClusterTime;
import dev.stator.model.cluster.ClusterImage;
import java.nio.ByteBuffer;

/**
 * Encodes the leader's time in a log entry. From cluster version 3, a stamp has all three values of
 * a {@link ClusterTime}. An earlier stamp has one, and cannot move the metadata's clock back.
 */
final class MetadataStamp {

  private MetadataStamp() {}

  static byte[] encode(ClusterTime time, int clusterVersion) {
    if (clusterVersion < ClusterImage.CLOCK_RESET_SINCE_VERSION) {
      // The single value also expires streams, so it must not be ahead.
      long millis = time.isConfirmed() ? time.earliestMillis() : time.nowMillis();
      return ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
    }
    return ByteBuffer.allocate(3 * Long.BYTES)
        .putLong(time.nowMillis())
        .putLong(time.earliestMillis())
        .putLong(time.latestMillis())
        .array();
  }

  /** Starts the draft of the entry that has this stamp. */
  static MetadataDraft draft(Metadata before, long index, ByteBuffer stamp) {
    var in = stamp.duplicate();
    long nowMillis = in.getLong();
    if (!in.hasRemaining()) {
      return new MetadataDraft(before, index, nowMillis);
    }
    var time = new ClusterTime(nowMillis, in.getLong(), in.getLong());
    var draft = new MetadataDraft(before, index, time);
    if (time.isInFuture(before.millis())) {
      FutureTimeRules.resetFutureTimes(draft, before, time.latestMillis());
    }
    return draft;
  }
}
