package dev.stator.replication.ratis.election;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionBackoffTest {
  @ParameterizedTest
  @CsvSource({
    "1000,     0,  1000, false",
    " 200,    74,   200, false",
    "1000,    80,  4400, false",
    "1000,   250,  5250, true",
    "9000,   250,  9000, true",
    "1000, 60000, 30000, true"
  })
  void theTimeoutFollowsTheLatestPause(
      long configuredMillis, long pauseMillis, long timeoutMillis, boolean starved) {
    var backoff = new ElectionBackoff("n1", Duration.ofMillis(configuredMillis));
    backoff.update(Duration.ofSeconds(2));

    backoff.update(Duration.ofMillis(pauseMillis));

    assertEquals(timeoutMillis, backoff.timeout().toMillis());
    assertEquals(starved, backoff.isStarved());
  }
}
