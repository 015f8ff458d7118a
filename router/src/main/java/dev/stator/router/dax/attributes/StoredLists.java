package dev.stator.router.dax.attributes;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.security.KeyException;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.StoredSecret;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores attribute lists as cluster properties under one prefix. Thread-safe.
 *
 * <p>A key has the ID and the time. Names are part of items, so a secure cluster encrypts them.
 *
 * <p>The properties are bounded in bytes: the oldest make room for new ones. Every change reaches
 * all processes of the cluster, so lists are written in batches, and after a burst only one batch a
 * second. A thread runs only while lists are pending.
 */
final class StoredLists implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoredLists.class);

  /** A property has at most 64 KB, and a list is in Base64 before and after its encryption. */
  private static final int LIST_BYTES_MAX = 32 << 10;

  private static final long BATCH_BYTES_MAX = 128 << 10;
  private static final Duration BATCH_INTERVAL = Duration.ofSeconds(1);
  private static final Duration BURST = BATCH_INTERVAL.multipliedBy(200);
  private static final Duration WAIT_MAX = Duration.ofSeconds(1);

  private static final int FOUND_IDS_MAX = 256;

  /** Some IDs that one version of the properties contains. It saves a search for each reply. */
  private record FoundIds(ClusterProperties properties, AtomicLongArray ids) {
    FoundIds(ClusterProperties properties) {
      this(properties, new AtomicLongArray(FOUND_IDS_MAX));
    }
  }

  private final PropertyStore properties;
  private final Security security;
  private final String prefix;
  private final long bytesMax;
  private final InstantSource clock;
  private final Map<Long, AttributeList> pending = new LinkedHashMap<>();
  private volatile FoundIds found = new FoundIds(ClusterProperties.EMPTY);
  private long pendingBytes;
  private @Nullable Thread writer;
  private boolean failing;
  private boolean closed;

  /** Each batch moves this time on by one interval. Batches wait while it is in the future. */
  private long nextBatchNanos = System.nanoTime() - BURST.toNanos();

  StoredLists(
      PropertyStore properties,
      Security security,
      String prefix,
      long bytesMax,
      InstantSource clock) {
    this.properties = properties;
    this.security = security;
    this.prefix = prefix;
    this.bytesMax = bytesMax;
    this.clock = clock;
  }

  @Nullable AttributeList find(long id) {
    var property = property(properties.image(), id);
    if (property == null) {
      return null;
    }
    try {
      var names = StoredSecret.decode(security, property.getKey(), property.getValue());
      return new AttributeList(id, Bytes.wrap(Base64.getDecoder().decode(names)));
    } catch (KeyException e) {
      LOG.debug("Cannot decrypt {}: {}", property.getKey(), e.getMessage());
      return null;
    }
  }

  private Map.@Nullable Entry<String, String> property(ClusterImage image, long id) {
    var keyPrefix = keyPrefix(id);
    var first = image.properties().ceilingEntry(keyPrefix);
    return first != null && first.getKey().startsWith(keyPrefix) ? first : null;
  }

  /** Stores a list in the background, unless it is stored or too much is pending. */
  void add(AttributeList list) {
    if (list.encoded().length() <= LIST_BYTES_MAX && !isStored(list.id())) {
      enqueue(list);
    }
  }

  @SuppressWarnings("ReferenceEquality") // The properties are the same object until one changes.
  private boolean isStored(long id) {
    var image = properties.image();
    var known = found;
    if (known.properties != image.propertySet()) {
      known = new FoundIds(image.propertySet());
      found = known;
    }
    int slot = (int) id & (FOUND_IDS_MAX - 1);
    if (known.ids.get(slot) != id) {
      if (property(image, id) == null) {
        return false;
      }
      known.ids.set(slot, id);
    }
    return true;
  }

  private synchronized void enqueue(AttributeList list) {
    if (!closed && pendingBytes < bytesMax && pending.putIfAbsent(list.id(), list) == null) {
      pendingBytes += list.heapBytes();
      if (writer == null) {
        writer = Thread.ofVirtual().name("dax-attribute-lists").start(this::writePending);
      }
    }
  }

  /** Waits briefly until a list is stored, unless batches are rate-limited or failing. */
  synchronized void await(AttributeList list) {
    long nowNanos = System.nanoTime();
    if (nextBatchNanos - nowNanos <= 0) {
      awaitWhile(() -> pending.containsKey(list.id()) && !failing);
    }
  }

  private synchronized void awaitWhile(BooleanSupplier condition) {
    long deadlineNanos = System.nanoTime() + WAIT_MAX.toNanos();
    try {
      while (condition.getAsBoolean() && deadlineNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void writePending() {
    try {
      for (var batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
        write(batch);
      }
    } catch (InterruptedException stopped) {
      // The router is stopping.
    }
  }

  private synchronized List<AttributeList> nextBatch() throws InterruptedException {
    while (!pending.isEmpty() && (!closed || failing) && nextBatchNanos - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, nextBatchNanos - System.nanoTime());
    }
    var batch = new ArrayList<AttributeList>();
    long bytes = 0;
    for (var lists = pending.values().iterator(); lists.hasNext() && bytes < BATCH_BYTES_MAX; ) {
      batch.add(lists.next());
      bytes += batch.getLast().heapBytes();
    }
    if (batch.isEmpty()) {
      writer = null;
    }
    return batch;
  }

  private void write(List<AttributeList> batch) {
    try {
      properties.update(image -> new PropertyStore.Edit<>(changes(image, batch), true));
      written(batch);
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("dax-attribute-lists", e);
      failed(e);
    }
  }

  private synchronized void written(List<AttributeList> batch) {
    for (var list : batch) {
      pending.remove(list.id());
      pendingBytes -= list.heapBytes();
    }
    long earliestNanos = System.nanoTime() - BURST.toNanos();
    nextBatchNanos = earliestNanos + Math.max(0, nextBatchNanos - earliestNanos);
    nextBatchNanos += BATCH_INTERVAL.toNanos();
    failing = false;
    notifyAll();
  }

  private synchronized void failed(RuntimeException cause) {
    if (!failing) {
      LOG.warn(
          "Cannot store DAX attribute lists, so they are only in this router's memory. Retrying. {}",
          cause.toString());
    }
    failing = true;
    nextBatchNanos = System.nanoTime() + BATCH_INTERVAL.toNanos();
    notifyAll();
  }

  private List<PropertyChange> changes(ClusterImage image, List<AttributeList> batch) {
    var stored = new ArrayList<>(ClusterProperties.withPrefix(image, prefix).entrySet());
    stored.sort(Comparator.comparing(property -> time(property.getKey())));
    long bytes = 0;
    for (var property : stored) {
      bytes += ClusterProperties.heapBytes(property.getKey(), property.getValue());
    }
    var time = HexFormat.of().toHexDigits(clock.millis());
    var changes = new ArrayList<PropertyChange>();
    for (var list : batch) {
      var key = keyPrefix(list.id()) + time;
      var names = Base64.getEncoder().encodeToString(list.encoded().toArray());
      var value = StoredSecret.encode(security, key, names);
      changes.add(PropertyChange.put(key, value));
      bytes += ClusterProperties.heapBytes(key, value);
    }
    for (var oldest = stored.iterator(); oldest.hasNext() && bytes > bytesMax; ) {
      var property = oldest.next();
      changes.add(PropertyChange.remove(property.getKey()));
      bytes -= ClusterProperties.heapBytes(property.getKey(), property.getValue());
    }
    return changes;
  }

  private String keyPrefix(long id) {
    return prefix + Long.toHexString(id) + "/";
  }

  /** Returns the time in a key, which has a fixed width. */
  private static String time(String key) {
    return key.substring(key.lastIndexOf('/') + 1);
  }

  /** Writes the pending lists if that succeeds quickly. */
  @Override
  public synchronized void close() {
    closed = true;
    notifyAll();
    awaitWhile(() -> !pending.isEmpty() && !failing);
    if (writer != null) {
      writer.interrupt();
    }
  }
}
