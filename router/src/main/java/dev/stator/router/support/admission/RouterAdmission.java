package dev.stator.router.support.admission;

import dev.stator.runtime.admission.AdmissionController;
import dev.stator.runtime.cpu.CpuShare;
import io.prometheus.client.Collector;
import io.prometheus.client.CounterMetricFamily;
import io.prometheus.client.GaugeMetricFamily;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** The capacity that a router's requests and TLS handshakes share. Thread-safe. */
public final class RouterAdmission extends Collector {
  private static final long OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final String HANDSHAKES = "TLS handshakes";

  /** Several times the real cost, so that most of the CPU is left for requests. */
  private static final long HANDSHAKE_COST = 256 << 10;

  /** A handshake cannot get a throttling error, so it waits longer than a request. */
  private static final long HANDSHAKE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** One handshake in this time never waits, because it may belong to a health check. */
  private static final long FREE_HANDSHAKE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  final AdmissionController controller;
  final LongSupplier nanoClock;
  final LongAdder abandoned = new LongAdder();
  private volatile long throttledNanos;
  private volatile long lateNanos;
  private volatile long freeHandshakeNanos;

  public RouterAdmission(AdmissionController controller, LongSupplier nanoClock) {
    this.controller = controller;
    this.nanoClock = nanoClock;
    this.freeHandshakeNanos = nanoClock.getAsLong();
    this.throttledNanos = nanoClock.getAsLong() - OVERLOAD_NANOS;
    this.lateNanos = throttledNanos;
  }

  public static RouterAdmission ofProcess() {
    return ofProcess(OptionalLong.empty());
  }

  /** See {@link AdmissionController#of}. */
  public static RouterAdmission ofProcess(OptionalLong fixedLimit) {
    return new RouterAdmission(
        AdmissionController.of(CpuShare.ofProcess(), fixedLimit), System::nanoTime);
  }

  /** Whether requests are waiting for their turn. */
  public boolean isContended() {
    return controller.waiting() > 0;
  }

  /** Records that this router or a node was too busy for a request. */
  public void markOverloaded() {
    throttledNanos = nanoClock.getAsLong();
  }

  /**
   * Records that requests may be old when they are read. Throttling alone is no reason, or refusing
   * clients that close their output early would never end.
   */
  public void markReadingLate() {
    lateNanos = nanoClock.getAsLong();
  }

  boolean mayReadLate() {
    return nanoClock.getAsLong() - lateNanos < OVERLOAD_NANOS;
  }

  boolean isOverloaded() {
    return nanoClock.getAsLong() - throttledNanos < OVERLOAD_NANOS;
  }

  /**
   * Waits for the turn of a TLS handshake whose first bytes have arrived.
   *
   * <p>Its computation never blocks, so handshakes would queue in the virtual thread scheduler,
   * ahead of all requests. Each holds a ticket while it passes through that queue, which limits how
   * many are in it. It holds none while it waits for the client.
   *
   * @throws IOException if the connection should be closed instead
   */
  @SuppressWarnings("ThreadPriorityCheck")
  public void awaitHandshake(BooleanSupplier closedByClient) throws IOException {
    long startNanos = nanoClock.getAsLong();
    if (startNanos - freeHandshakeNanos >= FREE_HANDSHAKE_NANOS) {
      freeHandshakeNanos = startNanos;
      return;
    }
    do {
      try (var ticket = controller.submit(HANDSHAKES, HANDSHAKE_COST)) {
        boolean waits = !ticket.isDecided();
        boolean admitted = ticket.await();
        if (waits && closedByClient.getAsBoolean()) {
          ticket.abandon();
          break;
        }
        if (admitted) {
          Thread.yield();
          return;
        }
      }
    } while (nanoClock.getAsLong() - startNanos < HANDSHAKE_WAIT_NANOS);
    throw new IOException("The router was too busy for the TLS handshake");
  }

  @Override
  public List<MetricFamilySamples> collect() {
    return List.of(
        new GaugeMetricFamily(
            "stator_router_admission_waiting",
            "Requests and TLS handshakes that wait for admission",
            controller.waiting()),
        new GaugeMetricFamily(
            "stator_router_admission_in_flight_bytes",
            "Estimated cost of the admitted requests",
            (double) controller.inFlightCost()),
        new GaugeMetricFamily(
            "stator_router_admission_limit_bytes",
            "Cost in flight at which requests wait",
            (double) controller.limitCost()),
        new CounterMetricFamily(
            "stator_router_abandoned_requests_total",
            "Requests that were dropped under load because their client had left",
            abandoned.doubleValue()));
  }
}
