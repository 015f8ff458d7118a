package dev.stator.chaos.scale;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Benchmark;
import dev.stator.testing.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The benchmark of docs/reference/benchmarks/scale.md, and a run that keeps it working. */
@EnabledOnOs(OS.LINUX)
class ControlPlaneScaleTest {
  private static final Map<String, Integer> RATIOS_MAX =
      Map.of(
          ScaleRun.LEADER_CPU,
          12,
          ScaleRun.ROUTER_CPU,
          12,
          ScaleRun.LEADER_HEAP,
          12,
          ScaleRun.ROUTER_HEAP,
          12,
          ScaleRun.CREATE_TABLE,
          2,
          ScaleRun.MAP_CHANGE,
          2);

  @TempDir Path data;

  /** With 18 nodes, the map's changes are sent in batches. */
  @Test
  @Slow
  void aSmallClusterCompletesEveryStep() throws Exception {
    var figures = ScaleRun.measure(data, 18, 72, 2, Duration.ZERO);
    assertTrue(figures.keySet().containsAll(RATIOS_MAX.keySet()));
  }

  @Test
  @Benchmark
  void tenTimesTheCluster() throws Exception {
    var small = ScaleRun.measure(data.resolve("small"), 100, 10_000, 20, Duration.ofSeconds(30));
    var large = ScaleRun.measure(data.resolve("large"), 1_000, 100_000, 20, Duration.ofSeconds(30));
    System.out.println("| Measure | 100 nodes | 1,000 nodes | Ratio | Limit |");
    small.forEach((name, value) -> {
      double ratio = large.get(name) / value;
      Integer limit = RATIOS_MAX.get(name);
      System.out.printf(
          "| %s | %.3f | %.3f | %.2f | %s |%n",
          name,
          value,
          large.get(name),
          ratio,
          limit == null ? "" : limit + (ratio <= limit ? ", met" : ", MISSED"));
    });
  }
}
