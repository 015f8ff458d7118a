package dev.stator.deploy.sizing;

import dev.stator.client.support.sizing.Machine;
import dev.stator.client.support.sizing.MemoryPlan;
import dev.stator.client.support.sizing.MemorySetting;
import dev.stator.client.support.sizing.ServerKind;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.SettingPreview;
import dev.stator.deploy.settings.SettingsException;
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
    var words = new ArrayList<>(JvmOptions.of(kind, plan, machine.cores(), overrides));
    if (kind != ServerKind.CONTROL_PLANE) {
      words.addAll(SpeedOptions.of(machine.cores(), SpeedOptions.hugePageMode()));
    }
    if (plan.totalMib() <= TRIMMED_MIB_MAX) {
      words.add("-XX:TrimNativeHeapInterval=10000");
    }
    if (sharesAotCache(arguments, environment)) {
      words.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0"));
    }
    words.addFirst(Long.toString(mallocArenas(plan, machine)));
    return words;
  }

  /**
   * The servers of a cluster on one machine share half of the AOT cache's pages if they map it at a
   * fixed address. A secure server keeps the random address, which makes exploits harder.
   */
  private static boolean sharesAotCache(List<String> arguments, Environment environment) {
    return environment.parentCommand().isPresent()
        && arguments.stream().noneMatch(argument -> argument.startsWith("--security-dir"));
  }

  /** glibc would use eight for each core, and each keeps the memory that RocksDB frees in it. */
  private static long mallocArenas(MemoryPlan plan, Machine machine) {
    return Math.max(4, Math.min(machine.cores(), plan.totalMib() / 512));
  }
}
