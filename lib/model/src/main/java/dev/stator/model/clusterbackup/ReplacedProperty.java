package dev.stator.model.clusterbackup;

import dev.stator.model.cluster.ClusterImage;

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
}
