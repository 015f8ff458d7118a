package dev.stator.control.data.pitr;

import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.control.data.pitr.chain.ChainPruner;
import dev.stator.control.data.pitr.chain.ManifestChain.Tip;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.proto.pitr.PitrProperties;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Runs the retention passes of one active archive, each on its own thread, so that an archive with
 * a backlog delays no other. A pass is due every hour, and when the archive's state has changed.
 * The collector's thread calls the methods.
 */
final class RetentionWorker {
  private static final long INTERVAL_MILLIS = Duration.ofHours(1).toMillis();

  private final PitrCluster cluster;
  private final ArchiveLoop loop;
  private final Semaphore slots;
  private final CleanupLag lag;
  private final FailureLog failures;
  private final ChainPruner pruner;
  private volatile BackgroundWork running = BackgroundWork.NONE;
  private volatile @Nullable Pass last;

  private record Pass(long stateSequence, long millis) {}

  /**
   * @param slots limits the passes of all archives
   */
  RetentionWorker(
      PitrCluster cluster,
      ArchiveLoop loop,
      ArchiveLayout layout,
      Semaphore slots,
      CleanupLag lag,
      FailureLog failures) {
    this.cluster = cluster;
    this.loop = loop;
    this.slots = slots;
    this.lag = lag;
    this.failures = failures;
    this.pruner = new ChainPruner(layout);
  }

  /** Starts a pass if one is due and none is running. */
  void step(PitrArchive archive) {
    if (running.isRunning()) {
      return;
    }
    if (dueTip(archive, cluster.time().earliestMillis()) == null) {
      lag.end(archive.id());
      return;
    }
    lag.begin(archive.id(), archive.table().name());
    running =
        cluster.start(() -> {
          slots.acquire();
          try {
            prune(archive);
            lag.end(archive.id());
          } catch (IOException | RuntimeException e) {
            failures.add("Cannot collect old data of table " + archive.table().name(), e);
          } finally {
            slots.release();
          }
        });
  }

  /** Interrupts a pass, and returns whether it has ended. */
  boolean stop() {
    running.interrupt();
    return !running.isRunning();
  }

  /** Checks again that the pass is allowed, because it may have waited for its slot. */
  private void prune(PitrArchive archive) throws IOException {
    long now = cluster.time().earliestMillis();
    var tip = dueTip(archive, now);
    if (tip != null) {
      pruner.prune(cluster.store(), tip, now);
      last = new Pass(tip.head().stateSequence(), now);
    }
  }

  /** Returns null if no pass is due, or the archive must stay as it is. */
  private @Nullable Tip dueTip(PitrArchive archive, long now) {
    var tip = loop.published(archive.id());
    var previous = last;
    boolean skip =
        tip == null
            || (previous != null
                && previous.stateSequence() == tip.head().stateSequence()
                && Math.abs(now - previous.millis()) < INTERVAL_MILLIS)
            || hasLostState(archive, now)
            || ArchiveRecords.inUse(cluster.image(), now).test(archive);
    return skip ? null : tip;
  }

  /** Whether the state may omit intact objects. They are kept for the recovery period. */
  private boolean hasLostState(PitrArchive archive, long now) {
    // The tip can be newer than the caller's record.
    var current = PitrProperties.find(cluster.image(), archive.tableKey(), archive.id());
    return current == null
        || current.integrity().damage().stream()
            .anyMatch(
                damage -> damage.isLost() && now - damage.foundMillis() < archive.recoveryMillis());
  }
}
