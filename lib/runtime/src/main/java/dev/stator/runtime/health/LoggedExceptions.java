package dev.stator.runtime.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds {@link UnexpectedExceptions} in a server's log, which outlasts a killed process. */
public final class LoggedExceptions {
  private static final int LINES_SHOWN = 20;

  private LoggedExceptions() {}

  /** Returns the first report after an offset, with the log's name and the lines that follow. */
  public static Optional<String> first(Path log, long offsetBytes) throws IOException {
    try (var in = new FileInputStream(log.toFile())) {
      in.skipNBytes(offsetBytes);
      String report =
          new BufferedReader(new InputStreamReader(in, UTF_8))
              .lines()
              .dropWhile(line -> !line.contains(UnexpectedExceptions.LOG_MARKER))
              .limit(LINES_SHOWN)
              .collect(Collectors.joining("\n"));
      return report.isEmpty() ? Optional.empty() : Optional.of(log.getFileName() + ": " + report);
    }
  }
}
