package dev.stator.model.definition;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;

/**
 * The throughput settings of a table or global index, and their history.
 *
 * @param provisioned zeros in on-demand mode
 * @param warm the warm throughput, which never decreases
 * @param caps the on-demand maximums; 0 means no limit. {@link #CAP_CLEARED} marks a limit that an
 *     update removes; it appears only in the update's response.
 * @param increasedMillis when provisioned units were last increased, or 0
 * @param decreasedMillis when they were last decreased, or 0
 * @param decreases the number of decreases on that day
 * @param warming whether an update specifies warm throughput; appears only in the update's response
 */
public record Throughput(
    ReadWriteUnits provisioned,
    ReadWriteUnits warm,
    ReadWriteUnits caps,
    long increasedMillis,
    long decreasedMillis,
    int decreases,
    boolean warming) {
  /** DynamoDB's default warm throughput of an on-demand table. */
  private static final ReadWriteUnits WARM_ON_DEMAND = new ReadWriteUnits(12_000, 4_000);

  public static final long CAP_CLEARED = -1;

  /** The throughput of one DynamoDB partition. */
  private static final ReadWriteUnits PARTITION = new ReadWriteUnits(3_000, 1_000);

  public Throughput(
      ReadWriteUnits provisioned,
      ReadWriteUnits warm,
      ReadWriteUnits caps,
      long increasedMillis,
      long decreasedMillis,
      int decreases) {
    this(provisioned, warm, caps, increasedMillis, decreasedMillis, decreases, false);
  }

  public static Throughput of(BillingMode billing, ReadWriteUnits provisioned) {
    return new Throughput(
        provisioned, minimumWarm(billing, provisioned), ReadWriteUnits.NONE, 0, 0, 0);
  }

  public static ReadWriteUnits minimumWarm(BillingMode billing, ReadWriteUnits provisioned) {
    return switch (billing) {
      case PROVISIONED -> provisioned;
      case PAY_PER_REQUEST -> WARM_ON_DEMAND;
    };
  }

  /** Whether the warm throughput is the default for the billing mode. */
  public boolean hasDefaultWarm(BillingMode billing) {
    return warm.equals(minimumWarm(billing, provisioned));
  }

  /**
   * Returns how many partitions DynamoDB would allocate. The default warm throughput of an
   * on-demand table needs no dedicated partitions, unless the request specifies it.
   */
  public int partitions(BillingMode billing, boolean warmRequested) {
    if (!warmRequested && billing == BillingMode.PAY_PER_REQUEST && hasDefaultWarm(billing)) {
      return 1;
    }
    return partitionsFor(warm);
  }

  /** Returns how many of DynamoDB's partitions a warm throughput needs. */
  public static int partitionsFor(ReadWriteUnits warm) {
    long reads = Math.ceilDiv(warm.read(), PARTITION.read());
    long writes = Math.ceilDiv(warm.write(), PARTITION.write());
    return Math.clamp(Math.max(reads, writes), 1, Integer.MAX_VALUE);
  }

  public int decreasesToday(long nowMillis) {
    return day(decreasedMillis).equals(day(nowMillis)) ? decreases : 0;
  }

  private static LocalDate day(long millis) {
    return Instant.ofEpochMilli(millis).atZone(ZoneOffset.UTC).toLocalDate();
  }

  public Throughput withProvisioned(ReadWriteUnits units, long nowMillis) {
    boolean up = units.read() > provisioned.read() || units.write() > provisioned.write();
    boolean down = units.read() < provisioned.read() || units.write() < provisioned.write();
    return new Throughput(
        units,
        warm.max(units),
        caps,
        up ? nowMillis : increasedMillis,
        down ? nowMillis : decreasedMillis,
        down ? decreasesToday(nowMillis) + 1 : decreases);
  }

  /** Switches the billing mode, which clears the on-demand maximums. */
  public Throughput withBillingMode(BillingMode billing, ReadWriteUnits units) {
    return new Throughput(
        units,
        warm.max(minimumWarm(billing, units)),
        ReadWriteUnits.NONE,
        increasedMillis,
        decreasedMillis,
        decreases);
  }

  /** Counts a decrease. For an index, a switch to on-demand mode is a decrease to zero. */
  public Throughput countDecrease(long nowMillis) {
    return new Throughput(
        provisioned, warm, caps, increasedMillis, nowMillis, decreasesToday(nowMillis) + 1);
  }

  public Throughput withWarm(ReadWriteUnits warm) {
    return new Throughput(provisioned, warm, caps, increasedMillis, decreasedMillis, decreases);
  }

  /** Sets the warm throughput that an update specifies. */
  public Throughput warming(ReadWriteUnits warm) {
    return new Throughput(
        provisioned, warm, caps, increasedMillis, decreasedMillis, decreases, true);
  }

  public Throughput withCaps(ReadWriteUnits caps) {
    return new Throughput(provisioned, warm, caps, increasedMillis, decreasedMillis, decreases);
  }

  /** Removes the values that appear only in an update's response. */
  public Throughput withoutResponseState() {
    return withCaps(new ReadWriteUnits(Math.max(0, caps.read()), Math.max(0, caps.write())));
  }
}
