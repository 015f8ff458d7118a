package dev.stator.router.request.dispatch;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.security.auth.SigningTime;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects an SDK's attempt that has waited so long, for example in the socket of a paused router,
 * that its retry may have been applied and forgotten.
 *
 * <p>An old date can also come from a skewed clock, and a closed input from a client that still
 * waits for the response. Only an attempt with both is rejected. A proxy can hide the close, so the
 * date alone counts after a long pause of this process.
 */
final class AbandonedAttempts {
  /** Deduplication covers a wait of 20 seconds. The rest allows for a client clock that leads. */
  private static final long AGE_SECONDS_MAX = 10;

  private static final long PLACEHOLDER_AGE_SECONDS = TimeUnit.DAYS.toSeconds(1);

  private final LongSupplier wallMillis;
  private final LongSupplier monotonicNanos;
  private final long startSeconds;
  private final long startNanos;

  private record ParsedDate(@Nullable String text, long seconds) {}

  /** Most requests have the same date as the previous one. */
  private volatile ParsedDate lastDate = new ParsedDate(null, 0);

  private volatile BooleanSupplier followsLongPause = () -> false;

  AbandonedAttempts(LongSupplier wallMillis, LongSupplier monotonicNanos) {
    this.wallMillis = wallMillis;
    this.monotonicNanos = monotonicNanos;
    this.startSeconds = nowSeconds();
    this.startNanos = monotonicNanos.getAsLong();
  }

  void watchPauses(BooleanSupplier followsLongPause) {
    this.followsLongPause = followsLongPause;
  }

  void check(ApiRequest request) {
    long signedSeconds = secondsOf(request.header("x-amz-date"));
    if (Math.abs(nowSeconds() - signedSeconds) <= AGE_SECONDS_MAX || isPlaceholder(signedSeconds)) {
      return;
    }
    if (followsLongPause.getAsBoolean()) {
      throw new RequestException(
          ErrorCode.INTERNAL_SERVER_ERROR,
          "The request was stopped, because its date is not current and the router has been paused. Send it again. If this persists, check the client's clock.");
    }
    if (SdkHeaders.invocationId(request::header) != null && request.isClosedByClient()) {
      throw new RequestException(
          ErrorCode.INTERNAL_SERVER_ERROR,
          "The request was stopped, because its date is not current and the client has closed the connection. Keep the connection open until the response arrives.");
    }
  }

  /**
   * No request waits from long before the router's start. The earlier of two estimates of that
   * start counts: the wall clock may have been ahead then, and a suspend stops the monotonic clock.
   */
  private boolean isPlaceholder(long signedSeconds) {
    long uptimeSeconds = TimeUnit.NANOSECONDS.toSeconds(monotonicNanos.getAsLong() - startNanos);
    long earliestStart = Math.min(startSeconds, nowSeconds() - uptimeSeconds);
    return signedSeconds < earliestStart - PLACEHOLDER_AGE_SECONDS;
  }

  private long secondsOf(@Nullable String date) {
    var parsed = lastDate;
    if (!Objects.equals(parsed.text(), date)) {
      parsed = new ParsedDate(date, SigningTime.secondsOrZero(date));
      lastDate = parsed;
    }
    return parsed.seconds();
  }

  private long nowSeconds() {
    return wallMillis.getAsLong() / 1_000;
  }
}
