package dev.stator.model.fault;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.settings.ClusterSetting;

/**
 * The rules of a cluster that was started with {@code --strict}, which turns off the behaviour in
 * which Stator is more lenient than DynamoDB. They are published like {@link LabMode}.
 */
public final class StrictMode {
  /** The name among the control plane's start-up values. See {@link #encode} for its value. */
  public static final String NAME = "strict";

  public static final String KEY = ClusterSetting.STARTUP_PREFIX + NAME;

  private static final String ALL_RULES = "true";

  /** Earlier routers do not understand the shard iterators of the rules that this version added. */
  private static final int ALL_RULES_SINCE_VERSION = 5;

  private StrictMode() {}

  /** Returns the start-up value: {@code true} for all rules, or else their names. */
  public static String encode(StrictRules rules) {
    return rules.equals(StrictRules.ALL) ? ALL_RULES : rules.toString();
  }

  public static StrictRules decode(String value) {
    return value.equals(ALL_RULES) ? StrictRules.ALL : StrictRules.decode(value);
  }

  /** Returns the rules in effect, which are none without {@code --strict}. */
  public static StrictRules rules(ClusterImage image) {
    String value = image.properties().get(KEY);
    if (value == null) {
      return StrictRules.NONE;
    }
    return image.clusterVersion() < ALL_RULES_SINCE_VERSION
        ? decode(value).without(StrictRules.ALL.without(StrictRules.OF_0_4_0))
        : decode(value);
  }

  /** For the request path: searches the properties only after they have changed. Thread-safe. */
  public static final class Cached {
    private volatile Lookup last = new Lookup(ClusterProperties.EMPTY, 0, StrictRules.NONE);

    private record Lookup(ClusterProperties properties, int clusterVersion, StrictRules rules) {}

    public StrictRules rules(ClusterImage image) {
      var lookup = last;
      if (!lookup.properties().equals(image.propertySet())
          || lookup.clusterVersion() != image.clusterVersion()) {
        lookup = new Lookup(image.propertySet(), image.clusterVersion(), StrictMode.rules(image));
        last = lookup;
      }
      return lookup.rules();
    }
  }
}
