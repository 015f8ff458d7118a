package dev.stator.router.request.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.error.RequestException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which dates count as placeholders when the router's clocks have not advanced together. */
class AbandonedAttemptsTest {
  private Instant wall = Instant.parse("2027-01-05T12:00:00Z");
  private long nanos = -7_000_000_000_000_000L;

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
    String date = wall.minus(age).toString().replaceAll("[-:]", "");

    assertEquals(rejected, isRejected(attempts, date));
  }

  private static boolean isRejected(AbandonedAttempts attempts, String date) {
    var request =
        Proxy.newProxyInstance(
            ApiRequest.class.getClassLoader(),
            new Class<?>[] {ApiRequest.class},
            (_, _, arguments) -> arguments[0].equals("x-amz-date") ? date : null);
    try {
      attempts.check((ApiRequest) request);
      return false;
    } catch (RequestException e) {
      return true;
    }
  }
}
