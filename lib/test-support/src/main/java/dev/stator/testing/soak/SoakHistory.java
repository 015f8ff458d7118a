package dev.stator.testing.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/** A tab-separated file with each task's last pass, its commit, and the seconds that it needs. */
final class SoakHistory {
  private final Path file;
  private final Map<String, Entry> entries = new TreeMap<>();

  record Entry(Instant passed, String commit, Duration needs) {
    static final Entry NONE = new Entry(Instant.EPOCH, "-", Duration.ZERO);
  }

  SoakHistory(Path file) throws IOException {
    this.file = file.toAbsolutePath();
    if (Files.exists(file)) {
      for (var line : Files.readAllLines(file)) {
        read(line);
      }
    }
  }

  private void read(String line) throws IOException {
    try {
      var fields = line.split("\t");
      var needs = Duration.ofSeconds(Long.parseLong(fields[3]));
      entries.put(fields[0], new Entry(Instant.parse(fields[1]), fields[2], needs));
    } catch (IndexOutOfBoundsException | NumberFormatException | DateTimeException e) {
      throw new IOException("Delete this invalid line from " + file + ": " + line, e);
    }
  }

  Entry of(SoakTask task) {
    return entries.getOrDefault(task.name(), Entry.NONE);
  }

  void put(SoakTask task, Entry entry) throws IOException {
    entries.put(task.name(), entry);
    var text = new StringBuilder();
    entries.forEach((name, each) ->
        text.append(name + "\t" + each.passed() + "\t" + each.commit() + "\t")
            .append(each.needs().toSeconds())
            .append('\n'));
    var directory = Files.createDirectories(file.resolveSibling(""));
    var temporary = Files.writeString(Files.createTempFile(directory, "soak", ".tmp"), text);
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
