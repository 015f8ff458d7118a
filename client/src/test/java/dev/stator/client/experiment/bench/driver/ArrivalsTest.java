package dev.stator.client.experiment.bench.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ArrivalsTest {
  private static final long MILLI = 1_000_000;
  private static final long START = -77;

  private static List<Long> dueMillis(Arrivals arrivals, long nowMillis) {
    return LongStream.generate(() -> arrivals.poll(START + nowMillis * MILLI))
        .takeWhile(due -> due != Arrivals.NONE)
        .mapToObj(due -> (due - START) / MILLI)
        .toList();
  }

  @Test
  void eachSecondHasItsOwnRate() {
    var arrivals = new Arrivals(START, new long[] {2, 4, 1});
    for (long millis : new long[] {0, 500, 1000, 1250, 1500, 1750, 2000}) {
      assertEquals(List.of(), dueMillis(arrivals, millis - 1));
      assertFalse(arrivals.hasEnded());
      assertEquals(List.of(millis), dueMillis(arrivals, millis));
    }
    assertTrue(arrivals.hasEnded());
  }

  @Test
  void aBurstThatFoundNoWorkerIsNotSentLater() {
    var arrivals = new Arrivals(START, new long[] {100_000, 10});
    assertEquals(List.of(1300L, 1400L, 1500L), dueMillis(arrivals, 1500));
  }
}
