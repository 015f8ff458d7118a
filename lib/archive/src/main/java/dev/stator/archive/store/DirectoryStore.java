package dev.stator.archive.store;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.stator.model.objectstore.ObjectNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An object store in a directory: each object is a file, and its name is the relative path. */
public final class DirectoryStore implements ObjectStore {
  static final String ARCHIVE = "archive/";

  /** One more than the objects of the largest import, so that its directory is read once. */
  private static final int LISTING_BATCH_SIZE = 50_001;

  private final DirectoryTree tree;
  private final String base;
  private final boolean userBucket;

  /** Uses {@code directory/archive}, which the first write creates. */
  public DirectoryStore(Path directory) {
    this(new DirectoryTree(directory, new MountCheck(directory, InstantSource.system())));
  }

  DirectoryStore(DirectoryTree tree) {
    this(tree, ARCHIVE, false);
  }

  private DirectoryStore(DirectoryTree tree, String base, boolean userBucket) {
    this.tree = tree;
    this.base = base;
    this.userBucket = userBucket;
  }

  /** Uses {@code directory/buckets/NAME}. Reads fail until a user or a write has created it. */
  static DirectoryStore bucket(DirectoryTree tree, String name) throws ObjectStoreException {
    NameChecks.bucket(name);
    return new DirectoryStore(tree, "buckets/" + name + "/", true);
  }

  @Override
  public ObjectUpload create(String name, PutOptions options) throws IOException {
    return upload(name, /* replace= */ true);
  }

  @Override
  public boolean putIfAbsent(String name, byte[] content) throws IOException {
    try (var upload = upload(name, /* replace= */ false)) {
      upload.stream().write(content);
      upload.commit();
      return upload.stored();
    }
  }

  private DirectoryUpload upload(String name, boolean replace) throws IOException {
    NameChecks.name(name);
    try {
      return new DirectoryUpload(
          name, tree, tree.resolve(base + ObjectNames.UPLOADS), tree.resolve(base + name), replace);
    } catch (AccessDeniedException e) {
      throw DirectoryTree.denied(e);
    }
  }

  @Override
  public InputStream get(String name) throws IOException {
    if (stat(name) == null) {
      throw new MissingObjectException(describe(name));
    }
    try {
      return Files.newInputStream(tree.resolve(base + name), NOFOLLOW_LINKS);
    } catch (NoSuchFileException e) {
      tree.requireMounted();
      throw new MissingObjectException(describe(name));
    } catch (AccessDeniedException e) {
      throw DirectoryTree.denied(e);
    }
  }

  @Override
  public @Nullable ListedObject stat(String name) throws IOException {
    NameChecks.name(name);
    var found = find(name);
    return found == null || found.isDirectory() ? null : DirectoryListing.listed(name, found);
  }

  private @Nullable BasicFileAttributes find(String name) throws IOException {
    var found = tree.find(base + name);
    if (found == null && userBucket && tree.find(base) == null) {
      throw new ObjectStoreException(
          ObjectStoreException.NO_SUCH_BUCKET,
          "The specified bucket does not exist. Create the directory %s and put the files in it."
              .formatted(tree.resolve(base)));
    }
    return found;
  }

  @Override
  public List<ListedObject> list(String prefix, String after, int limit) throws IOException {
    var objects = new ArrayList<ListedObject>();
    walk(
        prefix,
        after,
        Math.clamp(limit, PAGE_SIZE, LISTING_BATCH_SIZE - 1) + 1,
        object -> objects.size() < limit && objects.add(object));
    return objects;
  }

  /** Does not use pages, because each would read its whole directory again. */
  @Override
  public void forEach(String prefix, Visitor visitor) throws IOException {
    walk(
        prefix,
        "",
        LISTING_BATCH_SIZE,
        object -> {
          visitor.visit(object);
          return true;
        });
  }

  private void walk(String prefix, String after, int batchSize, DirectoryListing.Visitor visitor)
      throws IOException {
    NameChecks.prefix(prefix);
    String directory = prefix.substring(0, prefix.lastIndexOf('/') + 1);
    if (find(directory) != null) {
      new DirectoryListing(tree, base, prefix, batchSize).walk(directory, after, visitor);
    }
  }

  @Override
  public List<String> listDirectories(String prefix) throws IOException {
    NameChecks.directoryPrefix(prefix);
    if (find(prefix) == null) {
      return List.of();
    }
    return new DirectoryListing(tree, base, prefix, Integer.MAX_VALUE).subdirectories();
  }

  @Override
  public void delete(String name) throws IOException {
    deleteBatch(List.of(name));
  }

  @Override
  public void deleteBatch(List<String> names) throws IOException {
    var deleted = new ArrayList<Path>();
    for (String name : names) {
      if (stat(name) != null) {
        var file = tree.resolve(base + name);
        try {
          Files.deleteIfExists(file);
        } catch (AccessDeniedException e) {
          throw DirectoryTree.denied(e);
        }
        removeEmptyParents(file);
        deleted.add(file);
      }
    }
    tree.fsyncParents(deleted);
  }

  private void removeEmptyParents(Path file) throws IOException {
    var top = tree.resolve(base);
    var directory = DirectoryTree.parentOf(file);
    // File.delete returns false for a directory that is not empty.
    while (!directory.equals(top) && directory.toFile().delete()) {
      directory = DirectoryTree.parentOf(directory);
    }
  }

  @Override
  public String describe(String name) {
    return tree + "/" + base + name;
  }
}
