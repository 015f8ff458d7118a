package dev.stator.archive.store;

import dev.stator.runtime.file.DurableFile;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a temporary file, fsyncs it, and renames or links it to the object's name. */
final class DirectoryUpload extends ObjectUpload {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryUpload.class);

  /** A temporary file that has not been written for this long belongs to a process that died. */
  private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

  private static final int ATTEMPTS_MAX = 10;
  private static final int BUFFER_BYTES = 64 << 10;

  private final DirectoryTree tree;
  private final Path target;
  private final boolean replace;
  private final Path temporary;
  private final FileChannel channel;
  private final OutputStream out;
  private boolean stored;

  DirectoryUpload(String name, DirectoryTree tree, Path uploads, Path target, boolean replace)
      throws IOException {
    super(name);
    this.tree = tree;
    this.target = target;
    this.replace = replace;
    tree.createDirectories(uploads);
    this.temporary = uploads.resolve(UUID.randomUUID().toString());
    this.channel =
        FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    this.out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
    deleteAbandoned(uploads, temporary);
  }

  /**
   * Ages are measured from a new file's time. This process's clock may be ahead, and other
   * processes write to the same directory.
   */
  static void deleteAbandoned(Path uploads, Path newFile) {
    try (var files = Files.newDirectoryStream(uploads)) {
      var limit = Files.getLastModifiedTime(newFile).toInstant().minus(ABANDONED_AFTER);
      for (var file : files) {
        var modified = Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS);
        if (modified.toInstant().isBefore(limit)) {
          Files.deleteIfExists(file);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("The next upload deletes the remaining abandoned files in {}", uploads, e);
    }
  }

  /** Whether the commit stored the object, which it does not if it must not replace one. */
  boolean stored() {
    return stored;
  }

  @Override
  protected void append(byte[] content, int offset, int length) throws IOException {
    // A channel copies each write to a native buffer of the same size, which the thread keeps.
    for (int done = 0; done < length; done += BUFFER_BYTES) {
      out.write(content, offset + done, Math.min(BUFFER_BYTES, length - done));
    }
  }

  @Override
  protected String complete(byte[] md5) throws IOException {
    out.flush();
    DurableFile.fsync(channel, temporary);
    channel.close();
    for (int attempt = 1; ; attempt++) {
      try {
        stored = publish();
        tree.fsyncParents(List.of(target));
        return HexFormat.of().formatHex(md5);
      } catch (NoSuchFileException e) {
        // A concurrent delete removed the parent directory while it was empty.
        if (attempt == ATTEMPTS_MAX) {
          throw e;
        }
      } catch (AccessDeniedException e) {
        throw DirectoryTree.denied(e);
      }
    }
  }

  private boolean publish() throws IOException {
    tree.createDirectories(DirectoryTree.parentOf(target));
    var existing = DirectoryTree.attributes(target);
    if (existing != null && existing.isDirectory()) {
      throw NameChecks.invalid(
          target.toString(), "In a directory store, an object cannot also be a directory.");
    }
    if (replace) {
      Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
      return true;
    }
    try {
      Files.createLink(target, temporary);
      return true;
    } catch (FileAlreadyExistsException e) {
      if (Files.mismatch(temporary, target) < 0) {
        // This may repeat an upload whose directory fsync failed, so the entry is written again.
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
      }
      return false;
    }
  }

  @Override
  protected void release() {
    try {
      channel.close();
      Files.deleteIfExists(temporary);
    } catch (IOException e) {
      LOG.warn("Cannot delete {}: {}", temporary, e.toString());
    }
  }
}
