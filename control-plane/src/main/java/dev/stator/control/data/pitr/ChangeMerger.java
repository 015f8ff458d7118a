package dev.stator.control.data.pitr;

import dev.stator.archive.capture.MergeChanges;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.control.data.pitr.chain.ChainHead;
import dev.stator.control.data.pitr.chain.ManifestChain.Tip;
import dev.stator.control.data.pitr.chain.Segment;
import dev.stator.control.data.pitr.chain.SegmentDraft;
import dev.stator.model.settings.BackupSettings;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the change files of one archive into segments, in the background. Without that, a table
 * that is written in many partitions would soon have more files than a restore can read, and would
 * need a new base. One thread calls the methods.
 */
final class ChangeMerger {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeMerger.class);
  private static final long RETRY_MILLIS = 60_000;

  /** A merge that takes longer is not keeping up, for example because imports occupy the nodes. */
  private static final long OVERDUE_MILLIS = 10 * 60_000;

  private final PitrCluster cluster;
  private final ArchiveLayout layout;
  private volatile BackgroundWork background = BackgroundWork.NONE;
  private volatile Progress progress = Progress.none(0);
  private volatile long retryAtMillis;
  private volatile long startedMillis;

  /**
   * The progress of merging the changes after a base.
   *
   * @param next the first manifest that is in no segment
   * @param replacedFiles the number of files before the merges
   * @param mergedFiles their number after the merges
   */
  private record Progress(long base, long next, long replacedFiles, long mergedFiles) {
    static Progress none(long base) {
      return new Progress(base, base, 0, 0);
    }

    static Progress of(long base, @Nullable Segment latest) {
      return latest == null
          ? none(base)
          : new Progress(
              base, latest.last().sequence() + 1, latest.last().logFiles(), latest.mergedFiles());
    }
  }

  ChangeMerger(PitrCluster cluster, ArchiveLayout layout) {
    this.cluster = cluster;
    this.layout = layout;
  }

  /** Starts a merge if one is due. The open span must have an announced base. */
  void step(Tip tip, ArchiveKey key) {
    if (!background.isRunning()
        && cluster.monotonicMillis() >= retryAtMillis
        && isDue(progress(tip), tip.head())) {
      startedMillis = cluster.monotonicMillis();
      background = cluster.startMerge(() -> run(tip, key));
    }
  }

  /**
   * Returns the number of change files that a restore to the head reads. Files that are waiting for
   * their merge are not counted, unless a merge has failed or is overdue.
   */
  long files(Tip tip) {
    var known = progress(tip);
    boolean overdue =
        background.isRunning() && cluster.monotonicMillis() - startedMillis > OVERDUE_MILLIS;
    boolean merging = retryAtMillis == 0 && !overdue && isDue(known, tip.head());
    return known.mergedFiles() + (merging ? 0 : tip.head().logFiles() - known.replacedFiles());
  }

  /** Interrupts a merge, and returns whether it has ended. */
  boolean stop() {
    background.interrupt();
    return !background.isRunning();
  }

  private Progress progress(Tip tip) {
    var known = progress;
    long base = tip.state().announcedBase();
    return known.base() == base ? known : Progress.none(base);
  }

  private long rounds() {
    return BackupSettings.MERGE_ROUNDS.get(cluster.image());
  }

  private boolean isDue(Progress known, ChainHead head) {
    long files = head.logFiles() - known.replacedFiles();
    return files >= SegmentDraft.FILES_MAX
        || Math.min(files, head.sequence() - known.next() + 1) >= rounds();
  }

  private void run(Tip tip, ArchiveKey key) throws InterruptedException {
    long base = tip.state().announcedBase();
    try {
      var store = cluster.store();
      var known = progress(tip);
      if (known.next() == base) {
        known = Progress.of(base, Segment.latest(store, layout, base)); // from an earlier leader
        progress = known;
      }
      while (isDue(known, tip.head())) {
        var draft =
            SegmentDraft.read(
                store,
                layout,
                cluster.keys().open(key),
                known.next(),
                tip.head().sequence(),
                rounds());
        var merged = cluster.merge(MergeChanges.divide(draft.files(), key, draft.prefix()));
        known =
            Progress.of(
                base, draft.write(merged, known.mergedFiles(), cluster.time().latestMillis()));
        progress = known;
      }
      retryAtMillis = 0;
    } catch (IOException | RuntimeException e) {
      retryAtMillis = cluster.monotonicMillis() + RETRY_MILLIS;
      UnexpectedExceptions.check("pitr-merge", e);
      LOG.warn(
          "Merging the change files of table {} will be retried: {}",
          tip.state().table().name(),
          e.toString());
    }
  }
}
