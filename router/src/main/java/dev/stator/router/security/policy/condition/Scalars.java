package dev.stator.router.security.policy.condition;

import dev.stator.model.item.BoundedNumbers;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the values of conditions. Each method returns null for text of another form. */
final class Scalars {
  /** Fits every DynamoDB number without an exponent. */
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?\\d{1,200}(\\.\\d{1,200})?([eE][+-]?\\d{1,3})?");

  private static final Pattern OFFSET = Pattern.compile("T.*[Z+-]");
  private static final Pattern COMPACT_OFFSET = Pattern.compile("([+-]\\d\\d)(\\d\\d)$");
  private static final int DATE_CHARS_MAX = 40;

  private Scalars() {}

  static @Nullable BigDecimal number(String text) {
    return NUMBER.matcher(text).matches() ? BoundedNumbers.decimal(text) : null;
  }

  /** Parses an ISO 8601 date or time, in UTC unless it has an offset, or seconds since 1970. */
  static @Nullable BigDecimal epochSeconds(String text) {
    var seconds = number(text);
    if (seconds != null || text.length() > DATE_CHARS_MAX) {
      return seconds;
    }
    try {
      // Also accepts RFC 3339's space before the time, and an offset without a colon.
      var time = instant(COMPACT_OFFSET.matcher(text.replace(' ', 'T')).replaceFirst("$1:$2"));
      return BigDecimal.valueOf(time.getEpochSecond()).add(BigDecimal.valueOf(time.getNano(), 9));
    } catch (DateTimeException e) {
      return null;
    }
  }

  private static Instant instant(String text) {
    if (OFFSET.matcher(text).find()) {
      return OffsetDateTime.parse(text).toInstant();
    }
    if (text.contains("T")) {
      return LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
    }
    var day =
        text.length() == "yyyy-mm".length()
            ? YearMonth.parse(text).atDay(1)
            : LocalDate.parse(text);
    return day.atStartOfDay().toInstant(ZoneOffset.UTC);
  }

  static byte @Nullable [] binary(String base64) {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  static boolean isBoolean(String text) {
    return text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false");
  }
}
