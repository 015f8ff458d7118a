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
 *
 * <p>If the router's clocks have missed the pause, an old request looks current. Its partition
 * rejects the first deadline and reports its time, or NTP has set the wall clock. Either way, a
 * write takes effect only with a deadline that is far from its date. The router then asks other
 * machines whether it was paused.
 */
final class AbandonedAttempts {
  /** Deduplication covers a wait of 20 seconds. The rest allows for a client clock that leads. */
  private static final long AGE_SECONDS_MAX = 10;

  private static final long PLACEHOLDER_AGE_SECONDS = TimeUnit.DAYS.toSeconds(1);

  private static final long STEP_MILLIS_MAX = 5_000;

  /**
   * Writes with skewed dates wait for one comparison in this period, unless deadlines step ahead.
   */
  private static final long COMPARISON_MILLIS = 60_000;

  /**
   * What other machines know of pauses that this machine's clocks do not show.
   *
   * @param compareClocks asks them now, and waits a limited time
   * @param millisAfterPause their wall clock while requests from such a pause may arrive, or else 0
   */
  record HiddenPauses(Runnable compareClocks, LongSupplier millisAfterPause) {}

  /** The monotonic time of a comparison of clocks, and the deadline that caused it. */
  private record Comparison(long monotonicMillis, long notAfterMillis) {}

  private final LongSupplier wallMillis;
  private final LongSupplier monotonicNanos;
  private final long startSeconds;
  private final long startNanos;

  private record ParsedDate(@Nullable String text, long seconds) {}

  /** Most requests have the same date as the previous one. */
  private volatile ParsedDate lastDate = new ParsedDate(null, 0);

  private volatile BooleanSupplier followsLongPause = () -> false;
  private volatile HiddenPauses hiddenPauses = new HiddenPauses(() -> {}, () -> 0);
  private @Nullable Comparison compared;

  AbandonedAttempts(LongSupplier wallMillis, LongSupplier monotonicNanos) {
    this.wallMillis = wallMillis;
    this.monotonicNanos = monotonicNanos;
    this.startSeconds = nowSeconds();
    this.startNanos = monotonicNanos.getAsLong();
  }

  void watchPauses(BooleanSupplier followsLongPause) {
    this.followsLongPause = followsLongPause;
  }

  void watchHiddenPauses(HiddenPauses hiddenPauses) {
    this.hiddenPauses = hiddenPauses;
  }

  /** Checks a write of items, before each deadline that it is sent with. */
  void checkWrite(ApiRequest request, long notAfterMillis) {
    long signedSeconds = secondsOf(request.header("x-amz-date"));
    if (notAfterMillis / 1_000 - signedSeconds > 2 * AGE_SECONDS_MAX
        && !isPlaceholder(signedSeconds)) {
      compareClocksIfNeeded(
          new Comparison(
              TimeUnit.NANOSECONDS.toMillis(monotonicNanos.getAsLong()), notAfterMillis));
    }
    check(request, signedSeconds);
  }

  /** Other writes wait for a running comparison, because they need its result too. */
  private synchronized void compareClocksIfNeeded(Comparison now) {
    var last = compared;
    if (last != null) {
      long elapsedMillis = now.monotonicMillis - last.monotonicMillis;
      long stepMillis = now.notAfterMillis - last.notAfterMillis - elapsedMillis;
      if (elapsedMillis < COMPARISON_MILLIS && stepMillis <= STEP_MILLIS_MAX) {
        return;
      }
    }
    hiddenPauses.compareClocks.run();
    compared = now;
  }

  /** Checks an operation on anything but items. It has no deadline that could show a pause. */
  void checkOperation(ApiRequest request, boolean changesTables) {
    long signedSeconds = secondsOf(request.header("x-amz-date"));
    if (changesTables && !isPlaceholder(signedSeconds)) {
      hiddenPauses.compareClocks.run();
    }
    check(request, signedSeconds);
  }

  private void check(ApiRequest request, long signedSeconds) {
    if (hiddenPauses.millisAfterPause.getAsLong() / 1_000 - signedSeconds > AGE_SECONDS_MAX
        && !isPlaceholder(signedSeconds)) {
      throw stoppedAfterPause();
    }
    if (Math.abs(nowSeconds() - signedSeconds) <= AGE_SECONDS_MAX || isPlaceholder(signedSeconds)) {
      return;
    }
    if (followsLongPause.getAsBoolean()) {
      throw stoppedAfterPause();
    }
    if (SdkHeaders.invocationId(request::header) != null && request.isClosedByClient()) {
      throw new RequestException(
          ErrorCode.INTERNAL_SERVER_ERROR,
          "The request was stopped, because its date is not current and the client has closed the connection. Keep the connection open until the response arrives.");
    }
  }

  private static RequestException stoppedAfterPause() {
    return new RequestException(
        ErrorCode.INTERNAL_SERVER_ERROR,
        "The request was stopped, because its date is not current and the router has been paused. Send it again. If this persists, check the client's clock.");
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
