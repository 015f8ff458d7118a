package dev.stator.router.security.auth;

import dev.stator.model.error.ErrorCode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the time of a signature. SDKs recognise these errors and correct their clocks. */
public final class SigningTime {
  private static final long SKEW_SECONDS_MAX = 15 * 60;
  private static final long EXPIRES_SECONDS_MAX = 7 * 24 * 3600;
  private static final Pattern SECONDS = Pattern.compile("[0-9]{1,9}");
  private static final DateTimeFormatter BASIC =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private SigningTime() {}

  /**
   * Returns the signature's time in the form of the string to sign.
   *
   * @param expires the X-Amz-Expires of a signature in the query string, or null
   * @throws AuthenticationException if the signature is not valid at {@code nowSeconds}
   */
  static String check(SignatureFields fields, @Nullable String expires, long nowSeconds) {
    String time;
    long seconds;
    try {
      time =
          SignatureFields.isBasicIso8601(fields.date())
              ? fields.date()
              : BASIC.format(
                  DateTimeFormatter.RFC_1123_DATE_TIME.parse(fields.date(), Instant::from));
      seconds = epochSeconds(time);
    } catch (DateTimeException | NumberFormatException e) {
      throw malformed(
          fields,
          ErrorCode.INCOMPLETE_SIGNATURE,
          "Date must be in ISO-8601 'basic format'. Got '"
              + fields.date()
              + "'. See http://en.wikipedia.org/wiki/ISO_8601");
    }
    if (fields.scopeDate().length() != 8 || !time.startsWith(fields.scopeDate())) {
      throw malformed(
          fields,
          ErrorCode.INVALID_SIGNATURE,
          "Date in Credential scope does not match YYYYMMDD from ISO-8601 version of date from HTTP: '%s' != '%s', from '%s'."
              .formatted(fields.scopeDate(), time.substring(0, 8), fields.date()));
    }
    long lifetime = expires == null ? SKEW_SECONDS_MAX : lifetimeSeconds(fields, expires);
    if (seconds < nowSeconds - lifetime) {
      throw skewed(fields, "Signature expired: " + time + " is now earlier", nowSeconds, -lifetime);
    }
    if (seconds > nowSeconds + SKEW_SECONDS_MAX) {
      throw skewed(
          fields,
          "Signature not yet current: " + time + " is still later",
          nowSeconds,
          SKEW_SECONDS_MAX);
    }
    return time;
  }

  /** Returns an X-Amz-Date in epoch seconds, or 0 if it is missing or malformed. */
  public static long secondsOrZero(@Nullable String date) {
    try {
      return date != null && SignatureFields.isBasicIso8601(date) ? epochSeconds(date) : 0;
    } catch (DateTimeException | NumberFormatException e) {
      return 0;
    }
  }

  /** Several times faster than a DateTimeFormatter. */
  private static long epochSeconds(String time) {
    return LocalDateTime.of(
            Integer.parseInt(time, 0, 4, 10),
            Integer.parseInt(time, 4, 6, 10),
            Integer.parseInt(time, 6, 8, 10),
            Integer.parseInt(time, 9, 11, 10),
            Integer.parseInt(time, 11, 13, 10),
            Integer.parseInt(time, 13, 15, 10))
        .toEpochSecond(ZoneOffset.UTC);
  }

  private static long lifetimeSeconds(SignatureFields fields, String expires) {
    long seconds = SECONDS.matcher(expires).matches() ? Long.parseLong(expires) : 0;
    if (seconds < 1 || seconds > EXPIRES_SECONDS_MAX) {
      throw malformed(
          fields,
          ErrorCode.INCOMPLETE_SIGNATURE,
          "X-Amz-Expires must be a number of seconds from 1 to " + EXPIRES_SECONDS_MAX + ".");
    }
    return seconds;
  }

  private static AuthenticationException skewed(
      SignatureFields fields, String problem, long nowSeconds, long offsetSeconds) {
    long amount = Math.abs(offsetSeconds);
    return new AuthenticationException(
        AuthenticationException.Reason.CLOCK_SKEW,
        ErrorCode.INVALID_SIGNATURE,
        "%s than %s (%s %s %s)"
            .formatted(
                problem,
                BASIC.format(Instant.ofEpochSecond(nowSeconds + offsetSeconds)),
                BASIC.format(Instant.ofEpochSecond(nowSeconds)),
                offsetSeconds < 0 ? "-" : "+",
                amount % 60 == 0 ? amount / 60 + " min." : amount + " sec."),
        fields.accessKeyId());
  }

  private static AuthenticationException malformed(
      SignatureFields fields, ErrorCode code, String message) {
    return new AuthenticationException(
        AuthenticationException.Reason.MALFORMED, code, message, fields.accessKeyId());
  }
}
