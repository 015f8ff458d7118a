package dev.stator.model.pitr;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.cluster.TableRecord;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A table's request for point-in-time recovery. Routers store it as a property of the table, which
 * is absent while PITR is disabled.
 *
 * @param archiveId random, and new each time that PITR is enabled
 */
public record PitrSettings(String archiveId, int recoveryDays) {
  /** The default and the longest recovery period. */
  public static final int RECOVERY_DAYS_MAX = 35;

  /** Ends the key of the property. */
  public static final String SUFFIX = "pitr";

  /** Returns null if PITR is disabled. */
  public static @Nullable PitrSettings of(ClusterImage image, TableRecord table) {
    String text = image.properties().get(key(table));
    return text == null ? null : decode(text);
  }

  /** Reverses {@link #encode}. */
  public static PitrSettings decode(String text) {
    var fields = text.split(" ", -1);
    return new PitrSettings(fields[0], Integer.parseInt(fields[1]));
  }

  /** Returns the tables that have PITR enabled. */
  public static List<TableRecord> tables(ClusterImage image) {
    return image.propertySet().tableKeys(PropertyFamily.PITR).stream()
        .map(key -> ClusterProperties.tableOf(image, key))
        .filter(Objects::nonNull)
        .toList();
  }

  public static String key(TableRecord table) {
    return ClusterProperties.tableKey(table, SUFFIX);
  }

  /** Returns the value of the property. */
  public String encode() {
    return archiveId + " " + recoveryDays;
  }
}
