package dev.stator.deploy.role.options;

import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.Values;
import dev.stator.model.fault.LabMode;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.settings.ClusterSettings;
import java.util.HashMap;
import java.util.Map;

/** The flags that give cluster settings their start-up values. */
public final class StartupSettings {
  public static final Setting<Boolean> BALANCER =
      Setting.of(
              "balancer",
              "",
              Values::bool,
              "Split, merge, move and rebuild partitions automatically. Default: on, except in local mode.")
          .whenBare("true")
          .inheritedByChildren();

  public static final Setting<Boolean> ENFORCE_CAPACITY =
      Setting.of(
              "enforce-capacity",
              "",
              Values::bool,
              "Throttle requests that exceed the capacity of a table, index or partition.")
          .whenBare("true")
          .inheritedByChildren();

  public static final Setting<Map<String, String>> SET =
      Setting.of(
              "set",
              "NAME=VALUE[,..]",
              StartupSettings::assignments,
              "Start-up values of the settings that 'stator cluster settings' lists.")
          .inheritedByChildren();

  public static final Setting<Boolean> LAB =
      Setting.ofSwitch(
          LabMode.NAME, "Allow 'stator fault' to inject API faults. Only for test clusters.");

  public static final Setting<Boolean> STRICT =
      Setting.ofSwitch(
          StrictMode.NAME,
          "Be as strict as DynamoDB: retries apply again, reads lag and expired items stay. Only for tests.");

  private StartupSettings() {}

  /** Returns the values by name. A switch overrides the same setting in {@link #SET}. */
  public static Map<String, String> of(Settings settings, Map<String, String> defaults) {
    var values = new HashMap<>(defaults);
    if (settings.find(STRICT).orElse(false)) {
      values.put(StrictMode.NAME, "true");
      values.put(LabMode.NAME, "true");
      values.put(CapacitySettings.ENFORCE.name(), "true");
    }
    settings.find(SET).ifPresent(values::putAll);
    settings
        .find(BALANCER)
        .ifPresent(on -> values.put(BalancerSettings.ENABLED.name(), on.toString()));
    settings
        .find(ENFORCE_CAPACITY)
        .ifPresent(on -> values.put(CapacitySettings.ENFORCE.name(), on.toString()));
    if (settings.find(LAB).orElse(false)) {
      values.put(LabMode.NAME, "true");
    }
    return values;
  }

  private static Map<String, String> assignments(String text) {
    try {
      return ClusterSettings.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "is invalid: " + String.valueOf(e.getMessage()).replaceFirst("\\.$", ""), e);
    }
  }
}
