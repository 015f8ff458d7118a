package dev.stator.client.experiment.result;

import static dev.stator.client.experiment.result.Runs.at;
import static dev.stator.client.experiment.result.Runs.json;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.experiment.timeline.TimelineRecorder;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResultRecorderTest {
  private static final String INDEX_LIMIT =
      Runs.throttledBy("IndexWriteKeyRangeThroughputExceeded", "ByStatus");

  private final ResultRecorder recorder = Runs.recorder();
  private final PatternRecorder pattern = recorder.pattern("order", 3);

  private PatternResult total() {
    return recorder.finish(10, null).total();
  }

  @Test
  void operationsThatWereNeverSentAreOfferedByWeight() {
    recorder.pattern("browse", 1);
    pattern.sent(at(-0.5), at(0.1));
    pattern.completed(at(-0.5), at(0.2));
    for (int i = 0; i < 4; i++) {
      pattern.sent(at(i / 4.0), at(1.5));
      pattern.completed(at(i / 4.0), at(2.5));
    }
    var load = recorder.finish(3, seconds -> 4 * seconds);

    assertEquals(List.of(4.0, 4.0, 4.0), load.total().offered().amounts());
    assertEquals(List.of(0.0, 4.0), load.total().sent().amounts());
    assertEquals(List.of(0.0, 0.0, 4.0), load.total().completed().amounts());
    assertEquals(
        List.of(10L, 2L), load.patterns().stream().map(each -> each.offered().count()).toList());
    assertEquals(2.5, load.total().latencies().histogram().getMaxValue() / 1e6, 0.01);
  }

  @Test
  void aRateBelowOneASecondLeavesNothingUnsent() {
    for (int second = 0; second < 10; second += 2) {
      pattern.sent(at(second), at(second));
    }
    assertEquals(1.0, recorder.finish(10, seconds -> seconds / 2).sentShare());
  }

  @Test
  void aLongRunKeepsItsTotalsInBoundedMemory() {
    var timeline = new TimelineRecorder();
    timeline.setOrigin(0);
    var none = new Histogram(1);
    for (int second = 0; second < 20_000; second++) {
      pattern.sent(at(second), at(second));
      timeline.sample(at(second), at(second + 1.0), none, second < 16_000 ? 1 : 3, 0);
    }
    var sent = recorder.finish(20_000, null).total().sent();
    var samples = timeline.timeline().samples();

    assertEquals(List.of(32, 625), List.of(sent.stepSeconds(), sent.amounts().size()));
    assertEquals(20_000, sent.count());
    assertEquals(1, sent.rate(100, 110), 1e-9);
    assertEquals(1_250, samples.size());
    assertEquals(
        28_000,
        samples.stream()
            .mapToDouble(each -> each.throttled() * (each.toSeconds() - each.fromSeconds()))
            .sum(),
        1e-3);
  }

  private List<String> units() {
    return total().units().stream()
        .map(each -> each.resource().text() + (each.write() ? " W " : " R ") + each.units().total())
        .toList();
  }

  @Test
  void unitsAreCountedByTableAndIndex() {
    String query =
        json(
            """
            {`Items`:[{`ConsumedCapacity`:{`M`:{`TableName`:{`S`:`Shop`},`CapacityUnits`:{`N`:`9`}}}}],
             `ConsumedCapacity` : {`TableName`:`Shop`,`CapacityUnits`:1.5,`Table`:{`CapacityUnits`:0.0},
               `GlobalSecondaryIndexes`:{`ByStatus`:{`CapacityUnits`:1.5}}}}
            """);
    pattern.consumed(at(-1), false, () -> query);
    pattern.consumed(at(1), false, () -> query);
    pattern.consumed(at(2), false, () -> query);
    pattern.consumed(
        at(2),
        true,
        () ->
            json(
                "{`ConsumedCapacity`:[{`TableName`:`Shop`,`CapacityUnits`:6,`ReadCapacityUnits`:2,`WriteCapacityUnits`:4},{`TableName`:`Log`,`CapacityUnits`:2}]}"));
    pattern.consumed(at(2), true, () -> "{\"ConsumedCapacity\":{ not JSON");

    assertEquals(
        List.of(
            "index ByStatus of table Shop R 3.0",
            "table Shop R 2.0",
            "table Shop W 4.0",
            "table Log W 2.0"),
        units());
  }

  private List<String> keys() {
    return total().throttling().getFirst().keys().stream()
        .map(each -> each.key().text() + " " + each.operations())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{`TableName`:`Shop`,`Item`:{`PK`:{`S`:`a`},`Status`:{`S`:`NEW`}}}",
        "{`TableName`:`Shop`,`Key`:{`PK`:{`S`:`a`}},`UpdateExpression`:`SET a.Status = :x, #s=:s`,`ExpressionAttributeNames`:{`#s`:`Status`},`ExpressionAttributeValues`:{`:x`:{`S`:`X`},`:s`:{`S`:`NEW`}}}",
        "{`TableName`:`Shop`,`IndexName`:`ByStatus`,`KeyConditionExpression`:`Status = :s AND d >= :d`,`ExpressionAttributeValues`:{`:s`:{`S`:`NEW`}}}",
        "{`RequestItems`:{`Shop`:[{`PutRequest`:{`Item`:{`Status`:{`S`:`NEW`}}}},{`PutRequest`:{`Item`:{`Status`:{`S`:`NEW`}}}}]}}"
      })
  void theKeyOfTheThrottledIndexIsCountedOnceForEachOperation(String request) {
    pattern.throttled(at(1), true, INDEX_LIMIT, () -> json(request));
    pattern.throttled(at(1), false, INDEX_LIMIT, () -> json(request));

    assertEquals(List.of("Status = \"NEW\" 1"), keys());
    assertEquals(2, total().throttling().getFirst().attempts().count());
  }

  @Test
  void withoutAReasonTheThrottledPartsGiveTheCandidates() {
    pattern.throttled(
        at(1),
        true,
        json("{`CancellationReasons`:[{`Code`:`None`},{`Code`:`ThrottlingError`}]}"),
        () ->
            json(
                "{`TransactItems`:[{`Put`:%s},{`Put`:%s}]}",
                Runs.put("a", "OLD"), Runs.put("b", "NEW")));
    pattern.throttled(
        at(1),
        true,
        json("{`UnprocessedItems`:{`Shop`:[{`PutRequest`:%s}]}}", Runs.put("c", "NEW")),
        () -> json("{`RequestItems`:{`Shop`:[{`PutRequest`:%s}]}}", Runs.put("d", "OLD")));

    assertEquals(List.of("Status = \"NEW\" 2", "PK = \"b\" 1", "PK = \"c\" 1"), keys());
  }

  @Test
  void aHotKeyIsFoundAmongManyOthers() {
    for (int i = 0; i < 5_000; i++) {
      String request = Runs.put("a", i > 1_000 && i % 4 == 0 ? "HOT" : "cold" + i);
      pattern.throttled(at(i / 100.0), true, INDEX_LIMIT, () -> request);
    }
    var hottest = total().throttling().getFirst().keys().getFirst();

    assertEquals("\"HOT\"", hottest.key().value());
    assertTrue(hottest.operations() > 950 && hottest.operations() < 1_000, hottest.toString());
  }

  @Test
  void attemptsThatAreNotParsedStillCount() {
    for (int i = 0; i < 1_000; i++) {
      pattern.throttled(at(1), true, INDEX_LIMIT, () -> Runs.put("a", "NEW"));
    }
    var throttling = total().throttling().getFirst();
    assertEquals(
        List.of(1_000L, 200L), List.of(throttling.attempts().count(), throttling.sampled()));
  }
}
