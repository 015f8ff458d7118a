package dev.stator.control.data.pitr;

import dev.stator.model.pitr.PitrArchive.State;
import dev.stator.proto.pitr.PitrProperties;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state of the archives, read when it is scraped. Only the leader reports archives. */
final class PitrMetrics extends Collector {
  private static final List<String> MEMBER = List.of("member");

  private final String memberId;
  private final FailureLog failures;
  private final Supplier<@Nullable PitrCluster> leading;
  private final Supplier<@Nullable CleanupLag> cleanup;

  /** When this member first saw each archive that has no window, by ID. */
  private Map<String, Long> startedMillis = Map.of();

  PitrMetrics(
      String memberId,
      FailureLog failures,
      Supplier<@Nullable PitrCluster> leading,
      Supplier<@Nullable CleanupLag> cleanup) {
    this.memberId = memberId;
    this.failures = failures;
    this.leading = leading;
    this.cleanup = cleanup;
  }

  @Override
  public synchronized List<MetricFamilySamples> collect() {
    var lag =
        new GaugeMetricFamily(
            "stator_control_plane_pitr_lag_seconds",
            "Age of a table's latest restorable time, or how long it has had none",
            List.of("member", "table"));
    var lagByName = new TreeMap<String, Long>();
    var started = new HashMap<String, Long>();
    var cluster = leading.get();
    if (cluster != null) {
      var image = cluster.image();
      long now = cluster.nowMillis();
      for (var archive : PitrProperties.all(image)) {
        if (archive.state() == State.ACTIVE) {
          var windows = archive.stored(PitrProperties.watermarkMillis(image));
          long latest =
              windows.isEmpty()
                  ? startedMillis.getOrDefault(archive.id(), now)
                  : windows.getLast().toMillis();
          started.put(archive.id(), latest);
          lagByName.merge(archive.table().name(), Math.max(0, now - latest), Math::max);
        }
      }
    }
    startedMillis = started;
    lagByName.forEach((name, millis) -> lag.addMetric(List.of(memberId, name), millis / 1_000.0));
    var failed =
        new CounterMetricFamily(
                "stator_control_plane_pitr_failures_total",
                "Failed steps of PITR archives, which are retried",
                MEMBER)
            .addMetric(List.of(memberId), (double) failures.count());
    var pending = cleanup.get();
    var cleanupLag =
        new GaugeMetricFamily(
                "stator_control_plane_pitr_cleanup_lag_seconds",
                "Longest time that the cleanup of a PITR archive has been due",
                MEMBER)
            .addMetric(List.of(memberId), pending == null ? 0 : pending.millis() / 1_000.0);
    return List.of(lag, cleanupLag, failed);
  }
}
