package dev.stator.client.experiment.workload.command;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.workload.value.Share;
import dev.stator.runtime.retry.Poll;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which several generators share one run. */
final class SharedRunOptions {
  private static final int GENERATORS_MAX = 1_000;
  private static final Duration WAIT_MAX = Duration.ofDays(1);

  @Option(
      names = "--generator",
      paramLabel = "I/N",
      description =
          "Send this part of the load, such as 2/3. The first generator creates the tables and loads the data.")
  private @Nullable String generator;

  @Option(
      names = "--start-at",
      paramLabel = "TIME",
      description =
          "Start the load at this time, such as 2030-01-31T12:00:00Z, or seconds since 1970.")
  private @Nullable String startAt;

  Share share(boolean hasEndpoint) {
    if (generator == null) {
      return Share.WHOLE;
    }
    var parts = Pattern.compile("([1-9]\\d{0,3})/([1-9]\\d{0,3})").matcher(generator);
    var share =
        parts.matches()
            ? new Share(Integer.parseInt(parts.group(1)) - 1, Integer.parseInt(parts.group(2)))
            : null;
    if (share == null || share.index() >= share.count() || share.count() > GENERATORS_MAX) {
      throw CommandFailure.usage(
          "--generator must be I/N, with I from 1 to N and N at most 1000.",
          "Example: --generator 2/3");
    }
    if (share.count() > 1 && (startAt == null || !hasEndpoint)) {
      throw CommandFailure.usage(
          "--generator needs --endpoint and --start-at.",
          "Give every generator the same start time.");
    }
    return share;
  }

  /** Returns the start of the load, or null if it starts as soon as it can. */
  @Nullable Instant start() {
    if (startAt == null) {
      return null;
    }
    Instant start;
    try {
      start =
          startAt.matches("\\d{1,12}")
              ? Instant.ofEpochSecond(Long.parseLong(startAt))
              : OffsetDateTime.parse(startAt).toInstant();
    } catch (DateTimeParseException e) {
      throw CommandFailure.usage(
          "--start-at must be a time with its zone, or seconds since 1970.",
          "Example: --start-at 2030-01-31T12:00:00Z");
    }
    if (start.isBefore(Instant.now()) || start.isAfter(Instant.now().plus(WAIT_MAX))) {
      throw CommandFailure.usage(
          "--start-at must be within the next 24 hours.",
          "This machine's time is " + Instant.now() + ".");
    }
    return start;
  }

  /** Fails if the start has passed, because a late generator would distort the stages. */
  static void await(Instant start, Consumer<String> progress) throws InterruptedException {
    var wait = Duration.between(Instant.now(), start);
    if (wait.isNegative()) {
      throw new CommandFailure(
          "The preparation ended " + Figures.shortDuration(-wait.toMillis()) + " after --start-at.",
          "Choose a later time for all generators.");
    }
    progress.accept("waiting until " + start);
    Poll.of(Poll.NO_TIMEOUT, wait).pause();
  }
}
