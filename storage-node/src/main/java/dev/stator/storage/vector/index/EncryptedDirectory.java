package dev.stator.storage.vector.index;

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
 * Encrypts every file of an index: a header ({@link FileKeys}), then blocks of 4 KiB, each followed
 * by its authentication tag. Only the last block may be shorter.
 */
final class EncryptedDirectory extends FilterDirectory {
  static final int STORED_BLOCK_BYTES = BlockCache.BLOCK_BYTES + BlockCipher.TAG_BYTES;

  private final Path path;
  private final FileKeys keys;
  private final BlockCache.Owner owner = new BlockCache.Owner();
  private final AtomicLong temporaryFiles = new AtomicLong();

  EncryptedDirectory(Directory plain, Path path, FileKeys keys) {
    super(plain);
    this.path = path;
    this.keys = keys;
  }

  @Override
  public long fileLength(String name) throws IOException {
    return plainLength(in.fileLength(name));
  }

  static long plainLength(long storedLength) {
    long body = storedLength - FileKeys.HEADER_BYTES;
    return Math.max(0, body - Math.ceilDiv(body, STORED_BLOCK_BYTES) * BlockCipher.TAG_BYTES);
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
      var blocks = new BlockOutput(file, new BlockCipher(key));
      return new OutputStreamIndexOutput(name, name, blocks, BlockCache.BLOCK_BYTES);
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
      return EncryptedInput.open(stored, new BlockCipher(keys.key(header)), keys.cache(), owner);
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
    private final ByteBuffer block = ByteBuffer.allocate(BlockCache.BLOCK_BYTES);
    private long number;

    BlockOutput(OutputStream file, BlockCipher cipher) {
      this.file = file;
      this.cipher = cipher;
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
      file.write(cipher.apply(Cipher.ENCRYPT_MODE, number++, block.array(), length));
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
