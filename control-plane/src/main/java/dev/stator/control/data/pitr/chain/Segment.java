package dev.stator.control.data.pitr.chain;

import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the change files of consecutive manifests by fewer files with the same changes.
 *
 * <p>The first segment after a base starts at the manifest that announced the base, and no segment
 * contains a later announcement. The last manifest of a segment always has files, so the replaced
 * files are exactly those under the numbers of its manifests.
 *
 * @param previousId the ID of the manifest before the first
 * @param last the head of the last manifest
 * @param mergedFiles the number of files in this and the earlier segments of its base
 * @param files a sealed {@link Manifest.FileList}
 */
public record Segment(
    String previousId, ChainHead last, long mergedFiles, long writtenMillis, String files) {
  /** A directory store reads all names for each page. */
  private static final int LISTING_SIZE = 20 * ObjectStore.PAGE_SIZE;

  /** Returns the numbers at which segments start, from {@code first} on. */
  static NavigableSet<Long> list(ObjectStore store, ArchiveLayout layout, long first)
      throws IOException {
    var starts = new TreeSet<Long>();
    String after = layout.segment(first - 1);
    List<ListedObject> page;
    do {
      page = store.list(layout.segments(), after, LISTING_SIZE);
      for (var object : page) {
        after = object.name();
        starts.add(ArchiveLayout.sequenceOf(after, layout.segments()));
      }
    } while (page.size() == LISTING_SIZE);
    return starts.tailSet(first, true);
  }

  static Segment read(ObjectStore store, ArchiveLayout layout, long start) throws IOException {
    return ManifestFiles.read(store, layout.segment(start), Segment.class);
  }

  /**
   * Whether the chain has the manifests that this segment replaces. A store that has lost the end
   * of the chain can keep its segments, and new manifests then reuse the numbers.
   */
  boolean matchesChain(ObjectStore store, ArchiveLayout layout) throws IOException {
    var manifest = ManifestFiles.find(store, layout.manifest(last.sequence()), Manifest.class);
    return manifest != null && manifest.head().id().equals(last.id());
  }

  /**
   * Returns the latest segment of a base, or null. The base must be the latest one that was
   * announced.
   */
  public static @Nullable Segment latest(ObjectStore store, ArchiveLayout layout, long base)
      throws IOException {
    for (long start : list(store, layout, base).reversed()) {
      var segment = read(store, layout, start);
      if (segment.matchesChain(store, layout)) {
        return segment;
      }
    }
    return null;
  }
}
