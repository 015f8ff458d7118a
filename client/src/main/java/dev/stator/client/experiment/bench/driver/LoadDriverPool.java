package dev.stator.client.experiment.bench.driver;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The driver threads of one benchmark phase, and their combined counts. */
public final class LoadDriverPool implements LoadCounters {
  private final List<Meter> meters = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  private LoadDriverPool() {}

  /**
   * Starts the drivers.
   *
   * @param onWriteAcknowledged receives the {@link System#nanoTime} of each acknowledged write
   * @param stopAtNanos the time after which no operation starts, or {@link Long#MAX_VALUE}
   */
  public static LoadDriverPool start(
      DriverSettings settings,
      Work work,
      Crew size,
      LongConsumer onWriteAcknowledged,
      long stopAtNanos) {
    var crew = new LoadDriverPool();
    int first = 0;
    for (int number = 0; number < size.drivers(); number++) {
      int workers = (size.workers() - first) / (size.drivers() - number);
      var meter = new Meter(onWriteAcknowledged, settings);
      var driver =
          new LoadDriver(settings, work, meter, first, workers, stopAtNanos, size.seed() + number);
      var thread = new Thread(driver, "driver-" + number);
      thread.setDaemon(true);
      thread.setUncaughtExceptionHandler((who, error) -> crew.failure.compareAndSet(null, error));
      crew.meters.add(meter);
      crew.threads.add(thread);
      first += workers;
    }
    crew.threads.forEach(Thread::start);
    return crew;
  }

  /** The number of connections, and of the threads that drive them. */
  public record Crew(int workers, int drivers, long seed) {}

  /** Waits until every worker has finished its work. */
  public void await() throws InterruptedException {
    for (var thread : threads) {
      thread.join();
    }
    var failed = failure.get();
    if (failed != null) {
      throw new IllegalStateException("the load generator failed: " + failed, failed);
    }
  }

  /** Waits for at most {@code timeout}, and returns whether the drivers have finished. */
  public boolean await(Duration timeout) throws InterruptedException {
    for (var thread : threads) {
      if (!thread.join(timeout)) {
        return false;
      }
    }
    await();
    return true;
  }

  /** Returns an empty histogram to which the results of {@link #takeLatencies} can be added. */
  public static Histogram newHistogram() {
    return new Histogram(Meter.LATENCY_MICROS_MAX, 3);
  }

  @Override
  public boolean isRunning() {
    return threads.stream().anyMatch(Thread::isAlive);
  }

  @Override
  public Histogram takeLatencies() {
    var sum = newHistogram();
    meters.forEach(meter -> sum.add(meter.takeLatencies()));
    return sum;
  }

  @Override
  public long errors() {
    return meters.stream().mapToLong(Meter::errors).sum();
  }

  @Override
  public long throttledRequests() {
    return meters.stream().mapToLong(Meter::throttledRequests).sum();
  }

  /** Operations whose last attempt was throttled. Unless expected, they are also errors. */
  public long throttledOperations() {
    return meters.stream().mapToLong(Meter::throttledOperations).sum();
  }

  @Override
  public long retries() {
    return meters.stream().mapToLong(Meter::retries).sum();
  }

  /** Attempts that got no response in time. */
  public long timeouts() {
    return meters.stream().mapToLong(Meter::timeouts).sum();
  }

  /** Attempts that got an HTTP status of 500 or more. */
  public long serverErrors() {
    return meters.stream().mapToLong(Meter::serverErrors).sum();
  }

  public List<String> firstErrors() {
    return meters.stream().flatMap(meter -> meter.firstErrors().stream()).limit(3).toList();
  }
}
