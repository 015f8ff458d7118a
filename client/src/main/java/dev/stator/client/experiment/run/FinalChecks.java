package dev.stator.client.experiment.run;

import dev.stator.admin.verify.PartitionVerdict;
import dev.stator.admin.verify.Verification;
import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.application.Application;
import dev.stator.client.experiment.bench.BenchWorkload;
import dev.stator.client.experiment.plan.Experiment;
import dev.stator.client.experiment.result.Check;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The checks that read the cluster after the load. One that fails to read, or that follows a failed
 * recovery, is reported as not measured.
 */
final class FinalChecks {
  private static final Duration VERIFY_TIMEOUT = Duration.ofSeconds(90);

  private final TemporaryDeployment deployment;
  private final Experiment.Expected expected;
  private final Tables tables;
  private final Consumer<String> progress;
  private final List<Check> checks = new ArrayList<>();
  private final List<String> details = new ArrayList<>();
  private boolean recovered = true;

  private interface Measurement {
    List<Check> take() throws IOException, InterruptedException;
  }

  FinalChecks(
      TemporaryDeployment deployment, Experiment.Expected expected, Consumer<String> progress) {
    this.deployment = deployment;
    this.expected = expected;
    this.tables = new Tables(deployment.regions(), progress);
    this.progress = progress;
  }

  /** Waits until the cluster serves again. Call it before the other methods. */
  boolean awaitRecovery() throws InterruptedException {
    try {
      for (var region : deployment.regions()) {
        region.lab().start(region.processes().get());
      }
      for (var region : deployment.regions()) {
        region.awaitRecovery();
      }
    } catch (CommandFailure | UncheckedIOException e) {
      recovered = false;
      checks.add(
          Check.of("recovery", "the cluster serves again", String.valueOf(e.getMessage()), false));
    }
    return recovered;
  }

  void readBack(BenchWorkload workload, BenchWorkload.WriteCheck writes)
      throws InterruptedException {
    String name = workload.writes() ? "lost" : "stale";
    measure(
        name,
        Checks.atMost(workload.writes() ? expected.lost() : expected.stale()),
        () -> {
          if (deployment.regions().size() > 1) {
            progress.accept("waiting for the regions to replicate");
            tables.countItems(workload.table(), writes.acknowledged());
          }
          for (var region : deployment.regions()) {
            writes.readFrom(region.routers());
          }
          return violations(workload, writes);
        });
  }

  private List<Check> violations(BenchWorkload workload, BenchWorkload.WriteCheck writes) {
    var found = writes.violations();
    details.addAll(found.examples());
    var results = new ArrayList<Check>();
    if (workload.writes()) {
      results.addAll(
          Checks.ofWrites(
              expected,
              new Checks.Writes(
                  writes.acknowledged(),
                  found.lostCount(),
                  found.doubledCount(),
                  found.throttledAppliedCount(),
                  found.unreadableCount())));
    }
    if (workload.checksReads() || found.staleCount() > 0) {
      results.add(Checks.stale(expected.stale(), found.staleCount(), found.checkedReadCount()));
    }
    return results;
  }

  void countItems() throws InterruptedException {
    for (var table : expected.items().entrySet()) {
      String name = "items of " + table.getKey();
      long wanted = table.getValue();
      measure(
          name,
          Figures.count(wanted),
          () -> {
            var counts = tables.countItems(table.getKey(), wanted);
            String measured =
                counts.stream().map(Figures::count).collect(Collectors.joining(" and "));
            return List.of(
                Check.of(
                    name,
                    Figures.count(wanted),
                    measured,
                    counts.stream().allMatch(count -> count == wanted)));
          });
    }
  }

  void runCommand(Application application) throws InterruptedException {
    String script = expected.check();
    if (script != null) {
      measure(
          "check",
          "exit code 0",
          () -> {
            progress.accept("running the check command");
            var outcome = application.run(script);
            outcome.lastLines().forEach(line -> details.add("check | " + line));
            return List.of(
                Checks.exitCode("check", 0, outcome.exitCode(), expected.commandTimeout()));
          });
    }
  }

  void compareReplicas() throws InterruptedException {
    var clusters =
        deployment.regions().stream().map(Region::cluster).filter(Objects::nonNull).toList();
    if (clusters.isEmpty()) {
      return;
    }
    measure(
        "replicas",
        "equal",
        () -> {
          progress.accept("comparing the replicas");
          var verdicts = new ArrayList<PartitionVerdict>();
          clusters.forEach(cluster ->
              verdicts.addAll(new Verification(cluster.admin(), VERIFY_TIMEOUT).run(progress)));
          verdicts.stream()
              .filter(verdict -> !verdict.equal())
              .forEach(verdict -> details.add(verdict.line()));
          long equal = verdicts.stream().filter(PartitionVerdict::equal).count();
          String measured =
              "equal in " + equal + " of " + Figures.count(verdicts.size(), "partition");
          return List.of(
              Check.of("replicas", "equal", measured, PartitionVerdict.allEqual(verdicts)));
        });
  }

  private void measure(String name, String expectation, Measurement measurement)
      throws InterruptedException {
    if (!recovered) {
      checks.add(Check.notMeasured(name, expectation, "the cluster did not recover"));
      return;
    }
    try {
      checks.addAll(measurement.take());
    } catch (IOException | RuntimeException e) {
      checks.add(
          Check.notMeasured(
              name, expectation, Objects.requireNonNullElse(e.getMessage(), e.toString())));
    }
  }

  List<Check> checks() {
    return List.copyOf(checks);
  }

  /** Returns lines that explain the results, such as examples of lost writes. */
  List<String> details() {
    return List.copyOf(details);
  }
}
