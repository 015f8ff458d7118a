package dev.stator.client.experiment.timeline;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The course of a run. Times are in seconds since the measurement began, and negative before it.
 */
public record Timeline(List<Sample> samples, List<Event> events, List<Span> faults) {
  public Timeline {
    samples = List.copyOf(samples);
    events = List.copyOf(events);
    faults = List.copyOf(faults);
  }

  public Timeline(List<Sample> samples, List<Event> events) {
    this(samples, events, List.of());
  }

  /**
   * One interval: about a second, or more in a long run. Rates are per second. Latencies are in
   * milliseconds, and are NaN if no operation succeeded.
   */
  public record Sample(
      double fromSeconds,
      double toSeconds,
      double operations,
      double throttled,
      double errors,
      double p50,
      double p99,
      double p999) {

    /** Percentiles cannot be added, so the sum has the higher ones. */
    private Sample with(double to, double weight, Sample other, double otherWeight) {
      return new Sample(
          fromSeconds,
          to,
          operations * weight + other.operations * otherWeight,
          throttled * weight + other.throttled * otherWeight,
          errors * weight + other.errors * otherWeight,
          higher(p50, other.p50),
          higher(p99, other.p99),
          higher(p999, other.p999));
    }

    /** Returns one sample for this interval and the next. */
    Sample followedBy(Sample next) {
      double weight = (toSeconds - fromSeconds) / (next.toSeconds - fromSeconds);
      return with(next.toSeconds, weight, next, 1 - weight);
    }

    private static double higher(double a, double b) {
      return Double.isNaN(a) || b > a ? b : a;
    }
  }

  /** A change to the cluster or to the load. */
  public record Event(double seconds, EventKind kind, String text) {}

  /** The time during which a fault lasted. */
  public record Span(double fromSeconds, double toSeconds, String label) {}

  /** Adds the timeline of another generator. It keeps the intervals of the longer one. */
  public Timeline plus(Timeline other) {
    if (other.endSeconds() > endSeconds()) {
      return other.plus(this);
    }
    return new Timeline(
        samples.stream().map(other::addTo).toList(),
        Stream.concat(events.stream(), other.events.stream().filter(this::lacks))
            .sorted(Comparator.comparingDouble(Event::seconds))
            .toList(),
        Stream.concat(faults.stream(), other.faults.stream()).distinct().toList());
  }

  public double endSeconds() {
    return samples.isEmpty() ? 0 : samples.getLast().toSeconds();
  }

  private boolean lacks(Event event) {
    return events.stream().noneMatch(each -> each.text().equals(event.text()));
  }

  private Sample addTo(Sample sample) {
    double middle = (sample.fromSeconds() + sample.toSeconds()) / 2;
    return samples.stream()
        .filter(each -> each.fromSeconds() <= middle && middle < each.toSeconds())
        .findFirst()
        .map(each -> sample.with(sample.toSeconds(), 1, each, 1))
        .orElse(sample);
  }

  public long count(EventKind kind) {
    return events.stream().filter(event -> event.kind() == kind).count();
  }
}
