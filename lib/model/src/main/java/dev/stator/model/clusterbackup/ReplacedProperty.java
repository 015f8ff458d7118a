package dev.stator.model.clusterbackup;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;

/**
 * The cluster property by which the control plane tells routers and storage nodes that a restore
 * has replaced this cluster, which is then read-only.
 */
public final class ReplacedProperty {
  public static final int SINCE_VERSION = 4;
  public static final String KEY = "cluster-replaced";
  public static final String VALUE = "{}";

  private ReplacedProperty() {}

  public static boolean isSet(ClusterImage image) {
    return image.properties().containsKey(KEY);
  }

  /** Refuses a change if the cluster is replaced. SDKs do not retry the error. */
  public static void requireUnset(ClusterImage image) {
    if (isSet(image)) {
      throw new RequestException(
          ErrorCode.ACCESS_DENIED,
          "This cluster is read-only, because a restore has replaced it. Send writes to its replacement. To use this cluster again, an operator must run 'stator cluster reinstate'.");
    }
  }
}
