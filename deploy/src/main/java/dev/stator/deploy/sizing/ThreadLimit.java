package dev.stator.deploy.sizing;

import dev.stator.runtime.cpu.Cgroups;
import java.nio.file.Path;

/** Reads how many threads Linux lets this process start. */
final class ThreadLimit {
  private static final String USER_LIMIT = "Max processes";

  private ThreadLimit() {}

  /**
   * Returns the lowest limit of the kernel, the user and the cgroups, or {@link Long#MAX_VALUE}.
   *
   * @param root the root of the file system
   */
  static long read(Path root) {
    long limit =
        Math.min(
            number(root.resolve("proc/sys/kernel/threads-max")),
            number(root.resolve("proc/sys/kernel/pid_max")));
    for (var line : Cgroups.lines(root.resolve("proc/self/limits"))) {
      if (line.startsWith(USER_LIMIT)) {
        limit =
            Math.min(limit, number(line.substring(USER_LIMIT.length()).trim().split(" ", 2)[0]));
      }
    }
    for (var group : Cgroups.directories(root, "pids")) {
      limit = Math.min(limit, number(group.resolve("pids.max")));
    }
    return limit;
  }

  private static long number(Path file) {
    var lines = Cgroups.lines(file);
    return lines.isEmpty() ? Long.MAX_VALUE : number(lines.getFirst());
  }

  private static long number(String text) {
    try {
      return Long.parseLong(text.trim());
    } catch (NumberFormatException unlimited) {
      return Long.MAX_VALUE;
    }
  }
}
