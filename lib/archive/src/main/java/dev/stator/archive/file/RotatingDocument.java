package dev.stator.archive.file;

import dev.stator.archive.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * A document that is replaced every few seconds. A versioned bucket keeps every replaced version,
 * and some services limit the versions of one name, so the name changes regularly. Not thread-safe.
 *
 * <p>Each writer has its own names, and readers combine all objects below the prefix. Later names
 * sort first, so that a listing finds them before the delete markers of earlier ones.
 */
public final class RotatingDocument {
  public static final int WRITES_PER_NAME = 500;

  private static final long FIRST_NUMBER = 999_999_999_999L;
  private static final Pattern NUMBER = Pattern.compile("\\d{12}");

  private final ObjectStore store;
  private final String prefix;
  private final UUID writer = UUID.randomUUID();
  private final List<String> earlier = new ArrayList<>();
  private long number = FIRST_NUMBER;
  private int writes;

  private RotatingDocument(ObjectStore store, String prefix) {
    this.store = store;
    this.prefix = prefix;
  }

  /**
   * Lists the objects below a prefix, and chooses a name that sorts before those of earlier
   * writers.
   */
  public static RotatingDocument open(ObjectStore store, String prefix) throws IOException {
    var document = new RotatingDocument(store, prefix);
    for (var object : store.list(prefix)) {
      document.earlier.add(object.name());
      var digits = NUMBER.matcher(object.name().substring(prefix.length()));
      if (digits.lookingAt()) {
        document.number = Math.min(document.number, Long.parseLong(digits.group()) - 1);
      }
    }
    return document;
  }

  /** Returns the objects that {@link #deleteEarlier} deletes. */
  public List<String> earlierNames() {
    return List.copyOf(earlier);
  }

  public void write(Object document) throws IOException {
    if (writes == WRITES_PER_NAME) {
      earlier.add(name());
      number--;
      writes = 0;
    }
    ManifestFiles.write(store, name(), document);
    writes++;
  }

  /**
   * Deletes the objects of earlier writers and earlier names. They stay until the current name has
   * been written twice, so that a concurrent listing cannot miss both.
   */
  public void deleteEarlier() throws IOException {
    while (writes > 1 && !earlier.isEmpty()) {
      store.delete(earlier.getLast());
      earlier.removeLast();
    }
  }

  private String name() {
    return String.format(Locale.ROOT, "%s%012d-%s.json", prefix, number, writer);
  }
}
