package dev.stator.control.data.pitr.chain;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Streams the change files from a base to an instant, by manifest or segment. Not thread-safe. */
final class LinkCursor {
  private static final int PARALLEL_READS = 16;
  private static final int BATCH_MIN = 4;
  private static final int BATCH_MAX = 256;

  /** Fewer links are read ahead if they would have more files. */
  private static final int AHEAD_FILES_MAX = 20_000;

  private final ObjectStore store;
  private final ArchiveLayout layout;
  private final FileKey key;
  private final ChainHead head;
  private final long targetMillis;
  private final NavigableSet<Long> segments;
  private Map<Long, Link> ahead = new HashMap<>();
  private int batch = 1;
  private long linkFilesMax = 1;
  private long next;
  private @Nullable ChainHead previous;

  /** The first manifest of the link that has reached the instant, or 0. */
  private long reachedFrom;

  /** A manifest, or a segment that stands for several. */
  private record Link(String name, String previousId, ChainHead last, String files) {}

  /**
   * The change files of a link.
   *
   * @param last the number of its last manifest
   * @param unchecked see {@link WriteTimes#isUnchecked}
   */
  record LinkFiles(long last, long closedMillis, boolean unchecked, List<FileRef> files) {}

  LinkCursor(
      ObjectStore store,
      ArchiveLayout layout,
      FileKey key,
      long first,
      ChainHead head,
      long targetMillis)
      throws IOException {
    this.store = store;
    this.layout = layout;
    this.key = key;
    this.head = head;
    this.targetMillis = targetMillis;
    this.segments = Segment.list(store, layout, first);
    this.next = first;
  }

  /** Returns false once a closed time has reached the instant, or after the head. */
  boolean hasNext() {
    return previous == null || (reachedFrom == 0 && next <= head.sequence());
  }

  LinkFiles next() throws IOException, InterruptedException {
    if (next > head.sequence()) {
      throw wrongHead();
    }
    if (!ahead.containsKey(next)) {
      batch =
          Math.clamp(
              AHEAD_FILES_MAX / linkFilesMax, 1, Math.clamp(2L * batch, BATCH_MIN, BATCH_MAX));
      ahead = readAhead(expected());
    }
    var prefetched = ahead.remove(next);
    var link = prefetched != null ? prefetched : read(next);
    var last = link.last();
    if (previous != null && !link.previousId().equals(previous.id())) {
      throw new CorruptObjectException(
          store.describe(link.name()), "it does not follow the manifest before it");
    }
    var files = Manifest.FileList.unseal(link.name(), link.files(), key);
    // A segment can be newer than the head that the caller has read.
    if (last.closedMillis() >= targetMillis || last.sequence() > head.sequence()) {
      reachedFrom = next;
    } else if (last.sequence() == head.sequence() && !head.id().equals(last.id())) {
      throw wrongHead();
    }
    // Reading a segment also reads its last manifest.
    long filesPerManifest =
        (last.logFiles() - (previous == null ? 0 : previous.logFiles()))
            / (last.sequence() - next + 1);
    linkFilesMax = Math.max(linkFilesMax, Math.max(files.size(), filesPerManifest));
    boolean unchecked = WriteTimes.isUnchecked(next, last);
    previous = last;
    next = last.sequence() + 1;
    return new LinkFiles(last.sequence(), last.closedMillis(), unchecked, files);
  }

  /** Returns the head whose mark applies to the instant. Call it after the last link. */
  ChainHead reached() throws IOException {
    var last = Objects.requireNonNull(previous);
    return reachedFrom == 0 ? last : firstReaching(targetMillis, reachedFrom, last);
  }

  private CorruptObjectException wrongHead() {
    return new CorruptObjectException(
        store.describe(layout.manifest(head.sequence())),
        "it is not the manifest that was written");
  }

  /**
   * Returns the first manifest of a link whose closed time reaches an instant. It may return a
   * later one if both are checked and have no mark.
   */
  private ChainHead firstReaching(long millis, long first, ChainHead last) throws IOException {
    var found = last;
    long low = first;
    while ((found.mark() != null || WriteTimes.isUnchecked(first, found))
        && low < found.sequence()) {
      long middle = (low + found.sequence()) / 2;
      var head = ManifestFiles.read(store, layout.manifest(middle), Manifest.class).head();
      if (head.closedMillis() >= millis) {
        found = head;
      } else {
        low = middle + 1;
      }
    }
    return found;
  }

  /** Returns the numbers of the links that probably come next: either segments or manifests. */
  private List<Long> expected() {
    return segments.contains(next)
        ? segments.tailSet(next).stream().limit(batch).toList()
        : LongStream.rangeClosed(next, head.sequence())
            .limit(batch)
            .takeWhile(each -> !segments.contains(each))
            .boxed()
            .toList();
  }

  private Link read(long sequence) throws IOException {
    if (segments.contains(sequence)) {
      var segment = Segment.read(store, layout, sequence);
      if (segment.matchesChain(store, layout)) {
        return new Link(
            layout.segment(sequence), segment.previousId(), segment.last(), segment.files());
      }
    }
    String name = layout.manifest(sequence);
    var manifest = ManifestFiles.read(store, name, Manifest.class);
    return new Link(name, manifest.previousId(), manifest.head(), manifest.files());
  }

  private Map<Long, Link> readAhead(List<Long> sequences) throws IOException, InterruptedException {
    var links = new ConcurrentHashMap<Long, Link>();
    Parallel.run(
        sequences.size(),
        PARALLEL_READS,
        i -> {
          try {
            links.put(sequences.get(i), read(sequences.get(i)));
          } catch (MissingObjectException | CorruptObjectException e) {
            // A damaged link matters only if the instant needs it. It is then read again.
          }
        });
    return links;
  }
}
