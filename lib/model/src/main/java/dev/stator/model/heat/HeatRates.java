package dev.stator.model.heat;

/**
 * Load per second.
 *
 * @param readUnits read capacity units consumed, and the search units
 * @param writeUnits write capacity units consumed
 * @param throttledReads reads that a partition limit rejected
 * @param throttledWrites writes that a partition limit rejected. A table's write that is rejected
 *     because of a global index counts for the index and its partition
 * @param searchUnits the part of the read units that stands for vector searches
 */
public record HeatRates(
    double readUnits,
    double writeUnits,
    double throttledReads,
    double throttledWrites,
    double searchUnits) {
  public static final HeatRates ZERO = new HeatRates(0, 0, 0, 0);

  /** A write unit counts as this many read units, as in DynamoDB's Contributor Insights. */
  public static final int WRITE_WEIGHT = 3;

  /** Creates rates without vector searches. */
  public HeatRates(
      double readUnits, double writeUnits, double throttledReads, double throttledWrites) {
    this(readUnits, writeUnits, throttledReads, throttledWrites, 0);
  }

  public static HeatRates ofSearches(double units) {
    return new HeatRates(units, 0, 0, 0, units);
  }

  public HeatRates withoutSearches() {
    return new HeatRates(
        Math.max(0, readUnits - searchUnits), writeUnits, throttledReads, throttledWrites);
  }

  /** Returns the consumed capacity as one number, in read units. */
  public double load() {
    return readUnits + WRITE_WEIGHT * writeUnits;
  }

  public double throttled() {
    return throttledReads + throttledWrites;
  }

  /** Returns the load plus one unit for each throttled request. */
  public double demand() {
    return load() + throttledReads + WRITE_WEIGHT * throttledWrites;
  }

  public HeatRates times(double factor) {
    return new HeatRates(
        factor * readUnits,
        factor * writeUnits,
        factor * throttledReads,
        factor * throttledWrites,
        factor * searchUnits);
  }

  public HeatRates plus(HeatRates other) {
    return new HeatRates(
        readUnits + other.readUnits,
        writeUnits + other.writeUnits,
        throttledReads + other.throttledReads,
        throttledWrites + other.throttledWrites,
        searchUnits + other.searchUnits);
  }
}
