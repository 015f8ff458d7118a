package dev.stator.storage.vector.index;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import javax.crypto.Cipher;
import org.apache.lucene.store.IndexInput;

/** Reads part of a file of an {@link EncryptedDirectory}. Each clone is used by one thread. */
final class EncryptedInput extends IndexInput {
  private static final byte[] NO_BLOCK = new byte[0];

  /** An open file, which its clones and slices share. */
  private record Source(
      IndexInput stored,
      BlockCipher cipher,
      BlockCache cache,
      BlockCache.Owner owner,
      long fileId) {
    byte[] block(long number) throws IOException {
      byte[] content = cache.get(fileId, number);
      if (content == null) {
        var input = stored.clone();
        input.seek(FileKeys.HEADER_BYTES + number * EncryptedDirectory.STORED_BLOCK_BYTES);
        long rest = input.length() - input.getFilePointer();
        var sealed = new byte[(int) Math.min(rest, EncryptedDirectory.STORED_BLOCK_BYTES)];
        input.readBytes(sealed, 0, sealed.length);
        content = cipher.apply(Cipher.DECRYPT_MODE, number, sealed, sealed.length);
        cache.put(owner, fileId, number, content);
      }
      return content;
    }
  }

  private final Source source;
  private final long start;
  private final long end;
  private boolean ownsSource;

  // These are offsets in the whole plain file.
  private long position;
  private long blockStart;
  private byte[] block = NO_BLOCK;

  private EncryptedInput(String description, Source source, long start, long end) {
    super(description);
    this.source = source;
    this.start = start;
    this.end = end;
    this.position = start;
  }

  static EncryptedInput open(
      IndexInput stored, BlockCipher cipher, BlockCache cache, BlockCache.Owner owner) {
    var source = new Source(stored, cipher, cache, owner, cache.newId());
    long length = EncryptedDirectory.plainLength(stored.length());
    var input = new EncryptedInput(stored.toString(), source, 0, length);
    input.ownsSource = true;
    return input;
  }

  /** Loads the block of the current position, and returns the position's offset in it. */
  private int offsetInBlock() throws IOException {
    if (position >= end) {
      throw new EOFException("read past the end of " + this);
    }
    if (position < blockStart || position >= blockStart + block.length) {
      long number = position / BlockCache.BLOCK_BYTES;
      block = source.block(number);
      blockStart = number * BlockCache.BLOCK_BYTES;
    }
    return (int) (position - blockStart);
  }

  @Override
  public byte readByte() throws IOException {
    int offset = offsetInBlock();
    position++;
    return block[offset];
  }

  @Override
  public void readBytes(byte[] bytes, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int from = offsetInBlock();
      int part = (int) Math.min(Math.min(length - done, block.length - from), end - position);
      System.arraycopy(block, from, bytes, offset + done, part);
      position += part;
      done += part;
    }
  }

  @Override
  public void readFloats(float[] floats, int offset, int length) throws IOException {
    for (int done = 0; done < length; ) {
      int from = offsetInBlock();
      long available = Math.min(block.length - from, end - position) / Float.BYTES;
      int part = (int) Math.min(length - done, available);
      if (part == 0) { // The value spans two blocks.
        floats[offset + done++] = Float.intBitsToFloat(readInt());
      } else {
        ByteBuffer.wrap(block, from, part * Float.BYTES)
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
    return clone;
  }

  @Override
  public void close() throws IOException {
    if (ownsSource) {
      source.stored.close();
    }
  }
}
