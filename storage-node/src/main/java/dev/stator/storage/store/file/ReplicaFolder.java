package dev.stator.storage.store.file;

import dev.stator.runtime.file.DamagedFileException;
import dev.stator.runtime.file.DataFiles;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.MirroredFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * The directories of one replica: {@code store.N} is the current store, {@code incoming} receives a
 * snapshot, {@code outgoing} holds snapshots being sent, and {@code bases} holds the bases of
 * children. The file {@code CURRENT} names the current store. Replacing that file swaps stores
 * atomically, so a crash leaves either the old or the new store, complete.
 */
public final class ReplicaFolder {
  private static final String FIRST = "store.1";
  private static final String EXPORTED = "base.";

  private final Path root;

  public ReplicaFolder(Path root) {
    this.root = root;
  }

  public Path root() {
    return root;
  }

  /** Returns the directory of the current store. */
  public Path current() throws IOException {
    String name = pointer().exists() ? pointer().readString() : FIRST;
    if (!name.matches("store\\.\\d{1,9}")) {
      throw new DamagedFileException(root.resolve("CURRENT"), "it does not name a store.");
    }
    return root.resolve(name);
  }

  private MirroredFile pointer() {
    return MirroredFile.ofReplica(root.resolve("CURRENT"));
  }

  /** Deletes the whole directory. The store must be closed. */
  public void delete() throws IOException {
    for (var file : DataFiles.ofReplica(root)) {
      file.delete(); // first, because a concurrent repair would restore one file from the other
    }
    DurableFile.delete(root);
  }

  /** Returns the marker of a replica whose digest awaits a majority's confirmation. */
  public Path disputed() {
    return root.resolve("disputed");
  }

  /**
   * Returns the marker of a replica that must not open, because its rows differ from a majority's.
   */
  public Path outvoted() {
    return root.resolve("outvoted");
  }

  /**
   * Creates the {@link #outvoted} marker before any fsync, so that a restart finds it even if the
   * fsync fails. The rename then writes its directory entry again, as a repeated call must.
   */
  public void markOutvoted() throws IOException {
    Files.write(outvoted(), new byte[0]);
    DurableFile.replace(outvoted(), new byte[0]);
  }

  /**
   * Returns the marker of a replica whose rows came from a snapshot, and were not compared since.
   */
  public Path copied() {
    return root.resolve("copied");
  }

  public void markCopied() throws IOException {
    DurableFile.replace(copied(), new byte[0]);
  }

  public Path incoming() {
    return root.resolve("incoming");
  }

  /** Returns the directory of a child's base: a complete copy of this store before the split. */
  public Path base(long childId) {
    return root.resolve("bases").resolve(String.valueOf(childId));
  }

  /** Writes a store to a directory that does not exist yet. */
  public interface StoreCopy {
    void to(Path folder);
  }

  /** Creates a complete, durable base for a child, unless it exists. */
  public void makeBase(long childId, StoreCopy copy) throws IOException {
    var base = base(childId);
    if (!Files.exists(base)) {
      DurableFile.createDirectories(base.resolveSibling(""), /* fsync= */ true);

      var unfinished = unfinished(childId);
      DurableFile.delete(unfinished);
      copy.to(unfinished);
      DurableFile.rename(unfinished, base);
    }
  }

  public boolean hasBase(long childId) {
    return Files.exists(base(childId));
  }

  /** Deletes a base that is no longer needed. */
  public void deleteBase(long childId) throws IOException {
    DurableFile.rename(base(childId), unfinished(childId));
    DurableFile.delete(unfinished(childId));
  }

  /** Returns the IDs of the children whose bases are here. */
  public List<Long> bases() throws IOException {
    var bases = root.resolve("bases");
    if (!Files.exists(bases)) {
      return List.of();
    }
    try (var folders = Files.list(bases)) {
      return folders
          .map(folder -> String.valueOf(folder.getFileName()))
          .filter(name -> name.matches("\\d+"))
          .map(Long::valueOf)
          .toList();
    }
  }

  /** Adds the files of all bases to an outgoing snapshot, under prefixed names. */
  public void exportBases(Path store) throws IOException {
    for (long childId : bases()) {
      try (var files = Files.newDirectoryStream(base(childId))) {
        for (Path file : files) {
          StoreFiles.share(file, store.resolve(EXPORTED + childId + "." + file.getFileName()));
        }
      }
    }
  }

  /**
   * Extracts the bases from a fetched snapshot before it is installed. Their files stay in the
   * snapshot until then, so this can be repeated after a crash.
   */
  public void importBases(Path store) throws IOException {
    var imported = new TreeSet<Long>();
    try (var files = Files.newDirectoryStream(store, EXPORTED + "*")) {
      for (Path file : files) {
        var name = String.valueOf(file.getFileName()).substring(EXPORTED.length());
        long childId = Long.parseLong(name.substring(0, name.indexOf('.')));
        var unfinished = unfinished(childId);
        if (imported.add(childId)) {
          DurableFile.delete(unfinished);
          DurableFile.createDirectories(unfinished, /* fsync= */ true);
        }
        StoreFiles.share(file, unfinished.resolve(name.substring(name.indexOf('.') + 1)));
      }
    }
    for (long childId : imported) {
      DurableFile.fsync(unfinished(childId));
      DurableFile.delete(base(childId));
      DurableFile.rename(unfinished(childId), base(childId));
    }
  }

  private Path unfinished(long childId) {
    return base(childId).resolveSibling(childId + ".unfinished");
  }

  /** Deletes unfinished bases, and those of all other children. */
  public void keepBases(Collection<Long> children) throws IOException {
    var bases = root.resolve("bases");
    if (!Files.exists(bases)) {
      return;
    }
    try (var folders = Files.newDirectoryStream(bases)) {
      for (Path folder : folders) {
        boolean kept = children.stream().anyMatch(child -> folder.equals(base(child)));
        if (!kept) {
          DurableFile.delete(folder);
        }
      }
    }
  }

  /** Returns the directory of a completely fetched snapshot. */
  public Path fetched() {
    return root.resolve("fetched");
  }

  /** Renames the snapshot first: if a crash left a part of it, the replica would fail to open. */
  public void deleteFetched() throws IOException {
    DurableFile.delete(discarded());
    if (Files.exists(fetched())) {
      DurableFile.rename(fetched(), discarded());
      DurableFile.delete(discarded());
    }
  }

  /** No store has this number, so every release deletes the directory when it opens the replica. */
  private Path discarded() {
    return root.resolve("store.0");
  }

  /** Whether the directory has files of another store than the current one. */
  public boolean hasCopies() throws IOException {
    for (Path folder :
        List.of(root.resolve("bases"), incoming(), fetched(), discarded(), outgoing())) {
      try (var files = Files.walk(folder)) {
        if (files.anyMatch(Files::isRegularFile)) {
          return true;
        }
      } catch (NoSuchFileException absent) {
        // The next directory may exist.
      } catch (UncheckedIOException changed) {
        return true;
      }
    }
    return false;
  }

  public Path outgoing() {
    return root.resolve("outgoing");
  }

  /**
   * Makes a complete, durable copy of another replica the current store. The previous store must be
   * closed, and is deleted.
   */
  public void adopt(Path store) throws IOException {
    markCopied();
    var former = current();
    var next = next();
    DurableFile.delete(next);
    DurableFile.rename(store, next);
    pointer().write(String.valueOf(next.getFileName()), /* fsync= */ true);
    DurableFile.delete(former);
  }

  private Path next() throws IOException {
    String name = String.valueOf(current().getFileName());
    return root.resolve("store." + (Integer.parseInt(name.substring(name.indexOf('.') + 1)) + 1));
  }

  /** Reverts an interrupted installation, so that its store is the fetched snapshot again. */
  public void undoAdoption() throws IOException {
    if (Files.exists(next()) && !Files.exists(fetched())) {
      DurableFile.rename(next(), fetched());
    }
  }

  /**
   * Deletes what a crash or a snapshot left: unused stores, exported bases and outgoing snapshots.
   */
  public void removeLeftovers() throws IOException {
    DurableFile.createDirectories(root, /* fsync= */ true);
    var current = current();
    try (var entries = Files.newDirectoryStream(root, "store.*")) {
      for (Path store : entries) {
        if (!store.equals(current)) {
          DurableFile.fsync(root); // a crash may have preceded the fsync of the pointer
          DurableFile.delete(store);
        }
      }
    }
    removeExported(current);
    DurableFile.delete(outgoing());
    deleteFetched();
  }

  private static void removeExported(Path store) throws IOException {
    if (Files.exists(store)) {
      try (var files = Files.newDirectoryStream(store, EXPORTED + "*")) {
        for (Path file : files) {
          DurableFile.delete(file);
        }
      }
    }
  }
}
