package dev.stator.admin.advisor;

import dev.stator.admin.advisor.Finding.Severity;
import dev.stator.model.definition.ReadWriteUnits;
import dev.stator.model.heat.HotKey;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Explains why the requests of a table or index were throttled, with one finding for each cause.
 */
final class ThrottlingRule {
  /** The same share as in the StatorThrottling alert. */
  private static final double SHARE_CRITICAL = 0.05;

  private static final int KEYS_MAX = 3;

  private ThrottlingRule() {}

  static List<Finding> check(Subject subject) {
    var usage = subject.recent();
    return Arrays.stream(ThrottleCause.values())
        .filter(cause -> cause.count(usage.throttledReads().plus(usage.throttledWrites())) > 0)
        .map(cause -> finding(subject, cause))
        .toList();
  }

  private static Finding finding(Subject subject, ThrottleCause cause) {
    var usage = subject.recent();
    long reads = cause.count(usage.throttledReads());
    long writes = cause.count(usage.throttledWrites());
    // Many successful reads must not hide that most writes fail, or the reverse.
    double readShare = share(reads, usage.reads() + usage.throttledReads().total());
    double writeShare = share(writes, usage.write().count() + usage.throttledWrites().total());
    var parts = new ArrayList<String>();
    if (reads > 0) {
      parts.add(Figures.count(reads, "read") + " (" + Figures.share(readShare) + ")");
    }
    if (writes > 0) {
      parts.add(Figures.count(writes, "write") + " (" + Figures.share(writeShare) + ")");
    }
    boolean blocksTable = subject.index() != null && writes > 0 && cause.isCapacityLimit();
    var text =
        new Finding.Text(
            "Throttled by " + cause.description(),
            String.join(" and ", parts)
                + (reads + writes == 1 ? " was" : " were")
                + " throttled."
                + (cause.isCapacityLimit() ? limit(subject, cause) + peak(subject) : "")
                + (blocksTable ? " An index without write capacity throttles its table." : ""),
            cause.advice(),
            cause.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    return subject.finding(
        Finding.Kind.THROTTLING,
        Math.max(readShare, writeShare) >= SHARE_CRITICAL ? Severity.CRITICAL : Severity.WARNING,
        (double) (reads + writes),
        subject.recentPeriod(),
        text,
        cause.isCapacityLimit() ? throttledKeys(subject) : List.of());
  }

  private static double share(long part, long whole) {
    return whole == 0 ? 0 : (double) part / whole;
  }

  /** Returns a sentence about the configured limit, which may have been raised since. */
  private static String limit(Subject subject, ThrottleCause cause) {
    var throughput = subject.throughput();
    var units = cause == ThrottleCause.PROVISIONED ? throughput.provisioned() : throughput.caps();
    if (cause == ThrottleCause.KEY_RANGE || units.equals(ReadWriteUnits.NONE)) {
      return "";
    }
    return " The %s's limit is now %s and %s a second."
        .formatted(
            subject.isLocalIndex() ? "table" : subject.noun(),
            units(units.read(), "read unit"),
            units(units.write(), "write unit"));
  }

  private static String units(long limit, String noun) {
    return limit <= 0 ? "unlimited " + noun + "s" : Figures.count(limit, noun);
  }

  private static String peak(Subject subject) {
    return " Peak consumption was %s read units and %s write units a second."
        .formatted(Figures.amount(subject.reads().peak()), Figures.amount(subject.writes().peak()));
  }

  private static List<Finding.Key> throttledKeys(Subject subject) {
    return subject.keys().stream()
        .filter(key -> key.kind() == HotKey.Kind.THROTTLED_PARTITION_KEY)
        .limit(KEYS_MAX)
        .map(key ->
            new Finding.Key(
                key, "up to " + Figures.amount(key.perSecond()) + " throttled requests a second"))
        .toList();
  }
}
