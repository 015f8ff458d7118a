package dev.stator.replication.ratis.message;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A follower's answer to a {@link ProgressRequest}.
 *
 * @param fsynced whether its whole log was durable, and one more fsync has then returned
 * @param electable whether it may campaign
 */
public record ProgressReport(
    long lastIndex, long appliedIndex, boolean fsynced, boolean electable) {
  /** The answer to a deposed leader. It counts as free of every stall. */
  public static final ProgressReport LATER_TERM =
      new ProgressReport(-1, Long.MAX_VALUE, /* fsynced= */ true, /* electable= */ true);

  private static final int BYTES = 2 * Long.BYTES + 2;

  public byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .putLong(lastIndex)
        .putLong(appliedIndex)
        .put((byte) (fsynced ? 1 : 0))
        .put((byte) (electable ? 1 : 0))
        .array();
  }

  public static ProgressReport decode(byte[] bytes) throws IOException {
    if (bytes.length < BYTES) {
      throw new IOException("the progress report is truncated");
    }
    var in = ByteBuffer.wrap(bytes);
    return new ProgressReport(in.getLong(), in.getLong(), in.get() != 0, in.get() != 0);
  }
}
