package dev.stator.router.request.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.error.RequestException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which dates count as old when the router's clocks have not followed the true time. */
class AbandonedAttemptsTest {
  private Instant wall = Instant.parse("2027-01-05T12:00:00Z");
  private long nanos = -7_000_000_000_000_000L;
  private Duration hidden = Duration.ZERO;
  private int comparisons;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the clock was ahead at the start and has been corrected, -P365D, PT3M, PT45S, true",
    "a placeholder after that correction, -P365D, PT3M, P2D, false",
    "a suspend that the monotonic clock has missed, P3D, PT3M, P3D, true",
    "a long pause after a correction, -P365D, P5D, P3D, true",
    "a date less than a day before the start, PT1H, PT1H, PT24H59M, true",
    "a date over a day before the start, PT1H, PT1H, PT25H1M, false"
  })
  void afterAPauseOnlyAPlaceholderMayBeOld(
      String name, Duration wallAdvance, Duration uptime, Duration age, boolean rejected) {
    var attempts = new AbandonedAttempts(() -> wall.toEpochMilli(), () -> nanos);
    attempts.watchPauses(() -> true);
    wall = wall.plus(wallAdvance);
    nanos += uptime.toNanos();

    assertEquals(
        rejected, isRejected(wall.minus(age), request -> attempts.checkOperation(request, false)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteFromAHiddenPauseGetsNoCurrentDeadline(boolean wallClockIsCorrected) {
    var attempts = watchingHiddenPauses();
    var sent = wall;
    assertFalse(rejectsWrite(attempts, sent, wall));
    assertEquals(0, comparisons);

    hidden = Duration.ofSeconds(45);
    var now = sent.plus(hidden);
    wall = wallClockIsCorrected ? now : wall;
    assertTrue(rejectsWrite(attempts, sent, now));
    assertFalse(rejectsWrite(attempts, now, wall));
    assertFalse(rejectsWrite(attempts, now, now));
    assertFalse(rejectsWrite(attempts, Instant.EPOCH, now));
  }

  @Test
  void aPartitionClockThatLeadsCostsFewComparisonsAndHidesNoPause() {
    var attempts = watchingHiddenPauses();
    var lead = Duration.ofHours(1);
    for (int second = 0; second < 90; second++) {
      wall = wall.plusSeconds(1);
      nanos += 1_000_000_000;
      assertFalse(rejectsWrite(attempts, wall, wall.plus(lead)));
    }
    assertEquals(2, comparisons);

    hidden = Duration.ofSeconds(45);
    assertTrue(rejectsWrite(attempts, wall, wall.plus(lead).plus(hidden)));
  }

  @Test
  void aChangeOfATableFromAHiddenPauseIsRejected() {
    var attempts = watchingHiddenPauses();
    hidden = Duration.ofSeconds(45);
    assertFalse(isRejected(wall, request -> attempts.checkOperation(request, false)));
    assertTrue(isRejected(wall, request -> attempts.checkOperation(request, true)));
    assertFalse(isRejected(wall.plus(hidden), request -> attempts.checkOperation(request, true)));
  }

  /** The pause becomes known only through a comparison. */
  private AbandonedAttempts watchingHiddenPauses() {
    var start = wall;
    long startNanos = nanos;
    var attempts = new AbandonedAttempts(() -> wall.toEpochMilli(), () -> nanos);
    var known = new AtomicLong();
    Runnable compare =
        () -> {
          comparisons++;
          known.set(
              hidden.isZero()
                  ? 0
                  : start.plusNanos(nanos - startNanos).plus(hidden).toEpochMilli());
        };
    attempts.watchHiddenPauses(new AbandonedAttempts.HiddenPauses(compare, known::get));
    return attempts;
  }

  private static boolean rejectsWrite(
      AbandonedAttempts attempts, Instant signed, Instant partitionClock) {
    long notAfterMillis = partitionClock.plusSeconds(10).toEpochMilli();
    return isRejected(signed, request -> attempts.checkWrite(request, notAfterMillis));
  }

  private static boolean isRejected(Instant signed, Consumer<ApiRequest> check) {
    String date = signed.toString().replaceAll("[-:]", "");
    var request =
        Proxy.newProxyInstance(
            ApiRequest.class.getClassLoader(),
            new Class<?>[] {ApiRequest.class},
            (_, _, arguments) -> arguments[0].equals("x-amz-date") ? date : null);
    try {
      check.accept((ApiRequest) request);
      return false;
    } catch (RequestException e) {
      return true;
    }
  }
}
