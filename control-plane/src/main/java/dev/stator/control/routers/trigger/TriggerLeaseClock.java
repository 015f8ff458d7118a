package dev.stator.control.routers.trigger;

import dev.stator.model.trigger.TriggerHealth;
import dev.stator.model.trigger.TriggerRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Tracks routers' trigger leases on one leader's monotonic clock in one term. A lease that this
 * leader has not seen renewed runs for its full length, because the previous leader may just have
 * renewed it. Guarded by the owner's lock.
 */
final class TriggerLeaseClock {
  static final Duration LEASE = Duration.ofSeconds(5);

  private final LongSupplier nanoTime;
  private final Map<Long, Renewal> renewals = new HashMap<>();
  private final Map<String, Router> routers = new HashMap<>();
  private long term = -1;

  TriggerLeaseClock(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  private record Router(boolean local, long atNanos) {}

  /** The latest renewal of a trigger's lease under this token. */
  private record Renewal(long token, long atNanos, TriggerHealth health) {}

  /** Discards the renewals of other terms, and those of triggers that have been removed. */
  void enter(long term, Set<Long> triggerIds) {
    if (term != this.term) {
      this.term = term;
      renewals.clear();
    }
    renewals.keySet().retainAll(triggerIds);
  }

  /**
   * @param local whether the router can run every trigger, including commands and files
   */
  void heardOf(String router, boolean local) {
    routers.put(router, new Router(local, nanoTime.getAsLong()));
    routers.values().removeIf(each -> expired(each.atNanos()));
  }

  void left(String router) {
    routers.remove(router);
  }

  /** Returns the number of live routers that can run the trigger. */
  int routersFor(TriggerRecord trigger) {
    return (int)
        routers.values().stream().filter(each -> each.local() || !trigger.spec().local()).count();
  }

  void renew(TriggerRecord trigger, TriggerHealth health) {
    renewals.put(trigger.triggerId(), new Renewal(trigger.token(), nanoTime.getAsLong(), health));
  }

  /** Whether a router may still hold the trigger's lease. */
  boolean held(TriggerRecord trigger) {
    if (trigger.router().isEmpty()) {
      return false;
    }
    var last = renewals.get(trigger.triggerId());
    if (last == null || last.token() != trigger.token()) {
      renew(trigger, TriggerHealth.UNKNOWN);
      return true;
    }
    return !expired(last.atNanos());
  }

  TriggerHealth health(TriggerRecord trigger) {
    var last = renewals.get(trigger.triggerId());
    return last == null || last.token() != trigger.token() ? TriggerHealth.UNKNOWN : last.health();
  }

  private boolean expired(long atNanos) {
    return nanoTime.getAsLong() - atNanos >= LEASE.toNanos();
  }
}
