package dev.stator.router.delivery.feed;

import dev.stator.model.feed.FeedCursor;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.rpc.feed.FeedClient;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a consumer's progress in one partition. Thread-safe.
 *
 * <p>After a split, the child has a <i>reference</i> to each closed shard that stayed in the
 * parent. It keeps the parent being read even if that has no keys of the table any more, so it is
 * acknowledged only after the parent has released the shard.
 */
final class Acknowledger {
  private static final Logger LOG = LoggerFactory.getLogger(Acknowledger.class);

  private final FeedClient client;
  private final FeedSubscription subscription;
  private final long partitionId;
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile List<FeedCursor> references = List.of();
  private volatile List<FeedCursor> acknowledged = List.of();

  Acknowledger(FeedClient client, FeedSubscription subscription, long partitionId) {
    this.client = client;
    this.subscription = subscription;
    this.partitionId = partitionId;
  }

  List<FeedCursor> references() {
    return references;
  }

  void setReferences(List<FeedCursor> latest) {
    references = latest;
  }

  /** Acknowledges in the background, unless nothing is new or the previous attempt is running. */
  void start(List<FeedCursor> delivered) {
    boolean progress = !acknowledged.containsAll(delivered);
    if ((progress || !references.isEmpty()) && running.compareAndSet(false, true)) {
      Thread.ofVirtual().name("feed-acknowledge").start(() -> acknowledge(delivered));
    }
  }

  private void acknowledge(List<FeedCursor> delivered) {
    try {
      var cursors = new ArrayList<>(delivered);
      references.stream().filter(this::isReleased).forEach(cursors::add);
      if (!acknowledged.containsAll(cursors)) {
        client.acknowledge(partitionId, subscription, cursors);
        acknowledged = cursors;
      }
    } catch (IOException | RuntimeException e) {
      UnexpectedExceptions.check("feed-acknowledge", e);
      LOG.debug("Partition {} did not take an acknowledgement", partitionId, e);
    } finally {
      running.set(false);
    }
  }

  private boolean isReleased(FeedCursor end) {
    var holder = client.image().partitionOrSurvivor(end.shard().partitionId());
    try {
      return holder != null
          && client.inspect(holder.partitionId(), subscription).report().hasReleased(end);
    } catch (IOException e) {
      return false;
    }
  }
}
