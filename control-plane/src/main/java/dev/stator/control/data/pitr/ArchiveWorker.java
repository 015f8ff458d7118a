package dev.stator.control.data.pitr;

import dev.stator.control.data.capture.Round;
import dev.stator.control.data.pitr.chain.HeadIndex;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.pitr.PitrArchive;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the rounds of one archive, one at a time and each on its own thread, so that a table with a
 * backlog or an unavailable partition delays no other. Called by the loop's thread.
 */
final class ArchiveWorker {
  /**
   * An incomplete round, for example during a split or an election, is repeated early this often.
   */
  private static final int EARLY_RETRIES_MAX = 3;

  private final PitrCluster cluster;
  private final HeadIndex heads;
  private final Semaphore slots;
  private final FailureLog failures;
  private BackgroundWork running = BackgroundWork.NONE;
  private volatile @Nullable ArchiveWriter writer;

  /** The last round whose files are in the chain, until it is acknowledged. */
  private volatile @Nullable Round recorded;

  /** Whether the head index and the map have that round. */
  private boolean confirmed = true;

  private volatile int incompleteRounds;

  private volatile boolean drained;
  private volatile long dueMillis;

  /**
   * @param slots limits the rounds of all archives
   */
  ArchiveWorker(PitrCluster cluster, HeadIndex heads, Semaphore slots, FailureLog failures) {
    this.cluster = cluster;
    this.heads = heads;
    this.slots = slots;
    this.failures = failures;
  }

  /** Returns null until the archive has been opened. */
  @Nullable ArchiveWriter writer() {
    return writer;
  }

  BackgroundWork round() {
    return running;
  }

  boolean isCopying() {
    var current = writer;
    return current != null && current.isCopying();
  }

  /** Whether the table is gone, and no later round can add to its archive. */
  boolean isDrained() {
    return drained;
  }

  /** Whether the last round had so many files that the next one should wait. */
  boolean isPaced() {
    return cluster.monotonicMillis() < dueMillis;
  }

  boolean wantsEarlyRetry() {
    return incompleteRounds > 0 && incompleteRounds <= EARLY_RETRIES_MAX;
  }

  /**
   * Starts a round, and returns false if the previous one has not been confirmed yet.
   *
   * @param table null if it is gone
   */
  boolean start(
      @Nullable TableRecord table, PitrArchive archive, boolean inUse, BooleanSupplier mayCopy) {
    if (!confirmed) {
      return false;
    }
    confirmed = false;
    running =
        cluster.start(() -> {
          slots.acquire();
          try {
            run(table, archive, inUse, mayCopy);
          } catch (IOException | RuntimeException e) {
            failures.add("Cannot update the archive of table " + archive.table().name(), e);
          } finally {
            slots.release();
          }
        });
    return true;
  }

  /** Reports that the round has ended and is published, so that the next one may acknowledge it. */
  void confirm() {
    confirmed = true;
  }

  /** Interrupts all work, and returns whether it has ended. */
  boolean stop() {
    running.interrupt();
    boolean ended = !running.isRunning();
    var current = writer;
    return (current == null || current.stop()) && ended;
  }

  private void run(
      @Nullable TableRecord table, PitrArchive archive, boolean inUse, BooleanSupplier mayCopy)
      throws IOException, InterruptedException {
    var previous = recorded;
    if (previous != null) {
      recorded = null;
      cluster.acknowledge(previous);
    }
    int incomplete = incompleteRounds;
    incompleteRounds = 0;
    var current = writer;
    if (current == null || (current.isBroken() && current.stop())) {
      current = ArchiveWriter.open(cluster, archive, heads);
      writer = current;
    }
    if (current.isBroken()) {
      return;
    }
    var feed = archive.feed();
    var capture =
        table != null
            ? current.prepare(table, archive, inUse, mayCopy)
            : feed == null ? null : current.prepareDrain(feed);
    if (capture == null) {
      drained = table == null;
    } else {
      long startedMillis = cluster.monotonicMillis();
      var round = current.capture(capture);
      long intervalMillis = round.intervalMillis(cluster.image());
      // Rounds start at fixed times, so this chooses the nearest one.
      dueMillis =
          intervalMillis > ArchiveLoop.ROUND_INTERVAL_MILLIS
              ? startedMillis + intervalMillis - ArchiveLoop.ROUND_INTERVAL_MILLIS / 2
              : 0;
      recorded = round.lost() ? null : round;
      var failure = round.failure();
      drained = table == null && (round.lost() || failure == null);
      if (failure != null) {
        incompleteRounds = Math.min(incomplete, EARLY_RETRIES_MAX) + 1;
        failures.add("A PITR round of table " + archive.table().name() + " is incomplete", failure);
      }
    }
  }
}
