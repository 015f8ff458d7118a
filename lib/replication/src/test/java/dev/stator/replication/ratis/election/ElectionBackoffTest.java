package dev.stator.replication.ratis.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionBackoffTest {
  @ParameterizedTest
  @CsvSource({
    "1000,     0,  1000,  1, false",
    " 200,    99,   200,  1, false",
    "1000,   150,  1500,  2, false",
    "1000,   250,  2500,  3, true",
    "3000,   250,  3000,  1, true",
    "1000, 60000, 30000, 30, true"
  })
  void theTimeoutFollowsTheLatestPause(
      long configuredMillis, long pauseMillis, long timeoutMillis, long factor, boolean starved) {
    var backoff = new ElectionBackoff("n1", Duration.ofMillis(configuredMillis));
    backoff.update(Duration.ofSeconds(2));

    backoff.update(Duration.ofMillis(pauseMillis));

    assertEquals(timeoutMillis, backoff.timeout().toMillis());
    assertEquals(factor, backoff.factor());
    assertEquals(starved, backoff.isStarved());
  }
}
