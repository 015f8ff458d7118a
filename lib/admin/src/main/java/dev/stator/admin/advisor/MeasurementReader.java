package dev.stator.admin.advisor;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.admin.heat.HeatReader;
import dev.stator.admin.heat.HeatView;
import dev.stator.admin.heat.NamedKey;
import dev.stator.model.history.ClusterUsage;
import dev.stator.model.history.LoadPeriod;
import dev.stator.model.history.UsageKey;
import dev.stator.rpc.control.HistoryClient;
import dev.stator.rpc.control.RefusedException;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects measurements from the control plane, with a bounded number of calls. */
public final class MeasurementReader {

  private final AdminClient admin;

  public MeasurementReader(AdminClient admin) {
    this.admin = admin;
  }

  /**
   * Waits up to six seconds, until the routers have reported the requests that they have served.
   */
  public void awaitReports(AdviceScope scope) throws InterruptedException {
    var period = period(scope);
    if (period != null) {
      Poll.of(Poll.NO_TIMEOUT, Duration.ofMillis(period.pendingMillis())).pause();
    }
  }

  /**
   * @throws AdminException if the control plane has no leader, is too old to measure usage, or does
   *     not keep the period
   */
  public Measurements read(AdviceScope scope) {
    var period = period(scope);
    if (period != null && period.span().isEmpty() && !scope.hasDefaultPeriod()) {
      throw AdminException.invalidInput(
          "Nothing was measured in this period.",
          "Choose a period within the load history, which reaches from %s to %s."
              .formatted(
                  Measurements.time(period.kept().startMillis()),
                  Measurements.time(period.kept().endMillis())));
    }
    var usage = usage(period);
    var view = new HeatReader(admin).overview(Integer.MAX_VALUE);
    return new Measurements(
        view.image(),
        scope,
        period,
        usage,
        StoredSizes.of(view),
        period == null ? Map.of() : keys(period, view));
  }

  /** Returns null if the control plane runs a release that has only the sums of the last hour. */
  private @Nullable LoadPeriod period(AdviceScope scope) {
    return admin
        .<Optional<LoadPeriod>>ask(client -> {
          try {
            return Optional.of(new HistoryClient(client).loadPeriod(scope.query()));
          } catch (RefusedException e) {
            if (scope.hasDefaultPeriod()) {
              return Optional.empty();
            }
            throw refused("a period", e);
          }
        })
        .orElse(null);
  }

  private ClusterUsage usage(@Nullable LoadPeriod period) {
    return admin.ask(client -> {
      try {
        var history = new HistoryClient(client);
        return period == null ? history.usage() : history.usage(period.span());
      } catch (RefusedException e) {
        throw refused("usage", e);
      }
    });
  }

  private static AdminException refused(String subject, RefusedException cause) {
    return new AdminException(
        "The control plane did not report " + subject + " (" + cause.getMessage() + ").",
        "If it runs an earlier release, upgrade it.");
  }

  private static Map<UsageKey, List<NamedKey>> keys(LoadPeriod period, HeatView view) {
    var keys = new HashMap<UsageKey, List<NamedKey>>();
    for (var key : period.keyPeaks()) {
      var table = view.names().table(key.id());
      if (table != null) {
        var named = HeatReader.named(table, key);
        var subject = new UsageKey(key.tableId(), Objects.requireNonNullElse(named.index(), ""));
        keys.computeIfAbsent(subject, _ -> new ArrayList<>()).add(named);
      }
    }
    return keys;
  }
}
