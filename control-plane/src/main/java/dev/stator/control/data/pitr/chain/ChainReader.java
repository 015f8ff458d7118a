package dev.stator.control.data.pitr.chain;

import dev.stator.archive.cut.Base;
import dev.stator.archive.cut.ChangeListBuilder;
import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.pitr.chain.LinkCursor.LinkFiles;
import dev.stator.control.data.pitr.chain.ManifestChain.Tip;
import dev.stator.model.error.ErrorCode;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files that restore an instant. It reads only the segments and manifests from one base
 * to that instant.
 */
public final class ChainReader {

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
   * @param workPrefix where a long list of change files is stored. The caller deletes it when the
   *     job ends.
   * @return null if no span has both instants
   * @throws DataJobException if an earlier release archived the instant with a clock that was ahead
   * @throws ObjectStoreException names a manifest that is missing or corrupt
   */
  public @Nullable Snapshot snapshot(Tip tip, long fromMillis, long toMillis, String workPrefix)
      throws IOException, InterruptedException {
    for (var span : tip.state().spans().reversed()) {
      var window = span.window(tip.head().closedMillis());
      if (window != null && window.contains(fromMillis) && window.contains(toMillis)) {
        var key = keys.openAuthenticated(span.key());
        long sequence = span.basesFrom(fromMillis).getFirst().sequence();
        var base = ManifestFiles.read(store, layout.base(sequence), Base.class, key);
        var links = new LinkCursor(store, layout, key, sequence, tip.head(), toMillis);
        var files = new ChangeListBuilder(store, key, workPrefix, ChangeListBuilder.BUFFER_BYTES);
        // The releases that wrote these took a new base after 50,000 files.
        var unchecked = new ArrayList<LinkFiles>();
        while (links.hasNext()) {
          var link = links.next();
          if (link.unchecked()) {
            unchecked.add(link);
          } else {
            files.addAll(link.files());
          }
        }
        var reached = links.reached();
        long cut = Math.max(Cuts.versionAt(toMillis), base.latestAsOf());
        var mark = reached.mark();
        cut = mark == null ? cut : Math.max(cut, mark.versionAt(toMillis));
        long fromCut = fromMillis == toMillis ? cut : Cuts.versionAt(fromMillis);
        files.addAll(withVersionLimits(tip, unchecked, reached, toMillis, fromCut));
        return files.finish(tip.state().table(), span.key(), base, cut);
      }
    }
    return null;
  }

  /**
   * Returns the files of links whose writer did not check the clocks, with a limit for their
   * versions.
   *
   * @param cut changes up to it are restored, so their true times do not matter
   */
  private List<FileRef> withVersionLimits(
      Tip tip, List<LinkFiles> links, ChainHead reached, long millis, long cut) throws IOException {
    if (links.isEmpty()) {
      return List.of();
    }
    var unchecked = links.stream().map(LinkFiles::last).collect(Collectors.toSet());
    var times = WriteTimes.read(store, layout, tip, clock, unchecked, reached.sequence());
    if (WriteTimes.isUnchecked(reached.sequence(), reached)
        && reached.closedMillis() >= millis
        && times.isAhead(reached.closedMillis())) {
      throw archivedAhead(millis, reached, times);
    }
    var files = new ArrayList<FileRef>();
    for (var link : links) {
      long versionMax = Math.max(cut, times.versionMax(link.last()));
      link.files().forEach(file -> files.add(file.withVersionMax(versionMax)));
    }
    return List.copyOf(files);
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
}
