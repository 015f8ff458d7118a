package dev.stator.storage.vector;

import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorIndex;
import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.row.ValueCodec;
import dev.stator.storage.store.KeyUse;
import dev.stator.storage.vector.index.FileKeys;
import dev.stator.storage.vector.index.IndexFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of one index, and its files while they are open. The caller serializes all calls,
 * except those of {@link #files}, {@link #needsVerification} and {@link #oldestKeyUse}.
 */
final class IndexFolder {
  private static final Logger LOG = LoggerFactory.getLogger(IndexFolder.class);
  private static final int UNKNOWN = -1;
  private static final String ENCRYPTED = ".encrypted";
  private static final Pattern NAME = Pattern.compile("([0-9a-f]{1,8})-[0-9a-f]+(\\.encrypted)?");

  private final Path root;
  private final Path path;
  private final IndexSource source;
  private final VectorResources resources;
  private final Runnable onContentLost;
  private volatile @Nullable IndexFiles files;

  /** The entries in the closed files, if this process has written or verified them. */
  private volatile int expectedItems = UNKNOWN;

  /** If known, every file durably has this data key or a later one. */
  private volatile int rotatedKeyId = ValueCodec.NO_KEY;

  /**
   * @param onContentLost called before the files lose changes that they have shown
   */
  IndexFolder(Path root, IndexSource source, VectorResources resources, Runnable onContentLost) {
    this.root = root;
    this.path = root.resolve(name(source.table(), source.definition(), source.store().codec()));
    this.source = source;
    this.resources = resources;
    this.onContentLost = onContentLost;
  }

  /** Plain files have another name, so they are deleted when a cluster starts to encrypt. */
  static String name(TableSchema table, VectorIndex index, ValueCodec codec) {
    return Integer.toHexString(table.tableId())
        + "-"
        + Long.toHexString(index.id())
        + (codec.encrypts() ? ENCRYPTED : "");
  }

  /** Reads the data keys of the files in an index's directory. It needs none of these keys. */
  static List<KeyUse> readKeyUses(Path folder, ValueCodec codec) throws IOException {
    var name = NAME.matcher(String.valueOf(folder.getFileName()));
    if (!name.matches()) {
      return List.of();
    }
    int tableId = Integer.parseUnsignedInt(name.group(1), 16);
    var keyIds = name.group(2) == null ? Set.of(ValueCodec.NO_KEY) : FileKeys.keyIds(folder, codec);
    return keyIds.stream().map(keyId -> new KeyUse(KeyUse.KEYSPACE, tableId, keyId)).toList();
  }

  /** Returns the oldest data key that a file may have, or null if only the files can tell. */
  @Nullable KeyUse oldestKeyUse() {
    int keyId = rotatedKeyId;
    return keyId == ValueCodec.NO_KEY
        ? null
        : new KeyUse(KeyUse.KEYSPACE, source.table().tableId(), keyId);
  }

  Path path() {
    return path;
  }

  /** Returns null while the files are closed. */
  @Nullable IndexFiles files() {
    return files;
  }

  /** Whether {@link #open} has yet to verify the checksums, or is doing so. */
  boolean needsVerification() {
    return files == null && expectedItems == UNKNOWN;
  }

  /**
   * Opens the files, unless they are open. Replaces damaged files with an empty index.
   *
   * @param cancelled ends a verification with a {@link CancellationException}
   */
  IndexFiles open(BooleanSupplier cancelled) throws IOException {
    var opened = files;
    if (opened != null) {
      return opened;
    }
    createRoot();
    try {
      opened = openAndCheck(cancelled);
    } catch (CancellationException e) {
      throw e;
    } catch (IOException | RuntimeException | AssertionError | InternalError e) {
      if (!source.store().codec().hasKeyOf(source.table().tableId())) {
        throw e;
      }
      LOG.warn("The vector index in {} is damaged, and is rebuilt from the table", path, e);
      resources.rebuilds.increment();
      delete();
      opened = openAndCheck(cancelled);
    }
    files = opened;
    resources.filesOpened();
    return opened;
  }

  /** Fails if the replica's directory has been deleted, instead of creating it again. */
  private void createRoot() throws IOException {
    try {
      Files.createDirectory(root);
    } catch (FileAlreadyExistsException expected) {
      // The replica has had an index before.
    }
  }

  private IndexFiles openAndCheck(BooleanSupplier cancelled) throws IOException {
    var opened = IndexFiles.open(path, source.definition(), keys());
    try (var snapshot = Objects.requireNonNull(opened.snapshot())) {
      if (expectedItems == UNKNOWN) {
        snapshot.verifyChecksums(cancelled);
      } else if (snapshot.items() != expectedItems) {
        throw new IOException("it has " + snapshot.items() + " entries, not " + expectedItems);
      }
      return opened;
    } catch (IOException | RuntimeException | AssertionError | InternalError e) {
      opened.close();
      throw e;
    }
  }

  private @Nullable FileKeys keys() {
    var codec = source.store().codec();
    return codec.encrypts()
        ? new FileKeys(
            codec, source.table().tableId(), source.definition().id(), resources.blocks())
        : null;
  }

  /** Replaces the closed files with links to those of another index, which must not change. */
  void copyFrom(IndexFiles parent) throws IOException {
    createRoot();
    rotatedKeyId = ValueCodec.NO_KEY;
    DurableFile.delete(path);
    Files.createDirectory(path);
    parent.copyTo(path);
    expectedItems = items(parent);
  }

  private static int items(IndexFiles open) throws IOException {
    try (var snapshot = Objects.requireNonNull(open.snapshot())) {
      return snapshot.items();
    }
  }

  /** Moves the files to the table's current data key, if that has changed. */
  void followKeyRotation() throws IOException {
    var keys = keys();
    int current = keys == null ? ValueCodec.NO_KEY : keys.currentKeyId();
    if (keys != null && current != rotatedKeyId && Files.isDirectory(path)) {
      keys.rotate(path);
      rotatedKeyId = current;
    }
  }

  /** Closes the files without losing anything. */
  void commitAndClose() throws IOException {
    var open = files;
    if (open != null) {
      open.commit();
      expectedItems = items(open);
      close();
    }
  }

  /** Closes the files without a commit. The next {@link #open} verifies their checksums. */
  void abandon() {
    onContentLost.run();
    expectedItems = UNKNOWN;
    close();
  }

  private void close() {
    var open = files;
    if (open != null) {
      files = null;
      open.close();
      resources.filesClosed();
    }
  }

  void delete() throws IOException {
    abandon();
    rotatedKeyId = ValueCodec.NO_KEY;
    DurableFile.delete(path);
  }
}
