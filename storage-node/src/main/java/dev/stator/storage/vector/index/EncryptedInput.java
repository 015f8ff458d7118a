package dev.stator.storage.vector.index;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import javax.crypto.Cipher;
import org.apache.lucene.store.IndexInput;
import org.jspecify.annotations.Nullable;

/**
 * Reads part of a file of an {@link EncryptedDirectory}. Each clone is used by one thread.
 *
 * <p>Vector files are usually far larger than the cache. After a miss in one, the input therefore
 * decrypts only the block that it needs, into a buffer of its own, and rarely replaces a cached
 * page. Vectors that are read often still reach the cache, and the others displace little.
 */
final class EncryptedInput extends IndexInput {
  private static final byte[] EMPTY = new byte[0];

  /** For each block that is added to a full cache, this many blocks of vectors are not. */
  private static final int MISSES_PER_CACHED_BLOCK = 16;

  /** An open file, which its clones and slices share. */
  private record Source(
      IndexInput stored,
      long plainLength,
      BlockLayout layout,
      BlockCipher cipher,
      BlockCache cache,
      BlockCache.Owner owner,
      long fileId) {
    /** Returns null if the page is not cached, and is not to be. */
    byte @Nullable [] page(long page) throws IOException {
      byte[] content = cache.get(fileId, page);
      if (content == null && admits(page)) {
        long block = page * layout.pageBlocks();
        long end = Math.min(plainLength, layout.plainStart(block + layout.pageBlocks()));
        content = new byte[(int) (end - layout.plainStart(block))];
        var reader = new BlockReader(this, cipher);
        for (int done = 0; done < content.length; block++) {
          done += reader.decrypt(block, content, done);
        }
        cache.put(owner, fileId, page, content);
      }
      return content;
    }

    private boolean admits(long page) {
      return !layout.holdsVectors()
          || cache.hasRoomFor(fileId, page)
          || ThreadLocalRandom.current().nextInt(MISSES_PER_CACHED_BLOCK * layout.pageBlocks())
              == 0;
    }
  }

  /** Decrypts blocks for one thread. */
  private static final class BlockReader {
    private final IndexInput stored;
    private final BlockLayout layout;
    private final BlockCipher cipher;
    private final byte[] sealed;

    BlockReader(Source source, BlockCipher cipher) {
      this.stored = source.stored.clone();
      this.layout = source.layout;
      this.cipher = cipher;
      this.sealed = new byte[layout.blockBytes() + BlockCipher.TAG_BYTES];
    }

    /** Returns the block's plain length. */
    int decrypt(long block, byte[] target, int offset) throws IOException {
      long start = layout.storedStart(block);
      int length = (int) (Math.min(stored.length(), layout.storedStart(block + 1)) - start);
      stored.seek(start);
      stored.readBytes(sealed, 0, length);
      return cipher.apply(Cipher.DECRYPT_MODE, block, sealed, length, target, offset);
    }
  }

  private final Source source;
  private final long start;
  private final long end;
  private boolean ownsSource;

  // These are offsets in the whole plain file.
  private long position;
  private long bufferStart;
  private long bufferEnd;

  /** A cached page, or {@link #uncached}. */
  private byte[] buffer = EMPTY;

  private byte[] uncached = EMPTY;
  private @Nullable BlockReader uncachedReader;

  private EncryptedInput(String description, Source source, long start, long end) {
    super(description);
    this.source = source;
    this.start = start;
    this.end = end;
    this.position = start;
  }

  static EncryptedInput open(
      IndexInput stored,
      BlockLayout layout,
      BlockCipher cipher,
      BlockCache cache,
      BlockCache.Owner owner) {
    long length = layout.plainLength(stored.length());
    var source = new Source(stored, length, layout, cipher, cache, owner, cache.newId());
    var input = new EncryptedInput(stored.toString(), source, 0, length);
    input.ownsSource = true;
    return input;
  }

  /** Makes the buffer contain the current position, and returns the position's offset in it. */
  private int offsetInBuffer() throws IOException {
    if (position >= end) {
      throw new EOFException("read past the end of " + this);
    }
    if (position < bufferStart || position >= bufferEnd) {
      fillBuffer();
    }
    return (int) (position - bufferStart);
  }

  private void fillBuffer() throws IOException {
    var layout = source.layout;
    long block = layout.blockAt(position);
    long page = block / layout.pageBlocks();
    byte[] content = source.page(page);
    if (content != null) {
      buffer = content;
      bufferStart = layout.plainStart(page * layout.pageBlocks());
      bufferEnd = bufferStart + content.length;
      return;
    }
    if (uncachedReader == null) {
      uncachedReader = new BlockReader(source, source.cipher.copy());
      uncached = new byte[layout.blockBytes()];
    }
    buffer = uncached;
    bufferStart = layout.plainStart(block);
    bufferEnd = bufferStart; // The buffer stays empty if the block is damaged.
    bufferEnd += uncachedReader.decrypt(block, uncached, 0);
  }

  private long buffered() {
    return Math.min(bufferEnd, end) - position;
  }

  @Override
  public byte readByte() throws IOException {
    int offset = offsetInBuffer();
    position++;
    return buffer[offset];
  }

  @Override
  public void readBytes(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int from = offsetInBuffer();
      int part = (int) Math.min(length - done, buffered());
      System.arraycopy(buffer, from, bytes, offset + done, part);
      position += part;
      done += part;
    }
  }

  @Override
  public void readFloats(float[] floats, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int from = offsetInBuffer();
      int part = (int) Math.min(length - done, buffered() / Float.BYTES);
      if (part == 0) { // The value spans two blocks.
        floats[offset + done++] = Float.intBitsToFloat(readInt());
      } else {
        ByteBuffer.wrap(buffer, from, part * Float.BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .asFloatBuffer()
            .get(floats, offset + done, part);
        position += (long) part * Float.BYTES;
        done += part;
      }
    }
  }

  @Override
  public long getFilePointer() {
    return position - start;
  }

  @Override
  public void seek(long target) throws IOException {
    if (target < 0 || target > length()) {
      throw new EOFException("seek outside " + this);
    }
    position = start + target;
  }

  @Override
  public long length() {
    return end - start;
  }

  @Override
  public IndexInput slice(String description, long offset, long length) {
    Objects.checkFromIndexSize(offset, length, length());
    return new EncryptedInput(description, source, start + offset, start + offset + length);
  }

  @Override
  public EncryptedInput clone() {
    var clone = (EncryptedInput) super.clone();
    clone.ownsSource = false;
    clone.bufferEnd = clone.bufferStart;
    clone.buffer = EMPTY;
    clone.uncached = EMPTY;
    clone.uncachedReader = null;
    return clone;
  }

  @Override
  public void close() throws IOException {
    if (ownsSource) {
      source.stored.close();
    }
  }
}
