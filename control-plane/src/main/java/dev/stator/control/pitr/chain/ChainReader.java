package dev.stator.control.pitr.chain;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.snapshot.Base;
import dev.stator.archive.snapshot.Snapshot;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.control.datajob.Workers;
import dev.stator.control.pitr.chain.ManifestChain.Tip;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files that restore an instant. It reads only the segments and manifests from one base
 * to that instant.
 */
public final class ChainReader {
  private static final int PARALLEL_READS = 16;
  private static final int BATCH_MAX = 256;

  private final ObjectStore store;
  private final ArchiveLayout layout;
  private final ArchiveKeys keys;

  public ChainReader(ObjectStore store, ArchiveLayout layout, ArchiveKeys keys) {
    this.store = store;
    this.layout = layout;
    this.keys = keys;
  }

  /**
   * Returns a snapshot at {@code toMillis} whose base was read before {@code fromMillis}.
   *
   * @return null if no span has both instants
   * @throws ObjectStoreException names a manifest that is missing or corrupt
   */
  public @Nullable Snapshot snapshot(Tip tip, long fromMillis, long toMillis)
      throws IOException, InterruptedException {
    for (var span : tip.state().spans().reversed()) {
      var window = span.window(tip.head().closedMillis());
      if (window != null && window.contains(fromMillis) && window.contains(toMillis)) {
        var key = keys.open(span.key());
        long sequence = span.basesFrom(fromMillis).getFirst().sequence();
        var base = ManifestFiles.read(store, layout.base(sequence), Base.class, key);
        var changes = changes(sequence, tip.head(), toMillis, key);
        long cut = Math.max(Cuts.versionAt(toMillis), base.latestAsOf());
        var mark = changes.mark();
        return new Snapshot(
            tip.state().table(),
            span.key(),
            base,
            changes.files(),
            mark == null ? cut : Math.max(cut, mark.versionAt(toMillis)));
      }
    }
    return null;
  }

  /** A manifest, or a segment that stands for several. */
  private record Link(String name, String previousId, ChainHead last, String files) {}

  /** The change files up to an instant, and the mark that applies to that instant. */
  private record Changes(List<FileRef> files, @Nullable TimeMark mark) {}

  /** Reads until a closed time reaches the instant, or to the head. */
  private Changes changes(long first, ChainHead head, long millis, FileKey key)
      throws IOException, InterruptedException {
    var segments = Segment.list(store, layout, first);
    var files = new ArrayList<FileRef>();
    Map<Long, Link> ahead = Map.of();
    int batch = PARALLEL_READS;
    Link previous = null;
    for (long next = first; next <= head.sequence(); next = previous.last().sequence() + 1) {
      if (!ahead.containsKey(next)) {
        ahead = readAhead(expected(next, batch, head, segments), segments);
        batch = Math.min(2 * batch, BATCH_MAX);
      }
      var link = ahead.containsKey(next) ? ahead.get(next) : read(next, segments);
      if (previous != null && !link.previousId().equals(previous.last().id())) {
        throw new CorruptObjectException(
            store.describe(link.name()), "it does not follow the manifest before it");
      }
      files.addAll(Manifest.FileList.unseal(link.name(), link.files(), key));
      // A segment can be newer than the head that the caller has read.
      if (link.last().closedMillis() >= millis || link.last().sequence() > head.sequence()) {
        return new Changes(files, markAt(millis, next, link.last()));
      }
      previous = link;
    }
    if (previous == null || !head.id().equals(previous.last().id())) {
      throw new CorruptObjectException(
          store.describe(layout.manifest(head.sequence())),
          "it is not the manifest that was written");
    }
    return new Changes(files, previous.last().mark());
  }

  /** Returns the mark of the first manifest of a link whose closed time reaches an instant. */
  private @Nullable TimeMark markAt(long millis, long first, ChainHead last) throws IOException {
    var found = last;
    long low = first;
    while (found.mark() != null && low < found.sequence()) {
      long middle = (low + found.sequence()) / 2;
      var head = ManifestFiles.read(store, layout.manifest(middle), Manifest.class).head();
      if (head.closedMillis() >= millis) {
        found = head;
      } else {
        low = middle + 1;
      }
    }
    return found.mark();
  }

  /** Returns the numbers of the links that probably come next: either segments or manifests. */
  private static List<Long> expected(
      long next, int count, ChainHead head, NavigableSet<Long> segments) {
    return segments.contains(next)
        ? segments.tailSet(next).stream().limit(count).toList()
        : LongStream.rangeClosed(next, head.sequence())
            .limit(count)
            .takeWhile(each -> !segments.contains(each))
            .boxed()
            .toList();
  }

  private Link read(long sequence, Set<Long> segments) throws IOException {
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

  private Map<Long, Link> readAhead(List<Long> sequences, Set<Long> segments)
      throws IOException, InterruptedException {
    var links = new ConcurrentHashMap<Long, Link>();
    Workers.run(
        sequences.size(),
        PARALLEL_READS,
        i -> {
          try {
            links.put(sequences.get(i), read(sequences.get(i), segments));
          } catch (MissingObjectException | CorruptObjectException e) {
            // A damaged link matters only if the instant needs it. It is then read again.
          }
        });
    return links;
  }
}
