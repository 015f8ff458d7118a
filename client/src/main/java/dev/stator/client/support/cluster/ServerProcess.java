package dev.stator.client.support.cluster;

import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.MirroredFile;
import dev.stator.runtime.health.LoggedExceptions;
import dev.stator.runtime.lab.FaultFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One server of a cluster: a command line that can be started, killed and started again over the
 * same data folder. Thread-safe.
 */
public final class ServerProcess {
  private final ServerRole role;
  private final String name;
  private final @Nullable String zone;
  private final List<String> command;
  private final Path log;
  private final long earlierLogBytes;
  private final Path data;
  private final Ports ports;
  private final String host;
  private final OrphanGuard guard;

  private final Map<String, String> variables = new HashMap<>();
  private @Nullable ChildProcess process;
  private boolean paused;
  private long earlierCpuMicros;

  ServerProcess(
      ServerRole role,
      String name,
      @Nullable String zone,
      String host,
      Ports ports,
      Path data,
      Path log,
      List<String> command,
      OrphanGuard guard) {
    this.role = role;
    this.name = name;
    this.zone = zone;
    this.host = host;
    this.ports = ports;
    this.data = data;
    this.log = log;
    this.earlierLogBytes = log.toFile().length();
    this.command = List.copyOf(command);
    this.guard = guard;
  }

  public ServerRole role() {
    return role;
  }

  /**
   * The process's label: c1, n2, r1. A registered storage node is labelled with its node id. That
   * can differ from the name of its directory, because a wiped node gets a new id.
   */
  public String name() {
    return nodeId().orElse(name);
  }

  /** The name of its directory. Unlike {@link #name}, it never changes and is always unique. */
  public String id() {
    return name;
  }

  /**
   * Its availability zone, or null for the only member of a control plane. Only storage nodes are
   * told their zone. For the other roles, it says which processes fail together in an experiment.
   */
  public @Nullable String zone() {
    return zone;
  }

  /** Sets environment variables for later starts. Other users cannot read them, unlike flags. */
  synchronized void setVariables(Map<String, String> newVariables) {
    variables.putAll(newVariables);
  }

  /**
   * Returns the file with its simulated disk and link faults. Only the servers of a lab read it.
   */
  public FaultFile faultFile() {
    return new FaultFile(data.resolveSibling(name + ".faults").toAbsolutePath());
  }

  /** Makes later starts read the {@link #faultFile}, and removes the faults of an earlier run. */
  void enableFaultFile() {
    try {
      faultFile().delete();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + faultFile().path(), e);
    }
    setVariables(Map.of(FaultFile.VARIABLE, faultFile().path().toString()));
  }

  /** The node id in the data directory; empty for other roles and until the node has registered. */
  public Optional<String> nodeId() {
    if (role != ServerRole.STORAGE_NODE) {
      return Optional.empty();
    }
    var identity = new Properties();
    try (var file = MirroredFile.of(data.resolve("identity")).open()) {
      identity.load(file);
    } catch (IOException | IllegalArgumentException unreadable) {
      return Optional.empty(); // The node itself reports a damaged file when it starts.
    }
    return Optional.ofNullable(identity.getProperty("node-id"));
  }

  public String host() {
    return host;
  }

  /** Returns the gRPC port, or the HTTP port of a router. */
  public int servicePort() {
    return ports.service();
  }

  public int metricsPort() {
    return ports.metrics();
  }

  /** Returns the Raft port, or 0 for a router. */
  public int raftPort() {
    return ports.raft();
  }

  public String serviceAddress() {
    return host + ":" + servicePort();
  }

  /** Whether this process runs a role, alone or with others. */
  boolean runs(ServerRole wanted) {
    return role == wanted
        || (role == ServerRole.SERVER && wanted == ServerRole.ROUTER)
        || ports.others().containsKey(wanted);
  }

  /** Returns the service address of a role that this process {@link #runs}. */
  String addressOf(ServerRole wanted) {
    return host + ":" + ports.others().getOrDefault(wanted, servicePort());
  }

  public Path dataFolder() {
    return data;
  }

  public Path logFile() {
    return log;
  }

  public List<String> command() {
    return command;
  }

  public synchronized boolean isAlive() {
    return process != null && process.isAlive();
  }

  /** Whether the process has exited without being stopped or killed through this object. */
  public synchronized boolean endedByItself() {
    return process != null && !process.isAlive();
  }

  /** Returns the exit code if it has {@link #endedByItself}. */
  synchronized OptionalInt exitCode() {
    return endedByItself() ? OptionalInt.of(running().exitCode()) : OptionalInt.empty();
  }

  public synchronized boolean isPaused() {
    return paused;
  }

  /** Pid of the running process. */
  public synchronized long pid() {
    return running().pid();
  }

  /** Returns the CPU time in microseconds, summed over all restarts. */
  public synchronized long cpuMicros() {
    return earlierCpuMicros + (isAlive() ? ProcessCpu.micros(pid()) : 0);
  }

  /** Starts the process, which appends to its log. */
  public synchronized void start() {
    if (isAlive()) {
      return;
    }
    try {
      // Ctrl-C closes the guard from another thread, and no server may start after that.
      synchronized (guard) {
        guard.requireOpen();
        DurableFile.createDirectories(data, /* fsync= */ true);
        process = ChildProcess.start(command, variables, log);
        long pid = process.pid();
        guard.watch(pid);
        // The PID of a process that ended by itself can be reused, so the guard must not kill it.
        process.onExit(() -> guard.forget(pid));
      }
      paused = false;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + name() + ": " + e.getMessage(), e);
    }
  }

  /** Sends SIGKILL, and waits until the process has exited. */
  public synchronized void kill() {
    if (!isAlive()) {
      return;
    }
    earlierCpuMicros = cpuMicros();
    running().kill();
    forget();
  }

  /** SIGTERM, and kill -9 when it has not ended within {@code timeout}. */
  public synchronized void stop(Duration timeout) {
    if (!isAlive()) {
      return;
    }
    resume();
    earlierCpuMicros = cpuMicros();
    running().stop(timeout);
    forget();
  }

  private void forget() {
    guard.forget(pid());
    paused = false;
    process = null;
  }

  /** Sends SIGSTOP. The process keeps its sockets open but does not respond. */
  public synchronized void pause() {
    signal("STOP");
    paused = true;
  }

  /** SIGCONT. */
  public synchronized void resume() {
    if (paused && isAlive()) {
      signal("CONT");
    }
    paused = false;
  }

  private void signal(String signal) {
    try {
      // Minimal systems, such as the container image, have kill only as a shell built-in.
      var sender = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid()).start();
      if (!sender.waitFor(10, TimeUnit.SECONDS) || sender.exitValue() != 0) {
        throw new IllegalStateException("kill -" + signal + " of " + name() + " failed.");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while signalling " + name(), e);
    }
  }

  private ChildProcess running() {
    if (process == null) {
      throw new IllegalStateException(name() + " is not running.");
    }
    return process;
  }

  /** Returns the first unexpected exception that it has logged since this object was created. */
  Optional<String> unexpectedException() {
    try {
      return LoggedExceptions.first(log, earlierLogBytes);
    } catch (IOException | UncheckedIOException e) {
      return Optional.empty(); // The process never started, or its log was removed.
    }
  }

  /** The last lines of its log, for error messages. */
  public String logTail(int lines) {
    return ChildProcess.tail(log, lines);
  }

  @Override
  public String toString() {
    return name();
  }
}
