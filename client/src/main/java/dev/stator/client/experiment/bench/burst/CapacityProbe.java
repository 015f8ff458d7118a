package dev.stator.client.experiment.bench.burst;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.bench.driver.DriverSettings;
import dev.stator.client.experiment.bench.driver.LoadDriverPool;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Measures the throughput of a closed loop that keeps the server busy without overloading it. Puts
 * need hundreds of connections for that and Scans only a few, so the warm-up's throughput decides.
 */
public record CapacityProbe(
    DriverSettings settings, Work work, LoadDriverPool.Crew crew, Consumer<String> progress) {
  private static final int WARM_UP_WORKERS = 64;
  private static final int WORKERS_MIN = 16;
  private static final int WORKERS_PER_DRIVER_MAX = 256;
  private static final double QUEUED_SECONDS = 0.2;
  private static final Duration RAMP_UP = Duration.ofSeconds(1);
  private static final Duration MEASUREMENT = Duration.ofSeconds(4);

  /** Warms up, and returns the plan's capacity or else the measured one, per second. */
  public double capacity(BurstPlan plan, Duration warmUp) throws InterruptedException {
    long workers = WARM_UP_WORKERS;
    if (warmUp.isPositive()) {
      progress.accept("warming up");
      var half = warmUp.dividedBy(2);
      workers = Math.round(run(workers, half, half).perSecond() * QUEUED_SECONDS);
    }
    var given = plan.capacity();
    if (given != null) {
      return given;
    }
    progress.accept("measuring the capacity");
    var measured =
        run(
            Math.clamp(workers, WORKERS_MIN, WORKERS_PER_DRIVER_MAX * crew.drivers()),
            RAMP_UP,
            MEASUREMENT);
    if (measured.perSecond() == 0) {
      throw failure("no operation succeeded");
    }
    progress.accept("capacity " + Figures.rate(measured.perSecond()) + "/s");
    if (measured.throttled() > 0) {
      progress.accept(
          "warning: "
              + Figures.count(measured.throttled())
              + " requests were throttled, so the real capacity may be higher");
    }
    return measured.perSecond();
  }

  private static CommandFailure failure(String cause) {
    return new CommandFailure(
        "The workload fails before the burst: " + cause + ".",
        "Check the endpoint and the table, or raise --attempt-timeout-ms.");
  }

  private record Throughput(double perSecond, long throttled) {}

  private Throughput run(long workers, Duration ignored, Duration measured)
      throws InterruptedException {
    var size =
        new LoadDriverPool.Crew(
            Math.clamp(workers, crew.drivers(), crew.workers()), crew.drivers(), crew.seed());
    settings.connections().open(settings, size.workers(), _ -> {});
    long stopAt = System.nanoTime() + ignored.plus(measured).toNanos();
    var pool = LoadDriverPool.start(settings, work, size, now -> {}, stopAt);
    pool.await(ignored);
    pool.takeLatencies();
    long from = System.nanoTime();
    pool.await(Duration.ofNanos(stopAt - from));
    double perSecond = pool.takeLatencies().getTotalCount() * 1e9 / (System.nanoTime() - from);
    pool.await();
    if (pool.errors() > 0) {
      throw failure(pool.firstErrors().getFirst());
    }
    return new Throughput(perSecond, pool.throttledRequests());
  }
}
