package dev.stator.client.experiment.bench.driver;

import dev.stator.client.HostPort;
import dev.stator.client.support.discovery.Routers;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settings for sending benchmark requests.
 *
 * @param routers workers are spread over them and go to the next one when a connection fails
 * @param expectsThrottling if false, an operation that stays throttled also counts as an error
 * @param attemptTimeout for one attempt
 * @param drainTimeout for the operations in flight when the run ends
 * @param pacer schedules the operations; if null, each starts as soon as a worker is free
 * @param daxEndpoints unless empty, the workers send GetItem to these DAX ports instead
 * @param arrivals unless null, schedules the operations on a pool of workers
 * @param connections workers use these before they open their own
 */
public record DriverSettings(
    Routers routers,
    RequestTemplate.TemplateSettings template,
    RetryPolicy retries,
    boolean expectsThrottling,
    Duration attemptTimeout,
    Duration drainTimeout,
    @Nullable Pacer pacer,
    List<HostPort> daxEndpoints,
    @Nullable Arrivals arrivals,
    OpenConnections connections) {

  /** Creates the settings for requests over HTTP. */
  public DriverSettings(
      Routers routers,
      RequestTemplate.TemplateSettings template,
      RetryPolicy retries,
      boolean expectsThrottling,
      Duration attemptTimeout,
      Duration drainTimeout,
      @Nullable Pacer pacer) {
    this(
        routers,
        template,
        retries,
        expectsThrottling,
        attemptTimeout,
        drainTimeout,
        pacer,
        List.of(),
        null,
        new OpenConnections());
  }

  /** A DAX connection has state that only its worker knows. */
  boolean sharesConnections() {
    return arrivals != null && daxEndpoints.isEmpty();
  }

  List<HostPort> endpoints() {
    return daxEndpoints.isEmpty() ? routers.endpoints() : daxEndpoints;
  }

  public DriverSettings withDaxEndpoints(List<HostPort> endpoints) {
    return new DriverSettings(
        routers,
        template,
        retries,
        expectsThrottling,
        attemptTimeout,
        drainTimeout,
        pacer,
        endpoints,
        arrivals,
        connections);
  }

  public DriverSettings with(
      RetryPolicy newRetries, boolean newExpectsThrottling, @Nullable Pacer newPacer) {
    return new DriverSettings(
        routers,
        template,
        newRetries,
        newExpectsThrottling,
        attemptTimeout,
        drainTimeout,
        newPacer,
        daxEndpoints,
        arrivals,
        connections);
  }

  /** Operations that are still retried one timeout after the last arrival are given up. */
  public DriverSettings withArrivals(Arrivals newArrivals) {
    return new DriverSettings(
        routers,
        template,
        retries,
        expectsThrottling,
        attemptTimeout,
        attemptTimeout,
        null,
        daxEndpoints,
        newArrivals,
        connections);
  }
}
