package dev.stator.client.experiment.bench.burst;

import dev.stator.client.CommandFailure;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The load of a burst run over time. Loads are multiples of the capacity.
 *
 * @param seconds of the whole measurement
 * @param capacity in operations per second; null to measure it
 */
public record BurstPlan(
    double baseLoad, double burstLoad, int burstSeconds, int seconds, @Nullable Double capacity) {
  public static final int START_SECOND = 3;

  public BurstPlan {
    require(baseLoad > 0 && baseLoad <= 1, "--base-load must be more than 0 and at most 1.");
    require(
        burstLoad >= baseLoad && burstLoad <= 100,
        "--burst-load must be between --base-load and 100.");
    require(
        burstSeconds >= 1 && burstSeconds <= 3600, "--burst-seconds must be between 1 and 3600.");
    int shortest = START_SECOND + burstSeconds + BurstResult.STABLE_SECONDS;
    require(
        seconds >= shortest && seconds <= 86_400,
        "With this burst, --seconds must be between " + shortest + " and 86400.");
    require(
        capacity == null || (capacity >= 1 && capacity <= 10_000_000),
        "--capacity must be between 1 and 10000000.");
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw CommandFailure.usage(otherwise, "See: stator bench --help");
    }
  }

  /** Returns the first second after the burst. */
  public int endSecond() {
    return START_SECOND + burstSeconds;
  }

  /** Returns the number of operations to offer in each second, which is at least 1. */
  long[] offered(double operationsPerSecond) {
    var offered = new long[seconds];
    Arrays.fill(offered, (long) Math.ceil(baseLoad * operationsPerSecond));
    Arrays.fill(
        offered, START_SECOND, endSecond(), (long) Math.ceil(burstLoad * operationsPerSecond));
    return offered;
  }
}
