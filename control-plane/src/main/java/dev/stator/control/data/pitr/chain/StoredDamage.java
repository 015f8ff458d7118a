package dev.stator.control.data.pitr.chain;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.pitr.Damage;
import dev.stator.model.pitr.Integrity;
import java.io.IOException;
import java.util.List;

/** The copy of an archive's damaged periods in the object store, which other clusters read. */
public record StoredDamage(List<Damage> damage) {
  /** A corrupt copy is ignored, because a restore or a verification finds the damage again. */
  public static List<Damage> read(ObjectStore store, ArchiveLayout layout) throws IOException {
    try {
      var stored = ManifestFiles.find(store, layout.damage(), StoredDamage.class);
      return stored == null ? List.of() : stored.damage();
    } catch (CorruptObjectException e) {
      return List.of();
    }
  }

  /**
   * Adds the stored periods to what this cluster knows, unless it has verified the archive since.
   */
  public static Integrity merge(
      ObjectStore store, ArchiveLayout layout, ManifestChain.Tip tip, Integrity known)
      throws IOException {
    var windows = tip.windows();
    var integrity = known;
    for (var damage : read(store, layout)) {
      if (windows.isEmpty()
          || damage.period().fromMillis() > windows.getLast().toMillis()
          || damage.foundMillis() > known.verifiedMillis()) {
        integrity = integrity.plus(damage);
      }
    }
    return tip.state().withLaterBases(integrity);
  }

  public static void write(ObjectStore store, ArchiveLayout layout, List<Damage> damage)
      throws IOException {
    if (damage.isEmpty()) {
      store.delete(layout.damage());
    } else {
      ManifestFiles.write(store, layout.damage(), new StoredDamage(damage));
    }
  }
}
