package dev.stator.client.experiment.bench.burst;

import static java.util.Objects.requireNonNullElse;

import dev.stator.client.CommandFailure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code stator bench} that describe a burst. */
public final class BurstOptions {
  @Option(
      names = "--burst",
      description =
          "Test overload: measure the capacity, then offer the base load for "
              + BurstPlan.START_SECOND
              + " seconds, a burst, and the base load again. Reports goodput and recovery time.")
  private boolean burst;

  @Option(
      names = "--burst-load",
      paramLabel = "FACTOR",
      description = "Load during the burst, as a multiple of the capacity (default: 3).")
  private @Nullable Double burstLoad;

  @Option(
      names = "--base-load",
      paramLabel = "FACTOR",
      description =
          "Load before and after the burst, as a fraction of the capacity (default: 0.5).")
  private @Nullable Double baseLoad;

  @Option(
      names = "--burst-seconds",
      paramLabel = "N",
      description = "Length of the burst (default: 10).")
  private @Nullable Integer burstSeconds;

  @Option(
      names = "--capacity",
      paramLabel = "N",
      description =
          "With --burst, assume a capacity of N operations per second (default: measure it).")
  private @Nullable Double capacity;

  /**
   * Returns null without {@code --burst}.
   *
   * @param seconds the value of {@code --seconds}, if given
   */
  public @Nullable BurstPlan plan(@Nullable Double seconds) {
    if (burst) {
      int length = requireNonNullElse(burstSeconds, 10);
      return new BurstPlan(
          requireNonNullElse(baseLoad, 0.5),
          requireNonNullElse(burstLoad, 3.0),
          length,
          seconds == null ? length + 20 : (int) Math.ceil(seconds),
          capacity);
    }
    if (burstLoad != null || baseLoad != null || burstSeconds != null || capacity != null) {
      throw CommandFailure.usage(
          "--burst-load, --base-load, --burst-seconds and --capacity apply only to a burst.",
          "Add --burst.");
    }
    return null;
  }
}
