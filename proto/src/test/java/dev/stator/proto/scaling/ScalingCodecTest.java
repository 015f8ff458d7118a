package dev.stator.proto.scaling;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.scaling.ScalableTarget;
import dev.stator.model.scaling.ScalingActivity;
import dev.stator.model.scaling.ScalingHistory;
import dev.stator.model.scaling.ScalingPolicy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Pins the stored text, which later releases must keep reading. */
class ScalingCodecTest {
  @Test
  void target() {
    var text =
        """
        {"id":"t","created":1,"registration":2,"min":3,"max":4,"inSuspended":true,\
        "outSuspended":false,"scheduledSuspended":true,"tags":{"k":"v"},"policy":{"id":"p",\
        "name":"n","created":5,"percent":70.5,"outCooldown":6,"inCooldown":null,"disableIn":false}}\
        """;
    var target =
        new ScalableTarget(
            "t",
            1,
            2,
            3,
            4,
            new ScalableTarget.Suspended(true, false, true),
            new TreeMap<>(Map.of("k", "v")),
            new ScalingPolicy("p", "n", 5, 70.5, 6L, null, false));
    assertEquals(text, ScalingCodec.encode(target));
    assertEquals(target, ScalingCodec.decodeTarget(text));
  }

  @Test
  void history() {
    var text =
        """
        {"applied":1,"activities":[{"id":"a","kind":"SCALE_OUT","cause":"c","from":2,"to":3,\
        "revision":4,"start":5,"end":6,"status":"SUCCESSFUL"}]}\
        """;
    var activity =
        new ScalingActivity(
            "a",
            ScalingActivity.Kind.SCALE_OUT,
            "c",
            2,
            3,
            4,
            5,
            6,
            ScalingActivity.Status.SUCCESSFUL,
            null);
    var history = new ScalingHistory(1, List.of(activity));
    assertEquals(text, ScalingCodec.encode(history));
    assertEquals(history, ScalingCodec.decodeHistory(text));
  }
}
