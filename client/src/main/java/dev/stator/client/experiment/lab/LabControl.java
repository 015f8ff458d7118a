package dev.stator.client.experiment.lab;

import dev.stator.admin.AdminClient;
import dev.stator.client.experiment.lab.LabProcesses.Action;
import dev.stator.client.experiment.lab.LabProcesses.State;
import dev.stator.client.support.cluster.ReadinessProbe;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.lifecycle.Closing;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The lab's process control and its view of the leaders, for a caller in this process. Each action
 * skips the processes whose state does not allow it, and returns the others. Thread-safe.
 */
public final class LabControl implements AutoCloseable {
  private static final Duration PARTITION_INTERVAL = Duration.ofMillis(250);
  private static final Duration CONTROL_PLANE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration READINESS_INTERVAL = Duration.ofMillis(250);

  /** Receives what happens without a request, on any thread. */
  public interface Listener {
    void leaderChanged(String text);

    void becameReady(String text);

    /** A process exited by itself, or could not be restarted. */
    void failed(String text);
  }

  private final Supplier<List<ServerProcess>> all;
  private final LabProcesses processes;
  private final IoFaults ioFaults;
  private final @Nullable ClusterWatcher watcher;
  private final Closing parts = new Closing();

  /**
   * @param all returns the processes of an open cluster, which are running now
   * @param admin null if the leaders are not needed
   */
  public LabControl(
      Supplier<List<ServerProcess>> all, @Nullable AdminClient admin, Listener listener) {
    var events = new EventLog(event -> forward(event, listener));
    var states = new LabProcesses(all, events);
    this.all = all;
    this.ioFaults = new IoFaults(all);
    this.processes = states;
    this.watcher = admin == null ? null : new ClusterWatcher(admin, states::mayServe, events);
    var probe = parts.add(new ReadinessProbe(ClientSecurity.of(null)));
    poll(READINESS_INTERVAL, () -> states.checkReadiness(probe::isReady));
    if (watcher != null) {
      poll(PARTITION_INTERVAL, watcher::pollPartitions);
      poll(CONTROL_PLANE_INTERVAL, watcher::pollControlPlane);
    }
  }

  private static void forward(EventLog.Event event, Listener listener) {
    switch (event.kind()) {
      case LEADER -> listener.leaderChanged(event.text());
      case RECOVERY -> listener.becameReady(event.text());
      case FAULT, PROBLEM -> listener.failed(event.text());
      case WRITES, JOB, LOAD -> {}
    }
  }

  private void poll(Duration interval, Runnable poll) {
    BackgroundLoop.Task task =
        () -> {
          poll.run();
          return interval;
        };
    parts.add(BackgroundLoop.virtual("lab-poll", task)).start();
  }

  public List<ServerProcess> kill(List<ServerProcess> targets) {
    return processes.apply(Action.KILL, targets);
  }

  public List<ServerProcess> pause(List<ServerProcess> targets) {
    return processes.apply(Action.PAUSE, targets);
  }

  /** Shuts the processes down and starts them again, without waiting. */
  public List<ServerProcess> restart(List<ServerProcess> targets) {
    return processes.apply(Action.RESTART, targets);
  }

  public List<ServerProcess> resume(List<ServerProcess> targets) {
    return processes.apply(Action.RESUME, targets);
  }

  /** Starts processes that have ended. */
  public List<ServerProcess> start(List<ServerProcess> targets) {
    return processes.apply(Action.START, targets);
  }

  /** Starts a process for the first time. */
  public void startNew(ServerProcess process) {
    ioFaults.publish();
    processes.start(process);
  }

  public IoFaults ioFaults() {
    return ioFaults;
  }

  /** Returns whether the process has become ready, and has not been stopped since. */
  public boolean isRunning(ServerProcess process) {
    return processes.state(process) == State.RUNNING;
  }

  /** Asks the nodes that have not been stopped. Returns null while the partition has no leader. */
  public @Nullable ServerProcess leaderOf(long partitionId) {
    var leaders = Objects.requireNonNull(watcher);
    leaders.pollPartitions();
    String name = leaders.leaders().get(partitionId);
    return all.get().stream().filter(each -> each.name().equals(name)).findFirst().orElse(null);
  }

  @Override
  public void close() {
    parts.close();
  }
}
