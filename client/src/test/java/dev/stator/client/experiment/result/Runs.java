package dev.stator.client.experiment.result;

import dev.stator.client.experiment.timeline.Timeline;
import dev.stator.client.experiment.timeline.TimelineRecorder;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Builds results from recorded requests, with times in seconds since the start. */
public final class Runs {
  public static final String TABLE_ARN = "arn:aws:dynamodb:us-east-1:000000000000:table/Shop";

  private Runs() {}

  public static long at(double seconds) {
    return Math.round(seconds * 1e9);
  }

  /** Replaces backticks with quotes. */
  public static String json(String template, Object... arguments) {
    return String.format(Locale.ROOT, template.replace('`', '"'), arguments);
  }

  /** Returns a recorder that knows the table Shop with its index ByStatus. */
  public static ResultRecorder recorder() {
    var recorder = new ResultRecorder();
    recorder.start(0);
    recorder.addTable(
        LenientJson.parse(
            json(
                """
                {`TableName`:`Shop`,
                 `KeySchema`:[{`AttributeName`:`PK`,`KeyType`:`HASH`},{`AttributeName`:`SK`,`KeyType`:`RANGE`}],
                 `GlobalSecondaryIndexes`:[{`IndexName`:`ByStatus`,`KeySchema`:[{`AttributeName`:`Status`,`KeyType`:`HASH`}]}]}
                """)));
    return recorder;
  }

  public static String throttledBy(String reason, String index) {
    return json(
        "{`__type`:`x#ThrottlingException`,`throttlingReasons`:[{`reason`:`%s`,`resource`:`%s`}]}",
        reason, TABLE_ARN + (index.isEmpty() ? "" : "/index/" + index));
  }

  public static String put(String key, String status) {
    return json(
        "{`TableName`:`Shop`,`Item`:{`PK`:{`S`:`%s`},`SK`:{`S`:`a`},`Status`:{`S`:`%s`}}}",
        key, status);
  }

  /**
   * Returns ten seconds of orders at scale 100. Second n offers 2n + 2 orders, which each write one
   * unit to the table and one to the index. The index throttles those beyond {@code limit}.
   */
  public static RunResult orders(String name, int limit, String status) {
    var recorder = recorder();
    var timeline = new TimelineRecorder();
    timeline.setOrigin(0);
    var pattern = recorder.pattern(name, 1);
    for (int second = 0; second < 10; second++) {
      var latencies = Latencies.newHistogram();
      for (int i = 0; i < 2 * second + 2; i++) {
        long start = at(second + i / 40.0);
        pattern.sent(start, start);
        if (i < limit) {
          pattern.consumed(
              start,
              true,
              () ->
                  json(
                      "{`ConsumedCapacity`:{`TableName`:`Shop`,`CapacityUnits`:2.0,`Table`:{`CapacityUnits`:1.0},`GlobalSecondaryIndexes`:{`ByStatus`:{`CapacityUnits`:1.0}}}}"));
          pattern.completed(start, start + at(0.002));
          latencies.recordValue(2_000);
        } else {
          String request = put("ORDER#" + second + "-" + i, status);
          pattern.throttled(
              start,
              true,
              throttledBy("IndexWriteKeyRangeThroughputExceeded", "ByStatus"),
              () -> request);
          pattern.failed(start, PatternRecorder.THROTTLED);
        }
      }
      timeline.sample(
          at(second), at(second + 1.0), latencies, Math.max(0, 2 * second + 2 - limit), 0);
    }
    return run(name, 100, recorder.finish(10, time -> time * (time + 1)), timeline.timeline());
  }

  public static RunResult run(String name, double scale, LoadResult load, Timeline timeline) {
    return new RunResult(
        RunInfo.of(name, load.seconds(), scale, Map.of("capacity.enforce", "true")),
        load,
        Expectations.DEFAULT.with("throttled", "0"),
        List.of(),
        timeline,
        "");
  }
}
