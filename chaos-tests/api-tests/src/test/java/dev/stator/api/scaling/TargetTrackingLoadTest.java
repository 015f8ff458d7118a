package dev.stator.api.scaling;

import static dev.stator.api.scaling.ScalingClient.INDEX_READS;
import static dev.stator.api.scaling.ScalingClient.INDEX_WRITES;
import static dev.stator.api.scaling.ScalingClient.TABLE_READS;
import static dev.stator.api.scaling.ScalingClient.TABLE_WRITES;
import static dev.stator.api.scaling.ScalingClient.at;
import static dev.stator.api.scaling.ScalingClient.json;
import static dev.stator.api.scaling.ScalingClient.policy;
import static dev.stator.api.scaling.ScalingClient.target;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.Json;
import dev.stator.api.harness.RawClient;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Soak;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Load raises the capacity of a table and an index, and idleness lowers it. */
@Soak
class TargetTrackingLoadTest {
  private static final String TABLE = "Music";
  private static final String ITEM =
      "{'TableName':'Music','Item':{'pk':{'S':'a'},'title':{'S':'t'}}}";
  private static final String QUERY =
      "{'TableName':'Music','IndexName':'byTitle','KeyConditionExpression':'title = :t',"
          + "'ExpressionAttributeValues':{':t':{'S':'t'}}}";

  private static final String WRITES = target("table/Music", TABLE_WRITES);

  @Test
  void loadRaisesCapacity() {
    try (var stator = start()) {
      raiseCapacity(new ScalingClient(new RawClient(stator.endpoint())));
    }
  }

  @Test
  void idlenessLowersItAgain() {
    try (var stator = start()) {
      var scaling = new ScalingClient(new RawClient(stator.endpoint()));
      raiseCapacity(scaling);
      var fixed = target("table/Music/index/byTitle", INDEX_WRITES);
      track(scaling, fixed, "Write", 5, 5);
      Await.until(
          "idleness lowers both capacities to their minimum",
          () ->
              scaling.capacity(TABLE, TABLE_WRITES) == 2
                  && scaling.capacity(TABLE, INDEX_READS) == 3);
      var throughput = (Map<?, ?>) at(scaling.table(TABLE), "ProvisionedThroughput");
      assertTrue(throughput.containsKey("LastDecreaseDateTime"));
      assertEquals(
          "Setting write capacity units to 2.",
          at(scaling.describe("ScalingActivities", WRITES), 0, "Description"));
      assertHeldAtMinimum(scaling, fixed);
    }
  }

  private static LocalStator start() {
    return LocalStator.singleNode("--set", "scaling.scale-out-after=2s,scaling.scale-in-after=3s");
  }

  private static void track(
      ScalingClient scaling, String target, String metric, long min, long max) {
    scaling.register(target, min, max).ok();
    scaling.call("PutScalingPolicy", target + policy("p", metric, "'TargetValue':20")).ok();
  }

  private static void raiseCapacity(ScalingClient scaling) {
    scaling.createTable(TABLE);
    track(scaling, WRITES, "Write", 2, 6);
    track(scaling, target("table/Music/index/byTitle", INDEX_READS), "Read", 3, 7);
    Await.until(
        "load raises both capacities to their maximum",
        () -> {
          scaling.raw().call("PutItem", json(ITEM)).ok();
          scaling.raw().call("Query", json(QUERY)).ok();
          return scaling.capacity(TABLE, TABLE_WRITES) == 6
              && scaling.capacity(TABLE, INDEX_READS) == 7;
        });
    assertEquals(5, scaling.capacity(TABLE, TABLE_READS));
    var throughput = (Map<?, ?>) at(scaling.table(TABLE), "ProvisionedThroughput");
    assertTrue(throughput.containsKey("LastIncreaseDateTime"));
    var activities = scaling.describe("ScalingActivities", WRITES).toString();
    assertTrue(activities.contains("above the target of 20.0%"), activities);
  }

  private static void assertHeldAtMinimum(ScalingClient scaling, String target) {
    var including = target + ",'IncludeNotScaledActivities':true";
    var reasons =
        Json.parse(json("[{'Code':'AlreadyAtMinCapacity','MinCapacity':5,'CurrentCapacity':5}]"));
    Await.until(
        "the minimum is reported",
        () ->
            scaling.describe("ScalingActivities", including).stream()
                .anyMatch(activity -> at(activity, "NotScaledReasons").equals(reasons)));
    assertEquals(List.of(), scaling.describe("ScalingActivities", target));
  }
}
