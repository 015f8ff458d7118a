package dev.stator.replication.ratis.disk;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A file of a Raft log, as its name describes it.
 *
 * @param lastIndex {@link Long#MAX_VALUE} while the segment is open
 */
public record SegmentFile(Path path, long firstIndex, long lastIndex) {
  private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");

  /** Returns the segments of a group's directory in log order. */
  public static List<SegmentFile> list(Path group) throws IOException {
    var segments = new ArrayList<SegmentFile>();
    try (var files = Files.newDirectoryStream(directory(group))) {
      for (Path file : files) {
        var name = NAME.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          segments.add(
              name.group(1) != null
                  ? new SegmentFile(file, Long.parseLong(name.group(1)), Long.MAX_VALUE)
                  : new SegmentFile(
                      file, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
        }
      }
    } catch (NoSuchFileException noLog) {
      return List.of();
    }
    segments.sort(Comparator.comparingLong(SegmentFile::firstIndex));
    return List.copyOf(segments);
  }

  /** Returns the directory that holds a group's segments. */
  public static Path directory(Path group) {
    return group.resolve("current");
  }

  boolean isOpen() {
    return lastIndex == Long.MAX_VALUE;
  }

  Path closedAt(long index) {
    return path.resolveSibling("log_" + firstIndex + "-" + index);
  }

  /** Reads the whole file. A channel would leave a direct buffer of that size with the thread. */
  public SegmentContent read() throws IOException {
    try (var in = new FileInputStream(path.toFile())) {
      return new SegmentContent(this, in.readAllBytes());
    }
  }
}
