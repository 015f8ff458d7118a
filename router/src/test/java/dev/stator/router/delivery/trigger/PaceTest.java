package dev.stator.router.delivery.trigger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PaceTest {
  @ParameterizedTest
  @CsvSource({"1, 5", "200, 1000", "1000, 1000", "5000, 1000", "10000, 2000"})
  void manyIdleShardsShareOneRateOfReads(int shards, long readsPerSecond) {
    var delay = Pace.DEFAULT.idleDelay(Long.MAX_VALUE, shards);
    assertEquals(readsPerSecond, Duration.ofSeconds(shards).dividedBy(delay));
  }

  @ParameterizedTest
  @CsvSource({"0, 20", "1, 40", "3, 160"})
  void aShardWithRecentRecordsIsReadEquallySoonInAnyTable(int emptyReads, long millis) {
    assertEquals(Duration.ofMillis(millis), Pace.DEFAULT.idleDelay(emptyReads, 1));
    assertEquals(Duration.ofMillis(millis), Pace.DEFAULT.idleDelay(emptyReads, 10_000));
  }
}
