package dev.stator.rpc.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DelayWindowTest {
  @ParameterizedTest
  @CsvSource({
    "60000 9000, 0, 0",
    "900 300 500, 300, 0",
    "900 0 300 0 500 0 0, 300, 0",
    "900 900 900 900 200, 900, 200",
    "900 900 900 900 900 0 0 0, 0, 0"
  })
  void aDelayCountsOnlyIfItRepeatsAndIsRecent(String millis, long repeated, long sustained) {
    var window = new DelayWindow();
    for (String sample : millis.split(" ", -1)) {
      window.add(Duration.ofMillis(Long.parseLong(sample)).toNanos());
    }

    assertEquals(repeated, window.repeated().toMillis());
    assertEquals(sustained, window.sustainedMicros() / 1_000);
  }
}
