package dev.stator.runtime.security.tls;

import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/** Exports a process's certificates and handshakes. With several roles, the first expiry counts. */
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
        handshakes(),
        new GaugeMetricFamily(
            "stator_tls_reload_failing",
            "1 while changed certificate files cannot be used",
            roles.stream().anyMatch(ProcessTls::reloadFailing) ? 1 : 0),
        new CounterMetricFamily(
            "stator_tls_connections_refused_total",
            "gRPC and Raft connections that were refused",
            (double) roles.stream().mapToLong(ProcessTls::refusals).sum()));
  }

  private CounterMetricFamily handshakes() {
    var family =
        new CounterMetricFamily(
            "stator_tls_handshakes_total",
            "TLS handshakes that a port has accepted",
            List.of("role", "port", "result"));
    for (var tls : roles) {
      var counts = tls.handshakes();
      for (var port : HandshakeCounts.Port.values()) {
        if (counts.isUsed(port)) {
          for (var result : HandshakeCounts.Result.values()) {
            family.addMetric(
                List.of(tls.self().role().id(), label(port), label(result)),
                (double) counts.count(port, result));
          }
        }
      }
    }
    return family;
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
