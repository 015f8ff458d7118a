package dev.stator.control.data.pitr.chain;

import dev.stator.archive.cut.Base;
import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.pitr.chain.ManifestChain.Tip;
import dev.stator.model.error.ErrorCode;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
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
  private final StoreClock clock;

  public ChainReader(ObjectStore store, ArchiveLayout layout, ArchiveKeys keys, StoreClock clock) {
    this.clock = clock;
    this.store = store;
    this.layout = layout;
    this.keys = keys;
  }

  /**
   * Returns a snapshot at {@code toMillis} whose base was read before {@code fromMillis}.
   *
   * @return null if no span has both instants
   * @throws DataJobException if an earlier release archived the instant with a clock that was ahead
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
        var changes = changes(sequence, tip.head(), toMillis, key, new ArrayList<>());
        long cut = Math.max(Cuts.versionAt(toMillis), base.latestAsOf());
        var mark = changes.reached().mark();
        cut = mark == null ? cut : Math.max(cut, mark.versionAt(toMillis));
        long fromCut = fromMillis == toMillis ? cut : Cuts.versionAt(fromMillis);
        var files = checkedFiles(tip, changes, toMillis, fromCut);
        return new Snapshot(tip.state().table(), span.key(), base, files, cut);
      }
    }
    return null;
  }

  /** Reads the manifests that the restores of a period read. Damage is part of the result. */
  public BasePeriod.Contents contents(BasePeriod period, ChainHead head)
      throws IOException, InterruptedException {
    var key = keys.open(period.key());
    var intactBase = new Base(List.of());
    var links = new ArrayList<LinkFiles>();
    String problem = null;
    try {
      var base = ManifestFiles.read(store, layout.base(period.base()), Base.class, key);
      base.requireComplete();
      intactBase = base;
      var _ = changes(period.base(), head, period.window().toMillis(), key, links);
    } catch (MissingObjectException | CorruptObjectException e) {
      problem = e.getMessage();
    }
    var changeFiles = new ArrayList<FileRef>();
    var fromMillis = new HashMap<String, Long>();
    long millis = period.window().fromMillis();
    for (var link : links) {
      for (var file : link.files()) {
        changeFiles.add(file);
        fromMillis.putIfAbsent(file.name(), millis);
      }
      millis = Math.max(millis, link.closedMillis() + 1);
    }
    return new BasePeriod.Contents(
        intactBase, changeFiles, fromMillis, problem, Math.min(millis, period.window().toMillis()));
  }

  /**
   * Returns all files. Those whose writer did not check the clocks get a limit for their versions.
   *
   * @param cut changes up to it are restored, so their true times do not matter
   */
  private List<FileRef> checkedFiles(Tip tip, Changes changes, long millis, long cut)
      throws IOException {
    var unchecked =
        changes.links().stream()
            .filter(LinkFiles::unchecked)
            .map(LinkFiles::last)
            .collect(Collectors.toSet());
    if (unchecked.isEmpty()) {
      return changes.links().stream().flatMap(link -> link.files().stream()).toList();
    }
    var reached = changes.reached();
    var times = WriteTimes.read(store, layout, tip, clock, unchecked, reached.sequence());
    if (WriteTimes.isUnchecked(reached.sequence(), reached)
        && reached.closedMillis() >= millis
        && times.isAhead(reached.closedMillis())) {
      throw archivedAhead(millis, reached, times);
    }
    var files = new ArrayList<FileRef>();
    for (var link : changes.links()) {
      long versionMax = link.unchecked() ? Math.max(cut, times.versionMax(link.last())) : 0;
      link.files().forEach(file -> files.add(file.withVersionMax(versionMax)));
    }
    return files;
  }

  private DataJobException archivedAhead(long millis, ChainHead reached, WriteTimes times)
      throws IOException {
    var previous =
        ManifestFiles.find(store, layout.manifest(reached.sequence() - 1), Manifest.class);
    long closedMillis = previous == null ? 0 : previous.head().closedMillis();
    return new DataJobException(
        ErrorCode.POINT_IN_TIME_RECOVERY_UNAVAILABLE.wireName(),
        "The table's continuous backups do not cover %s, because an earlier release archived it while a clock was ahead. Choose a time %s, or after the upgrade."
            .formatted(
                Instant.ofEpochMilli(millis),
                closedMillis == 0 || times.isAhead(closedMillis)
                    ? "before the clock was wrong"
                    : "up to " + Instant.ofEpochMilli(closedMillis)));
  }

  /** A manifest, or a segment that stands for several. */
  private record Link(String name, String previousId, ChainHead last, String files) {}

  /**
   * The change files of a link.
   *
   * @param last the number of its last manifest
   * @param unchecked see {@link WriteTimes#isUnchecked}
   */
  private record LinkFiles(long last, long closedMillis, boolean unchecked, List<FileRef> files) {}

  /**
   * The change files up to an instant.
   *
   * @param reached has the mark that applies to the instant
   */
  private record Changes(List<LinkFiles> links, ChainHead reached) {}

  /**
   * Reads until a closed time reaches the instant, or to the head.
   *
   * @param links receives the links, so that it has the intact ones after a failure
   */
  private Changes changes(
      long first, ChainHead head, long millis, FileKey key, List<LinkFiles> links)
      throws IOException, InterruptedException {
    var segments = Segment.list(store, layout, first);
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
      links.add(
          new LinkFiles(
              link.last().sequence(),
              link.last().closedMillis(),
              WriteTimes.isUnchecked(next, link.last()),
              Manifest.FileList.unseal(link.name(), link.files(), key)));
      // A segment can be newer than the head that the caller has read.
      if (link.last().closedMillis() >= millis || link.last().sequence() > head.sequence()) {
        return new Changes(links, firstReaching(millis, next, link.last()));
      }
      previous = link;
    }
    if (previous == null || !head.id().equals(previous.last().id())) {
      if (previous != null) {
        links.removeLast();
      }
      throw new CorruptObjectException(
          store.describe(layout.manifest(head.sequence())),
          "it is not the manifest that was written");
    }
    return new Changes(links, previous.last());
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
    Parallel.run(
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
