package dev.stator.proto.log;

import dev.stator.model.feed.FeedCursor;
import java.util.List;

/**
 * The commands of the change feed. Each can be applied any number of times. A command with a range
 * epoch applies only to that range.
 */
public sealed interface FeedCommand extends LogCommand.Body {
  @Override
  default int minSemanticsVersion() {
    return 2;
  }

  @Override
  default boolean addsData() {
    return false;
  }

  /**
   * Starts recording a table's changes for a consumer, unless that is being done already. The
   * outcome is Applied, with the partition's clock as its version.
   */
  record AddConsumer(int tableId, String name, boolean beforeImages) implements FeedCommand {}

  /** Removes a consumer, and the records that only it needs. */
  record RemoveConsumer(int tableId, String name) implements FeedCommand {}

  /** Moves a consumer's cursors forwards. Unknown shards are ignored. */
  record Acknowledge(int tableId, String name, List<FeedCursor> cursors) implements FeedCommand {
    public Acknowledge {
      cursors = List.copyOf(cursors);
    }
  }

  /**
   * Stores the table's closed version for a consumer.
   *
   * @param clockMin the partition's clock is first raised to this
   */
  record CloseTime(int tableId, String name, long clockMin) implements FeedCommand {
    /** From this semantics version, a frozen partition applies a command without a consumer. */
    private static final int WHILE_FROZEN_SINCE_VERSION = 3;

    /** Returns a command without a consumer. */
    public static CloseTime raisingClockTo(long clockMin) {
      return new CloseTime(0, "", clockMin);
    }

    public boolean appliesWhileFrozen(int semanticsVersion) {
      return name.isEmpty() && semanticsVersion >= WHILE_FROZEN_SINCE_VERSION;
    }
  }

  /**
   * Enforces the feed's limits. The leader reads the setting and the time.
   *
   * @param backlogBytesMax each consumer with a larger backlog overflows. Before semantics version
   *     3, consumers overflow, the slowest first, until the partition's backlog fits into this
   * @param idleBeforeMillis consumers for which nothing is recorded any more are removed if they
   *     last read before this time. Those with unread records are marked as expired instead
   */
  record Limit(long backlogBytesMax, long idleBeforeMillis) implements FeedCommand {}
}
