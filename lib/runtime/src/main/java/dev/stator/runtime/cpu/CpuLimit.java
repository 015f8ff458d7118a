package dev.stator.runtime.cpu;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The CPU quota of a container or service. The JDK's core count rounds it up to whole cores.
 *
 * @param group the directory of the cgroup that has the quota
 */
record CpuLimit(double cores, Path group) {
  /** The limit at the start of this process. */
  static final @Nullable CpuLimit OF_PROCESS = find(Path.of("/"));

  /**
   * Counts the scheduler's periods in which the group ran, and those in which it used its quota.
   */
  record Periods(long all, long throttled) {
    static final Periods NONE = new Periods(0, 0);
  }

  /** Returns the lowest limit of this process's cgroups, or null if none has one. */
  static @Nullable CpuLimit find(Path root) {
    CpuLimit lowest = null;
    for (var group : Cgroups.directories(root, "cpu")) {
      double cores = quotaCores(group);
      if (cores > 0 && (lowest == null || cores < lowest.cores)) {
        lowest = new CpuLimit(cores, group);
      }
    }
    return lowest;
  }

  /** Returns a number that is not positive if the group has no quota. */
  private static double quotaCores(Path group) {
    var v2 = text(group, "cpu.max").split(" ");
    long quota = number(v2.length == 2 ? v2[0] : text(group, "cpu.cfs_quota_us"));
    long period = number(v2.length == 2 ? v2[1] : text(group, "cpu.cfs_period_us"));
    return period > 0 ? (double) quota / period : 0;
  }

  Periods periods() {
    long all = 0;
    long throttled = 0;
    for (var line : Cgroups.lines(group.resolve("cpu.stat"))) {
      var value = line.substring(line.indexOf(' ') + 1);
      if (line.startsWith("nr_periods ")) {
        all = number(value);
      } else if (line.startsWith("nr_throttled ")) {
        throttled = number(value);
      }
    }
    return new Periods(all, throttled);
  }

  private static String text(Path group, String file) {
    return String.join("", Cgroups.lines(group.resolve(file)));
  }

  private static long number(String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException unlimited) {
      return 0;
    }
  }
}
