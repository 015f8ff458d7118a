package dev.stator.router.request.fault;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.ActiveFault;
import dev.stator.proto.fault.StoredFaults;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.router.support.property.PropertyStore.Edit;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Counts the requests of faults that have a count. Each is a compare-and-set in the control plane,
 * so the count is exact across routers and restarts. Thread-safe.
 */
final class FaultCounts {
  private static final long LOCK_TIMEOUT_SECONDS = 10;

  private final PropertyStore properties;
  private final InstantSource clock;

  /** Keeps this router's requests from conflicting with each other. */
  private final ReentrantLock lock = new ReentrantLock(/* fair= */ true);

  FaultCounts(PropertyStore properties, InstantSource clock) {
    this.properties = properties;
    this.clock = clock;
  }

  /** Counts one request, and removes the fault after its last. Returns false if it has ended. */
  boolean take(ActiveFault fault) {
    try {
      if (lock.tryLock(LOCK_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        try {
          return properties.updateContended(image -> decrement(image, fault));
        } finally {
          lock.unlock();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new RequestException(
        ErrorCode.SERVICE_UNAVAILABLE,
        "The control plane did not count an API fault in time. Try again.");
  }

  private Edit<Boolean> decrement(ClusterImage image, ActiveFault fault) {
    var after = new ArrayList<ActiveFault>();
    boolean found = false;
    for (var each : StoredFaults.active(image, clock.millis())) {
      if (!each.asSet().equals(fault)) {
        after.add(each);
        continue;
      }
      found = true;
      if (each.remaining() > 1) {
        after.add(each.withRemaining(each.remaining() - 1));
      }
    }
    return new Edit<>(found ? List.of(StoredFaults.replace(image, after)) : List.of(), found);
  }
}
