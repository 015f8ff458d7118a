package dev.stator.client.experiment.result;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpectationsTest {
  /** 110 operations are sent, and 30 of them are throttled and fail. */
  private static final LoadResult ORDERS = Runs.orders("order", 10, "NEW").load();

  @ParameterizedTest
  @CsvSource({
    "throttled, 30, MET",
    "throttled, 29, MISSED",
    "throttled, 27.3%, MET",
    "throttled, 27%, MISSED",
    "failed, 30, MET",
    "failed, 0, MISSED",
    "p50, 3ms, MET",
    "p50, 1ms, MISSED",
    "p99, 10s, MISSED"
  })
  void limitsApplyToTheLoadAndToAPattern(String key, String limit, Check.Status status) {
    var checks =
        Expectations.NONE
            .with(key, limit)
            .with("order", key, limit)
            .with("absent", key, limit)
            .check(ORDERS);

    assertEquals(
        List.of(status, status, Check.Status.NOT_MEASURED),
        checks.stream().map(Check::status).toList());
    assertEquals("order " + key, checks.get(1).name());
  }

  @ParameterizedTest
  @CsvSource({"90, true", "89, false", "0, false"})
  void aLoadThatFallsShortFails(int sent, boolean met) {
    var recorder = Runs.recorder();
    var pattern = recorder.pattern("put", 1);
    IntStream.range(0, sent).forEach(_ -> pattern.sent(0, 0));
    var check = Expectations.DEFAULT.check(recorder.finish(1, seconds -> 100 * seconds)).getFirst();

    assertEquals(Check.of("sent", "at least 90%", sent + " of 100 offered operations", met), check);
    assertEquals(List.of(), Expectations.DEFAULT.check(recorder.finish(1, null)));
  }

  @ParameterizedTest
  @CsvSource({
    "p99, 5",
    "p99, 0ms",
    "sent, 5",
    "sent, 101%",
    "throttled, -1",
    "throttled, no",
    "p42, 1s"
  })
  void anInvalidLimitIsRejected(String key, String text) {
    var error =
        assertThrows(IllegalArgumentException.class, () -> Expectations.NONE.with(key, text));
    assertTrue(String.valueOf(error.getMessage()).startsWith("'" + key + "' "), error.toString());
  }
}
