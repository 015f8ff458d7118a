package dev.stator.client.experiment.lab;

import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.NodeRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Kills, pauses, resumes and restarts the cluster's processes, and tracks their states.
 * Thread-safe.
 *
 * <p>A router cannot stop itself, and only a running router can stop another. At least one router
 * therefore keeps serving the console.
 */
final class LabProcesses {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  enum State {
    RUNNING,
    /** Started, but not ready yet. */
    STARTING,
    PAUSED,
    /** Shutting down, and started again afterwards. */
    RESTARTING,
    KILLED,
    /** Ended without a request from the lab. */
    EXITED;

    boolean responds() {
      return this == RUNNING || this == STARTING;
    }

    /** A node that shuts down in order leads its partitions until it has transferred them. */
    boolean mayServe() {
      return responds() || this == RESTARTING;
    }
  }

  enum Action {
    KILL("Killed"),
    PAUSE("Paused"),
    RESUME("Resumed"),
    /** Starts a process that has ended, and otherwise shuts it down in order first. */
    RESTART("Restarted"),
    /** Starts only processes that have ended. */
    START("Started");

    private final String pastTense;

    Action(String pastTense) {
      this.pastTense = pastTense;
    }

    private boolean appliesTo(State state) {
      return switch (this) {
        case KILL -> state.responds() || state == State.PAUSED;
        case PAUSE -> state.responds();
        case RESUME -> state == State.PAUSED;
        case RESTART -> state != State.RESTARTING;
        case START -> state == State.KILLED || state == State.EXITED;
      };
    }

    private boolean interrupts() {
      return this != RESUME && this != START;
    }
  }

  private final Supplier<List<ServerProcess>> processes;
  private final EventLog events;
  private final Map<String, State> states = new HashMap<>();

  /**
   * @param processes returns all processes of the cluster, which are running now
   */
  LabProcesses(Supplier<List<ServerProcess>> processes, EventLog events) {
    this.processes = processes;
    this.events = events;
    processes.get().forEach(process -> states.put(process.id(), State.RUNNING));
  }

  synchronized State state(ServerProcess process) {
    var state = states.getOrDefault(process.id(), State.STARTING);
    // A restarting process holds its lock while it shuts down, so it is not asked.
    if ((state.responds() || state == State.PAUSED) && process.endedByItself()) {
      states.put(process.id(), State.EXITED);
      events.add(
          EventLog.Kind.FAULT,
          process.name() + " exited",
          process.name() + " exited by itself. Its log is " + process.logFile() + ".");
      return State.EXITED;
    }
    if (state == State.EXITED && process.isAlive()) { // `cluster start` has restarted it
      states.put(process.id(), State.RUNNING);
      return State.RUNNING;
    }
    return state;
  }

  /** Returns false for a node that was replaced, or that the lab has stopped. */
  boolean mayServe(NodeRecord node) {
    return node.replacedBy() == null
        && processes.get().stream()
            .filter(process -> process.serviceAddress().equals(node.serviceAddress()))
            .allMatch(process -> state(process).mayServe());
  }

  /** Applies an action to those processes whose state allows it, and returns them. */
  synchronized List<ServerProcess> apply(Action action, List<ServerProcess> candidates) {
    var targets = candidates.stream().filter(process -> action.appliesTo(state(process))).toList();
    targets.forEach(process -> apply(action, process));
    return targets;
  }

  /** Applies an action to the process or the zone that a request names. */
  synchronized void apply(LabRequest request) {
    request.allowOnly("action", "process", "zone");
    var action = request.oneOf("action", Action.values());
    var targets =
        targets(request).stream().filter(process -> action.appliesTo(state(process))).toList();
    if (action.interrupts()) {
      targets = withoutCaller(request, targets);
    }
    if (targets.isEmpty()) {
      throw LabException.conflict(
          "There is nothing to " + LabRequest.wireName(action) + ": the state has changed.");
    }
    String names = targets.stream().map(ServerProcess::name).collect(Collectors.joining(", "));
    String subject = request.has("zone") ? "zone " + request.body().path("zone").asText() : names;
    events.add(
        action.interrupts() ? EventLog.Kind.FAULT : EventLog.Kind.RECOVERY,
        LabRequest.wireName(action) + " " + subject,
        action.pastTense + " " + subject + (request.has("zone") ? ": " + names + "." : "."));
    targets.forEach(process -> apply(action, process));
  }

  /** Returns the process or the zone that a request names. */
  List<ServerProcess> targets(LabRequest request) {
    if (request.has("process") == request.has("zone")) {
      throw LabException.invalid("Name either a process or a zone.");
    }
    var all = processes.get();
    if (request.has("zone")) {
      String zone = request.oneOf("zone", ThrowawayCluster.ZONES);
      return all.stream().filter(process -> zone.equals(process.zone())).toList();
    }
    return named(request, "process");
  }

  /** Returns the one process whose ID is in a field. */
  List<ServerProcess> named(LabRequest request, String field) {
    var all = processes.get();
    String id = request.oneOf(field, all.stream().map(ServerProcess::id).toList());
    return all.stream().filter(process -> process.id().equals(id)).toList();
  }

  synchronized List<ServerProcess> withoutCaller(LabRequest request, List<ServerProcess> targets) {
    String caller = request.routerId();
    if (!states.getOrDefault(caller, State.EXITED).responds()) {
      throw LabException.conflict(caller + " is stopping. Open the console on another router.");
    }
    if (request.body().path("process").asText().equals(caller)) {
      throw LabException.conflict(
          caller + " serves this console. To stop it, open the console on another router.");
    }
    return targets.stream().filter(process -> !process.id().equals(caller)).toList();
  }

  private void apply(Action action, ServerProcess process) {
    switch (action) {
      case KILL -> {
        process.kill();
        states.put(process.id(), State.KILLED);
      }
      case PAUSE -> {
        process.pause();
        states.put(process.id(), State.PAUSED);
      }
      case RESUME -> {
        process.resume();
        states.put(process.id(), State.STARTING);
      }
      case RESTART -> {
        states.put(process.id(), State.RESTARTING);
        Thread.startVirtualThread(() -> restart(process));
      }
      case START -> start(process);
    }
  }

  private void restart(ServerProcess process) {
    try {
      process.stop(STOP_TIMEOUT);
      start(process);
    } catch (RuntimeException e) {
      synchronized (this) {
        states.put(process.id(), State.EXITED);
      }
      events.add(EventLog.Kind.PROBLEM, "Cannot restart " + process.name() + ": " + e.getMessage());
    }
  }

  /** Starts a process that is not running. */
  synchronized void start(ServerProcess process) {
    states.put(process.id(), State.EXITED); // Stays if the start fails.
    process.start();
    states.put(process.id(), State.STARTING);
  }

  /** Probes the processes that are starting. The probe may block. */
  void checkReadiness(Predicate<ServerProcess> isReady) {
    for (var process : processes.get()) {
      if (state(process) == State.STARTING && isReady.test(process)) {
        markReady(process);
      }
    }
  }

  private synchronized void markReady(ServerProcess process) {
    if (states.replace(process.id(), State.STARTING, State.RUNNING)) {
      events.add(EventLog.Kind.RECOVERY, process.name() + " is ready.");
    }
  }
}
