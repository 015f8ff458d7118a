package dev.stator.model.history;

import dev.stator.model.error.OverloadCause;
import dev.stator.model.error.ThrottlingReason;

/**
 * Throttle events by reason.
 *
 * @param provisioned the provisioned capacity was used up
 * @param onDemandMaximum the configured on-demand maximum or the account's quota was reached
 * @param keyRange a partition's limit was reached, or on-demand load more than doubled its peak
 * @param nodeBusy this and the remaining counts are by {@link OverloadCause}
 */
public record Throttles(
    long provisioned,
    long onDemandMaximum,
    long keyRange,
    long nodeBusy,
    long indexLag,
    long diskFull,
    long routerMemory,
    long routerBusy) {
  public static final Throttles NONE = new Throttles(0, 0, 0, 0, 0, 0, 0, 0);

  /** Returns one event. */
  public static Throttles of(ThrottlingReason.Limit limit) {
    return switch (limit) {
      case PROVISIONED -> new Throttles(1, 0, 0, 0, 0, 0, 0, 0);
      case MAX_ON_DEMAND, ACCOUNT -> new Throttles(0, 1, 0, 0, 0, 0, 0, 0);
      case KEY_RANGE -> new Throttles(0, 0, 1, 0, 0, 0, 0, 0);
    };
  }

  /** Returns one event. */
  public static Throttles of(OverloadCause cause) {
    return switch (cause) {
      case NODE_BUSY -> new Throttles(0, 0, 0, 1, 0, 0, 0, 0);
      case INDEX_LAG -> new Throttles(0, 0, 0, 0, 1, 0, 0, 0);
      case DISK_FULL -> new Throttles(0, 0, 0, 0, 0, 1, 0, 0);
      case ROUTER_MEMORY -> new Throttles(0, 0, 0, 0, 0, 0, 1, 0);
      case ROUTER_BUSY -> new Throttles(0, 0, 0, 0, 0, 0, 0, 1);
    };
  }

  /** Returns the events that no capacity limit caused. */
  public long overload() {
    return nodeBusy + indexLag + diskFull + routerMemory + routerBusy;
  }

  public long total() {
    return provisioned + onDemandMaximum + keyRange + overload();
  }

  Throttles times(double share) {
    return new Throttles(
        Math.round(share * provisioned),
        Math.round(share * onDemandMaximum),
        Math.round(share * keyRange),
        Math.round(share * nodeBusy),
        Math.round(share * indexLag),
        Math.round(share * diskFull),
        Math.round(share * routerMemory),
        Math.round(share * routerBusy));
  }

  public Throttles plus(Throttles other) {
    return other.total() == 0
        ? this
        : new Throttles(
            provisioned + other.provisioned,
            onDemandMaximum + other.onDemandMaximum,
            keyRange + other.keyRange,
            nodeBusy + other.nodeBusy,
            indexLag + other.indexLag,
            diskFull + other.diskFull,
            routerMemory + other.routerMemory,
            routerBusy + other.routerBusy);
  }
}
