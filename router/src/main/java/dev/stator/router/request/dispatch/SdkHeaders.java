package dev.stator.router.request.dispatch;

import dev.stator.model.write.SdkAttempt;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the headers in which AWS SDKs identify a call and count its attempts. */
final class SdkHeaders {
  private static final int ID_DIGITS = 32;
  private static final String ATTEMPT_KEY = "attempt=";

  private SdkHeaders() {}

  /** Returns the invocation ID, or null if it is missing or malformed. */
  static @Nullable String invocationId(Function<String, @Nullable String> headers) {
    var id = headers.apply("amz-sdk-invocation-id");
    if (id == null) {
      id = headers.apply("aws-sdk-invocation-id"); // PHP and Android
    }
    return id != null && isWellFormed(id) ? id : null;
  }

  /** SDKs send a UUID or an MD5 hash. Anything else, or the nil UUID, may be a placeholder. */
  private static boolean isWellFormed(String id) {
    int digits = 0;
    boolean nil = true;
    for (int i = 0; i < id.length(); i++) {
      char c = id.charAt(i);
      if (HexFormat.isHexDigit(c)) {
        digits++;
        nil &= c == '0';
      } else if (c != '-') {
        return false;
      }
    }
    return digits == ID_DIGITS && !nil;
  }

  static SdkAttempt attempt(Function<String, @Nullable String> headers) {
    return switch (attemptNumber(headers)) {
      case 0 -> SdkAttempt.UNKNOWN;
      case 1 -> new SdkAttempt.First(ThreadLocalRandom.current().nextLong());
      default -> SdkAttempt.RETRY;
    };
  }

  /**
   * Returns the attempt's number, counted from 1, or 0 without an attempt header. A request with
   * such a header is a retry only if the header clearly says so.
   */
  static int attemptNumber(Function<String, @Nullable String> headers) {
    var request = headers.apply("amz-sdk-request"); // ttl=20260101T000000Z; attempt=2; max=3
    if (request != null) {
      int key = request.indexOf(ATTEMPT_KEY);
      return key < 0 ? 1 : Math.max(1, number(request, key + ATTEMPT_KEY.length()));
    }
    var retries = headers.apply("amz-sdk-retry"); // retries/delay/capacity, from older Java SDKs
    if (retries == null) {
      retries = headers.apply("aws-sdk-retry"); // retries/delay, from PHP and Android
    }
    return retries == null ? 0 : number(retries, 0) + 1;
  }

  /** Returns the decimal number that starts at {@code from}, at most 100, or 0 if there is none. */
  private static int number(String text, int from) {
    int number = 0;
    for (int i = from; i < text.length() && text.charAt(i) >= '0' && text.charAt(i) <= '9'; i++) {
      number = Math.min(100, number * 10 + text.charAt(i) - '0');
    }
    return number;
  }
}
