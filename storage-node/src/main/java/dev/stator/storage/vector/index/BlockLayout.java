package dev.stator.storage.vector.index;

/**
 * Divides the plain content of a file into blocks, which are encrypted and authenticated
 * separately. A page is the consecutive blocks that fit into one entry of the {@link BlockCache}.
 *
 * <p>A graph search reads single vectors at random, so the blocks of a vector file are aligned with
 * its vectors. The layout follows from the file's name and the index's dimensions.
 *
 * @param shift the bytes by which the first block is shorter than the others
 * @param holdsVectors whether the file has the vectors of a graph
 */
record BlockLayout(int blockBytes, int shift, boolean holdsVectors) {
  /** Where Lucene puts the first vector of a file. Another offset would only slow reads down. */
  static final int FIRST_VECTOR_OFFSET = 128;

  /** Smaller blocks would hardly be decrypted faster, and their tags would take more space. */
  private static final int BLOCK_BYTES_MIN = 512;

  static BlockLayout of(String fileName, int dimensions) {
    if (!fileName.endsWith(".vec")) {
      return new BlockLayout(BlockCache.PAGE_BYTES, 0, false);
    }
    int blockBytes = vectorBlockBytes(dimensions);
    return new BlockLayout(blockBytes, blockBytes - FIRST_VECTOR_OFFSET, true);
  }

  private static int vectorBlockBytes(int dimensions) {
    int vectorBytes = dimensions * Float.BYTES;
    if (vectorBytes < BLOCK_BYTES_MIN) {
      return vectorBytes * Math.ceilDiv(BLOCK_BYTES_MIN, vectorBytes);
    }
    int parts = Math.ceilDiv(vectorBytes, BlockCache.PAGE_BYTES);
    return dimensions % parts == 0 ? vectorBytes / parts : BlockCache.PAGE_BYTES;
  }

  int pageBlocks() {
    return BlockCache.PAGE_BYTES / blockBytes;
  }

  /** Returns the number of the block with a plain offset. */
  long blockAt(long offset) {
    return (offset + shift) / blockBytes;
  }

  long plainStart(long block) {
    return Math.max(0, block * blockBytes - shift);
  }

  long storedStart(long block) {
    return FileKeys.HEADER_BYTES + plainStart(block) + block * BlockCipher.TAG_BYTES;
  }

  long plainLength(long storedLength) {
    long body = storedLength - FileKeys.HEADER_BYTES;
    long blocks = Math.ceilDiv(body + shift, blockBytes + BlockCipher.TAG_BYTES);
    return body <= 0 ? 0 : Math.max(0, body - blocks * BlockCipher.TAG_BYTES);
  }
}
