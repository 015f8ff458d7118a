package dev.stator.archive.cut;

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
import java.util.concurrent.ConcurrentSkipListMap;

/** An object store without fsyncs, for tests that write thousands of objects. */
class MemoryStore implements ObjectStore {
  private final ConcurrentSkipListMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  /** Returns what is kept in the heap for an object. */
  byte[] pack(byte[] content) {
    return content;
  }

  byte[] unpack(byte[] packed) {
    return packed;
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
      protected String complete(byte[] md5) {
        objects.put(name, pack(content.toByteArray()));
        return "";
      }

      @Override
      protected void release() {}
    };
  }

  @Override
  public boolean putIfAbsent(String name, byte[] content) {
    return objects.putIfAbsent(name, pack(content)) == null;
  }

  @Override
  public InputStream get(String name) throws MissingObjectException {
    var content = objects.get(name);
    if (content == null) {
      throw new MissingObjectException(name);
    }
    return new ByteArrayInputStream(unpack(content));
  }

  @Override
  public ListedObject stat(String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<ListedObject> list(String prefix, String after, int limit) {
    return objects.tailMap(prefix).entrySet().stream()
        .takeWhile(each -> each.getKey().startsWith(prefix))
        .filter(each -> each.getKey().compareTo(after) > 0)
        .limit(limit)
        .map(each -> new ListedObject(each.getKey(), each.getValue().length, 0))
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
  public void delete(String name) {
    objects.remove(name);
  }

  @Override
  public String describe(String name) {
    return name;
  }
}
