package dev.stator.client.support.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Measures the CPU time of a process, usually in steps of 10 ms. */
public final class ProcessCpu {
  /** POSIX specifies [DAYS-]HH:MM:SS, and macOS prints MINUTES:SS.hh. */
  private static final Pattern PS_TIME =
      Pattern.compile("(?:(\\d+)-)?(?:(\\d+):)?(\\d+):(\\d+(?:[.,]\\d+)?)");

  private ProcessCpu() {}

  /** User and system time in microseconds since the process started; 0 when it is gone. */
  public static long micros(long pid) {
    return ProcessHandle.of(pid)
        .map(process -> process.info().totalCpuDuration().orElseGet(() -> fromPs(pid)))
        .map(TimeUnit.MICROSECONDS::convert)
        .orElse(0L);
  }

  /** On macOS, the JDK reports the time only for its own process. */
  private static Duration fromPs(long pid) {
    var ps = new ProcessBuilder("ps", "-o", "time=", "-p", Long.toString(pid));
    try (var output = ps.redirectError(ProcessBuilder.Redirect.DISCARD).start().getInputStream()) {
      return parse(new String(output.readAllBytes(), StandardCharsets.US_ASCII));
    } catch (IOException e) {
      return Duration.ZERO;
    }
  }

  /** Parses the output of ps, which is empty if the process is gone. */
  static Duration parse(String output) {
    var time = PS_TIME.matcher(output.strip());
    if (!time.matches()) {
      return Duration.ZERO;
    }
    return Duration.parse(
        "P%sDT%sH%sM%sS"
            .formatted(
                Objects.requireNonNullElse(time.group(1), "0"),
                Objects.requireNonNullElse(time.group(2), "0"),
                time.group(3),
                time.group(4)));
  }
}
