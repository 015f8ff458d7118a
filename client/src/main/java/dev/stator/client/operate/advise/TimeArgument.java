package dev.stator.client.operate.advise;

import dev.stator.client.CommandFailure;
import java.time.Duration;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the values of {@code --from} and {@code --to}. */
final class TimeArgument {

  static final String FORMS =
      "a time ago such as 90s, 10m or 1h, a local time such as 14:05:30, an ISO time such as"
          + " 2026-03-01T14:05:30Z, or now";

  private static final Pattern AGO = Pattern.compile("\\d{1,5}[smh]");

  private TimeArgument() {}

  /** Returns milliseconds since 1970, or 0 if the option is absent. */
  static long parse(String option, @Nullable String text, ZonedDateTime now) {
    if (text == null) {
      return 0;
    }
    try {
      return Math.max(1, parse(text, now).toInstant().toEpochMilli());
    } catch (DateTimeParseException | ArithmeticException e) {
      throw CommandFailure.usage(option + " must be " + FORMS + ".", "See: stator advise --help");
    }
  }

  private static ZonedDateTime parse(String text, ZonedDateTime now) {
    if (text.equals("now")) {
      return now;
    }
    if (AGO.matcher(text).matches()) {
      return now.minus(Duration.parse("PT" + text));
    }
    if (text.contains("T")) {
      return OffsetDateTime.parse(text).toZonedDateTime();
    }
    // Shortly after midnight, 23:50 means yesterday.
    var today = now.with(LocalTime.parse(text));
    return today.isAfter(now.plusHours(12)) ? today.minusDays(1) : today;
  }
}
