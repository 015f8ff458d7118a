package dev.stator.client.experiment.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrafficLogTest {
  private final TrafficLog log = new TrafficLog(Set.of());

  private static ApiCall put(String table) {
    return new ApiCall("PutItem", List.of(table), ApiCall.Access.WRITE);
  }

  @ParameterizedTest
  @CsvSource({"1, 9, false", "21, 30, false", "1, 11, true", "19, 30, true", "1, 30, true"})
  void aRequestMustOverlapThePeriod(long start, long end, boolean overlaps) {
    var period = log.watch(10, _ -> true);
    period.end(20);
    period.end(40);
    log.requestEnded(put("a"), start, end);
    assertEquals(overlaps, period.hadRequest());
  }

  @Test
  void boundsTheRowsAndKeepsEveryFailure() {
    IntStream.range(0, 3_000).forEach(i -> log.count(put("t" + i), CallResult.NO_RESPONSE));
    assertEquals(TrafficLog.ROWS_MAX + 1, log.results().size());
    assertEquals(3_000, log.results().stream().mapToLong(ResultCount::count).sum());
  }
}
