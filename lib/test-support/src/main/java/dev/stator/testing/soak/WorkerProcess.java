package dev.stator.testing.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one task at a time in a {@link SoakWorker}. It replaces that JVM when a task needs other
 * settings, and when the JVM is old.
 */
final class WorkerProcess implements AutoCloseable {
  /** The time for a test JVM's shutdown hooks, which stop its servers. */
  static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** A JVM keeps its shared servers, its browser and its {@code TestPorts} until it exits. */
  private static final Duration REUSE_PERIOD = Duration.ofMinutes(10);

  private final List<String> jvmOptions;
  private final QuickStart quickStart;
  private final InstantSource clock;
  private final Path reports;
  private volatile @Nullable Process process;
  private SoakTask.@Nullable Jvm jvm;
  private Instant reusableUntil = Instant.MIN;

  /** The JVM options that suit short tests: of the test JVM, and of the servers that it starts. */
  record QuickStart(String testJvm, String servers) {
    void addTo(ProcessBuilder java) {
      if (!testJvm.isEmpty()) {
        java.command().addAll(1, List.of(testJvm.split(" ")));
      }
      if (!servers.isEmpty()) {
        // The user's options come last, so they take precedence.
        java.environment().merge("STATOR_JAVA_OPTS", servers, (user, quick) -> quick + " " + user);
      }
    }
  }

  WorkerProcess(List<String> jvmOptions, QuickStart quickStart, InstantSource clock, Path reports) {
    this.jvmOptions = jvmOptions;
    this.quickStart = quickStart;
    this.clock = clock;
    this.reports = reports;
  }

  /** Runs the task until it ends or the time is up, and writes its output to a report. */
  SoakResult run(SoakTask task, BooleanSupplier timeIsUp) throws IOException, InterruptedException {
    var worker = workerFor(task);
    var output = new TaskOutput();
    var report = Files.createDirectories(reports).resolve(task.name() + ".log");
    var reader = Thread.ofPlatform().daemon().start(() -> output.copy(worker, report));
    worker.outputWriter(UTF_8).append(String.join("\t", task.testIds())).append('\n').flush();
    boolean interrupted = false;
    while (!reader.join(POLL_INTERVAL) && worker.isAlive() && !interrupted) {
      interrupted = timeIsUp.getAsBoolean();
    }
    // Stopping the servers can fail a test, so the result is taken first.
    var result = output.result(interrupted);
    if (result == SoakResult.FAILED || result == SoakResult.INTERRUPTED) {
      close();
    }
    return result;
  }

  private Process workerFor(SoakTask task) throws IOException {
    var current = process;
    if (current != null
        && current.isAlive()
        && task.jvm().equals(jvm)
        && clock.instant().isBefore(reusableUntil)) {
      return current;
    }
    close();
    jvm = task.jvm();
    reusableUntil = clock.instant().plus(REUSE_PERIOD);
    var command = new ArrayList<>(jvmOptions);
    command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvm.options());
    var classPath = jvm.classPath() + File.pathSeparator + System.getProperty("java.class.path");
    command.addAll(List.of("-cp", classPath, SoakWorker.class.getName()));
    var builder = new ProcessBuilder(command).directory(jvm.directory().toFile());
    if (!jvm.production()) {
      quickStart.addTo(builder);
    }
    var started = builder.redirectErrorStream(true).start();
    process = started;
    return started;
  }

  /** Stops the test JVM and every process that it has started. */
  @Override
  public void close() {
    var worker = process;
    if (worker == null) {
      return;
    }
    var descendants = new ArrayList<>(worker.descendants().toList());
    worker.toHandle().destroy();
    worker.onExit().completeOnTimeout(worker, STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    descendants.addAll(worker.descendants().toList());
    worker.toHandle().destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
    process = null;
  }

  /** The events in a task's output so far. */
  private static final class TaskOutput {
    private boolean passed;
    private boolean failed;
    private boolean skipped;
    private boolean ended;

    void copy(Process worker, Path report) {
      try (var writer = Files.newBufferedWriter(report)) {
        var lines = worker.inputReader(UTF_8);
        for (var line = lines.readLine(); line != null; line = lines.readLine()) {
          boolean last = observe(line);
          writer.append(line).append('\n').flush();
          if (last) {
            return;
          }
        }
      } catch (IOException e) {
        System.out.println("Cannot write " + report + ": " + e);
      }
    }

    private synchronized boolean observe(String line) {
      passed |= line.contains(SoakWorker.TEST_PASSED);
      failed |= line.contains(SoakWorker.TEST_FAILED);
      skipped |=
          line.contains(SoakWorker.TEST_SKIPPED) || line.startsWith("Prerequisite missing: ");
      ended |= line.contains(SoakWorker.TASK_ENDED);
      return ended;
    }

    synchronized SoakResult result(boolean interrupted) {
      if (failed) {
        return SoakResult.FAILED;
      }
      if (!ended) {
        return interrupted ? SoakResult.INTERRUPTED : SoakResult.FAILED;
      }
      return passed && !skipped ? SoakResult.PASSED : SoakResult.SKIPPED;
    }
  }
}
