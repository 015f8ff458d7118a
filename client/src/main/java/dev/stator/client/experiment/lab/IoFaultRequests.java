package dev.stator.client.experiment.lab;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.fault.IoFaultKind;
import dev.stator.client.support.cluster.ServerProcess;
import java.time.Duration;
import java.util.List;

/** Handles the console's requests to start and end disk and link faults. */
record IoFaultRequests(IoFaults faults, LabProcesses processes, EventLog events) {
  void start(LabRequest request) {
    request.allowOnly("kind", "process", "zone", "peer", "delayMillis");
    var kind = request.oneOf("kind", IoFaultKind.values());
    if ((request.has("peer") && kind.isDisk())
        || (request.has("delayMillis") && !kind.hasDelay())) {
      throw LabException.invalid(
          "Only a link has a peer, and only a slow disk or link has a delay.");
    }
    var delay =
        request.has("delayMillis")
            ? Duration.ofMillis(
                request.integer("delayMillis", 1, (int) IoFaultKind.DELAY_MAX.toMillis()))
            : IoFaultKind.DELAY_DEFAULT;
    var targets = processes.withoutCaller(request, processes.targets(request));
    var peers = request.has("peer") ? processes.named(request, "peer") : List.<ServerProcess>of();
    try {
      var fault = faults.add(kind, targets, peers, delay);
      events.add(EventLog.Kind.FAULT, kind.id(), "Started: " + fault.text() + ".");
    } catch (CommandFailure e) {
      throw LabException.conflict(String.valueOf(e.getMessage()));
    }
  }

  void end(LabRequest request) {
    request.allowOnly("id");
    int id = request.integer("id", 1, Integer.MAX_VALUE);
    var fault =
        faults.active().stream()
            .filter(each -> each.id() == id)
            .findAny()
            .orElseThrow(() -> LabException.conflict("This fault has already ended."));
    faults.end(fault);
    events.add(EventLog.Kind.RECOVERY, "end " + fault.kind().id(), "Ended: " + fault.text() + ".");
  }
}
