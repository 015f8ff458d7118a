package dev.stator.deploy.role.options;

import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.Values;
import dev.stator.model.fault.LabMode;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.fault.StrictRules;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.settings.ClusterSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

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
          "Be as strict as DynamoDB: for example, retries apply again and reads lag. Only for tests.");

  public static final Setting<StrictRules> STRICT_RULES =
      Setting.of(
          "strict-rules",
          "RULE[,..]",
          text -> StrictRules.parse(Values.list(text)),
          "Strict mode with some rules, such as retries,conflicts, no-stale-reads or 0.4.0.");

  private StartupSettings() {}

  /** Returns the values by name. A switch overrides the same setting in {@link #SET}. */
  public static Map<String, String> of(Settings settings, Map<String, String> defaults) {
    var values = new HashMap<>(defaults);
    var strict = strictRules(settings).orElse(null);
    if (strict != null) {
      values.put(StrictMode.NAME, StrictMode.encode(strict));
      values.put(LabMode.NAME, "true");
      if (strict.has(StrictRule.CAPACITY)) {
        values.put(CapacitySettings.ENFORCE.name(), "true");
      }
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

  /** Returns a copy in which strict mode, if it is on, lacks a rule. */
  public static Settings withoutStrictRule(Settings settings, StrictRule rule) {
    return strictRules(settings)
        .map(rules -> settings.with(STRICT_RULES, rules.without(StrictRules.of(rule))))
        .orElse(settings);
  }

  /** A list of rules turns strict mode on, unless {@link #STRICT} is explicitly off. */
  private static Optional<StrictRules> strictRules(Settings settings) {
    if (settings.find(STRICT).orElse(false)) {
      return Optional.of(settings.find(STRICT_RULES).orElse(StrictRules.ALL));
    }
    return settings.isSet(STRICT) ? Optional.empty() : settings.find(STRICT_RULES);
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
