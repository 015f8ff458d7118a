package dev.stator.proto.fault;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.fault.ActiveFault;
import dev.stator.model.fault.FaultKind;
import dev.stator.model.fault.LabMode;
import dev.stator.model.table.TableSchema;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The API faults in the cluster map. They share one property, from which each change removes the
 * expired ones. Every reader checks the expiry itself, so faults end without the control plane.
 */
public final class StoredFaults {
  public static final String KEY = "api-faults";

  /** The first cluster version that has the property. */
  public static final int SINCE_VERSION = 3;

  /** Earlier releases would ignore a fault's caller and count, and affect every request. */
  public static final int SCOPES_SINCE_VERSION = 4;

  private StoredFaults() {}

  /** Returns the faults that have not expired. A cluster without {@code --lab} has none. */
  public static List<ActiveFault> active(ClusterImage image, long nowMillis) {
    return new Cache().active(image, nowMillis);
  }

  /** Parses the property only when it has changed, for callers on the request path. Thread-safe. */
  public static final class Cache {
    private record Parsed(String text, List<ActiveFault> faults) {}

    private volatile Parsed latest = new Parsed("", List.of());

    /** See {@link StoredFaults#active}. */
    public List<ActiveFault> active(ClusterImage image, long nowMillis) {
      String text = LabMode.isOn(image) ? image.properties().get(KEY) : null;
      if (text == null) {
        return List.of();
      }
      var parsed = latest;
      if (!parsed.text().equals(text)) {
        parsed = new Parsed(text, decode(text));
        latest = parsed;
      }
      return parsed.faults().stream().filter(fault -> !fault.isExpired(nowMillis)).toList();
    }
  }

  private static List<ActiveFault> decode(String text) {
    try {
      return ApiFaultCodec.decode(text);
    } catch (UncheckedIOException | ClassCastException _) {
      return List.of(); // A malformed value must not stop map listeners or index propagation.
    }
  }

  /** Returns how long changes wait before they reach a table's global indexes, or 0. */
  public static long indexDelayMillis(
      List<ActiveFault> faults, ClusterImage image, TableSchema table) {
    return faults.stream()
        .filter(active -> active.fault().kind() == FaultKind.INDEX_DELAY)
        .filter(active -> active.account().isEmpty() || owns(active.account(), table, image))
        .map(ActiveFault::fault)
        .filter(fault -> fault.appliesToTable(table.name()))
        .mapToLong(fault -> fault.delay().toMillis())
        .max()
        .orElse(0);
  }

  /** A schema names no account, so the table is found by its ID. */
  private static boolean owns(String account, TableSchema table, ClusterImage image) {
    return image.tables().values().stream()
        .anyMatch(
            each -> each.schema().tableId() == table.tableId() && each.account().equals(account));
  }

  /** Replaces all faults, provided that they are still as in {@code basis}. */
  public static PropertyChange replace(ClusterImage basis, List<ActiveFault> faults) {
    return PropertyChange.replace(
        KEY, basis.properties().get(KEY), faults.isEmpty() ? null : ApiFaultCodec.encode(faults));
  }
}
