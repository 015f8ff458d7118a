package dev.stator.client.experiment.result.report;

import dev.stator.client.experiment.result.Expectations;
import dev.stator.client.experiment.result.PatternRecorder;
import dev.stator.client.experiment.result.PatternResult;
import dev.stator.client.experiment.result.RunInfo;
import dev.stator.client.experiment.result.RunResult;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The findings with which a report opens, the most important first. */
final class Answer {
  static final String MODEL_NOTE =
      "Stator's limits are a model of DynamoDB's documented limits, and have not been checked against AWS.";

  private static final int CAUSES_SHOWN = 5;

  private Answer() {}

  static List<Finding> of(RunResult run) {
    var total = run.load().total();
    var findings = new ArrayList<Finding>();
    total.throttling().stream()
        .sorted(Comparator.comparingLong(each -> -each.attempts().count()))
        .limit(CAUSES_SHOWN)
        .forEach(each -> findings.add(new ThrottlingFinding(run, each).finding()));
    boolean throttled = !findings.isEmpty();
    if (run.load().sentShare() * 100 < Expectations.SENT_PERCENT_MIN) {
      findings.add(shortfall(total, throttled));
    }
    failures(run, total).ifPresent(findings::add);
    if (!throttled) {
      findings.add(notThrottled(run, total, findings.isEmpty()));
    }
    if (run.info().isPartial()) {
      findings.addFirst(partial(run.info()));
    }
    return findings;
  }

  private static Finding partial(RunInfo info) {
    return new Finding(
        Finding.Tone.WARNING,
        "This report covers " + info.generators().size() + " of " + info.sharedBy() + " generators",
        List.of("Its rates, units and costs are only that part of the run's."),
        "Add the results of all generators with 'stator results merge'.");
  }

  private static Finding shortfall(PatternResult total, boolean throttled) {
    return new Finding(
        Finding.Tone.WARNING,
        Figures.format(
            "Only %s of %s were sent",
            Figures.count(total.sent().count()),
            Figures.count(total.offered().count(), "offered operation")),
        List.of("The others found no free connection in time, so the offered rate was not tested."),
        throttled
            ? "Retries of throttled requests occupy connections. End the throttling, or use more connections."
            : "Use more connections or generators. If the endpoint is the bottleneck, send less.");
  }

  /** Throttled operations are already explained. */
  private static Optional<Finding> failures(RunResult run, PatternResult total) {
    long failed = total.failed() - total.errors().getOrDefault(PatternRecorder.THROTTLED, 0L);
    var evidence = new ArrayList<String>();
    for (var pattern : run.load().patterns()) {
      pattern
          .errors()
          .forEach((code, count) -> {
            if (!code.equals(PatternRecorder.THROTTLED)) {
              evidence.add(pattern.name() + ": " + Figures.count(count) + " with " + code + ".");
            }
          });
    }
    return failed == 0
        ? Optional.empty()
        : Optional.of(
            new Finding(
                Finding.Tone.WARNING,
                Figures.count(failed, "operation") + " failed",
                evidence,
                ""));
  }

  private static Finding notThrottled(RunResult run, PatternResult total, boolean complete) {
    if (total.completed().count() == 0) {
      return new Finding(Finding.Tone.WARNING, "No operation completed", List.of(), "");
    }
    var evidence = new ArrayList<String>();
    double mean = total.completed().total() / run.load().seconds();
    double peak =
        Math.max(mean, total.completed().peakRate(CostEstimate.peakSeconds(run)))
            * run.info().scale();
    evidence.add("At its peak, the load completed " + Figures.rate(peak) + " operations a second.");
    if (!Boolean.parseBoolean(run.info().settings().get(CapacitySettings.ENFORCE.name()))) {
      evidence.add(
          "This holds for DynamoDB's limits only if the endpoint enforces them (--enforce-capacity).");
    }
    return new Finding(
        complete ? Finding.Tone.SUCCESS : Finding.Tone.WARNING,
        "No request was throttled",
        evidence,
        "");
  }

  /** Says what was really sent. */
  static String loadNote(RunResult run) {
    var total = run.load().total();
    String counts =
        Figures.format(
            "%s%s sent and %s completed in %s s.",
            run.load().paced()
                ? Figures.count(total.offered().count(), "operation") + " offered, "
                : "",
            run.load().paced()
                ? Figures.count(total.sent().count())
                : Figures.count(total.sent().count(), "operation"),
            Figures.count(total.completed().count()),
            Figures.rate(run.load().seconds()));
    return run.info().scale() == 1
        ? counts
        : "The run sent 1/"
            + Axis.label(run.info().scale())
            + " of the load: "
            + counts
            + " Rates, units and costs are at full scale; counts are not.";
  }
}
