package dev.stator.control.placement.balance;

import dev.stator.control.core.nodes.Slowness;
import dev.stator.control.core.nodes.SlownessDetector;
import dev.stator.runtime.health.Finding;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/** Reports slow nodes, members and links as health findings, and slow processes as a metric. */
public final class SlownessFindings extends Collector {
  private static final String RUNBOOK = " See docs/operate/runbook.md#statorslowprocess.";

  private final BooleanSupplier leads;
  private final List<SlownessDetector> detectors;

  public SlownessFindings(BooleanSupplier leads, List<SlownessDetector> detectors) {
    this.leads = leads;
    this.detectors = detectors;
  }

  public List<Finding> findings() {
    var findings = new ArrayList<Finding>();
    for (var detector : detectors) {
      detector
          .slowProcesses()
          .forEach((id, slowness) ->
              findings.add(
                  Finding.Check.LATENCY.warning(
                      List.of(id),
                      describe(symptom(slowness.cause()), slowness) + " Leaders are kept off it.",
                      "Repair or replace the machine. Leaders return by themselves." + RUNBOOK)));
      detector
          .slowLinks()
          .forEach((ends, slowness) ->
              findings.add(
                  Finding.Check.LATENCY.warning(
                      ends,
                      describe(
                          "The link between them is slow or loses packets, which adds", slowness),
                      "Check the network between these machines." + RUNBOOK)));
    }
    return findings;
  }

  private static String symptom(Slowness.Cause cause) {
    return switch (cause) {
      case PAUSES -> "The process is slow because it pauses repeatedly for";
      case DISK_WRITES -> "Its disk is slow or stalled, and an fsync takes";
      case DISK_READS -> "Its disk is slow or stalled, and a read takes";
      case LINK -> "Its network link is slow or loses packets, which adds";
    };
  }

  private static String describe(String symptom, Slowness slowness) {
    return "%s %s ms, compared with %s ms elsewhere.%s"
        .formatted(
            symptom,
            slowness.delayMicros() / 1_000,
            slowness.peerDelayMicros() / 1_000,
            slowness.recovering()
                ? " The latest measurements show no such difference, and this warning ends if that lasts."
                : "");
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var slow =
        new GaugeMetricFamily(
            "stator_slow_process",
            "1 for a node or member that is much slower than its peers.",
            List.of("process", "cause"));
    if (leads.getAsBoolean()) {
      for (var detector : detectors) {
        var verdicts = detector.slowProcesses();
        for (String id : detector.reporting()) {
          var verdict = verdicts.get(id);
          for (var cause : Slowness.Cause.values()) {
            slow.addMetric(
                List.of(id, cause.name().toLowerCase(Locale.ROOT)),
                verdict != null && verdict.cause() == cause ? 1 : 0);
          }
        }
      }
    }
    return List.of(slow);
  }
}
