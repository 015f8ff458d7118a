package dev.stator.control.data.pitr.chain;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.pitr.Window;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Appends to an archive's manifests. Thread-safe.
 *
 * <p>Each manifest is written only if its number is free, so two leaders cannot fork the chain.
 * After a conflict, or a write with an unknown outcome, this object refuses to continue, and the
 * caller opens the chain again.
 */
public final class ManifestChain {
  /** Bounds the search for an intact state in a damaged chain. */
  private static final int DAMAGED_READS_MAX = 1_000;

  private final ObjectStore store;
  private final ArchiveLayout layout;
  private volatile Tip tip;
  private volatile boolean broken;

  /** The latest manifest, and the state at that manifest. */
  public record Tip(ChainHead head, ArchiveState state) {
    public List<Window> windows() {
      return state.windows(head.closedMillis());
    }

    public Tip closedAt(long millis) {
      return new Tip(head.closedAt(millis), state);
    }
  }

  /** Computes a new state. */
  public interface Edit {
    /**
     * @param next the head of the manifest that will hold the result
     */
    ArchiveState apply(ArchiveState state, ChainHead next);
  }

  private ManifestChain(ObjectStore store, ArchiveLayout layout, Tip tip) {
    this.store = store;
    this.layout = layout;
    this.tip = tip;
  }

  /**
   * @param known a head that the chain has reached, or null to list the manifests
   * @param initial the state of a chain that has no manifest yet
   */
  public static ManifestChain open(
      ObjectStore store, ArchiveLayout layout, @Nullable ChainHead known, ArchiveState initial)
      throws IOException {
    var tip = findTip(store, layout, known);
    return new ManifestChain(store, layout, tip == null ? new Tip(ChainHead.NONE, initial) : tip);
  }

  /**
   * Continues a chain whose latest state cannot be read. It appends the last intact state, closed
   * where that state was replaced or where {@link LostState} ends it. The caller must start a new
   * span.
   *
   * @param published the windows that the map has offered
   */
  public static ManifestChain openDamaged(
      ObjectStore store,
      ArchiveLayout layout,
      @Nullable ChainHead known,
      ArchiveState initial,
      ArchiveKeys keys,
      List<Window> published)
      throws IOException {
    long last = lastSequence(store, layout, known);
    var intact = lastIntact(store, layout, last);
    if (intact != null
        && known != null
        && intact.head().sequence() < last
        && !published.isEmpty()) {
      var recovered =
          new LostState(store, layout, keys).recover(intact, known, last, published.getLast());
      if (recovered != null) {
        return continueAfter(store, layout, last, recovered);
      }
    }
    var head = intact == null ? ChainHead.NONE : intact.head();
    var latest = known == null ? head : head.max(known);
    if (intact != null && head.sequence() == last) {
      // Only the known head was outdated.
      return new ManifestChain(store, layout, new Tip(latest, intact.state()));
    }
    var state = intact == null ? initial : intact.state().closedAt(head.closedMillis());
    return continueAfter(store, layout, last, new Tip(latest, state));
  }

  private static ManifestChain continueAfter(
      ObjectStore store, ArchiveLayout layout, long last, Tip tip) throws IOException {
    var latest = tip.head();
    var chain = new ManifestChain(store, layout, tip);
    var next =
        new ChainHead(
            last + 1,
            UUID.randomUUID().toString(),
            last + 1,
            latest.closedMillis(),
            0,
            0,
            latest.clockResets(),
            latest.mark(),
            latest.nextCheckedFrom());
    chain.append(new Manifest(next, latest.id(), "", tip.state()), tip.state());
    return chain;
  }

  /** Returns the latest manifest that can be read together with its state, or null. */
  public static @Nullable Tip lastIntact(
      ObjectStore store, ArchiveLayout layout, @Nullable ChainHead known) throws IOException {
    return lastIntact(store, layout, lastSequence(store, layout, known));
  }

  private static @Nullable Tip lastIntact(ObjectStore store, ArchiveLayout layout, long last)
      throws IOException {
    long sequence = last;
    for (int reads = 0; sequence > 0 && reads < DAMAGED_READS_MAX; reads++, sequence--) {
      try {
        var head = ManifestFiles.read(store, layout.manifest(sequence), Manifest.class).head();
        sequence = head.stateSequence();
        var state = ManifestFiles.read(store, layout.manifest(sequence), Manifest.class).state();
        if (state != null) {
          return new Tip(head, state);
        }
      } catch (MissingObjectException | CorruptObjectException e) {
        // An earlier manifest may be intact.
      }
    }
    return null;
  }

  /**
   * Returns null if the chain has no manifest.
   *
   * @param known a head that the chain has reached, or null to list the manifests
   */
  public static @Nullable Tip findTip(
      ObjectStore store, ArchiveLayout layout, @Nullable ChainHead known) throws IOException {
    var head = known != null && known.sequence() > 0 ? known : lastListed(store, layout);
    if (head == null) {
      return null;
    }
    while (true) {
      var next = ManifestFiles.find(store, layout.manifest(head.sequence() + 1), Manifest.class);
      if (next == null) {
        break;
      }
      requireFollows(store, layout, next, head.id());
      head = next.head().max(head);
    }
    String name = layout.manifest(head.stateSequence());
    var state = ManifestFiles.read(store, name, Manifest.class).state();
    if (state == null) {
      throw new CorruptObjectException(store.describe(name), "it lacks the archive's state");
    }
    return new Tip(head, state);
  }

  private static @Nullable ChainHead lastListed(ObjectStore store, ArchiveLayout layout)
      throws IOException {
    long last = lastSequence(store, layout, null);
    return last == 0
        ? null
        : ManifestFiles.read(store, layout.manifest(last), Manifest.class).head();
  }

  private static long lastSequence(
      ObjectStore store, ArchiveLayout layout, @Nullable ChainHead known) throws IOException {
    var last = new AtomicLong(known == null ? 0 : known.sequence());
    store.forEach(
        layout.log(),
        object ->
            last.accumulateAndGet(
                ArchiveLayout.sequenceOf(object.name(), layout.log()), Math::max));
    return last.get();
  }

  static void requireFollows(
      ObjectStore store, ArchiveLayout layout, Manifest manifest, String previousId)
      throws CorruptObjectException {
    if (!manifest.previousId().equals(previousId)) {
      throw new CorruptObjectException(
          store.describe(layout.manifest(manifest.head().sequence())),
          "it does not follow the manifest before it");
    }
  }

  public Tip tip() {
    return tip;
  }

  public boolean isBroken() {
    return broken;
  }

  /** Notes that every change before an instant is in the chain. It writes nothing. */
  public synchronized void closeAt(long millis) {
    tip = tip.closedAt(millis);
  }

  /** Appends the files of a round, which complete the changes before {@code closedMillis}. */
  public synchronized void appendFiles(
      List<FileRef> files, long closedMillis, @Nullable TimeMark mark, FileKey key)
      throws IOException {
    var head = tip.head().closedAt(closedMillis);
    var next =
        new ChainHead(
            head.sequence() + 1,
            UUID.randomUUID().toString(),
            head.stateSequence(),
            head.closedMillis(),
            head.logBytes() + files.stream().mapToLong(FileRef::bytes).sum(),
            head.logFiles() + files.size(),
            head.clockResets(),
            mark == null ? head.mark() : mark,
            head.nextCheckedFrom());
    String sealed =
        files.isEmpty()
            ? ""
            : ManifestFiles.seal(
                layout.manifest(next.sequence()), new Manifest.FileList(files), key);
    append(new Manifest(next, head.id(), sealed, null), tip.state());
  }

  /** Appends a new state, unless the edit changes nothing. */
  public synchronized void update(Edit edit) throws IOException {
    var head = tip.head();
    long sequence = head.sequence() + 1;
    var next =
        new ChainHead(
            sequence,
            UUID.randomUUID().toString(),
            sequence,
            head.closedMillis(),
            head.logBytes(),
            head.logFiles(),
            head.clockResets(),
            head.mark(),
            head.nextCheckedFrom());
    var state = edit.apply(tip.state(), next);
    if (state.equals(tip.state())) {
      return;
    }
    if (state.copying() == sequence) {
      next =
          new ChainHead(
              sequence,
              next.id(),
              sequence,
              next.closedMillis(),
              0,
              0,
              next.clockResets(),
              next.mark(),
              next.checkedFrom());
    }
    append(new Manifest(next, head.id(), "", state), state);
  }

  /** Moves the closed time back. The open span must not have a base yet. */
  public synchronized void resetClock(long closedMillis) throws IOException {
    var head = tip.head();
    var next =
        new ChainHead(
            head.sequence() + 1,
            UUID.randomUUID().toString(),
            head.stateSequence(),
            closedMillis,
            head.logBytes(),
            head.logFiles(),
            head.clockResets() + 1,
            null,
            head.nextCheckedFrom());
    append(new Manifest(next, head.id(), "", null), tip.state());
  }

  private void append(Manifest manifest, ArchiveState state) throws IOException {
    String name = layout.manifest(manifest.head().sequence());
    boolean written = false;
    try {
      written = !broken && ManifestFiles.writeIfAbsent(store, name, manifest);
    } finally {
      broken = !written;
    }
    if (!written) {
      throw new IOException(
          "Another writer or an earlier attempt may have written " + store.describe(name));
    }
    tip = new Tip(manifest.head(), state);
  }
}
