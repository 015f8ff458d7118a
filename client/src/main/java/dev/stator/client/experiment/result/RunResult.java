package dev.stator.client.experiment.result;

import dev.stator.client.experiment.timeline.Timeline;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Everything that a report shows about a run.
 *
 * @param otherChecks those that do not follow from {@code expectations}, such as lost writes
 * @param details preformatted text that is specific to the kind of run
 */
public record RunResult(
    RunInfo info,
    LoadResult load,
    Expectations expectations,
    List<Check> otherChecks,
    Timeline timeline,
    String details) {

  public RunResult {
    otherChecks = List.copyOf(otherChecks);
  }

  public List<Check> checks() {
    return Stream.concat(expectations.check(load).stream(), otherChecks.stream()).toList();
  }

  public boolean passed() {
    return checks().stream().allMatch(Check::met);
  }

  /**
   * Adds the result of another generator of the same run. Their seconds are added by position,
   * because they follow the same stages. The expectations then apply to the sum.
   *
   * @throws IllegalArgumentException if it is not such a result; the message is for users
   */
  public RunResult merge(RunResult other) {
    require(info.name().equals(other.info.name()), "it is a result of another workload");
    require(info.scale() == other.info.scale(), "it has another scale");
    require(expectations.equals(other.expectations), "it has other expectations");
    require(
        Collections.disjoint(info.generators(), other.info.generators()), "it is already included");
    require(
        info.sharedBy() == other.info.sharedBy(),
        "it is from a run with another number of generators");
    require(
        info.sharedBy() == 1 || Collections.disjoint(numbers(), other.numbers()),
        "a generator with its number is already included");
    var merged =
        new RunInfo(
            info.name(),
            info.version(),
            info.scale(),
            mergedSettings(other.info.settings()),
            concat(info.generators(), other.info.generators()));
    require(
        merged.startSpreadSeconds() < Math.min(load.seconds(), other.load.seconds()),
        "it did not run at the same time, by the generators' clocks");
    return new RunResult(
        merged,
        load.plus(other.load),
        expectations,
        concat(otherChecks, other.otherChecks),
        timeline.plus(other.timeline),
        (details.strip() + "\n\n" + other.details.strip()).strip());
  }

  private List<Integer> numbers() {
    return info.generators().stream().map(RunInfo.Generator::number).toList();
  }

  private Map<String, String> mergedSettings(Map<String, String> others) {
    var settings = new HashMap<>(info.settings());
    others.forEach(
        (name, value) -> settings.merge(name, value, (a, b) -> a.equals(b) ? a : a + "; " + b));
    return settings;
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
