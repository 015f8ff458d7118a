package dev.stator.runtime.security.tls;

import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.TreeMap;

/** Exports the state of a process's certificates. With several roles, the first expiry counts. */
final class TlsMetrics extends Collector {
  private final List<ProcessTls> roles;

  TlsMetrics(List<ProcessTls> roles) {
    this.roles = roles;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    var expiry =
        new GaugeMetricFamily(
            "stator_tls_certificate_expiry_timestamp_seconds",
            "When a certificate in use expires, in seconds since 1970",
            List.of("certificate"));
    var earliest = new TreeMap<String, Long>();
    for (var tls : roles) {
      tls.certificates()
          .forEach((name, certificate) ->
              earliest.merge(name, TrustBundle.expiry(certificate).getEpochSecond(), Math::min));
    }
    earliest.forEach((name, seconds) -> expiry.addMetric(List.of(name), seconds.doubleValue()));
    return List.of(
        expiry,
        new GaugeMetricFamily(
            "stator_tls_reload_failing",
            "1 while changed certificate files cannot be used",
            roles.stream().anyMatch(ProcessTls::reloadFailing) ? 1 : 0),
        new CounterMetricFamily(
            "stator_tls_connections_refused_total",
            "gRPC and Raft connections that were refused",
            (double) roles.stream().mapToLong(ProcessTls::refusals).sum()));
  }
}
