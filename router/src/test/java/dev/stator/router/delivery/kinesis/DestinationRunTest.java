package dev.stator.router.delivery.kinesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.feed.FeedReport;
import dev.stator.router.delivery.feed.FeedFollower;
import dev.stator.router.delivery.feed.FeedStatus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** The delivery of the last changes of a destination. */
class DestinationRunTest {
  private static final String CONSUMER = "kinesis-1";

  @Test
  void aGapIsReportedAfterTheOtherPartitionsAreDelivered() throws InterruptedException {
    String gap = "The change feed of partition 1 has a gap: the partition was recovered.";
    var follower = new Follower(status(100, gap), status(0, gap));

    assertEquals(
        "Some changes were not delivered. " + gap,
        DestinationRun.awaitDelivery(follower, CONSUMER, /* recovering= */ false));
    assertEquals(0, follower.statuses.size());
  }

  @Test
  void aConsumerThatAnotherRouterRemovedIsNoLoss() throws InterruptedException {
    var follower = new Follower(status(0, FeedReport.notRegistered(CONSUMER)));
    assertNull(DestinationRun.awaitDelivery(follower, CONSUMER, /* recovering= */ false));
  }

  @Test
  void aConsumerThatARefillRemovedIsALoss() throws InterruptedException {
    String gap = FeedReport.notRegistered(CONSUMER);
    assertEquals(
        "Some changes were not delivered. " + gap,
        DestinationRun.awaitDelivery(
            new Follower(status(0, gap)), CONSUMER, /* recovering= */ true));
  }

  private static FeedStatus status(long backlogBytes, String gap) {
    return new FeedStatus(0, backlogBytes, Duration.ofMinutes(1), gap, false);
  }

  private static final class Follower implements FeedFollower {
    final Queue<FeedStatus> statuses;

    Follower(FeedStatus... statuses) {
      this.statuses = new ArrayDeque<>(List.of(statuses));
    }

    @Override
    public FeedStatus status() {
      return freshStatus();
    }

    @Override
    public FeedStatus freshStatus() {
      return statuses.remove();
    }

    @Override
    public long currentVersion() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
