package dev.stator.model.definition;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;

/**
 * A table's current or most recent stream.
 *
 * @param label the time at which it was enabled, which is the last part of its ARN
 */
public record StreamSettings(String viewType, String label, boolean enabled) {
  private static final DateTimeFormatter LABEL =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  public static String label(long millis) {
    return LABEL.format(Instant.ofEpochMilli(millis));
  }

  /** Returns the time in a stream label, in milliseconds since 1970. */
  public static long enabledMillis(String label) {
    try {
      return LocalDateTime.parse(label, LABEL).toInstant(ZoneOffset.UTC).toEpochMilli();
    } catch (DateTimeParseException e) {
      return 0;
    }
  }

  public StreamSettings disabled() {
    return new StreamSettings(viewType, label, false);
  }
}
