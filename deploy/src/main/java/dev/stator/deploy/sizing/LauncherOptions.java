package dev.stator.deploy.sizing;

import dev.stator.client.support.sizing.Machine;
import dev.stator.client.support.sizing.MemoryPlan;
import dev.stator.client.support.sizing.MemorySetting;
import dev.stator.client.support.sizing.ServerKind;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.SettingPreview;
import dev.stator.deploy.settings.SettingsException;
import dev.stator.model.settings.Quantity;
import java.util.ArrayList;
import java.util.List;

/**
 * Prints the number of malloc arenas and then the JVM options for a server's command line. The
 * launcher runs it in a short-lived JVM, because the heap must be known before the server's JVM
 * starts. It delays every start, so it loads neither the roles nor a library.
 */
final class LauncherOptions {
  /**
   * Up to this size, a process regularly returns the memory that the JIT compiler and RocksDB have
   * freed. That locks each malloc arena, for a time that grows with the arena.
   */
  private static final long TRIMMED_MIB_MAX = 4_096;

  private LauncherOptions() {}

  public static void main(String[] arguments) {
    var options = of(List.of(arguments), Environment.ofProcess(), Machine.detect());
    System.out.println(String.join(" ", options));
  }

  static List<String> of(List<String> arguments, Environment environment, Machine machine) {
    var kind = ServerKind.ofCommand(arguments.getFirst());
    MemoryPlan plan;
    try {
      var setting =
          SettingPreview.find(ProcessSizing.MEMORY, arguments, environment)
              .orElse(MemorySetting.Preset.AUTO);
      plan = kind.plan(setting, machine);
    } catch (SettingsException | IllegalArgumentException invalid) {
      // The server reports the error, together with those of its other settings.
      plan = kind.plan(MemorySetting.Preset.SMALL, machine);
    }
    String overrides = environment.variables().getOrDefault("STATOR_JAVA_OPTS", "");
    boolean singleNode =
        kind == ServerKind.LOCAL && isOn(ProcessSizing.SINGLE_NODE.name(), arguments, environment);
    var words =
        new ArrayList<>(
            JvmOptions.of(
                kind, singleNode, plan, machine.cores(), jdkVersion(environment), overrides));
    if (singleNode) {
      words.addAll(SpeedOptions.ofSingleNode(machine.cores(), isSecure(arguments, environment)));
    } else if (kind != ServerKind.CONTROL_PLANE) {
      words.addAll(SpeedOptions.of(machine.cores(), SpeedOptions.hugePageMode()));
    }
    if (plan.totalMib() <= TRIMMED_MIB_MAX) {
      words.add("-XX:TrimNativeHeapInterval=10000");
    }
    if (sharesAotCache(arguments, environment)
        || (singleNode && isOpenAndTemporary(arguments, environment))) {
      words.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0"));
    }
    words.addFirst(Long.toString(mallocArenas(plan, machine)));
    return words;
  }

  /** The launcher passes the version in the JDK's release file, if there is one. */
  private static String jdkVersion(Environment environment) {
    String version = environment.variables().getOrDefault("STATOR_JDK_VERSION", "");
    return version.isEmpty() ? System.getProperty("java.version") : version;
  }

  /**
   * The servers of a cluster on one machine share half of the AOT cache's pages if they map it at a
   * fixed address. A secure server keeps the random address, which makes exploits harder.
   */
  private static boolean sharesAotCache(List<String> arguments, Environment environment) {
    return environment.parentCommand().isPresent()
        && arguments.stream().noneMatch(argument -> argument.startsWith("--security-dir"));
  }

  /** Stored data can be secure without any setting, so only temporary data is known to be open. */
  private static boolean isOpenAndTemporary(List<String> arguments, Environment environment) {
    return isOn("in-memory", arguments, environment)
        && !isSecure(arguments, environment)
        && !isOn("data", arguments, environment);
  }

  private static boolean isSecure(List<String> arguments, Environment environment) {
    return isOn("secure", arguments, environment) || isOn("security-dir", arguments, environment);
  }

  /** Whether a setting has any value other than false. The server reports invalid ones. */
  private static boolean isOn(String name, List<String> arguments, Environment environment) {
    var setting = Setting.ofSwitch(name, "").withParser(text -> Quantity.flag(text).orElse(true));
    try {
      return SettingPreview.find(setting, arguments, environment).orElse(false);
    } catch (SettingsException | IllegalArgumentException invalid) {
      return false;
    }
  }

  /** glibc would use eight for each core, and each keeps the memory that RocksDB frees in it. */
  private static long mallocArenas(MemoryPlan plan, Machine machine) {
    return Math.max(4, Math.min(machine.cores(), plan.totalMib() / 512));
  }
}
