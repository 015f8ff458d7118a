package dev.stator.admin.advisor;

import dev.stator.admin.heat.NamedKey;
import dev.stator.admin.heat.PartitionShare;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.history.ClusterUsage;
import dev.stator.model.history.LoadPeriod;
import dev.stator.model.history.TimeSpan;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.UsageKey;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the advisor knows.
 *
 * @param load null if the control plane runs a release that has only the sums of the last hour
 * @param usage its recent usage is that of the period
 * @param keys the peaks of the hottest keys of tables and global indexes, hottest first
 */
public record Measurements(
    ClusterImage image,
    AdviceScope scope,
    @Nullable LoadPeriod load,
    ClusterUsage usage,
    StoredSizes sizes,
    Map<UsageKey, List<NamedKey>> keys) {

  private static final Duration SHORT_PERIOD = Duration.ofMinutes(15);

  /** The history keeps at least this much, unless it began later. */
  private static final Duration KEPT_MIN = Duration.ofMinutes(49);

  /** Keeps a single request from standing for a thousand a second. */
  private static final Duration PERIOD_MIN = Duration.ofSeconds(1);

  private static final double OTHER_LOAD_SHARE_MIN = 0.05;

  public Measurements {
    keys = Map.copyOf(keys);
  }

  /** Returns the tables to advise on. */
  List<TableRecord> tables() {
    var only = scope.only();
    return only != null
        ? List.of(only)
        : image.tables().values().stream()
            .filter(table -> table.status() != TableRecord.Status.DELETING)
            .toList();
  }

  /** Returns a table, followed by its indexes. */
  List<Subject> subjects(TableRecord table) {
    var subjects = new ArrayList<Subject>();
    subjects.add(new Subject(this, table, null));
    table.schema().indexes().forEach(index -> subjects.add(new Subject(this, table, index)));
    return subjects;
  }

  /** Returns the period to advise on. */
  public TimeSpan span() {
    return load == null
        ? new TimeSpan(usage.recentSinceMillis(), usage.untilMillis())
        : load.span();
  }

  /** Returns the length of the period, but at least a second. */
  public Duration period() {
    return span().length().compareTo(PERIOD_MIN) < 0 ? PERIOD_MIN : span().length();
  }

  /** Returns the factor for all measured rates. */
  public double scale() {
    Double scale = scope.scale();
    return scale == null ? PartitionShare.in(image).scale() : scale;
  }

  /** Formats a time so that {@code --from} and {@code --to} accept it. */
  public static String time(long millis) {
    return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  Duration since(long startMillis) {
    return Duration.ofMillis(Math.max(0, usage.untilMillis() - startMillis));
  }

  /** Says what is missing from the measurements. */
  public List<String> caveats() {
    var caveats = new ArrayList<String>();
    if (period().compareTo(SHORT_PERIOD) < 0) {
      caveats.add(
          "The period is only " + Figures.duration(period()) + ", so it may not be typical.");
    }
    if (load == null) {
      caveats.add(
          "The control plane runs an earlier release, so rates include idle time and keys are not examined.");
    } else {
      addPeriodCaveats(load, caveats);
    }
    if (usage.droppedMillis() > span().startMillis()) {
      caveats.add("Some usage was lost or exceeded a memory limit, so figures can be low.");
    }
    if (usage.estimated()) {
      caveats.add("The figures of less busy tables are estimated from sums over ten minutes.");
    }
    if (sizes.unreportedPartitions() > 0) {
      caveats.add(
          "%s of %s partitions have not reported their size, so storage figures can be low."
              .formatted(
                  Figures.count(sizes.unreportedPartitions()),
                  Figures.count(image.partitions().size())));
    }
    return caveats;
  }

  private void addPeriodCaveats(LoadPeriod load, List<String> caveats) {
    long keptSince = load.kept().startMillis();
    boolean cut =
        scope.fromMillis() == 0
            ? !span().equals(load.kept())
                && span().startMillis() < keptSince + TrafficReport.STEP_MILLIS
                && period().compareTo(KEPT_MIN) < 0
            : scope.fromMillis() < keptSince;
    if (cut) {
      caveats.add(
          "The load history begins at " + time(keptSince) + ", so earlier load is missing.");
    }
    if (scope.hasDefaultPeriod() && load.otherLoadShare() >= OTHER_LOAD_SHARE_MIN) {
      caveats.add(
          "%s of the load since %s lies outside this period. Choose another period to include it."
              .formatted(Figures.share(load.otherLoadShare()), time(keptSince)));
    }
    if (load.routerStopped()) {
      caveats.add(
          "A router stopped reporting in this period. If it crashed or is unreachable, its last requests are missing.");
    }
  }
}
