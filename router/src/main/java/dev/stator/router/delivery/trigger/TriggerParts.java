package dev.stator.router.delivery.trigger;

import dev.stator.coordination.filter.EventPattern;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.router.delivery.trigger.permit.TriggerPermit;
import dev.stator.router.support.memory.FairMemory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that the threads of one trigger share.
 *
 * @param filters a change is delivered if it matches one, or if there are none
 * @param deadLetters null if discarded changes are not saved
 */
record TriggerParts(
    TriggerRecord trigger,
    StreamSource source,
    List<EventPattern> filters,
    Destination destination,
    @Nullable DeadLetters deadLetters,
    TriggerPermit permit,
    TriggerLease lease,
    TriggerProgressTracker tracker,
    TriggerMetrics metrics,
    FairMemory.Share memory,
    Pace pace) {
  TriggerParts {
    filters = List.copyOf(filters);
  }

  /** Checks the permit, and reports the result in the trigger's health. */
  boolean mayDeliver() {
    var stop = permit.check();
    tracker.stopped(stop);
    return stop == null;
  }
}
