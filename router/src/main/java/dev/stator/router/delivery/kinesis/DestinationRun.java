package dev.stator.router.delivery.kinesis;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.model.feed.FeedReport;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.key.Keyspace;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.stream.ItemChange;
import dev.stator.router.delivery.feed.FeedFollower;
import dev.stator.router.delivery.feed.FeedOptions;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.retry.Backoff;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One router's work for one destination, from enabling until it is disabled or its table is
 * deleted. Every router delivers the changes of its partitions. The router that owns the
 * destination also changes its status, with a compare-and-set, so two owners do no harm.
 */
final class DestinationRun implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(DestinationRun.class);
  private static final Duration STEP_INTERVAL = Duration.ofSeconds(1);

  /** The longest that earlier changes are still delivered after disabling or deleting. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(250);

  private final KinesisDestinations.Parts parts;
  private final TableRecord table;
  private final DeliveryErrors errors = new DeliveryErrors(System::nanoTime);
  private volatile KinesisDestination destination;
  private @Nullable FeedFollower follower;
  private long followedVersion;
  private boolean drained;
  private @Nullable String finalLoss;

  DestinationRun(
      KinesisDestinations.Parts parts, TableRecord table, KinesisDestination destination) {
    this.parts = parts;
    this.table = table;
    this.destination = destination;
  }

  @Override
  public void run() {
    var backoff = Backoff.ofMillis(250, 10_000);
    parts.metrics().add(table.name());
    try {
      while (true) {
        try {
          if (!step()) {
            return;
          }
          backoff.reset();
        } catch (IOException | RuntimeException e) {
          UnexpectedExceptions.check("kinesis-destination", e);
          LOG.warn("Retrying the Kinesis destination of {}: {}", table.name(), e.toString());
          Thread.sleep(backoff.nextWithJitter());
        }
      }
    } catch (InterruptedException e) {
      // The router is stopping.
    } finally {
      stopFollowing();
      parts.metrics().remove(table.name());
    }
  }

  /** Returns false when the destination has ended. */
  private boolean step() throws IOException, InterruptedException {
    var current = KinesisDestination.of(parts.map().image(), table);
    if (current == null || !current.id().equals(destination.id()) || !current.status().isInUse()) {
      if (current == null) {
        drain();
      }
      // Also after DISABLED: another owner may have registered the consumer in the meantime.
      removeConsumer();
      return false;
    }
    destination = current;
    if (ReplacedProperty.isSet(parts.map().image())) {
      stopFollowing();
      awaitChange(current);
      return true;
    }
    boolean owner = parts.assignment().owns(current.consumer());
    if (!owner) {
      parts.metrics().backlog(table.name(), null);
    }
    follow(current);
    if (owner) {
      switch (current.status()) {
        case ENABLING -> enable(current);
        case ACTIVE -> monitor(current);
        case DISABLING -> {
          drain();
          removeConsumer();
          var disabled = current.withStatus(KinesisDestination.Status.DISABLED);
          store(current, finalLoss == null ? disabled : disabled.withDescription(finalLoss));
        }
        case DISABLED, ENABLE_FAILED ->
            throw new IllegalStateException("The destination has ended");
      }
    }
    reportErrors(current, owner);
    awaitChange(current);
    return true;
  }

  private void enable(KinesisDestination current) throws IOException, InterruptedException {
    try {
      parts.streams().requireStream(current.streamArn());
    } catch (IOException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      var failed = current.withStatus(KinesisDestination.Status.ENABLE_FAILED);
      store(current, failed.withDescription(String.valueOf(e.getMessage())));
      return;
    }
    store(current, register(current).withStatus(KinesisDestination.Status.ACTIVE));
  }

  /** Reports the backlog. After a gap, it resumes with new changes and records the loss. */
  private void monitor(KinesisDestination current) throws IOException, InterruptedException {
    if (follower == null) {
      // The record has no consumer, so it was written as ACTIVE instead of being enabled.
      parts.streams().requireStream(current.streamArn());
      store(current, register(current));
      return;
    }
    var status = follower.status();
    parts.metrics().backlog(table.name(), status);
    if (status.gap() == null) {
      return;
    }
    var resumed = register(current);
    var loss =
        "Some changes before %s were not delivered. %s"
            .formatted(
                Instant.ofEpochMilli(ItemChange.millisOf(resumed.feedVersion())), status.gap());
    if (store(current, resumed.withDescription(loss))) {
      reportLoss(loss);
    }
  }

  private void reportErrors(KinesisDestination current, boolean owner) throws InterruptedException {
    if (follower == null
        || current.status() != KinesisDestination.Status.ACTIVE
        || !(errors.hasUnreported() || (owner && current.hasDeliveryError()))) {
      return;
    }
    var updated = errors.update(current, follower.status(), owner);
    if (!updated.equals(current)) {
      store(current, updated);
    }
  }

  private KinesisDestination register(KinesisDestination current)
      throws IOException, InterruptedException {
    var subscription = parts.feed().register(table, current.consumer(), /* beforeImages= */ true);
    return current.withFeedVersion(subscription.version());
  }

  private void follow(KinesisDestination current) {
    if (current.feedVersion() == 0
        || (follower != null && followedVersion == current.feedVersion())) {
      return;
    }
    stopFollowing();
    var sink =
        new KinesisSink(
            table,
            () -> destination,
            parts.streams(),
            parts.memory(),
            parts.metrics().of(table.name()),
            errors);
    var subscription =
        FeedSubscription.of(table.schema(), current.consumer(), current.feedVersion());
    follower = parts.feed().follow(subscription, FeedOptions.ORDERED, sink);
    followedVersion = current.feedVersion();
  }

  /** Delivers the remaining changes once, and reports any loss. */
  private void drain() throws InterruptedException {
    if (follower == null || drained) {
      return;
    }
    String loss = awaitDelivery(follower, destination.consumer(), isRecovering());
    drained = true;
    if (loss != null) {
      finalLoss = loss;
      reportLoss(loss);
    }
  }

  private boolean isRecovering() {
    var image = parts.map().image();
    var ranges = Keyspace.tableRanges(table.schema());
    return PartitionRecovery.all(image.propertySet()).stream()
        .filter(recovery -> recovery.phase() != PartitionRecovery.Phase.DONE)
        .map(recovery -> image.partition(recovery.partitionId()))
        .anyMatch(each -> each != null && ranges.stream().anyMatch(each.range()::overlaps));
  }

  /**
   * Waits until the changes up to now are delivered, or until the timeout. Returns a description of
   * those that are not, or null.
   *
   * @param recovering whether a partition of the table is being recovered. A refilled one has lost
   *     the consumer
   */
  static @Nullable String awaitDelivery(FeedFollower follower, String consumer, boolean recovering)
      throws InterruptedException {
    long start = System.nanoTime();
    while (true) {
      var status = follower.freshStatus();
      var waited = Duration.ofNanos(System.nanoTime() - start);
      boolean onlyLaterChanges = status.backlogAge().plus(STEP_INTERVAL).compareTo(waited) < 0;
      String gap = status.gap();
      if ((status.complete() || gap != null) && (status.backlogBytes() == 0 || onlyLaterChanges)) {
        // Another router removes the consumer when it has finished.
        return gap == null || (!recovering && gap.contains(FeedReport.notRegistered(consumer)))
            ? null
            : "Some changes were not delivered. " + gap;
      }
      if (waited.compareTo(DRAIN_TIMEOUT) > 0) {
        return status.complete()
            ? "The destination ended with %s of undelivered changes."
                .formatted(Figures.size(status.backlogBytes()))
            : "Some changes may not have been delivered, because a partition did not answer or had a gap.";
      }
      Thread.sleep(DRAIN_POLL_INTERVAL);
    }
  }

  private void reportLoss(String loss) {
    LOG.error("Kinesis destination of {}: {}", table.name(), loss);
    parts.metrics().gap();
  }

  private void removeConsumer() throws IOException, InterruptedException {
    stopFollowing();
    parts.feed().remove(table.schema().tableId(), destination.consumer());
  }

  private void stopFollowing() {
    if (follower != null) {
      follower.close();
      follower = null;
    }
  }

  /** Returns false if the destination is no longer {@code before}. */
  private boolean store(KinesisDestination before, KinesisDestination after) {
    return parts
        .properties()
        .update(image ->
            before.equals(KinesisDestination.of(image, table))
                ? new PropertyStore.Edit<>(List.of(after.replacing(before, table)), true)
                : new PropertyStore.Edit<>(List.of(), false));
  }

  private void awaitChange(KinesisDestination current) throws InterruptedException {
    try {
      parts
          .map()
          .await(image -> !current.equals(KinesisDestination.of(image, table)), STEP_INTERVAL);
    } catch (TimeoutException e) {
      // The next step checks the owner and the backlog.
    }
  }
}
