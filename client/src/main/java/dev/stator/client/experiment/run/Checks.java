package dev.stator.client.experiment.run;

import dev.stator.client.experiment.bench.LoadMeasurement;
import dev.stator.client.experiment.plan.Experiment;
import dev.stator.client.experiment.result.Check;
import dev.stator.client.experiment.result.Expectations;
import dev.stator.client.experiment.traffic.ApiCall;
import dev.stator.client.experiment.traffic.ResultCount;
import dev.stator.model.settings.Quantity;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Compares measurements with expectations. Without enough evidence, a check is not met. */
final class Checks {
  private static final List<ApiCall.Access> ITEM_ACCESS =
      List.of(ApiCall.Access.WRITE, ApiCall.Access.READ);
  private static final String NO_REQUESTS = "the load sent no request";

  private Checks() {}

  static List<Check> ofLoad(Experiment.Expected expected, LoadMeasurement load) {
    var checks = new ArrayList<Check>();
    boolean sent = !load.results().isEmpty();
    if (load.operations() == 0) {
      String measured = sent ? "all failed" : NO_REQUESTS + " to the experiment's endpoint";
      checks.add(Check.of("requests", "at least 1 succeeds", measured, false));
    } else {
      for (var access : ITEM_ACCESS) {
        var statuses = load.statuses(access);
        if (statuses.contains(ResultCount.Status.FAILED)
            && !statuses.contains(ResultCount.Status.SUCCEEDED)) {
          checks.add(Check.of(access.plural(), "at least 1 succeeds", "all failed", false));
        } else if (expected.failed() == null) {
          checks.addAll(alwaysFailingCalls(load, access));
        }
      }
    }
    var failed = expected.failed();
    if (failed != null) {
      checks.add(
          sent
              ? count(
                  "failed",
                  failed,
                  load.failed(),
                  " of "
                      + Figures.count(
                          load.results().stream().mapToLong(ResultCount::count).sum(), "operation"))
              : Check.notMeasured("failed", atMost(failed), NO_REQUESTS));
    }
    var gap = expected.longestGap();
    if (gap != null) {
      checks.add(longestGap(gap, load));
    }
    var p99 = expected.p99();
    if (p99 != null) {
      checks.add(Expectations.latency("p99", 99, p99, load.latencies(), load.failed()));
    }
    checks.addAll(expected.limits().check(load.result()));
    return checks;
  }

  /** One successful write, such as a fixture's, must not hide that another kind never worked. */
  private static List<Check> alwaysFailingCalls(LoadMeasurement load, ApiCall.Access access) {
    var succeeded = load.calls(ResultCount.Status.SUCCEEDED);
    return load.calls(ResultCount.Status.FAILED).stream()
        .filter(call -> call.access() == access && !succeeded.contains(call))
        .filter(call -> !call.tables().contains(ApiCall.UNKNOWN))
        .map(call -> call.operation() + " on " + String.join(", ", call.tables()))
        .map(name -> Check.of(name, "at least 1 succeeds", "all failed", false))
        .toList();
  }

  private static Check longestGap(Duration limit, LoadMeasurement load) {
    String name = "longest-gap";
    var millis = load.longestGapMillis();
    if (millis == null || load.operations() == 0) {
      return Check.notMeasured(name, atMost(limit), "no operation succeeded");
    }
    boolean met = millis <= limit.toMillis();
    for (var access : ITEM_ACCESS) {
      if (met
          && load.gapMillis().containsKey(access)
          && !load.statuses(access).contains(ResultCount.Status.SUCCEEDED)) {
        return Check.notMeasured(name, atMost(limit), "no " + access.plural() + " succeeded");
      }
    }
    return Check.of(name, atMost(limit), load.gapText(), met);
  }

  /** The counts of a workload's read-back. */
  record Writes(
      long acknowledged, long lost, long duplicated, long throttledApplied, long unreadable) {}

  static List<Check> ofWrites(Experiment.Expected expected, Writes writes) {
    var checks = new ArrayList<Check>();
    checks.add(
        count(
            "lost",
            expected.lost(),
            writes.lost(),
            " of " + Figures.count(writes.acknowledged(), "acknowledged write")));
    checks.add(count("duplicated", expected.duplicated(), writes.duplicated(), ""));
    if (writes.acknowledged() == 0 || writes.unreadable() > 0) {
      String reason =
          writes.acknowledged() == 0
              ? "no write was acknowledged"
              : Figures.count(writes.unreadable(), "item") + " could not be read back";
      checks.replaceAll(
          check -> check.met() ? Check.notMeasured(check.name(), check.expected(), reason) : check);
    }
    if (writes.throttledApplied() > 0) {
      checks.add(count("throttled but applied", 0, writes.throttledApplied(), ""));
    }
    return checks;
  }

  static Check stale(long limit, long stale, long checkedReads) {
    return checkedReads == 0
        ? Check.notMeasured("stale", atMost(limit), "no read succeeded")
        : count("stale", limit, stale, " of " + Figures.count(checkedReads, "read"));
  }

  static Check exitCode(String name, int expected, @Nullable Integer exitCode, Duration timeout) {
    return exitCode == null
        ? Check.notMeasured(
            name,
            "exit code " + expected,
            "stopped after the timeout of " + Quantity.formatMillis(timeout.toMillis()))
        : Check.of(name, "exit code " + expected, "exit code " + exitCode, exitCode == expected);
  }

  static Check count(String name, long limit, long measured, String suffix) {
    return Check.of(name, atMost(limit), Figures.count(measured) + suffix, measured <= limit);
  }

  static String atMost(long limit) {
    return limit == 0 ? "0" : "at most " + Figures.count(limit);
  }

  private static String atMost(Duration limit) {
    return "at most " + Quantity.formatMillis(limit.toMillis());
  }
}
