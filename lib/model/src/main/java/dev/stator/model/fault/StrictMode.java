package dev.stator.model.fault;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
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

  /** For the request path: searches the properties only after they have changed. Thread-safe. */
  public static final class Cached {
    private volatile Lookup last = new Lookup(ClusterProperties.EMPTY, false);

    private record Lookup(ClusterProperties properties, boolean on) {}

    public boolean isOn(ClusterImage image) {
      var lookup = last;
      if (!lookup.properties().equals(image.propertySet())) {
        lookup = new Lookup(image.propertySet(), StrictMode.isOn(image));
        last = lookup;
      }
      return lookup.on();
    }
  }
}
