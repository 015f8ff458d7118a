package dev.stator.router.support.property;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads and changes cluster properties for API operations. Blocks; thread-safe. */
public final class PropertyStore {
  private static final int ATTEMPTS_MAX = 20;
  private static final int CONTENDED_ATTEMPTS_MAX = 500;
  private static final int REFRESH_ATTEMPTS_MAX = 3;

  private final Supplier<ClusterImage> map;
  private final Writer writer;

  /** Sends changes to the control plane. */
  public interface Writer {
    /**
     * Applies the changes atomically, and waits for the map to show the outcome.
     *
     * @param basis the map that the changes were computed from
     * @return false on a conflict
     */
    boolean write(ClusterImage basis, List<PropertyChange> changes);
  }

  /** The changes that a request makes, and its result if they are applied. */
  public record Edit<R>(List<PropertyChange> changes, R result) {}

  public PropertyStore(Supplier<ClusterImage> map, Writer writer) {
    this.map = map;
    this.writer = writer;
  }

  public ClusterImage image() {
    return map.get();
  }

  /** Throws unless the cluster's version has properties. */
  public static void requireSupported(ClusterImage image) {
    if (image.clusterVersion() < ClusterProperties.SINCE_VERSION) {
      throw RequestException.validation(
          "This operation needs cluster version %d. Upgrade every process, then run `stator upgrade finalize`."
              .formatted(ClusterProperties.SINCE_VERSION));
    }
  }

  /** Applies changes that were computed from {@code basis}, once. Returns false on a conflict. */
  public boolean tryWrite(ClusterImage basis, List<PropertyChange> changes) {
    return changes.isEmpty() || writer.write(basis, changes);
  }

  /**
   * Waits until the map has the control plane's values of some properties, so that a request is not
   * refused because of an outdated map. It writes the same values conditionally, and gives up if
   * they keep changing.
   *
   * @param keysOf selects the properties, and runs again after a conflict
   */
  public void refresh(Function<ClusterImage, List<String>> keysOf) {
    for (int attempt = 0; attempt < REFRESH_ATTEMPTS_MAX; attempt++) {
      var image = map.get();
      var unchanged = new ArrayList<PropertyChange>();
      for (String key : keysOf.apply(image)) {
        String value = image.properties().get(key);
        unchanged.add(PropertyChange.replace(key, value, value));
      }
      if (tryWrite(image, unchanged)) {
        return;
      }
    }
  }

  /** Computes an edit from the map and applies it. After a conflict it is computed again. */
  public <R> R update(Function<ClusterImage, Edit<R>> editor) {
    return attempt(editor, ATTEMPTS_MAX);
  }

  /** Like {@link #update}, for a property that many requests change at once. */
  public <R> R updateContended(Function<ClusterImage, Edit<R>> editor) {
    return attempt(editor, CONTENDED_ATTEMPTS_MAX);
  }

  private <R> R attempt(Function<ClusterImage, Edit<R>> editor, int attemptsMax) {
    for (int attempt = 0; attempt < attemptsMax; attempt++) {
      var image = map.get();
      var edit = editor.apply(image);
      if (edit.changes().isEmpty()) {
        return edit.result();
      }
      requireSupported(image);
      if (writer.write(image, edit.changes())) {
        return edit.result();
      }
    }
    throw new RequestException(
        ErrorCode.CONCURRENT_UPDATE, "The resource is being changed by other requests. Try again.");
  }
}
