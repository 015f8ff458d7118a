package dev.stator.storage.vector.index;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.OutputStreamIndexOutput;
import org.apache.lucene.util.IOUtils;

/**
 * Encrypts every file of an index: a header ({@link FileKeys}), then blocks ({@link BlockLayout}),
 * each followed by its authentication tag.
 */
final class EncryptedDirectory extends FilterDirectory {
  private final Path path;
  private final FileKeys keys;
  private final int dimensions;
  private final BlockCache.Owner owner = new BlockCache.Owner();
  private final AtomicLong temporaryFiles = new AtomicLong();

  EncryptedDirectory(Directory plain, Path path, FileKeys keys, int dimensions) {
    super(plain);
    this.path = path;
    this.keys = keys;
    this.dimensions = dimensions;
  }

  @Override
  public long fileLength(String name) throws IOException {
    return BlockLayout.of(name, dimensions).plainLength(in.fileLength(name));
  }

  @Override
  public IndexOutput createOutput(String name, IOContext context) throws IOException {
    var key = FileKeys.newKey();
    synchronized (keys.headerLock()) {
      byte[] header = keys.header(key);
      var file = Files.newOutputStream(path.resolve(name), StandardOpenOption.CREATE_NEW);
      try {
        file.write(header);
      } catch (IOException e) {
        IOUtils.closeWhileHandlingException(file);
        throw e;
      }
      var blocks = new BlockOutput(file, new BlockCipher(key), BlockLayout.of(name, dimensions));
      return new OutputStreamIndexOutput(name, name, blocks, BlockCache.PAGE_BYTES);
    }
  }

  /** Lucene deletes the temporary files of an earlier process when it opens the index. */
  @Override
  public IndexOutput createTempOutput(String prefix, String suffix, IOContext context)
      throws IOException {
    return createOutput(getTempFileName(prefix, suffix, temporaryFiles.getAndIncrement()), context);
  }

  @Override
  public void copyFrom(Directory from, String source, String target, IOContext context)
      throws IOException {
    try (var input = from.openInput(source, context);
        var output = createOutput(target, context)) {
      output.copyBytes(input, input.length());
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    synchronized (keys.headerLock()) {
      in.rename(from, to);
    }
  }

  @Override
  public IndexInput openInput(String name, IOContext context) throws IOException {
    var stored = in.openInput(name, IOContext.DEFAULT);
    try {
      var header = new byte[FileKeys.HEADER_BYTES];
      synchronized (keys.headerLock()) {
        stored.readBytes(header, 0, header.length);
      }
      return EncryptedInput.open(
          stored,
          BlockLayout.of(name, dimensions),
          new BlockCipher(keys.key(header)),
          keys.cache(),
          owner);
    } catch (IOException | RuntimeException e) {
      IOUtils.closeWhileHandlingException(stored);
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    keys.cache().remove(owner);
    super.close();
  }

  /** Writes a block when it is full, and the last one when the stream is closed. */
  private static final class BlockOutput extends OutputStream {
    private final OutputStream file;
    private final BlockCipher cipher;
    private final ByteBuffer block;
    private final byte[] sealed;
    private long number;

    BlockOutput(OutputStream file, BlockCipher cipher, BlockLayout layout) {
      this.file = layout.holdsVectors() ? new BufferedOutputStream(file) : file;
      this.cipher = cipher;
      this.block = ByteBuffer.allocate(layout.blockBytes()).limit((int) layout.plainStart(1));
      this.sealed = new byte[layout.blockBytes() + BlockCipher.TAG_BYTES];
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; ) {
        int part = Math.min(length - done, block.remaining());
        block.put(bytes, offset + done, part);
        done += part;
        if (!block.hasRemaining()) {
          writeBlock();
        }
      }
    }

    private void writeBlock() throws IOException {
      int length = block.position();
      block.clear();
      int stored = cipher.apply(Cipher.ENCRYPT_MODE, number++, block.array(), length, sealed, 0);
      file.write(sealed, 0, stored);
    }

    @Override
    public void close() throws IOException {
      try (file) {
        if (block.position() > 0) {
          writeBlock();
        }
      }
    }
  }
}
