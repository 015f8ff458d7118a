package dev.stator.storage.vector.index;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Decrypted blocks of all vector indexes of a node, in pages ({@link BlockLayout}). Each page has
 * one possible slot, and replaces the page that is there. Thread-safe.
 */
public final class BlockCache {
  static final int PAGE_BYTES = 4096;

  private static final int SLOT_BYTES = PAGE_BYTES + 64;

  /** The open directory that a page belongs to. */
  static final class Owner {
    private volatile boolean removed;
  }

  @SuppressWarnings("ArrayRecordComponent") // Pages are never compared.
  private record Page(Owner owner, long fileId, long number, byte[] content) {}

  private final AtomicReferenceArray<@Nullable Page> slots;
  private final AtomicLong lastId = new AtomicLong();

  public BlockCache(long bytesMax) {
    this.slots = new AtomicReferenceArray<>(Math.clamp(bytesMax / SLOT_BYTES, 1, 1 << 24));
  }

  /** Returns an ID for an open file. */
  long newId() {
    return lastId.incrementAndGet();
  }

  byte @Nullable [] get(long fileId, long number) {
    var page = slots.get(slot(fileId, number));
    return page != null && page.fileId == fileId && page.number == number ? page.content : null;
  }

  /** Whether a page can be added without replacing another. */
  boolean hasRoomFor(long fileId, long number) {
    return slots.get(slot(fileId, number)) == null;
  }

  void put(Owner owner, long fileId, long number, byte[] content) {
    var page = new Page(owner, fileId, number, content);
    int slot = slot(fileId, number);
    slots.set(slot, page);
    if (owner.removed) {
      slots.compareAndSet(slot, page, null);
    }
  }

  /** Drops a directory's pages, including those that a running search decrypts later. */
  void remove(Owner owner) {
    owner.removed = true;
    for (int i = 0; i < slots.length(); i++) {
      var page = slots.get(i);
      if (page != null && page.owner.equals(owner)) {
        slots.compareAndSet(i, page, null);
      }
    }
  }

  private int slot(long fileId, long number) {
    return Math.floorMod(fileId * 0x9e3779b97f4a7c15L + number, slots.length());
  }
}
