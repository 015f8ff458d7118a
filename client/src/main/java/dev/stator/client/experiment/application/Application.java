package dev.stator.client.experiment.application;

import dev.stator.client.HostPort;
import dev.stator.client.experiment.bench.LoadMeasurement;
import dev.stator.client.experiment.bench.Ticker;
import dev.stator.client.experiment.bench.driver.LoadCounters;
import dev.stator.client.experiment.timeline.TimelineRecorder;
import dev.stator.client.experiment.traffic.TrafficLog;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.retry.Poll;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a user's commands against a temporary cluster.
 *
 * @param routers by region, each returning the routers that take new connections
 * @param directory the commands' working directory
 * @param timeout after which a command is stopped
 * @param progress also receives the commands' output
 */
public record Application(
    SequencedMap<String, Supplier<List<HostPort>>> routers,
    Path directory,
    Duration timeout,
    Consumer<String> progress) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /**
   * A command that has ended.
   *
   * @param exitCode null if it was stopped after the timeout
   */
  public record Outcome(
      @Nullable Integer exitCode, List<String> lastLines, LoadMeasurement measurement) {}

  /**
   * Runs a command as the load, and records a sample for each second.
   *
   * @param onExit is called as soon as the command has ended, on any thread
   */
  public Outcome measure(
      String script, TrafficLog traffic, TimelineRecorder recorder, Runnable onExit)
      throws IOException, InterruptedException {
    return run(
        script,
        traffic,
        counters ->
            new Ticker(counters, recorder, progress)
                .until(System.nanoTime() + timeout.toNanos(), ""),
        onExit);
  }

  /** Runs a command without samples. */
  public Outcome run(String script) throws IOException, InterruptedException {
    return run(
        script,
        new TrafficLog(Set.of()),
        counters -> Poll.of(timeout, POLL_INTERVAL).until(() -> !counters.isRunning()),
        () -> {});
  }

  private interface Wait {
    void untilEnd(LoadCounters counters) throws InterruptedException;
  }

  private Outcome run(String script, TrafficLog traffic, Wait wait, Runnable onExit)
      throws IOException, InterruptedException {
    var meter = new RequestMeter(traffic);
    long startNanos = System.nanoTime();
    ShellCommand command;
    Integer exitCode;
    double seconds;
    try (var parts = new Closing()) {
      var endpoints = new LinkedHashMap<String, HostPort>();
      for (var region : routers.entrySet()) {
        endpoints.put(
            region.getKey(), parts.add(new MeasuringProxy(region.getValue(), meter)).address());
      }
      var environment = new CommandEnvironment(endpoints);
      command =
          parts.add(
              ShellCommand.start(
                  script, directory, environment::applyTo, line -> progress.accept("| " + line)));
      var exitNanos = new CompletableFuture<Long>();
      command.onExit(() -> {
        exitNanos.complete(System.nanoTime());
        onExit.run();
      });
      wait.untilEnd(meter.counters(command::isRunning));
      exitCode = command.exitCode();
      seconds = (exitNanos.getNow(System.nanoTime()) - startNanos) / 1e9;
    }
    return new Outcome(exitCode, command.lastLines(), meter.finish(seconds));
  }
}
