package dev.stator.client.experiment.workload;

import dev.stator.client.experiment.workload.value.Share;
import dev.stator.client.experiment.yaml.YamlValue;
import dev.stator.model.settings.Quantity;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The rate of a workload over time, in operations per second at full scale. Immutable. */
public record Stages(List<Stage> all) {
  private static final long RATE_MAX = 100_000_000;
  private static final long SECONDS_MAX = Duration.ofDays(7).toSeconds();

  /** A period in which the rate changes evenly from one value to another. */
  public record Stage(int seconds, long fromRate, long toRate) {}

  static Stages read(YamlValue section) {
    var stages = new Stages(section.list().stream().map(Stages::stage).toList());
    if (stages.peakRate() == 0) {
      throw section.error("'stages' needs a stage with load, such as '- {rate: 1000, for: 60s}'.");
    }
    if (stages.duration().toSeconds() > SECONDS_MAX) {
      throw section.error("The stages last longer than 7 days.");
    }
    return stages;
  }

  private static Stage stage(YamlValue entry) {
    var members = entry.members(List.of("rate", "for"));
    var time = entry.require(members, "for");
    if (time.positiveDuration().toMillisPart() != 0) {
      throw time.error("'for' must be a whole number of seconds.");
    }
    var rate =
        entry
            .require(members, "rate")
            .range(
                text ->
                    Quantity.parse(text.replaceFirst("/s$", ""), Map.of())
                        .filter(n -> n <= RATE_MAX),
                "operations per second such as 1000, or a ramp such as 1000..5000");
    return new Stage((int) time.duration().toSeconds(), rate.from(), rate.to());
  }

  public Duration duration() {
    return Duration.ofSeconds(all.stream().mapToLong(Stage::seconds).sum());
  }

  public long peakRate() {
    return all.stream()
        .mapToLong(stage -> Math.max(stage.fromRate(), stage.toRate()))
        .max()
        .orElse(0);
  }

  /**
   * Returns the number of operations that one generator starts in each second. Fractions carry over
   * to the next second, and the generators' counts add up to those of a single one.
   */
  public long[] perSecond(int scale, Share share) {
    long[] counts = new long[(int) duration().toSeconds()];
    int second = 0;
    double total = 0;
    long before = 0;
    for (var stage : all) {
      for (int i = 0; i < stage.seconds(); i++) {
        total +=
            stage.fromRate() + (stage.toRate() - stage.fromRate()) * (i + 0.5) / stage.seconds();
        long own = Math.ceilDiv(Math.round(total / scale) - share.index(), share.count());
        counts[second++] = own - before;
        before = own;
      }
    }
    return counts;
  }
}
