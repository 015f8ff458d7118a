package dev.stator.testing.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.TreeMap;

/**
 * A tab-separated file with each task's last pass and latest result.
 *
 * <p>Git's union merge of two such files can leave several lines for a task. The line that was
 * updated last counts.
 */
final class SoakHistory {
  private static final String HEADER =
      "# task\tlast pass\tcommit of the last pass\tseconds\trelease\tlatest result\tupdated\n";

  /** The files of release 0.4.0 have only the columns of the last pass. */
  private static final int PASS_COLUMNS = 4;

  private final Path file;
  private final Map<String, Entry> entries = new TreeMap<>();

  /**
   * @param needs the duration of the last pass, or an estimate if the task was interrupted since
   */
  record Entry(Instant passed, String commit, Duration needs, Latest latest) {
    static final Entry NONE = new Entry(Instant.EPOCH, "-", Duration.ZERO, Latest.NONE);

    Entry with(Latest result) {
      return new Entry(passed, commit, needs, result);
    }
  }

  /** The latest result of a task, and the release for which it counts. */
  record Latest(String release, SoakResult result, Instant updated) {
    static final Latest NONE = new Latest("-", SoakResult.NOT_REACHED, Instant.EPOCH);
  }

  SoakHistory(Path file) throws IOException {
    this.file = file.toAbsolutePath();
    load();
  }

  private void load() throws IOException {
    entries.clear();
    if (Files.exists(file)) {
      for (var line : Files.readAllLines(file)) {
        if (!line.startsWith("#")) {
          read(line);
        }
      }
    }
  }

  private void read(String line) throws IOException {
    try {
      var fields = line.split("\t", -1);
      var needs = Duration.ofSeconds(Long.parseLong(fields[3]));
      var latest =
          fields.length == PASS_COLUMNS
              ? Latest.NONE
              : new Latest(fields[4], SoakResult.valueOf(fields[5]), Instant.parse(fields[6]));
      entries.merge(
          fields[0],
          new Entry(Instant.parse(fields[1]), fields[2], needs, latest),
          (first, second) -> first.latest().updated().isAfter(latest.updated()) ? first : second);
    } catch (IndexOutOfBoundsException | IllegalArgumentException | DateTimeException e) {
      throw new IOException("Delete this invalid line from " + file + ": " + line, e);
    }
  }

  Entry of(SoakTask task) {
    return entries.getOrDefault(task.name(), Entry.NONE);
  }

  /** Replaces the file atomically, and keeps the changes that were made to it during the run. */
  void put(SoakTask task, Entry entry) throws IOException {
    load();
    entries.put(task.name(), entry);
    var text = new StringBuilder(HEADER);
    entries.forEach((name, each) -> text.append(line(name, each)).append('\n'));
    var directory = Files.createDirectories(file.resolveSibling(""));
    var temporary = directory.resolve("history-" + ProcessHandle.current().pid() + ".tmp");
    Files.move(Files.writeString(temporary, text), file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static String line(String name, Entry entry) {
    return String.join(
        "\t",
        name,
        entry.passed().truncatedTo(ChronoUnit.SECONDS).toString(),
        entry.commit(),
        Long.toString(entry.needs().toSeconds()),
        entry.latest().release(),
        entry.latest().result().name(),
        entry.latest().updated().truncatedTo(ChronoUnit.SECONDS).toString());
  }
}
