package dev.stator.chaos.sim.router;

import dev.stator.replication.simulation.Simulation;
import dev.stator.router.support.admission.RequestPermit;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.router.support.timing.RequestTimeline;
import dev.stator.runtime.admission.AdmissionController;
import dev.stator.runtime.admission.Cost;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.memory.MemoryAccount;
import java.time.Duration;
import java.util.Random;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * A router's production admission control, for one saturated core. It throttles only if many
 * requests wait, so this adds bursts of requests that take a turn and call no node. Some clients
 * leave before their response.
 */
final class SimulatedAdmission {
  /** The admission clock runs faster by about the factor by which the timeouts are shorter. */
  private static final int CLOCK_RATE = 10;

  private static final Duration TICK = Duration.ofMillis(50).dividedBy(CLOCK_RATE);

  /** Two to eight such requests are admitted at a time. */
  private static final long LARGE_COST = 256 << 10;

  private static final int BURST_ONE_IN = 30;
  private static final int BURST_REQUESTS_MAX = 400;
  private static final long BURST_REQUEST_NANOS_MAX = 30_000_000;
  private static final int CLIENT_LEAVES_ONE_IN = 8;
  private static final int RETRY_ONE_IN = 4;

  private final Simulation simulation;
  private final Random random;
  private final Scheduler scheduler;
  private final Duration timeout;
  private final AdmissionController controller;
  private final RouterAdmission admission;

  SimulatedAdmission(Simulation simulation, Scheduler scheduler, Duration timeout) {
    this.simulation = simulation;
    this.random = simulation.random();
    this.scheduler = scheduler;
    this.timeout = timeout;
    LongSupplier clock = () -> scheduler.nanoTime() * CLOCK_RATE;
    this.controller =
        new AdmissionController(1, clock, () -> 1.0, task -> scheduler.schedule(TICK, task));
    this.admission = new RouterAdmission(controller, clock);
  }

  /** Waits for the request's turn and runs it, or throws a throttling error. */
  <T> T run(int tableId, Function<RequestMemory, T> request) {
    if (happens(BURST_ONE_IN)) {
      startBurst(tableId);
    }
    long leavesNanos =
        happens(CLIENT_LEAVES_ONE_IN)
            ? simulation.nowNanos() + random.nextLong(timeout.toNanos() / 2)
            : Long.MAX_VALUE;
    var account = new MemoryAccount(64 << 20);
    try (var permit =
            new RequestPermit(
                admission,
                () -> simulation.nowNanos() >= leavesNanos,
                false,
                RequestTimeline.NONE);
        var memory = new RequestMemory(account, Duration.ZERO, RequestTimeline.NONE, permit)) {
      permit.setRetry(happens(RETRY_ONE_IN));
      permit.acquire(tableId, random.nextBoolean() ? Cost.CALL : LARGE_COST);
      return request.apply(memory);
    }
  }

  /** Records that the router or a node was too busy for a request. */
  void markOverloaded() {
    admission.markOverloaded();
  }

  private boolean happens(int oneIn) {
    return simulation.rough() && random.nextInt(oneIn) == 0;
  }

  private void startBurst(int tableId) {
    for (int left = random.nextInt(BURST_REQUESTS_MAX); left > 0; left--) {
      scheduler.execute(() -> {
        try (var ticket = controller.submit(tableId, LARGE_COST)) {
          if (ticket.await()) {
            scheduler.parkNanos(random.nextLong(BURST_REQUEST_NANOS_MAX));
          }
        }
      });
    }
  }
}
