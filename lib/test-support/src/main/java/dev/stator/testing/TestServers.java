package dev.stator.testing;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Named server processes, for tests that must choose each server's command line or environment.
 * Other tests use {@code TestCluster}. A server's log goes to the test's output when it is stopped.
 */
public final class TestServers implements AutoCloseable {
  private final Map<String, TestProcess> running = new ConcurrentSkipListMap<>();

  /** Starts a server without waiting for it. */
  public TestProcess start(String name, ProcessBuilder command) {
    var process = TestProcess.start(command);
    running.put(name, process);
    return process;
  }

  public TestProcess get(String name) {
    return Objects.requireNonNull(running.get(name), name + " is not running");
  }

  /** Returns the number of servers that have been started and not stopped. */
  public int size() {
    return running.size();
  }

  /** Sends SIGTERM if the server runs, and waits until it has exited. */
  public void stop(String name) {
    var process = running.remove(name);
    if (process != null) {
      System.out.println("Log of " + name + ":\n" + process.output());
      process.close();
    }
  }

  /** The same with SIGKILL. */
  public void kill(String name) {
    var process = running.get(name);
    if (process != null) {
      process.kill();
      stop(name);
    }
  }

  @Override
  public void close() {
    assertAll(List.copyOf(running.keySet()).stream().map(name -> () -> kill(name)));
  }
}
