package dev.stator.client.experiment.result.report;

import dev.stator.client.experiment.result.PatternResult;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.client.experiment.result.Throttling;
import dev.stator.client.experiment.result.TimeSeries;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Explains one cause of throttling: its patterns, keys and rates, and what to change. */
final class ThrottlingFinding {
  /** A key is hot if it is in this share of the throttled operations, and in at least 3. */
  private static final double HOT_SHARE = 0.1;

  private static final int HOT_OPERATIONS_MIN = 3;
  private static final int KEYS_SHOWN = 3;

  /** Fewer operations with a known key do not show that the load is even. */
  private static final int KEYED_OPERATIONS_MIN = 10;

  private final RunResult run;
  private final Throttling throttling;
  private final String reason;
  private final List<Throttling.KeyCount> hotKeys;

  /**
   * @param throttling of all patterns
   */
  ThrottlingFinding(RunResult run, Throttling throttling) {
    this.run = run;
    this.throttling = throttling;
    this.reason = throttling.cause().reason();
    long needed = Math.max(HOT_OPERATIONS_MIN, (long) Math.ceil(HOT_SHARE * throttling.sampled()));
    this.hotKeys =
        throttling.keys().stream()
            .filter(key -> dependsOnKeys() && key.operations() >= needed)
            .limit(KEYS_SHOWN)
            .toList();
  }

  /** A limit of the whole table or account throttles whichever keys arrive. */
  private boolean dependsOnKeys() {
    return reason.isEmpty() || reason.contains("KeyRange");
  }

  Finding finding() {
    var patterns =
        run.load().patterns().stream()
            .filter(pattern -> attempts(pattern).count() > 0)
            .sorted(Comparator.comparingLong(pattern -> -attempts(pattern).count()))
            .toList();
    var evidence = new ArrayList<String>();
    patterns.forEach(pattern -> evidence.add(onset(pattern)));
    hotKeys.forEach(key -> evidence.add(share(key)));
    evidence.add(
        Figures.count(throttling.attempts().count(), "throttled attempt")
            + (reason.isEmpty() ? ". The responses name no limit." : ": " + reason + "."));
    return new Finding(Finding.Tone.DANGER, headline(patterns), evidence, advice());
  }

  private TimeSeries attempts(PatternResult pattern) {
    return TimeSeries.sum(
        pattern.throttling().stream()
            .filter(each -> each.cause().equals(throttling.cause()))
            .map(Throttling::attempts));
  }

  private String headline(List<PatternResult> patterns) {
    String subject =
        patterns.stream().map(PatternResult::name).collect(Collectors.joining(", "))
            + (patterns.size() == 1 ? " is throttled" : " are throttled");
    if (hotKeys.isEmpty()) {
      return subject + " on " + throttling.cause().resource().text();
    }
    var key = hotKeys.getFirst().key();
    return subject
        + (reason.isEmpty() ? ", probably on " : " on ")
        + key.resource().text()
        + ", key "
        + key.text();
  }

  /**
   * Burst capacity delays the first throttled request, so the rate at that time can be far above
   * the limit. The rate that completes during continued throttling is then the better answer.
   */
  private String onset(PatternResult pattern) {
    var attempts = attempts(pattern);
    var seconds = attempts.activeSeconds();
    int step = attempts.stepSeconds();
    double end = run.load().seconds();
    double scale = run.info().scale();
    double from = Math.max(0, Math.min(seconds.getFirst(), end - step));
    // The pattern's share of the whole load varies less than its own count in one second.
    var offered = TimeSeries.sum(run.load().patterns().stream().map(PatternResult::offered));
    double all = offered.rate(from, Math.min(end, from + step)) * scale;
    double own = all * pattern.offered().total() / Math.max(1, offered.total());
    String began =
        Figures.format(
            "%s/s%s, %s",
            Figures.rate(own),
            run.load().patterns().size() > 1 ? " (" + Figures.rate(all) + "/s in all)" : "",
            seconds.getFirst() == 0 ? "in the first second" : "after " + seconds.getFirst() + " s");
    double sustained =
        seconds.stream()
            .skip(1)
            .filter(second -> second + step <= end + 0.05)
            .mapToDouble(second -> pattern.completed().rate(second, second + step) * scale)
            .average()
            .orElse(0);
    return sustained > 0 && sustained < 0.9 * own
        ? Figures.format(
            "%s: throttled above about %s/s, the rate that it sustained. Throttling began at %s.",
            pattern.name(), Figures.rate(sustained), began)
        : pattern.name() + ": throttled from about " + began + ".";
  }

  private String share(Throttling.KeyCount key) {
    return Figures.format(
        "%s is in %s of the throttled operations.",
        key.key().text(), Figures.percent((double) key.operations() / throttling.sampled()));
  }

  private String advice() {
    String resource = throttling.cause().resource().text();
    String access = reason.contains("Read") ? "read" : "write";
    if (reason.contains("Provisioned")) {
      return "Raise the provisioned "
          + access
          + " capacity of "
          + resource
          + ", or use on-demand mode.";
    }
    if (reason.contains("MaxOnDemand")) {
      return "Raise the maximum " + access + " throughput of " + resource + ".";
    }
    if (reason.contains("AccountLimit")) {
      return "Request a higher throughput quota for the account.";
    }
    if (reason.isEmpty()) {
      return (hotKeys.isEmpty()
              ? "Check the capacity of the table and its indexes."
              : "Spread this key over several values, for example with a suffix.")
          + " An overloaded endpoint or an injected fault also throttles without naming a limit.";
    }
    return hotKeys.isEmpty() ? adviceWithoutHotKey(resource) : adviceForHotKey(access);
  }

  private String adviceWithoutHotKey(String resource) {
    if (throttling.keyed() < Math.max(KEYED_OPERATIONS_MIN, throttling.sampled() / 2)) {
      return "A partition is at its limit, but the throttled requests do not reveal its key. Find it with 'stator insights'.";
    }
    return "No single key stands out, so the partitions are too few for this load. Raise the warm throughput of "
        + resource
        + ", or raise the load more slowly.";
  }

  private String adviceForHotKey(String access) {
    var key = hotKeys.getFirst().key();
    if (access.equals("read")) {
      return "A partition serves 3,000 read units a second. Cache this key, read less of it, or copy its data to several keys.";
    }
    return "A partition serves 1,000 write units a second. Add a suffix to "
        + key.attribute()
        + " that spreads this value over several keys, and read them all."
        + (key.resource().isIndex() ? " Or keep these items out of the index." : "");
  }
}
