package dev.stator.control.data.replacement;

import dev.stator.archive.store.ObjectStores;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.ReconcileLoop;
import dev.stator.control.data.clusterbackup.ClusterObjects;
import dev.stator.control.data.clusterbackup.HeartbeatWriter;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.rpc.control.RefusedException;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops this cluster's writes, triggers, backups and retention while the object store has its
 * {@link ReplacementMarker}. Thread-safe.
 *
 * <p>A cluster that returns does not know yet whether it was replaced. Every change of the archive
 * therefore needs a recent reading of the marker, and triggers wait for the member's first reading.
 * Followers read it too, so that a failover during an outage of the store does not stop the
 * triggers.
 *
 * <p>The leader copies the result to the {@link ReplacedProperty}, which makes routers refuse
 * writes and fail their readiness, and outlasts restarts and outages.
 */
public final class ReplacementFence {
  private static final Logger LOG = LoggerFactory.getLogger(ReplacementFence.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration SHORT_INTERVAL = Duration.ofSeconds(1);
  static final Duration READING_LIFETIME = INTERVAL.multipliedBy(2);

  /** Triggers do not need the store, so an outage delays them only this long after a start. */
  static final Duration FIRST_READING_TIMEOUT = Duration.ofMinutes(5);

  private final ObjectStores stores;
  private final Supplier<ClusterImage> map;
  private final ReconcileLoop.Confirmation leadership;
  private final LongSupplier nanoTime;
  private final long startedNanos;
  private volatile @Nullable Reading latest;

  /** Keeps a round from publishing a reading that it took before {@link #reinstate}. */
  private final ReentrantLock publishing = new ReentrantLock();

  /** Whether this member has led the cluster while it had nothing to be restored from. */
  private volatile boolean ledWithoutBackups;

  private record Reading(boolean replaced, long nanos) {}

  private ReplacementFence(
      ObjectStores stores,
      Supplier<ClusterImage> map,
      ReconcileLoop.Confirmation leadership,
      LongSupplier nanoTime) {
    this.stores = stores;
    this.map = map;
    this.leadership = leadership;
    this.nanoTime = nanoTime;
    this.startedNanos = nanoTime.getAsLong();
  }

  /** Creates a fence, and applies it to the archive of {@code stores}. */
  public static ReplacementFence install(
      ObjectStores stores,
      Supplier<ClusterImage> map,
      ReconcileLoop.Confirmation leadership,
      LongSupplier nanoTime) {
    var fence = new ReplacementFence(stores, map, leadership, nanoTime);
    stores.wrapArchive(archive -> new FencedStore(archive, fence));
    return fence;
  }

  public boolean isReplaced() {
    var reading = latest;
    return (reading != null && reading.replaced()) || ReplacedProperty.isSet(map.get());
  }

  /** Does not block. Only the leader may call it, because it needs the current map. */
  public boolean allowsTriggers() {
    if (awaitsFirstReading() && !HeartbeatWriter.isNeeded(map.get())) {
      ledWithoutBackups = true;
    }
    return !awaitsFirstReading() && !isReplaced();
  }

  private boolean awaitsFirstReading() {
    return latest == null
        && !ledWithoutBackups
        && stores.isConfigured()
        && nanoTime.getAsLong() - startedNanos < FIRST_READING_TIMEOUT.toNanos();
  }

  void requireNotReplaced() throws IOException {
    var reading = latest;
    if (reading == null || nanoTime.getAsLong() - reading.nanos() >= READING_LIFETIME.toNanos()) {
      var _ = read();
    }
    if (isReplaced()) {
      throw new IOException("A restore has replaced this cluster. See 'stator cluster status'.");
    }
  }

  /** Reads the marker if there can be one, and returns the delay until the next round. */
  public Duration runRound() throws InterruptedException {
    if (stores.isConfigured() && (isReplaced() || HeartbeatWriter.isNeeded(map.get()))) {
      publishing.lockInterruptibly();
      try {
        publish(read());
      } catch (IOException | ReconcileContext.DeposedException e) {
        LOG.debug("The check for a replacement will be retried: {}", e.getMessage());
      } finally {
        publishing.unlock();
      }
    }
    return awaitsFirstReading() || isReplaced() ? SHORT_INTERVAL : INTERVAL;
  }

  /** Runs a round now. If that fails or times out, returns the last known state. */
  public boolean check(Duration timeout) throws InterruptedException, ExecutionException {
    var round = new FutureTask<>(this::runRound);
    Thread.ofVirtual().name("replacement-check").start(round);
    try {
      round.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      LOG.debug("The check for a replacement has timed out");
    } finally {
      round.cancel(true);
    }
    return isReplaced();
  }

  /**
   * @throws RefusedException if the replacement's heartbeat changes within the timeout, or the
   *     store fails
   */
  public void requireReplacementStopped(Duration timeout) throws InterruptedException {
    if (!stores.isConfigured()) {
      return;
    }
    try {
      var marker = ReplacementMarker.find(stores.archive(), map.get().clusterId());
      if (marker == null) {
        return;
      }
      var objects = new ClusterObjects(stores.archive());
      var first = objects.heartbeats(marker.replacedBy());
      var poll = Poll.of(timeout, Duration.ofMillis(500));
      while (!first.isEmpty() && poll.pause()) {
        if (!first.equals(objects.heartbeats(marker.replacedBy()))) {
          throw new RefusedException(
              "The replacement, cluster %s, is still running. Stop it first, or use --force to have two clusters that accept writes and run triggers."
                  .formatted(marker.replacedBy()));
        }
      }
    } catch (IOException e) {
      throw storeFailure(e);
    }
  }

  /**
   * Deletes the marker and the property. Only the leader may call it. Can be repeated.
   *
   * @throws RefusedException if the store fails
   */
  public void reinstate() throws InterruptedException {
    publishing.lockInterruptibly();
    try {
      // Reading first detects a directory that is not mounted.
      if (stores.isConfigured() && read()) {
        var fenced = (FencedStore) stores.archive();
        fenced.store().delete(ReplacementMarker.name(map.get().clusterId()));
      }
      publish(stores.isConfigured() && read());
    } catch (IOException e) {
      throw storeFailure(e);
    } finally {
      publishing.unlock();
    }
    if (isReplaced()) {
      throw new ReconcileContext.DeposedException("the cluster is still marked as replaced");
    }
  }

  private static RefusedException storeFailure(IOException cause) {
    return new RefusedException(
        "The cluster cannot be reinstated without its object store. Repair the store, or restart the control plane with another one, and try again. "
            + TaskFailures.describe(cause));
  }

  private boolean read() throws IOException {
    var image = map.get();
    // Otherwise, a directory that is not mounted yet would look like one without a marker.
    if (ObjectStoreProperty.initialized(stores.config().location())
        .equals(image.properties().get(ObjectStoreProperty.KEY))) {
      stores.markInitializedDirectory();
    }
    long nanos = nanoTime.getAsLong();
    return record(
        new Reading(ReplacementMarker.exists(stores.archive(), image.clusterId()), nanos));
  }

  /** Keeps the reading that began last, and returns its result. */
  private synchronized boolean record(Reading reading) {
    var previous = latest;
    if (previous != null && previous.nanos() - reading.nanos() > 0) {
      return previous.replaced();
    }
    latest = reading;
    boolean wasReplaced = previous != null && previous.replaced();
    if (reading.replaced() && !wasReplaced) {
      LOG.error(
          "A restore has replaced this cluster. Writes, triggers, backups and retention stop.");
    } else if (wasReplaced && !reading.replaced()) {
      LOG.info("This cluster is no longer marked as replaced");
    }
    return reading.replaced();
  }

  private void publish(boolean replaced) throws InterruptedException {
    var image = map.get();
    if (image.clusterVersion() < ReplacedProperty.SINCE_VERSION
        || replaced == ReplacedProperty.isSet(image)) {
      return;
    }
    var leader = leadership.confirm();
    if (leader != null) {
      var change =
          replaced
              ? PropertyChange.put(ReplacedProperty.KEY, ReplacedProperty.VALUE)
              : PropertyChange.remove(ReplacedProperty.KEY);
      leader.propose(new MetadataCommand.ChangeProperties(List.of(change)));
    }
  }

  /**
   * Only the leader may call it. A replacement uses a server check, because only those fail the
   * status.
   */
  public List<Finding> findings() {
    if (!allowsTriggers()
        && !isReplaced()
        && nanoTime.getAsLong() - startedNanos >= READING_LIFETIME.toNanos()) {
      return List.of(
          Finding.Check.OBJECT_STORE.warning(
              List.of(),
              "Triggers wait, because the leader cannot check whether this cluster was replaced.",
              "Check the object store. Without it, triggers resume 5 minutes after the leader's start."));
    }
    return isReplaced()
        ? List.of(
            Finding.Check.MEMBERS.failure(
                List.of(),
                "A restore has replaced this cluster, so it refuses writes, and its triggers, backups and retention have stopped.",
                "Send applications to the replacement. To use this cluster again instead, stop the replacement and run 'stator cluster reinstate'."))
        : List.of();
  }
}
