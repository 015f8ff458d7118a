package dev.stator.model.fault;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.ClusterSetting;

/**
 * Whether a cluster was started with {@code --strict}, which turns off the behaviour in which
 * Stator is more lenient than DynamoDB. It is published like {@link LabMode}.
 */
public final class StrictMode {
  /** The name among the control plane's start-up values. Its value is {@code true}. */
  public static final String NAME = "strict";

  public static final String KEY = ClusterSetting.STARTUP_PREFIX + NAME;

  private StrictMode() {}

  public static boolean isOn(ClusterImage image) {
    return image.properties().containsKey(KEY);
  }
}
