package dev.stator.control.data.clusterrestore;

import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.control.data.pitr.chain.ChainReader;
import dev.stator.control.data.pitr.chain.HeadIndex;
import dev.stator.control.data.pitr.chain.Locator;
import dev.stator.control.data.pitr.chain.ManifestChain;
import dev.stator.control.data.pitr.chain.StoreClock;
import dev.stator.control.data.pitr.chain.StoredDamage;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.pitr.Damage;
import dev.stator.model.pitr.Integrity;
import dev.stator.model.pitr.Window;
import dev.stator.proto.pitr.PitrProperties;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the point-in-time archives of one cluster from the object store alone. Thread-safe. */
final class SourceArchives {
  private final DataServices services;
  private final ObjectStore store;
  private final HeadIndex heads;

  /**
   * The restorable times of an archive, which has at least one window.
   *
   * @param damageAtEnd names the object that the times after the last window need, or is empty
   */
  record Archive(
      ArchiveLayout layout, List<Window> windows, ArchiveKey key, long bytes, String damageAtEnd) {
    long latestMillis() {
      return windows.getLast().toMillis();
    }

    /** Returns the latest restorable instant up to {@code millis}, or 0. */
    long latestUpTo(long millis) {
      return windows.stream()
          .filter(window -> window.fromMillis() <= millis)
          .mapToLong(window -> Math.min(window.toMillis(), millis))
          .max()
          .orElse(0);
    }
  }

  SourceArchives(DataServices services, String clusterId) throws IOException {
    this.services = services;
    this.store = services.stores().archive();
    this.heads = HeadIndex.load(store, clusterId);
  }

  /** Returns null if the archive is gone or has no intact window. */
  @Nullable Archive find(ArchiveLayout layout) throws IOException {
    var stateDamage = new ArrayList<String>();
    var tip = tip(layout, stateDamage);
    if (tip == null) {
      return null;
    }
    var known = PitrProperties.find(services.image(), layout.tableKey(), layout.archiveId());
    var integrity =
        StoredDamage.merge(
            store, layout, tip, known == null ? Integrity.UNKNOWN : known.integrity());
    var windows = integrity.intact(tip.windows());
    if (windows.isEmpty()) {
      return null;
    }
    var later =
        integrity.damage().stream()
            .filter(each -> each.period().toMillis() > windows.getLast().toMillis())
            .map(Damage::problem);
    var span =
        tip.state().spans().reversed().stream()
            .filter(each -> !each.bases().isEmpty())
            .findFirst()
            .orElseThrow();
    return new Archive(
        layout,
        windows,
        span.key(),
        span.bases().getLast().bytes(),
        Stream.concat(stateDamage.stream(), later).findFirst().orElse(""));
  }

  Snapshot snapshot(ArchiveLayout layout, long millis, String workPrefix)
      throws IOException, InterruptedException {
    var tip = tip(layout, new ArrayList<>());
    var clock = new StoreClock(store, services.image().clusterId(), services.clock()::time);
    var snapshot =
        tip == null
            ? null
            : new ChainReader(store, layout, services.keys(), clock)
                .snapshot(tip, millis, millis, workPrefix);
    if (snapshot == null) {
      throw new DataJobException(
          ErrorCode.POINT_IN_TIME_RECOVERY_UNAVAILABLE.wireName(),
          "Its archive no longer covers " + Instant.ofEpochMilli(millis) + ".");
    }
    return snapshot;
  }

  /** Falls back to the last intact state of a damaged chain, and adds the reason to a list. */
  private ManifestChain.@Nullable Tip tip(ArchiveLayout layout, List<String> damage)
      throws IOException {
    var locator = Locator.find(store, layout.locator());
    var last = locator == null ? null : locator.last();
    var indexed = heads.get(layout.archiveId());
    var known = last == null ? indexed : indexed == null ? last : last.max(indexed);
    try {
      return locator == null ? null : ManifestChain.findTip(store, layout, known);
    } catch (MissingObjectException | CorruptObjectException e) {
      var intact = ManifestChain.lastIntact(store, layout, known);
      if (intact == null || intact.windows().isEmpty()) {
        throw e;
      }
      damage.add(String.valueOf(e.getMessage()));
      return intact;
    }
  }
}
