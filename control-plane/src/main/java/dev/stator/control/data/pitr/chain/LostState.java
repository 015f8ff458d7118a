package dev.stator.control.data.pitr.chain;

import dev.stator.archive.cut.Base;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.control.data.pitr.chain.ManifestChain.Tip;
import dev.stator.model.pitr.Window;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the times after a manifest with a state that is missing or corrupt.
 *
 * <p>Such a manifest lists no change files, so no change is lost with it. It may have ended the
 * span or begun a gap, but the map has published only windows without either. If the last published
 * window reaches across the manifest, the previous state therefore restores all of that window. The
 * manifest is replaced by a link with the same ID and no state, so that readers can pass it.
 */
record LostState(ObjectStore store, ArchiveLayout layout, ArchiveKeys keys) {
  private static final Logger LOG = LoggerFactory.getLogger(LostState.class);

  /**
   * Returns the chain's last head with a state that is closed at the end of the published window,
   * or null if the objects do not prove that it can restore that window.
   *
   * @param intact the last manifest whose state can be read
   * @param known the archive's entry in the head index
   * @param last the number of the last manifest
   */
  @Nullable Tip recover(Tip intact, ChainHead known, long last, Window published)
      throws IOException {
    try {
      var before = intact.head();
      long lost = before.sequence() + 1;
      var head = known.sequence() == last ? known : read(last).head().max(known);
      // The restores of an earlier release's manifests depend on when those were written.
      if (head.stateSequence() != lost
          || head.clockResets() != before.clockResets()
          || before.checkedFrom() == 0
          || published.toMillis() <= before.closedMillis()
          || !known.accountsFor(published.toMillis())) {
        return null;
      }
      var state = covering(intact, published);
      if (state == null) {
        return null;
      }
      relink(before, lost == last ? head.id() : read(lost + 1).previousId());
      LOG.warn("Replaced the missing or corrupt object {}", store.describe(layout.manifest(lost)));
      return new Tip(head.closedAt(published.toMillis()), state.closedAt(published.toMillis()));
    } catch (ObjectStoreException e) {
      LOG.warn(
          "The last state of archive {} was not recovered: {}", layout.archiveId(), e.getMessage());
      return null;
    }
  }

  /** Returns a state whose open span has the rest of the published window, or null. */
  private @Nullable ArchiveState covering(Tip intact, Window published) throws IOException {
    var state = intact.state();
    var span = state.openSpan();
    if (span == null) {
      return null;
    }
    if (!span.bases().isEmpty()) {
      var window = span.window(intact.head().closedMillis());
      long firstNew = window == null ? span.bases().getFirst().fromMillis() : window.toMillis();
      return published.contains(firstNew) ? state : null;
    }
    // The lost state may have added the span's first base.
    if (state.copying() == 0 || intact.windows().stream().anyMatch(published::overlaps)) {
      return null;
    }
    var base =
        ManifestFiles.read(store, layout.base(state.copying()), Base.class, keys.open(span.key()));
    return base.latestAsOf() > Cuts.versionAt(published.fromMillis())
        ? null
        : state.withBase(
            new Span.StoredBase(
                state.copying(), published.fromMillis(), base.rows(), base.bytes()));
  }

  private void relink(ChainHead before, String id) throws IOException {
    long sequence = before.sequence() + 1;
    var head =
        new ChainHead(
            sequence,
            id,
            sequence,
            before.closedMillis(),
            before.logBytes(),
            before.logFiles(),
            before.clockResets(),
            before.mark(),
            before.checkedFrom());
    ManifestFiles.write(
        store, layout.manifest(sequence), new Manifest(head, before.id(), "", null));
  }

  private Manifest read(long sequence) throws IOException {
    return ManifestFiles.read(store, layout.manifest(sequence), Manifest.class);
  }
}
