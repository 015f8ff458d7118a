package dev.stator.router.request.lag;

import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Values by account and name, which are kept for a fixed time. Beyond the memory limit the oldest
 * are dropped. Thread-safe.
 */
final class ExpiringValues<V> {
  private static final long BYTES_MAX = 2 << 20;
  private static final int ENTRY_BYTES = 200;

  private final InstantSource clock;
  private final Duration retention;
  private final ToLongFunction<V> bytesOf;
  private final LinkedHashMap<Key, Entry<V>> oldestFirst = new LinkedHashMap<>();
  private long bytes;

  private record Key(String account, String name) {}

  private record Entry<V>(V value, long untilMillis, long bytes) {}

  ExpiringValues(InstantSource clock, Duration retention, ToLongFunction<V> bytesOf) {
    this.clock = clock;
    this.retention = retention;
    this.bytesOf = bytesOf;
  }

  synchronized void put(String account, String name, V value) {
    var key = new Key(account, name);
    remove(key);
    var entry =
        new Entry<>(
            value,
            clock.millis() + retention.toMillis(),
            ENTRY_BYTES + name.length() + bytesOf.applyAsLong(value));
    oldestFirst.put(key, entry);
    bytes += entry.bytes();
    trim();
  }

  synchronized void putIfAbsent(String account, String name, V value) {
    if (get(account, name) == null) {
      put(account, name, value);
    }
  }

  synchronized @Nullable V get(String account, String name) {
    trim();
    var entry = oldestFirst.get(new Key(account, name));
    return entry == null ? null : entry.value();
  }

  synchronized List<V> values(String account) {
    trim();
    return oldestFirst.entrySet().stream()
        .filter(each -> each.getKey().account().equals(account))
        .map(each -> each.getValue().value())
        .toList();
  }

  synchronized void removeAll(String account) {
    oldestFirst.keySet().stream()
        .filter(key -> key.account().equals(account))
        .toList()
        .forEach(this::remove);
  }

  private void remove(Key key) {
    var removed = oldestFirst.remove(key);
    if (removed != null) {
      bytes -= removed.bytes();
    }
  }

  private void trim() {
    long nowMillis = clock.millis();
    while (!oldestFirst.isEmpty()
        && (bytes > BYTES_MAX || oldestFirst.firstEntry().getValue().untilMillis() <= nowMillis)) {
      remove(oldestFirst.firstEntry().getKey());
    }
  }
}
