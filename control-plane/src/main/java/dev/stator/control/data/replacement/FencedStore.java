package dev.stator.control.data.replacement;

import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectUpload;
import dev.stator.archive.store.PutOptions;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An archive that refuses writes and deletions once the cluster has been replaced. */
record FencedStore(ObjectStore store, ReplacementFence fence) implements ObjectStore {
  @Override
  public ObjectUpload create(String name, PutOptions options) throws IOException {
    fence.requireNotReplaced();
    return store.create(name, options);
  }

  @Override
  public boolean putIfAbsent(String name, byte[] content) throws IOException {
    fence.requireNotReplaced();
    return store.putIfAbsent(name, content);
  }

  @Override
  public void delete(String name) throws IOException {
    fence.requireNotReplaced();
    store.delete(name);
  }

  @Override
  public void deleteBatch(List<String> names) throws IOException {
    fence.requireNotReplaced();
    store.deleteBatch(names);
  }

  @Override
  public InputStream get(String name) throws IOException {
    return store.get(name);
  }

  @Override
  public @Nullable ListedObject stat(String name) throws IOException {
    return store.stat(name);
  }

  @Override
  public List<ListedObject> list(String prefix, String after, int limit) throws IOException {
    return store.list(prefix, after, limit);
  }

  @Override
  public void forEach(String prefix, Visitor visitor) throws IOException {
    store.forEach(prefix, visitor);
  }

  @Override
  public List<String> listDirectories(String prefix) throws IOException {
    return store.listDirectories(prefix);
  }

  @Override
  public String describe(String name) {
    return store.describe(name);
  }
}
