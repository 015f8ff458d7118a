package dev.stator.api.scaling;

import static dev.stator.api.scaling.ScalingClient.TABLE_WRITES;
import static dev.stator.api.scaling.ScalingClient.at;
import static dev.stator.api.scaling.ScalingClient.target;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.Json;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.Tables;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Runs the unmodified AWS CLI. */
@Soak
@Conformance
class AutoScalingCliTest {
  private static final String PUT_POLICY =
      "put-scaling-policy --policy-name writes --policy-type TargetTrackingScaling"
          + " --target-tracking-scaling-policy-configuration TargetValue=70,"
          + "PredefinedMetricSpecification={PredefinedMetricType=DynamoDBWriteCapacityUtilization}";

  private final ScalingClient scaling;
  private final Tables tables;

  AutoScalingCliTest(RawClient raw, Tables tables) {
    this.scaling = new ScalingClient(raw);
    this.tables = tables;
  }

  @Test
  void registerATargetAndPutAPolicy() {
    var resource = createTable();
    var target = target(resource, TABLE_WRITES);
    aws("register-scalable-target --min-capacity 8 --max-capacity 20" + flags(resource));
    var arn = at(aws(PUT_POLICY + flags(resource)), "PolicyARN");
    assertEquals(arn, at(scaling.describe("ScalingPolicies", target), 0, "PolicyARN"));
    assertEquals("minimum capacity was set to 8", at(scaling.awaitActivity(target, 1), "Cause"));
  }

  @Test
  void everyOtherCommand() {
    var resource = createTable();
    var flags = flags(resource);
    var target = target(resource, TABLE_WRITES);
    var arn = at(scaling.register(target, 8, 20).ok(), "ScalableTargetARN");
    scaling
        .call(
            "PutScalingPolicy",
            target + ScalingClient.policy("writes", "Write", "'TargetValue':70"))
        .ok();
    scaling.awaitActivity(target, 1);

    var targets =
        aws(
            "describe-scalable-targets --page-size 1"
                + flags.replace("--resource-id", "--resource-ids"));
    assertEquals(arn, at(targets, "ScalableTargets", 0, "ScalableTargetARN"));
    assertEquals(
        "writes", at(aws("describe-scaling-policies" + flags), "ScalingPolicies", 0, "PolicyName"));
    assertEquals(
        "Successful",
        at(aws("describe-scaling-activities" + flags), "ScalingActivities", 0, "StatusCode"));
    aws(
        "put-scheduled-action --scheduled-action-name once --schedule at(2199-01-01T00:00:00) --timezone Asia/Tokyo --scalable-target-action MinCapacity=9"
            + flags);
    assertEquals(
        "Asia/Tokyo",
        at(aws("describe-scheduled-actions" + flags), "ScheduledActions", 0, "Timezone"));
    aws("delete-scheduled-action --scheduled-action-name once" + flags);
    aws("tag-resource --tags a=1,b=2 --resource-arn " + arn);
    aws("untag-resource --tag-keys a --resource-arn " + arn);
    assertEquals(Map.of("b", "2"), at(aws("list-tags-for-resource --resource-arn " + arn), "Tags"));
    aws("delete-scaling-policy --policy-name writes" + flags);
    aws("deregister-scalable-target" + flags);
    var failure = run(PUT_POLICY + flags).output();
    assertTrue(
        failure.contains("(ObjectNotFoundException)")
            && failure.contains("No scalable target registered"),
        failure);
  }

  /** Returns the resource ID of a new table. */
  private String createTable() {
    var name = tables.newName();
    scaling.createTable(name);
    return "table/" + name;
  }

  private static String flags(String resourceId) {
    return " --service-namespace dynamodb --scalable-dimension "
        + TABLE_WRITES
        + " --resource-id "
        + resourceId;
  }

  /** Runs a command that must succeed, and returns its parsed output. */
  private Object aws(String command) {
    var result = run(command);
    assertEquals(0, result.exitCode(), result::output);
    return result.output().isBlank()
        ? Map.of()
        : Objects.requireNonNull(Json.parse(result.output()));
  }

  private TestProcess.Result run(String command) {
    Prerequisites.program("aws");
    var line =
        "aws --output json --endpoint-url %s application-autoscaling %s"
            .formatted(scaling.raw().endpoint(), command);
    return TestProcess.run(TestProcess.command(List.of(line.split(" ", -1))));
  }
}
