package dev.stator.archive.store;

import dev.stator.model.objectstore.ObjectNames;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Lists the files of a directory store that have one prefix, in byte order. It reads every name in
 * a directory, but only the attributes of the entries that it reaches.
 *
 * @param base the store's directory in the tree; ends with a slash
 * @param batchSize the most entries of one directory that are held in memory; a larger directory is
 *     read once for each batch
 */
record DirectoryListing(DirectoryTree tree, String base, String prefix, int batchSize) {
  interface Visitor {
    /** Returns whether to continue. */
    boolean visit(ListedObject object) throws IOException;
  }

  /**
   * Visits the files below a directory whose names follow {@code after}. Returns false if stopped.
   */
  boolean walk(String directory, String after, Visitor visitor) throws IOException {
    // The directory "b/" sorts after the file "b-1", although its name is read first.
    var waiting = new TreeSet<>(NameChecks.UTF8_ORDER);
    String position = "";
    while (true) {
      var batch = entries(directory, position, after);
      for (var entry : batch.entrySet()) {
        String name = entry.getKey();
        if (!walkAll(waiting.headSet(name), after, visitor)) {
          return false;
        }
        var attributes = attributes(entry.getValue());
        if (attributes != null && attributes.isDirectory()) {
          waiting.add(name + "/");
        } else if (attributes != null
            && isLater(name, after)
            && !visitor.visit(listed(name, attributes))) {
          return false;
        }
      }
      if (batch.size() < batchSize) {
        return walkAll(waiting, after, visitor);
      }
      position = batch.lastKey();
    }
  }

  /** Removes the directories from the set as it visits them. */
  private boolean walkAll(SortedSet<String> directories, String after, Visitor visitor)
      throws IOException {
    while (!directories.isEmpty()) {
      if (!walk(directories.removeFirst(), after, visitor)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the sorted names of the directories directly below the prefix. */
  List<String> subdirectories() throws IOException {
    var names = new ArrayList<String>();
    for (var entry : entries(prefix, "", "").entrySet()) {
      var attributes = attributes(entry.getValue());
      if (attributes != null && attributes.isDirectory()) {
        names.add(entry.getKey().substring(prefix.length()));
      }
    }
    return names;
  }

  /**
   * Returns the batch of a directory's entries that follows {@code position}, by name. It omits the
   * entries that cannot be or contain a file after {@code after}.
   */
  SortedMap<String, Path> entries(String directory, String position, String after)
      throws IOException {
    var entries = new TreeMap<String, Path>(NameChecks.UTF8_ORDER);
    var found = tree.find(base + directory);
    if (found == null || !found.isDirectory()) {
      return entries;
    }
    try (var paths = Files.newDirectoryStream(tree.resolve(base + directory))) {
      for (var path : paths) {
        String name = directory + path.getFileName();
        if (name.startsWith(prefix)
            && (entries.size() < batchSize || isLater(entries.lastKey(), name))
            && (isLater(name + "/", after) || after.startsWith(name + "/"))
            && isLater(name, position)
            && !path.endsWith(ObjectNames.UPLOADS)) {
          entries.put(name, path);
          if (entries.size() > batchSize) {
            entries.pollLastEntry();
          }
        }
      }
    } catch (NoSuchFileException e) {
      entries.clear();
    } catch (AccessDeniedException e) {
      throw DirectoryTree.denied(e);
    } catch (DirectoryIteratorException e) {
      throw new IOException(
          "Cannot list " + tree + "/" + base + directory + ": " + e.getMessage(), e);
    }
    tree.requireMounted();
    return entries;
  }

  /** Returns null if the entry has been deleted since its name was read. */
  private @Nullable BasicFileAttributes attributes(Path path) throws IOException {
    var attributes = DirectoryTree.attributes(path);
    if (attributes == null) {
      tree.requireMounted();
    }
    return attributes;
  }

  private static boolean isLater(String name, String other) {
    return NameChecks.UTF8_ORDER.compare(name, other) > 0;
  }

  static ListedObject listed(String name, BasicFileAttributes attributes) {
    return new ListedObject(name, attributes.size(), attributes.lastModifiedTime().toMillis());
  }
}
