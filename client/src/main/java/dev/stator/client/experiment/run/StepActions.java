package dev.stator.client.experiment.run;

import dev.stator.admin.jobs.JobPoller;
import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.fault.ApiFaultClient;
import dev.stator.client.experiment.fault.TargetLookup;
import dev.stator.client.experiment.plan.Step;
import dev.stator.client.experiment.plan.Target;
import dev.stator.client.experiment.timeline.EventKind;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ServerRole;
import dev.stator.client.support.discovery.Routers;
import dev.stator.client.support.table.TableClient;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.fault.ActiveFault;
import dev.stator.model.fault.ApiFault;
import dev.stator.model.fault.FaultKind;
import dev.stator.runtime.retry.Poll;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Performs the steps of a timeline with the lab, the admin client and the API fault client, and
 * records them for the report. A failure is a {@link CommandFailure} or an {@link AdminException}.
 * Thread-safe.
 */
final class StepActions {
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration REGISTRATION_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Waits for the result of a step that continues in the background. */
  interface Confirmation {
    void await() throws InterruptedException;
  }

  /**
   * A step that was performed.
   *
   * @param label a few words for the charts
   * @param undo ends the fault; null if there is nothing to end
   * @param recovered whether the affected processes are ready again after {@code undo}
   * @param confirmation is called when the cluster has recovered
   */
  record Effect(
      String label, @Nullable Runnable undo, BooleanSupplier recovered, Confirmation confirmation) {
    Effect(String label, @Nullable Runnable undo, Confirmation confirmation) {
      this(label, undo, () -> true, confirmation);
    }
  }

  private final TemporaryDeployment deployment;
  private final TargetLookup lookup;
  private final InjectedFaultCounts injected = new InjectedFaultCounts();

  /** The step that last stopped each process. The end of an earlier one must not recover it. */
  private final Map<ServerProcess, Step> stoppedBy = new ConcurrentHashMap<>();

  StepActions(TemporaryDeployment deployment, Consumer<String> progress) {
    this.deployment = deployment;
    this.lookup = new TargetLookup(LOOKUP_TIMEOUT, progress);
  }

  Effect perform(Step step) throws IOException, InterruptedException {
    var region = deployment.region(step.region());
    return switch (step.action()) {
      case Step.Stop stop -> stop(step, stop, region);
      case Step.IoFault fault -> ioFault(fault, region);
      case Step.Split(String table) -> split(table, region);
      case Step.AddNode(String zone) -> addNode(zone, region);
      case Step.Disconnect _ -> disconnect();
      case Step.Inject(ApiFault fault) -> inject(fault, region);
    };
  }

  private Effect stop(Step step, Step.Stop stop, Region region) {
    var targets = new TargetResolver(region, lookup).processes(stop.target());
    if (targets.stream().anyMatch(process -> process.role() == ServerRole.ROUTER)) {
      injected.refresh(region);
    }
    var lab = region.lab();
    var stopped =
        switch (stop.signal()) {
          case KILL -> lab.kill(targets);
          case PAUSE -> lab.pause(targets);
          case RESTART -> lab.restart(targets);
        };
    if (stopped.isEmpty()) {
      throw new CommandFailure("The target is not running.", "Check the earlier steps.");
    }
    stopped.forEach(process -> stoppedBy.put(process, step));
    boolean named = stop.target().kind() == Target.Kind.PROCESS;
    deployment.event(
        region.name(), EventKind.FAULT, stop.text() + (named ? "" : ": " + names(stopped)));
    return new Effect(
        stopped.size() == 1 ? stop.signal().id() + " " + names(stopped) : stop.text(),
        stop.signal() == Step.Signal.RESTART ? null : () -> recover(step, stopped, region),
        () -> stopped.stream().allMatch(lab::isRunning),
        () -> {});
  }

  private void recover(Step step, List<ServerProcess> stopped, Region region) {
    var own = stopped.stream().filter(process -> stoppedBy.remove(process, step)).toList();
    recordRecovery(region, "resume", region.lab().resume(own));
    recordRecovery(region, "start", region.lab().start(own));
  }

  private void recordRecovery(Region region, String verb, List<ServerProcess> processes) {
    if (!processes.isEmpty()) {
      deployment.event(region.name(), EventKind.RECOVERY, verb + " " + names(processes));
    }
  }

  private static String names(List<ServerProcess> processes) {
    return processes.stream().map(ServerProcess::name).collect(Collectors.joining(", "));
  }

  private Effect ioFault(Step.IoFault fault, Region region) throws InterruptedException {
    var resolver = new TargetResolver(region, lookup);
    var targets = resolver.processes(fault.target());
    var peer = fault.peer();
    var peers = peer == null ? List.<ServerProcess>of() : resolver.processes(peer);
    var lab = region.lab();
    if (targets.stream().noneMatch(ServerProcess::isAlive)
        || (peer != null && peers.stream().noneMatch(ServerProcess::isAlive))) {
      throw new CommandFailure("The target is not running.", "Check the earlier steps.");
    }
    var active = lab.ioFaults().add(fault.kind(), targets, peers, fault.delay());
    try {
      lab.ioFaults().awaitApplied(lab::isRunning, LOOKUP_TIMEOUT);
    } catch (CommandFailure e) {
      lab.ioFaults().end(active);
      throw e;
    }
    deployment.event(region.name(), EventKind.FAULT, active.text());
    Runnable end =
        () -> {
          lab.ioFaults().end(active);
          deployment.event(region.name(), EventKind.RECOVERY, "end of " + active.text());
        };
    return new Effect(fault.kind().id() + " " + String.join(", ", active.targets()), end, () -> {});
  }

  /** The job watcher records the split when it has finished. */
  private Effect split(String table, Region region) {
    var admin = region.requireCluster().admin();
    long id = new TargetResolver(region, lookup).partition(table).partitionId();
    var job = admin.submit(new JobSpec.Split(id, null, 0));
    return new Effect(
        "split",
        null,
        () -> {
          var ended = JobPoller.awaitCompletion(admin, job, _ -> {});
          if (ended.state() == JobRecord.State.FAILED) {
            throw new CommandFailure("The split failed: " + ended.why() + ".", "Try a later time.");
          }
        });
  }

  private Effect addNode(String zone, Region region) throws IOException, InterruptedException {
    var cluster = region.requireCluster();
    // Node IDs are assigned in order of registration, and must match the names in the file.
    BooleanSupplier registered =
        () ->
            cluster.processes(ServerRole.STORAGE_NODE).stream()
                .allMatch(node -> node.nodeId().isPresent());
    if (!Poll.of(REGISTRATION_TIMEOUT, POLL_INTERVAL).until(registered)) {
      throw new CommandFailure(
          "The previous node has not registered.", "That needs the control plane.");
    }
    var node = cluster.defineStorageNode(zone);
    region.lab().startNew(node);
    deployment.event(region.name(), EventKind.NEW_NODE, "add " + node.id() + " to zone " + zone);
    return new Effect("add " + node.id(), null, () -> {});
  }

  private Effect disconnect() {
    deployment.pairing().cut();
    deployment.event("", EventKind.FAULT, "disconnect the regions");
    Runnable reconnect =
        () -> {
          deployment.pairing().heal();
          deployment.event("", EventKind.RECOVERY, "reconnect the regions");
        };
    return new Effect("disconnect", reconnect, () -> {});
  }

  /**
   * The routers end the fault by themselves, so its end needs no control plane. One that lasts
   * until the end of the load is cleared when the cluster has recovered.
   */
  private Effect inject(ApiFault fault, Region region) throws InterruptedException {
    long before = injected.current(region, fault.kind());
    var active = new ApiFaultClient(region.routers()).set(fault);
    awaitRouters(
        region, faults -> faults.contains(active) || active.isExpired(System.currentTimeMillis()));
    deployment.event(region.name(), EventKind.FAULT, fault.describe());
    var affected = new AtomicLong();
    // The storage nodes delay indexes, so the routers count no requests for that fault.
    boolean counted = fault.kind() != FaultKind.INDEX_DELAY;
    Runnable end =
        () -> {
          affected.set(injected.current(region, fault.kind()) - before);
          String count =
              counted ? ", which affected " + Figures.count(affected.get(), "request") : "";
          deployment.event(region.name(), EventKind.RECOVERY, "end of " + fault.describe() + count);
        };
    Confirmation clear =
        () -> {
          new ApiFaultClient(region.routers()).clear(fault);
          awaitRouters(region, faults -> !faults.contains(active));
          if (counted && affected.get() == 0) {
            throw new CommandFailure(
                "It affected no request.", "Check its table, operations and probability.");
          }
          if (!counted && !fault.table().isEmpty()) {
            requireIndex(fault.table(), region);
          }
        };
    return new Effect(fault.kind().id(), end, clear);
  }

  /** A table that the load has deleted may have had an index, so it is accepted. */
  private static void requireIndex(String name, Region region) {
    var client = new TableClient(region.routers(), name);
    var table = client.call(0, "DescribeTable", client.request().toString()).json().path("Table");
    if (table.isObject()
        && table.path("GlobalSecondaryIndexes").isEmpty()
        && table.path("VectorIndexes").isEmpty()) {
      throw new CommandFailure(name + " has no global index.", "Choose another table.");
    }
  }

  /** Waits until the faults of every running router meet a condition. */
  private static void awaitRouters(Region region, Predicate<List<ActiveFault>> condition)
      throws InterruptedException {
    for (var router : region.endpoints()) {
      var client = new ApiFaultClient(Routers.of(List.of(router)));
      if (!Poll.of(LOOKUP_TIMEOUT, POLL_INTERVAL).until(() -> condition.test(client.list()))) {
        throw new CommandFailure(
            "The change did not reach " + router + ".", "That needs the control plane.");
      }
    }
  }
}
