package dev.stator.control.data.clusterbackup;

import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.Bytes;
import dev.stator.runtime.file.DurableFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Locale;

/**
 * The metadata backup within a cluster backup: the control plane's whole state, in numbered
 * objects. Unlike {@link MetadataPages}, it has nodes, partitions, data keys and trigger
 * checkpoints, so it restores only the control plane of the same cluster.
 */
public record StatePages(String prefix, ArchiveKey key) {
  /** The first cluster version whose cluster backups have these pages. */
  static final int SINCE_VERSION = 4;

  static final int PAGE_BYTES = 512 << 10;

  /** The end is marked within a page, so that nobody without the key can truncate the state. */
  record Page(Bytes data, boolean last) {}

  void write(ObjectStore store, ArchiveKeys keys, DurableFile.Content state) throws IOException {
    var writer = new PageWriter(store, keys.open(key));
    state.writeTo(writer);
    writer.storePage(/* last= */ true);
  }

  void read(ObjectStore store, ArchiveKeys keys, OutputStream out) throws IOException {
    // A state without encryption is not authenticated, and could grant access or run commands.
    if (keys.encrypts() && !key.encrypted()) {
      throw new CorruptObjectException(store.describe(prefix), "it should be encrypted");
    }
    var fileKey = keys.open(key);
    int number = 0;
    Page page;
    do {
      page = ManifestFiles.read(store, name(number++), Page.class, fileKey);
      out.write(page.data().toArray());
    } while (!page.last());
  }

  private String name(int number) {
    return prefix + String.format(Locale.ROOT, "%06d.json", number);
  }

  private final class PageWriter extends OutputStream {
    private final ObjectStore store;
    private final FileKey fileKey;
    private final ByteArrayOutputStream page = new ByteArrayOutputStream();
    private int number;

    PageWriter(ObjectStore store, FileKey fileKey) {
      this.store = store;
      this.fileKey = fileKey;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; ) {
        int part = Math.min(length - done, PAGE_BYTES - page.size());
        page.write(bytes, offset + done, part);
        done += part;
        if (page.size() == PAGE_BYTES) {
          storePage(/* last= */ false);
        }
      }
    }

    void storePage(boolean last) throws IOException {
      ManifestFiles.write(
          store, name(number++), new Page(Bytes.wrap(page.toByteArray()), last), fileKey);
      page.reset();
    }
  }
}
