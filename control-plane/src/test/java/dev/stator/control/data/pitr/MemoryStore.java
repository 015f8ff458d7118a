package dev.stator.control.data.pitr;

import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectUpload;
import dev.stator.archive.store.PutOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** An object store in memory that counts its calls and can fail. */
final class MemoryStore implements ObjectStore {
  final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  final AtomicInteger reads = new AtomicInteger();
  final AtomicInteger writes = new AtomicInteger();
  final AtomicInteger listings = new AtomicInteger();
  final AtomicInteger deletions = new AtomicInteger();
  boolean down;
  boolean refusesDeletions;

  /** Asked before and after each write, so that a failed write may have taken effect. */
  BooleanSupplier writeFails = () -> false;

  /** Gives the modification times. */
  LongSupplier clock = () -> 0;

  final Map<String, Long> modifiedMillis = new ConcurrentHashMap<>();

  List<String> names(String part) {
    return objects.keySet().stream().filter(name -> name.contains(part)).toList();
  }

  int calls() {
    return reads.get() + writes.get() + listings.get() + deletions.get();
  }

  private void check(boolean write) throws IOException {
    if (down || (write && writeFails.getAsBoolean())) {
      throw new IOException("the store is down");
    }
  }

  private boolean write(String name, byte[] content, boolean replace) throws IOException {
    check(true);
    writes.incrementAndGet();
    boolean absent =
        (replace ? objects.put(name, content) : objects.putIfAbsent(name, content)) == null;
    if (absent || replace) {
      modifiedMillis.put(name, clock.getAsLong());
    }
    check(true);
    return absent;
  }

  @Override
  public ObjectUpload create(String name, PutOptions options) {
    var content = new ByteArrayOutputStream();
    return new ObjectUpload(name) {
      @Override
      protected void append(byte[] bytes, int offset, int length) {
        content.write(bytes, offset, length);
      }

      @Override
      protected String complete(byte[] md5) throws IOException {
        write(name, content.toByteArray(), true);
        return "";
      }

      @Override
      protected void release() {}
    };
  }

  @Override
  public boolean putIfAbsent(String name, byte[] content) throws IOException {
    return write(name, content, false);
  }

  @Override
  public InputStream get(String name) throws IOException {
    check(false);
    reads.incrementAndGet();
    byte[] content = objects.get(name);
    if (content == null) {
      throw new MissingObjectException(name);
    }
    return new ByteArrayInputStream(content);
  }

  @Override
  public @Nullable ListedObject stat(String name) throws IOException {
    return list(name, "", 1).stream()
        .filter(object -> object.name().equals(name))
        .findAny()
        .orElse(null);
  }

  @Override
  public List<ListedObject> list(String prefix, String after, int limit) throws IOException {
    check(false);
    listings.incrementAndGet();
    return objects.tailMap(after.compareTo(prefix) > 0 ? after : prefix, true).entrySet().stream()
        .takeWhile(each -> each.getKey().startsWith(prefix))
        .filter(each -> each.getKey().compareTo(after) > 0)
        .limit(limit)
        .map(each ->
            new ListedObject(
                each.getKey(),
                each.getValue().length,
                modifiedMillis.getOrDefault(each.getKey(), 0L)))
        .toList();
  }

  @Override
  public List<String> listDirectories(String prefix) throws IOException {
    return list(prefix).stream()
        .map(object -> object.name().substring(prefix.length()))
        .filter(rest -> rest.contains("/"))
        .map(rest -> rest.substring(0, rest.indexOf('/')))
        .distinct()
        .toList();
  }

  @Override
  public void delete(String name) throws IOException {
    deleteBatch(List.of(name));
  }

  @Override
  public void deleteBatch(List<String> names) throws IOException {
    if (refusesDeletions || names.size() > PAGE_SIZE) {
      throw new IOException("the deletion is refused");
    }
    deletions.incrementAndGet();
    for (String name : names) {
      check(true);
      objects.remove(name);
    }
  }

  @Override
  public String describe(String name) {
    return name;
  }
}
