package dev.stator.control.data.pitr.chain;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.ObjectStore;
import dev.stator.control.data.pitr.chain.ManifestChain.Tip;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the objects of one archive that its state no longer needs. Not thread-safe.
 *
 * <p>It remembers how far earlier passes got, so that a pass makes requests only for what has
 * expired or been merged since. That memory only skips work, and never makes an object deletable.
 */
public final class ChainPruner {
  /**
   * A restore that was planned before a merge, also in another cluster, can read the old files this
   * long.
   */
  private static final long MERGED_GRACE_MILLIS = Duration.ofHours(1).toMillis();

  /** A failed round or copy can still upload a file after the others of its time were deleted. */
  private static final long LATE_FILES_INTERVAL_MILLIS = Duration.ofDays(1).toMillis();

  private final ArchiveLayout layout;

  /** The objects before this manifest have been deleted. */
  private long expiredBefore;

  /** The bases that this manifest's state omits have been deleted. */
  private long prunedState;

  private long lateFilesCheckedMillis;

  /** The files that the segments before this manifest replace have been deleted. 0 if unknown. */
  private long mergedBefore;

  public ChainPruner(ArchiveLayout layout) {
    this.layout = layout;
  }

  /**
   * Deletes the manifests and change files before the first base, abandoned bases, and files that
   * have been merged. The files of failed rounds go with the others of their time. It is safe while
   * the chain grows.
   *
   * @param tip must be in the stored {@link HeadIndex}, so that no reader starts from an older
   *     state
   */
  public void prune(ObjectStore store, Tip tip, long nowMillis) throws IOException {
    var bases = tip.state().baseSequences();
    long stateSequence = tip.head().stateSequence();
    long first = bases.isEmpty() ? stateSequence : Math.min(bases.first(), stateSequence);
    if (Math.abs(nowMillis - lateFilesCheckedMillis) >= LATE_FILES_INTERVAL_MILLIS) {
      lateFilesCheckedMillis = nowMillis;
      expiredBefore = 0;
      prunedState = 0;
    }
    if (first != expiredBefore) {
      for (String prefix :
          List.of(layout.changes(), layout.merged(), layout.segments(), layout.log())) {
        deleteBefore(store, prefix, "", first);
      }
      expiredBefore = first;
    }
    if (stateSequence != prunedState) {
      for (String directory : store.listDirectories(layout.bases())) {
        long sequence = ArchiveLayout.sequenceOf(directory, "");
        if (sequence > 0 && sequence <= tip.head().sequence() && !bases.contains(sequence)) {
          store.deleteAll(layout.bases() + directory + "/");
        }
      }
      prunedState = stateSequence;
    }
    if (!bases.isEmpty()) {
      deleteMerged(store, bases, tip.head().sequence(), nowMillis - MERGED_GRACE_MILLIS);
    }
  }

  /**
   * Deletes the change files that have been replaced by the segments written before an instant.
   * Those of a segment that is damaged or has a future date can stay until their base expires.
   */
  private void deleteMerged(
      ObjectStore store, NavigableSet<Long> bases, long head, long beforeMillis)
      throws IOException {
    var starts =
        Segment.list(store, layout, Math.max(bases.first(), mergedBefore)).headSet(head, true);
    if (mergedBefore == 0) {
      mergedBefore = findMergedBefore(store, List.copyOf(starts));
    }
    Long start = starts.ceiling(mergedBefore);
    while (start != null) {
      var segment = intactSegment(store, start);
      if (segment == null) {
        start = starts.higher(start);
      } else if (segment.writtenMillis() > beforeMillis) {
        Long nextBase = bases.higher(start);
        start = nextBase == null ? null : starts.ceiling(nextBase);
      } else {
        long end = segment.last().sequence() + 1;
        deleteBefore(store, layout.changes(), layout.changes(start), end);
        mergedBefore = end;
        start = starts.higher(start);
      }
    }
  }

  /** Finds where an earlier leader stopped. Passes go in order, so a binary search suffices. */
  private long findMergedBefore(ObjectStore store, List<Long> starts) throws IOException {
    long found = 1;
    int low = 0;
    int high = starts.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      var segment = intactSegment(store, starts.get(middle));
      if (segment == null || hasChanges(store, starts.get(middle), segment.last().sequence())) {
        high = middle;
      } else {
        found = segment.last().sequence() + 1;
        low = middle + 1;
      }
    }
    return found;
  }

  private boolean hasChanges(ObjectStore store, long first, long last) throws IOException {
    return store.list(layout.changes(), layout.changes(first), 1).stream()
        .anyMatch(object -> ArchiveLayout.sequenceOf(object.name(), layout.changes()) <= last);
  }

  /** Returns null if a reader cannot use the segment. The verification reports its damage. */
  private @Nullable Segment intactSegment(ObjectStore store, long start) throws IOException {
    try {
      var segment = Segment.read(store, layout, start);
      return segment.matchesChain(store, layout) ? segment : null;
    } catch (CorruptObjectException e) {
      return null;
    }
  }

  /**
   * Deletes the whole archive. The locator goes last, so that an interrupted deletion is found
   * again.
   */
  public static void purge(ObjectStore store, ArchiveLayout layout) throws IOException {
    store.deleteAll(layout.root());
    store.delete(layout.locator());
  }

  private static void deleteBefore(ObjectStore store, String prefix, String from, long sequence)
      throws IOException {
    String after = from;
    while (true) {
      var names =
          store.list(prefix, after, ObjectStore.PAGE_SIZE).stream()
              .map(ListedObject::name)
              .takeWhile(name -> ArchiveLayout.sequenceOf(name, prefix) < sequence)
              .toList();
      if (!names.isEmpty()) {
        store.deleteBatch(names);
      }
      if (names.size() < ObjectStore.PAGE_SIZE) {
        return;
      }
      after = names.getLast();
    }
  }
}
