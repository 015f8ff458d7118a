package dev.stator.client.operate.admin.keys;

import dev.stator.admin.keys.EncryptionReport;
import dev.stator.admin.keys.KeysAdmin;
import dev.stator.client.CommandFailure;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Waits for background work on keys, and shows its progress on standard error. */
final class WaitOption {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration PRINT_INTERVAL = Duration.ofSeconds(1);

  /** Unchanged progress is printed again after this time. */
  private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(30);

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "Stop waiting and exit with 1 after this time. The work continues in the cluster. Default: no limit.")
  private @Nullable Integer timeoutSeconds;

  /** Call this before changing anything. */
  void validate() {
    if (timeoutSeconds != null && timeoutSeconds < 1) {
      throw CommandFailure.usage(
          "--timeout must be at least 1.", "Leave it out to wait without a limit.");
    }
  }

  /**
   * @param pending returns the work that remains
   */
  void await(KeysAdmin keys, Function<EncryptionReport, List<String>> pending)
      throws InterruptedException {
    var poll =
        Poll.of(
            timeoutSeconds == null ? Poll.NO_TIMEOUT : Duration.ofSeconds(timeoutSeconds),
            POLL_INTERVAL);
    String printed = "";
    while (true) {
      var report = keys.report();
      var work = pending.apply(report);
      if (work.isEmpty()) {
        return;
      }
      String progress =
          KeysText.printable(
                  "In progress: "
                      + String.join("; ", work)
                      + ". "
                      + String.join(" ", report.problems()))
              .strip();
      if (!poll.expired()
          && poll.isReportDue(progress.equals(printed) ? REPEAT_INTERVAL : PRINT_INTERVAL)) {
        System.err.println(progress);
        printed = progress;
      }
      if (!poll.pause()) {
        throw new CommandFailure(
            "Timed out. " + progress, "The work continues; see 'stator keys status'.");
      }
    }
  }
}
