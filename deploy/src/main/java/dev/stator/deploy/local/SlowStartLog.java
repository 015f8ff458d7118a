package dev.stator.deploy.local;

import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.text.Shareable;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Logs where a slow start is, for steps that block without giving a reason, such as an fsync. */
public final class SlowStartLog {
  private static final Duration INTERVAL = Duration.ofSeconds(20);
  private static final int FRAMES_MAX = 4;

  private SlowStartLog() {}

  /** Watches the calling thread until the result is closed. */
  public static BackgroundLoop start() {
    var starting = Thread.currentThread();
    var loop =
        BackgroundLoop.virtual(
            "slow-start",
            () -> {
              String step = step(starting.getStackTrace());
              if (step != null) {
                LoggerFactory.getLogger("settings")
                    .warn(
                        "Waiting to start: still in {}. If this lasts, check the disk and the CPU load",
                        new Shareable(step));
              }
              return INTERVAL;
            });
    loop.startAfter(INTERVAL);
    return loop;
  }

  /** Returns Stator's innermost methods, or null for a step that logs its own progress. */
  static @Nullable String step(StackTraceElement[] stack) {
    var methods =
        Arrays.stream(stack)
            .filter(frame -> frame.getClassName().startsWith("dev.stator."))
            .map(frame ->
                frame.getClassName().replaceFirst(".*\\.", "") + "." + frame.getMethodName())
            .toList();
    return methods.contains("StartupWait.until") || methods.contains("Initializer.run")
        ? null
        : methods.stream().limit(FRAMES_MAX).collect(Collectors.joining(", called by "));
  }
}
