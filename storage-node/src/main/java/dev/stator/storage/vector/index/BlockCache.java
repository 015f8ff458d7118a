package dev.stator.storage.vector.index;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Decrypted blocks of all vector indexes of a node. Each block has one possible slot, and replaces
 * the block that is there. Thread-safe.
 */
public final class BlockCache {
  static final int BLOCK_BYTES = 4096;

  private static final int SLOT_BYTES = BLOCK_BYTES + 64;

  /** The open directory that a block belongs to. */
  static final class Owner {
    private volatile boolean removed;
  }

  @SuppressWarnings("ArrayRecordComponent") // Blocks are never compared.
  private record Block(Owner owner, long fileId, long number, byte[] content) {}

  private final AtomicReferenceArray<@Nullable Block> slots;
  private final AtomicLong lastId = new AtomicLong();

  public BlockCache(long bytesMax) {
    this.slots = new AtomicReferenceArray<>(Math.clamp(bytesMax / SLOT_BYTES, 1, 1 << 24));
  }

  /** Returns an ID for an open file. */
  long newId() {
    return lastId.incrementAndGet();
  }

  byte @Nullable [] get(long fileId, long number) {
    var block = slots.get(slot(fileId, number));
    return block != null && block.fileId == fileId && block.number == number ? block.content : null;
  }

  void put(Owner owner, long fileId, long number, byte[] content) {
    var block = new Block(owner, fileId, number, content);
    int slot = slot(fileId, number);
    slots.set(slot, block);
    if (owner.removed) {
      slots.compareAndSet(slot, block, null);
    }
  }

  /** Drops a directory's blocks, including those that a running search decrypts later. */
  void remove(Owner owner) {
    owner.removed = true;
    for (int i = 0; i < slots.length(); i++) {
      var block = slots.get(i);
      if (block != null && block.owner.equals(owner)) {
        slots.compareAndSet(i, block, null);
      }
    }
  }

  private int slot(long fileId, long number) {
    return Math.floorMod(fileId * 0x9e3779b97f4a7c15L + number, slots.length());
  }
}
