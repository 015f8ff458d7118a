package dev.stator.model.history;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The traffic of one router during one step.
 *
 * @param sequence numbers the reports of a router's process, from 1
 * @param startMillis a multiple of {@link #STEP_MILLIS}, by the router's clock
 * @param usage without peaks
 * @param usageDropped whether some usage is missing because of a memory limit
 */
public record TrafficReport(
    long sequence,
    long startMillis,
    Traffic traffic,
    Map<UsageKey, Usage> usage,
    boolean usageDropped,
    TableTraffic tables) {
  public static final long STEP_MILLIS = 5_000;

  /** A paused router reports older requests with a step. Still older times mean a clock change. */
  private static final long DELAY_MILLIS_MAX = 60_000;

  /**
   * Reports of one router, oldest first.
   *
   * @param after the last report that the router believes the leader has. A new leader that lacks
   *     it accepts nothing, so that the router sends the earlier reports again
   * @param sentMillis the router's clock, from which the leader corrects the reports' times
   */
  public record Batch(String routerId, long after, long sentMillis, List<TrafficReport> reports) {
    public Batch {
      reports = List.copyOf(reports);
    }
  }

  public TrafficReport {
    usage = Map.copyOf(usage);
  }

  /** Creates a report without requests by table. */
  public TrafficReport(
      long sequence,
      long startMillis,
      Traffic traffic,
      Map<UsageKey, Usage> usage,
      boolean usageDropped) {
    this(sequence, startMillis, traffic, usage, usageDropped, TableTraffic.NONE);
  }

  /** Estimates the heap that {@link #usage} and {@link #tables} retain. */
  public long usageBytes() {
    return tables.heapBytes()
        + usage.entrySet().stream()
            .mapToLong(each -> each.getKey().heapBytes() + each.getValue().heapBytes())
            .sum();
  }

  /**
   * Moves the report to the step with a start time by another clock. Usage without times, from an
   * earlier release, is taken to fill the step.
   */
  public TrafficReport movedTo(long stepMillis) {
    long shift = stepMillis - startMillis;
    var plausible = new TimeSpan(stepMillis - DELAY_MILLIS_MAX, stepMillis + 2 * STEP_MILLIS);
    var moved = new HashMap<UsageKey, Usage>();
    usage.forEach((key, each) -> {
      var active =
          new TimeSpan(each.active().startMillis() + shift, each.active().endMillis() + shift)
              .intersection(plausible);
      moved.put(
          key,
          each.withActive(
              active.isEmpty() ? new TimeSpan(stepMillis, stepMillis + STEP_MILLIS) : active));
    });
    return new TrafficReport(sequence, stepMillis, traffic, moved, usageDropped, tables);
  }

  public TrafficReport withoutUsage() {
    return usage.isEmpty() && tables.byTableId().isEmpty()
        ? this
        : new TrafficReport(
            sequence,
            startMillis,
            traffic,
            Map.of(),
            usageDropped || !usage.isEmpty(),
            TableTraffic.DROPPED);
  }
}
