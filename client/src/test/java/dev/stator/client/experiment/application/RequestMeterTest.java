package dev.stator.client.experiment.application;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.experiment.traffic.ResultCount;
import dev.stator.client.experiment.traffic.TrafficLog;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestMeterTest {
  private static final long MILLI = 1_000_000;

  private final RequestMeter meter =
      new RequestMeter(new TrafficLog(Set.of("ResourceInUseException", "TransactionConflict")));

  private void attempt(String id, long fromMillis, long toMillis, int status, String error) {
    meter.answered(begin("PutItem", id, fromMillis), toMillis * MILLI, status, () -> error(error));
  }

  private RequestMeter.Attempt begin(String operation, String id, long millis) {
    var attempt =
        new RequestMeter.Attempt(
            ApiCallReader.read(operation, "{\"TableName\":\"Orders\"}"), id, millis * MILLI);
    meter.began(attempt);
    return attempt;
  }

  private void call(String operation, long millis, int status, String body) {
    meter.answered(begin(operation, "", millis), (millis + 1) * MILLI, status, () -> body);
  }

  private static String error(String code, String... reasons) {
    return Stream.of(reasons)
        .map(reason -> "{\"Code\":\"" + reason + "\"}")
        .collect(
            Collectors.joining(
                ",", "{\"__type\":\"x#" + code + "\",\"CancellationReasons\":[", "]}"));
  }

  @Test
  void throttlingIsRecordedForEachOperationAndTable() {
    long now = System.nanoTime() / MILLI + 1;
    attempt("a", now, now + 1, 400, "ThrottlingException");
    attempt("a", now + 2, now + 3, 200, "");
    attempt("b", now, now + 1, 400, "ValidationException");

    var puts = meter.finish(1).result().pattern("PutItem Orders").orElseThrow();
    assertEquals(
        List.of(2L, 1L, 1L, 1L),
        List.of(
            puts.sent().count(),
            puts.retries(),
            puts.completed().count(),
            puts.throttled().count()));
    assertEquals(Map.of("ValidationException", 1L), puts.errors());
    assertEquals("Orders", puts.throttling().getFirst().cause().resource().table());
  }

  @Test
  void retriesAreOneOperation() {
    attempt("a", 0, 1, 500, "InternalServerError");
    attempt("a", 100, 101, 400, "ThrottlingException");
    attempt("a", 300, 302, 200, "");

    var load = meter.finish(1);
    assertEquals(
        List.of(1L, 0L, 2L, 1L),
        List.of(load.operations(), load.failed(), load.retries(), load.throttledRequests()));
    assertEquals(302, load.latencies().getMaxValue() / 1_000);
    assertEquals(302, load.longestGapMillis());
  }

  @Test
  void anIdleApplicationHasNoGap() {
    attempt("a", 5_000, 5_002, 200, "");
    attempt("b", 9_000, 9_003, 400, "ConditionalCheckFailedException");

    var load = meter.finish(10);
    assertEquals(2, load.operations());
    assertEquals(3, load.longestGapMillis());
  }

  @Test
  void anOutageAtTheEndIsAGapAndItsOperationsFailed() {
    attempt("a", 0, 1, 200, "");
    attempt("b", 10, 11, 503, "ServiceUnavailable");
    attempt("", 20, 21, 503, "ServiceUnavailable");
    meter.dropped(begin("PutItem", "b", 30), 2_010 * MILLI, "closed");

    var load = meter.finish(3);
    assertEquals(2, load.failed());
    assertEquals(2_000, load.longestGapMillis());
  }

  @ParameterizedTest
  @CsvSource({
    "ResourceNotFoundException, None, FAILED, 0",
    "ResourceInUseException, None, ALLOWED, 0",
    "ConditionalCheckFailedException, None, SUCCEEDED, 0",
    "TransactionCanceledException, None ThrottlingError, FAILED, 1",
    "TransactionCanceledException, None ConditionalCheckFailed, SUCCEEDED, 0",
    "TransactionCanceledException, ValidationError ConditionalCheckFailed, FAILED, 0",
    "TransactionCanceledException, TransactionConflict ConditionalCheckFailed, ALLOWED, 0",
    "TransactionCanceledException, TransactionConflict ThrottlingError, FAILED, 1"
  })
  void errorsAreFailuresExceptFailedConditionsAndAllowedCodes(
      String code, String reasons, ResultCount.Status status, long throttled) {
    call("TransactWriteItems", 0, 400, error(code, reasons.split(" ")));
    var load = meter.finish(1);
    assertEquals(Set.of(status), load.statuses(ApiCall.Access.WRITE));
    assertEquals(status == ResultCount.Status.FAILED ? 1 : 0, load.failed());
    assertEquals(status == ResultCount.Status.SUCCEEDED ? 1 : 0, load.operations());
    assertEquals(throttled, load.throttledRequests());
  }

  @Test
  void findsErrorsInSuccessfulBatchResponses() {
    call(
        "BatchExecuteStatement",
        0,
        200,
        "{\"Responses\":[{\"Error\":{\"Code\":\"ResourceNotFound\"}}]}");
    call("BatchExecuteStatement", 0, 200, "{\"Responses\":[{\"Item\":{\"Code\":{\"S\":\"x\"}}}]}");
    call("BatchWriteItem", 0, 200, "{\"UnprocessedItems\":{\"Orders\":[]}}");
    var load = meter.finish(1);
    assertEquals(
        List.of("StatementError (ResourceNotFound)", "OK", "PartlyProcessed"),
        load.results().stream().map(row -> row.result().text()).toList());
    assertEquals(1, load.failed());
  }

  @Test
  void readsDoNotEndAGapInWrites() {
    for (int millis = 0; millis < 9_000; millis += 100) {
      call("PutItem", millis, 500, error("InternalServerError"));
      call("GetItem", millis + 2, 200, "{}");
    }
    call("PutItem", 9_000, 200, "{}");
    assertEquals("9,001 ms for writes, 1 ms for reads", meter.finish(10).gapText());
  }

  @Test
  void anAllowedErrorStartsAGapOnlyIfItIsTemporary() {
    call("GetItem", 0, 400, error("ResourceInUseException"));
    call(
        "TransactWriteItems", 0, 400, error("TransactionCanceledException", "TransactionConflict"));
    call("GetItem", 500, 200, "{}");
    call("PutItem", 500, 200, "{}");
    assertEquals("501 ms for writes, 1 ms for reads", meter.finish(1).gapText());
  }

  @Test
  void aHealthCheckIsNoOperation() {
    call(ApiCall.UNKNOWN, 0, 200, "healthy");
    assertEquals(List.of(), meter.finish(1).results());
  }
}
