package dev.stator.router.request.lag;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableRecord;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The states that items had before this router's recent writes. Each is visible until one second
 * after its write has ended. Beyond the memory limit the oldest are dropped, which only shortens
 * the lag. Thread-safe.
 */
public final class ItemHistory {
  public static final long LAG_MILLIS = 1_000;
  private static final long BYTES_MAX = 8 << 20;
  private static final int ENTRY_BYTES = 384;

  private final InstantSource clock;
  private final ArrayDeque<Entry> oldestFirst = new ArrayDeque<>();
  private final Map<ItemId, ArrayDeque<Entry>> byItem = new HashMap<>();
  private final AtomicLong bytes = new AtomicLong();

  private record ItemId(String tableUuid, Bytes rowKey) {}

  /** The state of an item before one write. */
  public final class Entry {
    private final String account;
    private final ItemId id;
    private final @Nullable Bytes item;
    private final AtomicLong visibleUntilMillis = new AtomicLong(Long.MAX_VALUE);

    private Entry(String account, ItemId id, @Nullable Bytes item) {
      this.account = account;
      this.id = id;
      this.item = item;
    }

    /** Returns null if the item did not exist. */
    public @Nullable Bytes item() {
      return item;
    }

    /** Call this when the write ends, whatever its outcome. */
    public void endWrite() {
      visibleUntilMillis.compareAndSet(Long.MAX_VALUE, clock.millis() + LAG_MILLIS);
    }

    private boolean isVisible(long nowMillis) {
      return nowMillis < visibleUntilMillis.get();
    }

    private long bytes() {
      return ENTRY_BYTES + id.rowKey.length() + (item == null ? 0L : item.length());
    }
  }

  public ItemHistory(InstantSource clock) {
    this.clock = clock;
  }

  /** Records the current state of an item that is about to be written. */
  public synchronized Entry beginWrite(TableRecord table, Bytes rowKey, @Nullable Bytes item) {
    // The arguments can be slices of larger buffers.
    var id = new ItemId(table.tableUuid(), Bytes.wrap(rowKey.toArray()));
    var entry = new Entry(table.account(), id, item == null ? null : Bytes.wrap(item.toArray()));
    oldestFirst.add(entry);
    byItem.computeIfAbsent(id, _ -> new ArrayDeque<>(1)).add(entry);
    bytes.addAndGet(entry.bytes());
    trim(clock.millis());
    return entry;
  }

  /** Ends the lag of an item. Outside strict mode, this is one volatile read. */
  public void forget(TableRecord table, Bytes rowKey) {
    if (bytes.get() > 0) {
      synchronized (this) {
        entries(table, rowKey).forEach(entry -> entry.visibleUntilMillis.set(Long.MIN_VALUE));
      }
    }
  }

  /** Ends the lag of all items of an account. */
  synchronized void forgetAll(String account) {
    for (var entry : oldestFirst) {
      if (entry.account.equals(account)) {
        entry.visibleUntilMillis.set(Long.MIN_VALUE);
      }
    }
  }

  /** Returns the state that a lagging read sees, or null if that is the current one. */
  public synchronized @Nullable Entry find(TableRecord table, Bytes rowKey) {
    long nowMillis = clock.millis();
    return entries(table, rowKey)
        .filter(entry -> entry.isVisible(nowMillis))
        .findFirst()
        .orElse(null);
  }

  /** Returns the same for all lagging items of a table, by row key. */
  public synchronized Map<Bytes, Entry> findAll(TableRecord table) {
    long nowMillis = clock.millis();
    trim(nowMillis);
    var found = new HashMap<Bytes, Entry>();
    for (var entry : oldestFirst) {
      if (entry.isVisible(nowMillis) && entry.id.tableUuid.equals(table.tableUuid())) {
        found.putIfAbsent(entry.id.rowKey, entry);
      }
    }
    return found;
  }

  private Stream<Entry> entries(TableRecord table, Bytes rowKey) {
    var entries = byItem.get(new ItemId(table.tableUuid(), rowKey));
    return entries == null ? Stream.empty() : entries.stream();
  }

  private void trim(long nowMillis) {
    while (!oldestFirst.isEmpty()
        && (bytes.get() > BYTES_MAX || !oldestFirst.getFirst().isVisible(nowMillis))) {
      var oldest = oldestFirst.removeFirst();
      var ofItem = Objects.requireNonNull(byItem.get(oldest.id));
      ofItem.removeFirst();
      if (ofItem.isEmpty()) {
        byItem.remove(oldest.id);
      }
      bytes.addAndGet(-oldest.bytes());
    }
  }
}
