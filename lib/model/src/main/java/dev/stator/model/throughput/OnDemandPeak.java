package dev.stator.model.throughput;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableRecord;
import org.jspecify.annotations.Nullable;

/**
 * The highest sustained throughput of an on-demand table or index, in units per second at full
 * scale. The limit is twice the previous peak, and a new peak becomes the previous one after a
 * delay.
 *
 * @param latestFromMillis when {@code latest} replaces {@code previous}, since 1970
 */
public record OnDemandPeak(long previous, long latest, long latestFromMillis) {
  public static final OnDemandPeak NONE = new OnDemandPeak(0, 0, 0);

  /** Smaller increases are not worth a change of the cluster map. */
  private static final double INCREASE_MIN = 1.02;

  /** Returns the peak that the cluster map has for a limit. */
  public static OnDemandPeak stored(ClusterImage image, TableRecord table, CapacityKey key) {
    return decode(image.properties().get(property(table, key)));
  }

  /** Returns the key of the table property that stores a peak. */
  public static String property(TableRecord table, CapacityKey key) {
    return ClusterProperties.tableKey(
        table, "capacity-peak/" + key.id() + (key.write() ? "/write" : "/read"));
  }

  public long previousAt(long nowMillis) {
    return nowMillis >= latestFromMillis ? latest : previous;
  }

  /**
   * Returns the peak after a measurement, or this one if that is not clearly higher. A further
   * increase during the delay does not restart it, so steady growth doubles the limit once per
   * delay.
   */
  public OnDemandPeak after(double measured, long nowMillis, long delayMillis) {
    if (measured <= latest * INCREASE_MIN) {
      return this;
    }
    long from = nowMillis < latestFromMillis ? latestFromMillis : nowMillis + delayMillis;
    return new OnDemandPeak(previousAt(nowMillis), Math.round(measured), from);
  }

  /** Returns the stored form. Later releases may append fields. */
  public String encode() {
    return previous + " " + latest + " " + latestFromMillis;
  }

  /** Returns {@link #NONE} for absent or unreadable text. */
  public static OnDemandPeak decode(@Nullable String text) {
    if (text == null) {
      return NONE;
    }
    var fields = text.split(" ", -1);
    try {
      return fields.length < 3
          ? NONE
          : new OnDemandPeak(
              Long.parseLong(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]));
    } catch (NumberFormatException e) {
      return NONE;
    }
  }
}
