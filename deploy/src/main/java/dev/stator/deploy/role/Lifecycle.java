package dev.stator.deploy.role;

import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.Values;
import dev.stator.runtime.lifecycle.LivenessLimit;
import dev.stator.runtime.observe.Health;
import io.prometheus.client.Collector;
import io.prometheus.client.GaugeMetricFamily;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The phases of a server process, and their metrics. The process can be ready only between the end
 * of its start and SIGTERM. It then serves for the shutdown delay, drains, and closes.
 */
final class Lifecycle extends Collector {
  static final Setting<Duration> SHUTDOWN_DELAY =
      Setting.of(
              "shutdown-delay",
              "DURATION",
              Values::durationOrZero,
              "After SIGTERM, keep serving this long while /ready returns 503.")
          .withDefault(0);
  static final Setting<Duration> SHUTDOWN_TIMEOUT =
      Setting.of(
              "shutdown-timeout",
              "DURATION",
              Values::durationOrZero,
              "After the delay, the limit for transferring leadership and finishing requests.")
          .withDefault("20s");

  private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

  /** Closing only flushes what the Raft log already holds, so it is safe to abandon. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(20);

  /** Keeps deadlines in nanoseconds from overflowing. */
  private static final Duration WAIT_MAX = Duration.ofDays(365);

  private enum Phase {
    STARTING,
    RUNNING,
    STOPPING
  }

  private final Health health;
  private final IntConsumer exit;
  private final Duration delay;
  private final Duration timeout;
  private final CompletableFuture<Void> failed = new CompletableFuture<>();
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final CompletableFuture<Void> restart = new CompletableFuture<>();
  private volatile Phase phase = Phase.STARTING;
  private final List<Runnable> signalSteps = new ArrayList<>();
  private final List<Consumer<Duration>> drains = new ArrayList<>();

  Lifecycle(Settings settings, Health health, IntConsumer exit) {
    this.health = health;
    this.exit = exit;
    this.delay = limit(settings.get(SHUTDOWN_DELAY));
    this.timeout = limit(settings.get(SHUTDOWN_TIMEOUT));
    health.requireToBeReady("process", this::notReadyBecause);
  }

  private static Duration limit(Duration wait) {
    return wait.compareTo(WAIT_MAX) < 0 ? wait : WAIT_MAX;
  }

  private @Nullable String notReadyBecause() {
    return switch (phase) {
      case STARTING -> "starting";
      case RUNNING -> null;
      case STOPPING -> "shutting down";
    };
  }

  /** Adds a step that runs when the signal arrives, before the delay. */
  void onSignal(Runnable step) {
    signalSteps.add(step);
  }

  /** Adds a step that runs after the delay. It must return within the time that it is given. */
  void onDrain(Consumer<Duration> step) {
    drains.add(step);
  }

  /** Makes {@link #runUntilStopped} return true, without the shutdown delay. */
  void restart() {
    restart.complete(null);
  }

  /** Exits without the shutdown delay. */
  void fail(int exitCode) {
    failed.complete(null);
    Thread.ofPlatform().name("exit").start(() -> exit.accept(exitCode));
  }

  /**
   * Blocks until SIGTERM or SIGINT and then drains, or until the process has failed. The JVM waits
   * for {@link #close}.
   *
   * @param announce runs as soon as a signal would lead to an orderly shutdown
   * @return whether the caller must start the roles again after {@link #close}
   */
  boolean runUntilStopped(Runnable announce) {
    var signalled = new CompletableFuture<Void>();
    Runnable hook =
        () -> {
          signalled.complete(null);
          if (!completesWithin(closed, delay.plus(timeout).plus(CLOSE_TIMEOUT))) {
            LOG.error("The shutdown did not finish in time. Exiting anyway.");
          }
        };
    try {
      Runtime.getRuntime().addShutdownHook(new Thread(hook, "stop"));
    } catch (IllegalStateException alreadyExiting) {
      return false;
    }
    phase = Phase.RUNNING;
    announce.run();
    started.complete(null);
    watchLiveness(CompletableFuture.anyOf(signalled, restart), health::notAliveBecause);
    if (restart.isDone() && !signalled.isDone() && !failed.isDone()) {
      phase = Phase.STARTING;
      drain();
      return true;
    }
    signalled.join();
    phase = Phase.STOPPING;
    signalSteps.forEach(Runnable::run);
    if (delay.isPositive() && !failed.isDone()) {
      LOG.info("Shutting down: serving for another {} ms", delay.toMillis());
      var _ = completesWithin(failed, delay);
    }
    if (!failed.isDone()) {
      LOG.info("Shutting down: draining for at most {} ms", timeout.toMillis());
      drain();
    }
    return false;
  }

  /** The roles drain concurrently, so that a slow client cannot delay a leadership transfer. */
  void drain() {
    var threads = Thread.ofPlatform().name("drain").daemon();
    drains.stream()
        .map(step -> CompletableFuture.runAsync(() -> step.accept(timeout), threads::start))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Exits if the check keeps failing during the start, which may then never finish. */
  void watchStart(Supplier<Map<String, String>> check) {
    Thread.ofPlatform().name("start-liveness").daemon().start(() -> watchLiveness(started, check));
  }

  private void watchLiveness(CompletableFuture<?> until, Supplier<Map<String, String>> check) {
    var limit = new LivenessLimit();
    while (!completesWithin(until, LivenessLimit.CHECK_INTERVAL)) {
      var reasons = check.get();
      if (limit.isReached(reasons.isEmpty())) {
        LOG.error(
            "Exiting, because this process can no longer serve: {}",
            String.join("; ", reasons.values()));
        fail(LivenessLimit.EXIT_CODE);
        return;
      }
    }
  }

  /** Closes the parts of the process. A part that hangs cannot prevent the exit. */
  void close(Runnable closeParts) {
    started.complete(null);
    var closing =
        CompletableFuture.runAsync(closeParts, Thread.ofPlatform().name("close").daemon()::start);
    try {
      if (phase == Phase.STOPPING) {
        closing.join(); // the shutdown hook limits the wait
        LOG.info("Stopped");
      } else if (!completesWithin(closing, CLOSE_TIMEOUT)) {
        LOG.error("Closing did not finish within {} s. Exiting anyway.", CLOSE_TIMEOUT.toSeconds());
      }
    } finally {
      closed.complete(null);
    }
  }

  private static boolean completesWithin(CompletableFuture<?> future, Duration timeout) {
    try {
      future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException | InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  @Override
  public List<MetricFamilySamples> collect() {
    return List.of(
        new GaugeMetricFamily(
            "stator_ready",
            "1 while /ready returns 200",
            health.notReadyBecause().isEmpty() ? 1 : 0),
        new GaugeMetricFamily(
            "stator_healthy",
            "1 while /health returns 200",
            health.notAliveBecause().isEmpty() ? 1 : 0),
        new GaugeMetricFamily(
            "stator_shutting_down", "1 after SIGTERM", phase == Phase.STOPPING ? 1 : 0));
  }
}
