package dev.stator.chaos.fault.mistake;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.chaos.fault.Launch;
import dev.stator.chaos.fault.NetnsDriver;
import dev.stator.client.HostPort;
import dev.stator.client.operate.health.HealthProbe;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** A process that was started with a mistake, and what it has done. Not thread-safe. */
final class MisconfiguredProcess {
  /** A process that waits may act later, for example after a node's five seconds of silence. */
  private static final Duration WAIT_OBSERVED = Duration.ofSeconds(7);

  private static final int REFUSED = 1;
  private static final int INVALID_SETTING = 2;
  private static final String MESSAGE_PREFIX = "stator ";
  private static final int REASON_CHARS_MAX = 200;

  private final NetnsDriver driver;
  private final Launch launch;
  private final HostPort metrics;
  private final long logOffset;
  private final Set<String> reasonsSeen = new HashSet<>();
  private Process process;
  private boolean restarted;
  private HealthProbe.Result readiness;
  private long lastProgressNanos;

  /** Starts the process, and marks that in the member's log. */
  MisconfiguredProcess(NetnsDriver driver, Mistake mistake, Launch launch, int metricsPort)
      throws IOException {
    this.driver = driver;
    this.launch = launch;
    metrics = new HostPort(launch.member().address(), metricsPort);
    readiness = new HealthProbe.Result(metrics, HealthProbe.Status.NOT_LISTENING, "");
    markLog("starting with the mistake " + mistake);
    logOffset = Files.size(driver.log(name()));
    process = driver.startOnce(launch);
  }

  String name() {
    return launch.member().name();
  }

  /**
   * Returns whether the process has exited for good, is ready, or has waited for long enough. After
   * a first refusal it starts again, as under systemd, because that start may have left files that
   * get the second one past a check.
   */
  boolean poll() throws IOException {
    if (!process.isAlive()) {
      if (restarted || process.exitValue() != REFUSED) {
        return true;
      }
      restarted = true;
      reasonsSeen.clear();
      process = driver.startOnce(launch);
    }
    readiness = HealthProbe.check(metrics, "/ready");
    if (readiness.status() == HealthProbe.Status.NOT_LISTENING
        || reasonsSeen.add(readiness.detail().replaceAll("\\d+", ""))) {
      lastProgressNanos = System.nanoTime();
    }
    return isReady() || System.nanoTime() - lastProgressNanos > WAIT_OBSERVED.toNanos();
  }

  boolean isReady() {
    return process.isAlive() && readiness.status() == HealthProbe.Status.PASSED;
  }

  /** Whether the process has ended in a way other than a refusal or an invalid setting. */
  boolean hasCrashed() throws IOException {
    return !process.isAlive()
        && (!Set.of(REFUSED, INVALID_SETTING).contains(process.exitValue())
            || exitMessage().isEmpty()
            || exitMessage().startsWith("failed unexpectedly"));
  }

  /** Returns what the process has done, without details. */
  String outcome() {
    if (!process.isAlive()) {
      return "exited with " + process.exitValue();
    }
    return isReady() ? "ready" : "not ready";
  }

  /** Returns the start of the reason that the process gave, or empty if it is ready. */
  String reason() throws IOException {
    String reason = isReady() ? "" : process.isAlive() ? readiness.detail() : exitMessage();
    return reason.length() > REASON_CHARS_MAX
        ? reason.substring(0, REASON_CHARS_MAX) + "..."
        : reason;
  }

  private String exitMessage() throws IOException {
    try (var log = new FileInputStream(driver.log(name()).toFile())) {
      log.skipNBytes(logOffset);
      return new String(log.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith(MESSAGE_PREFIX) && line.contains(": "))
          .map(line -> line.substring(line.indexOf(": ") + 2))
          .reduce((_, last) -> last)
          .orElse("");
    }
  }

  void kill() throws IOException {
    var _ = process.destroyForcibly().onExit().join();
    markLog("the mistake is undone");
  }

  private void markLog(String event) throws IOException {
    Files.writeString(driver.log(name()), "=== " + event + "\n", StandardOpenOption.APPEND);
  }
}
