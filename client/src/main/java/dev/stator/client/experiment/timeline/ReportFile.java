package dev.stator.client.experiment.timeline;

import dev.stator.client.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file that {@code --report} or {@code --results} names. */
public record ReportFile(Path path) {
  /** Rejects a file that cannot be written, so that a long run is not wasted. */
  public ReportFile {
    var directory = path.toAbsolutePath().getParent();
    if (directory == null || Files.isDirectory(path)) {
      throw CommandFailure.usage(
          path + " is a directory.", "Name a file for the report or the results.");
    }
    if (!Files.isDirectory(directory) || !Files.isWritable(Files.exists(path) ? path : directory)) {
      throw CommandFailure.usage(
          "Cannot write the report to " + path + ".",
          "Choose a file in an existing, writable directory.");
    }
  }

  public void write(String text) {
    try {
      Files.writeString(path, text);
    } catch (IOException e) {
      throw new CommandFailure(
          "Cannot write the report to " + path + ": " + e.getMessage() + ".",
          "Check the free disk space.");
    }
  }
}
