package dev.stator.control.data.pitr.chain;

import dev.stator.archive.cut.Base;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.model.pitr.Window;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The instants that are restored from one base.
 *
 * @param base the manifest that announced the base
 */
public record BasePeriod(ArchiveKey key, long base, Window window) {
  /**
   * One page of the files that a period needs.
   *
   * @param base empty if it cannot be read, and after the first page
   * @param fromMillis the first instant that needs each change file, by name
   * @param problem names the first manifest that is missing or corrupt, or is null. The files are
   *     those before it.
   * @param problemMillis the first instant that needs that manifest
   */
  public record Contents(
      Base base,
      List<FileRef> changeFiles,
      Map<String, Long> fromMillis,
      @Nullable String problem,
      long problemMillis) {
    /** Whether the period needs an object that an earlier reading of its contents listed. */
    public boolean needs(FileVerifier.Damaged damaged) {
      return damaged.changeFile() == null
          ? base.chunkCount() > 0
          : changeFiles.contains(damaged.changeFile());
    }
  }

  /**
   * Returns the periods of an archive, in the order of their bases.
   *
   * @param endMillis where the open span ends
   */
  public static List<BasePeriod> of(ArchiveState state, long endMillis) {
    var periods = new ArrayList<BasePeriod>();
    long nextMillis = 0;
    for (var span : state.spans().reversed()) {
      long end = span.open() ? endMillis : span.closedMillis();
      for (var base : span.bases().reversed()) {
        // A later span has the instants that both contain.
        var window =
            new Window(base.fromMillis(), nextMillis == 0 ? end : Math.min(end, nextMillis - 1));
        if (!window.isEmpty()) {
          periods.add(new BasePeriod(span.key(), base.sequence(), window));
          nextMillis = base.fromMillis();
        }
      }
    }
    return periods.reversed();
  }

  public boolean isAfter(BasePeriod other) {
    return base > other.base
        || (base == other.base && window.fromMillis() > other.window.fromMillis());
  }
}
