package dev.stator.archive.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Named objects that are written atomically and durably. Thread-safe; every call blocks.
 *
 * <p>Names follow {@link dev.stator.model.objectstore.ObjectNames}. A retry does not cure an {@link
 * ObjectStoreException}. Any other IOException may be transient, and the write that threw it may
 * have taken effect.
 */
public interface ObjectStore {
  int PAGE_SIZE = 1000;

  /** Starts an object. It appears, or replaces an object of that name, when it is committed. */
  ObjectUpload create(String name, PutOptions options) throws IOException;

  default ObjectUpload create(String name) throws IOException {
    return create(name, PutOptions.NONE);
  }

  default StoredObject put(String name, byte[] content, PutOptions options) throws IOException {
    try (var upload = create(name, options)) {
      upload.stream().write(content);
      return upload.commit();
    }
  }

  default StoredObject put(String name, byte[] content) throws IOException {
    return put(name, content, PutOptions.NONE);
  }

  /**
   * Writes a small object unless it exists.
   *
   * @return false if it exists, which can also be the result of an earlier attempt of this call
   */
  boolean putIfAbsent(String name, byte[] content) throws IOException;

  /**
   * Opens an object. The caller closes the stream.
   *
   * @throws MissingObjectException if it does not exist
   */
  InputStream get(String name) throws IOException;

  /** Reads a whole object, which must not be larger than {@code bytesMax}. */
  default byte[] read(String name, int bytesMax) throws IOException {
    try (var in = get(name)) {
      byte[] content = in.readNBytes(bytesMax);
      if (in.read() >= 0) {
        throw new ObjectStoreException(
            ObjectStoreException.TOO_LARGE,
            "The object " + describe(name) + " is larger than " + bytesMax + " bytes.");
      }
      return content;
    }
  }

  /** Returns null if the object does not exist. */
  @Nullable ListedObject stat(String name) throws IOException;

  default boolean exists(String name) throws IOException {
    return stat(name) != null;
  }

  /**
   * Returns the first objects whose names start with a prefix, ordered by their UTF-8 bytes.
   *
   * @param prefix need not end at a slash; may be empty
   * @param after only greater names are returned; empty to start at the beginning
   * @param limit fewer objects are returned only if there are no more
   */
  List<ListedObject> list(String prefix, String after, int limit) throws IOException;

  /** Returns all objects with a prefix. Use {@link #forEach} if there can be very many. */
  default List<ListedObject> list(String prefix) throws IOException {
    var all = new ArrayList<ListedObject>();
    forEach(prefix, all::add);
    return all;
  }

  /** Visits all objects with a prefix in order, in bounded memory. The visitor may delete them. */
  default void forEach(String prefix, Visitor visitor) throws IOException {
    String after = "";
    while (true) {
      var page = list(prefix, after, PAGE_SIZE);
      for (var object : page) {
        visitor.visit(object);
      }
      if (page.size() < PAGE_SIZE) {
        return;
      }
      after = page.getLast().name();
    }
  }

  /**
   * Returns the sorted names of the directories directly below a prefix: {@code b} for the prefix
   * {@code a/} and the object {@code a/b/c}. A directory can outlast its last object.
   *
   * @param prefix empty, or ends with a slash
   */
  List<String> listDirectories(String prefix) throws IOException;

  /** Deletes an object if it exists. */
  void delete(String name) throws IOException;

  /**
   * Deletes up to {@link #PAGE_SIZE} objects in any order, with as few requests as the store
   * allows. After a failure, any of them may remain.
   */
  default void deleteBatch(List<String> names) throws IOException {
    for (String name : names) {
      delete(name);
    }
  }

  /** Deletes all objects with a prefix, which must not be empty. This is not atomic. */
  default void deleteAll(String prefix) throws IOException {
    if (prefix.isEmpty()) {
      throw new IllegalArgumentException("the prefix is empty");
    }
    var names = new ArrayList<String>();
    forEach(
        prefix,
        object -> {
          names.add(object.name());
          if (names.size() == PAGE_SIZE) {
            deleteBatch(List.copyOf(names));
            names.clear();
          }
        });
    if (!names.isEmpty()) {
      deleteBatch(names);
    }
  }

  /** Returns the object's path or URL, for messages. */
  String describe(String name);

  /** Receives the objects of a listing. */
  interface Visitor {
    void visit(ListedObject object) throws IOException;
  }
}
