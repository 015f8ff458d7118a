package dev.stator.client.experiment.lab;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.fault.ActiveFault;
import dev.stator.proto.fault.StoredFaults;
import java.util.List;

/** Adds the start and the end of each API fault to the lab's timeline. For one thread. */
final class ApiFaultWatcher {
  private final EventLog events;
  private List<ActiveFault> known = List.of();

  ApiFaultWatcher(EventLog events) {
    this.events = events;
  }

  void poll(ClusterImage image) {
    var active =
        StoredFaults.active(image, System.currentTimeMillis()).stream()
            .map(ActiveFault::asSet)
            .toList();
    for (var each : known) {
      if (!active.contains(each)) {
        events.add(
            EventLog.Kind.FAULT,
            "end " + each.fault().kind().id(),
            "The API fault ended: " + each.fault().describe() + ".");
      }
    }
    for (var each : active) {
      if (!known.contains(each)) {
        events.add(
            each.expiresAtMillis() - each.fault().duration().toMillis(),
            EventLog.Kind.FAULT,
            each.fault().kind().id(),
            "Set an API fault: " + each.fault().describe() + ".");
      }
    }
    known = active;
  }
}
