package dev.stator.control.data.capture;

import dev.stator.archive.file.FileRef;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.feed.FeedLostException;
import dev.stator.model.feed.FeedRound;
import dev.stator.model.feed.SkewPeriod;
import dev.stator.model.settings.FeedSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one pass over a table's change feed.
 *
 * @param closed every change up to this commit version is in these files or in an acknowledged
 *     round; 0 if there is a failure
 * @param failure why the round is incomplete, or null. The files are valid in either case.
 * @param feed has the cursors to acknowledge
 * @param skewPeriods those of the partitions that were read
 */
public record Round(
    List<FileRef> files,
    long closed,
    @Nullable Exception failure,
    FeedRound feed,
    List<SkewPeriod> skewPeriods) {
  private static final long FILES_PER_SECOND = 500;

  /** Below the lag at which the health check warns. */
  private static final long INTERVAL_MILLIS_MAX = 20_000;

  /** With two rounds in its backlog, a partition can take half of this without losing changes. */
  private static final long BACKLOG_BYTES_PER_MILLI = 32 << 10;

  /**
   * Returns the shortest time until the next round. Each round uploads a file for every partition
   * with changes, so a table with thousands of them gets fewer rounds.
   */
  public long intervalMillis(ClusterImage image) {
    long millisMax =
        Math.min(
            INTERVAL_MILLIS_MAX, FeedSettings.BACKLOG_LIMIT.get(image) / BACKLOG_BYTES_PER_MILLI);
    return failure != null ? 0 : Math.min(files.size() * 1_000L / FILES_PER_SECOND, millisMax);
  }

  /** Returns this round as an incomplete one. */
  public Round failedWith(Exception cause) {
    return new Round(files, 0, cause, feed, skewPeriods);
  }

  /** Whether the consumer has missed changes, so that only a new registration and base can help. */
  public boolean lost() {
    return failure instanceof FeedLostException;
  }
}
