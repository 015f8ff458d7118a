package dev.stator.chaos.fault;

import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A member's process. Like systemd's {@code Restart=on-failure}, it starts again after a failure,
 * but only if a fault has affected the process that failed. Any other exit is recorded.
 * Thread-safe.
 */
final class SupervisedProcess {
  private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

  /** Success, an invalid setting and an exhausted heap are never the right response to a fault. */
  private static final Set<Integer> NEVER_EXPLAINED = Set.of(0, 2, 3);

  private static final int FIRST_SIGNAL_CODE = 128;

  /** The exit code of a process that SIGKILL has ended. */
  static final int KILLED_CODE = FIRST_SIGNAL_CODE + 9;

  private final String name;
  private final ProcessBuilder builder;
  private final Supplier<BooleanSupplier> faultWatch;
  private final Consumer<String> runLog;
  private final List<String> unexplainedExits = new ArrayList<>();
  private @Nullable Process process;
  private boolean paused;
  private BooleanSupplier affected = () -> false;

  /**
   * @param faultWatch called before each start; its result tells whether a fault has affected the
   *     member since then
   */
  SupervisedProcess(
      String name,
      ProcessBuilder builder,
      Supplier<BooleanSupplier> faultWatch,
      Consumer<String> runLog) {
    this.name = name;
    this.builder = builder;
    this.faultWatch = faultWatch;
    this.runLog = runLog;
  }

  synchronized void start() throws IOException {
    affected = faultWatch.get();
    var started = builder.start();
    process = started;
    paused = false;
    Thread.startVirtualThread(() -> supervise(started));
  }

  private void supervise(Process started) {
    try {
      started.waitFor();
      if (needsRestart(started)) {
        Thread.sleep(RESTART_DELAY);
        synchronized (this) {
          if (started.equals(process)) {
            start();
          }
        }
      }
    } catch (IOException | InterruptedException e) {
      recordUnexplained(name + " could not be restarted: " + e);
    }
  }

  private synchronized boolean needsRestart(Process exited) {
    if (!exited.equals(process)) {
      return false;
    }
    int code = exited.exitValue();
    if (!isExplained(code)) {
      recordUnexplained(name + " exited with code " + code);
      return false;
    }
    runLog.accept(name + " exited with code " + code + " after a fault, and will be restarted");
    return true;
  }

  private boolean isExplained(int code) {
    return !NEVER_EXPLAINED.contains(code) && code < FIRST_SIGNAL_CODE && affected.getAsBoolean();
  }

  private synchronized void recordUnexplained(String exit) {
    process = null;
    unexplainedExits.add(exit);
    runLog.accept("unexplained: " + exit);
  }

  synchronized boolean alive() {
    return process != null;
  }

  synchronized List<String> unexplainedExits() {
    return List.copyOf(unexplainedExits);
  }

  /** Sends SIGKILL and waits for the exit. Another exit code shows that it had already exited. */
  synchronized void kill() {
    if (process != null) {
      int code = process.destroyForcibly().onExit().join().exitValue();
      process = null;
      if (code != KILLED_CODE && !isExplained(code)) {
        recordUnexplained(name + " exited with code " + code);
      }
    }
  }

  synchronized void pause() throws IOException {
    signal("STOP");
    paused = process != null && process.isAlive();
  }

  synchronized void resume() throws IOException {
    signal("CONT");
    paused = false;
  }

  synchronized boolean isPaused() {
    return paused;
  }

  /** Sends a signal, unless the process has exited. */
  private void signal(String signal) throws IOException {
    if (process != null && process.isAlive()) {
      var _ = Shell.attempt(List.of("kill", "-" + signal, Long.toString(process.pid())), "");
    }
  }
}
