package dev.stator.control.data.pitr.chain;

import dev.stator.archive.cut.Base;
import dev.stator.archive.cut.ChangeListBuilder;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists what the restores of a period read, in pages that fit in memory. The first page has the
 * base. Damage is part of the last page. Not thread-safe.
 */
public final class PeriodCursor {
  private static final long PAGE_BYTES = ChangeListBuilder.BUFFER_BYTES;

  private final ObjectStore store;
  private final ArchiveLayout layout;
  private final FileKey key;
  private final BasePeriod period;
  private final ChainHead head;
  private @Nullable LinkCursor links;
  private @Nullable String problem;

  /** The first instant that needs the next link. */
  private long millis;

  public PeriodCursor(
      ObjectStore store, ArchiveLayout layout, ArchiveKeys keys, BasePeriod period, ChainHead head)
      throws IOException {
    this.store = store;
    this.layout = layout;
    this.key = keys.open(period.key());
    this.period = period;
    this.head = head;
    this.millis = period.window().fromMillis();
  }

  public boolean hasNext() {
    return problem == null && (links == null || links.hasNext());
  }

  public BasePeriod.Contents next() throws IOException, InterruptedException {
    long endMillis = period.window().toMillis();
    var intactBase = new Base(List.of());
    var changeFiles = new ArrayList<FileRef>();
    var fromMillis = new HashMap<String, Long>();
    try {
      if (links == null) {
        var base = ManifestFiles.read(store, layout.base(period.base()), Base.class, key);
        base.requireComplete();
        intactBase = base;
        links = new LinkCursor(store, layout, key, period.base(), head, endMillis);
      }
      long heapBytes = 0;
      while (links.hasNext() && heapBytes < PAGE_BYTES) {
        var link = links.next();
        for (var file : link.files()) {
          changeFiles.add(file);
          fromMillis.putIfAbsent(file.name(), millis);
          heapBytes += file.heapBytes();
        }
        millis = Math.max(millis, link.closedMillis() + 1);
      }
      if (!links.hasNext()) {
        var _ = links.reached(); // reads further manifests that a restore needs
      }
    } catch (MissingObjectException | CorruptObjectException e) {
      problem = String.valueOf(e.getMessage());
    }
    return new BasePeriod.Contents(
        intactBase, changeFiles, fromMillis, problem, Math.min(millis, endMillis));
  }
}
