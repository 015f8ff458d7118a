package dev.stator.model.throughput;

import dev.stator.model.definition.BillingMode;
import dev.stator.model.definition.Throughput;
import dev.stator.model.error.ThrottlingReason;

/**
 * The configured read or write limit of a table or global index, in units per second.
 *
 * @param index the name of a global index, or empty for the table
 * @param units the provisioned units or, in on-demand mode, the warm throughput
 * @param maximum the on-demand maximum, or 0
 * @param increasedMillis when the provisioned units were last increased, or 0
 * @param warm the warm throughput, also in provisioned mode
 * @param quota the account's quota for an on-demand table. A higher warm throughput implies that it
 *     was raised.
 * @param scale see {@link LimitSettings#scale}. The other components are at full scale.
 */
public record ThroughputLimit(
    CapacityKey key,
    String index,
    boolean provisioned,
    long units,
    long maximum,
    long increasedMillis,
    long warm,
    long quota,
    int scale) {
  private static final int PROVISIONED_BURST_SECONDS = 300;
  private static final int ON_DEMAND_BURST_SECONDS = 1;

  /** Creates a limit with the default settings. */
  public ThroughputLimit(
      CapacityKey key,
      String index,
      boolean provisioned,
      long units,
      long maximum,
      long increasedMillis) {
    this(
        key,
        index,
        provisioned,
        units,
        maximum,
        increasedMillis,
        units,
        LimitSettings.DEFAULT.tableQuota(),
        1);
  }

  static ThroughputLimit of(
      CapacityKey key, String index, BillingMode billing, Throughput throughput) {
    boolean provisioned = billing == BillingMode.PROVISIONED;
    var units = provisioned ? throughput.provisioned() : throughput.warm();
    var caps = throughput.caps();
    return new ThroughputLimit(
        key,
        index,
        provisioned,
        Math.max(1, key.write() ? units.write() : units.read()),
        Math.max(0, key.write() ? caps.write() : caps.read()),
        throughput.increasedMillis(),
        key.write() ? throughput.warm().write() : throughput.warm().read(),
        LimitSettings.DEFAULT.tableQuota(),
        1);
  }

  public ThroughputLimit with(LimitSettings settings) {
    return hasSettings(settings)
        ? this
        : new ThroughputLimit(
            key,
            index,
            provisioned,
            units,
            maximum,
            increasedMillis,
            warm,
            settings.tableQuota(),
            settings.scale());
  }

  boolean hasSettings(LimitSettings settings) {
    return scale == settings.scale() && quota == settings.tableQuota();
  }

  /**
   * Returns the limit in effect, divided by the scale factor.
   *
   * @param previousPeak see {@link OnDemandPeak}; 0 if there is none
   */
  public double unitsPerSecond(double previousPeak) {
    if (provisioned) {
      return (double) units / scale;
    }
    double grown = Math.max((double) units, Math.min(2 * previousPeak, (double) quota));
    return (maximum > 0 ? Math.min((double) maximum, grown) : grown) / scale;
  }

  /**
   * Returns the kind of a limit in effect. DynamoDB has no reason of its own for more than twice
   * the previous peak: its partitions are then too few.
   */
  public ThrottlingReason.Limit kind(double unitsPerSecond) {
    if (provisioned) {
      return ThrottlingReason.Limit.PROVISIONED;
    }
    if (maximum > 0 && (double) maximum / scale <= unitsPerSecond) {
      return ThrottlingReason.Limit.MAX_ON_DEMAND;
    }
    return (double) quota / scale <= unitsPerSecond
        ? ThrottlingReason.Limit.ACCOUNT
        : ThrottlingReason.Limit.KEY_RANGE;
  }

  /** Returns for how long unused capacity is kept. */
  public int burstSeconds() {
    return provisioned ? PROVISIONED_BURST_SECONDS : ON_DEMAND_BURST_SECONDS;
  }
}
