package dev.stator.deploy.sizing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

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
    for (var line : lines(root.resolve("proc/self/limits"))) {
      if (line.startsWith(USER_LIMIT)) {
        limit =
            Math.min(limit, number(line.substring(USER_LIMIT.length()).trim().split(" ", 2)[0]));
      }
    }
    for (var line : lines(root.resolve("proc/self/cgroup"))) {
      // "0::/path" with cgroup v2, and "7:pids:/path" with v1.
      var fields = line.split(":", 3);
      if (fields.length == 3 && (fields[1].isEmpty() || fields[1].equals("pids"))) {
        var mount = root.resolve("sys/fs/cgroup").resolve(fields[1]);
        var group = Path.of(mount + fields[2]).normalize();
        for (; group != null && group.startsWith(mount); group = group.getParent()) {
          limit = Math.min(limit, number(group.resolve("pids.max")));
        }
      }
    }
    return limit;
  }

  private static long number(Path file) {
    var lines = lines(file);
    return lines.isEmpty() ? Long.MAX_VALUE : number(lines.getFirst());
  }

  private static long number(String text) {
    try {
      return Long.parseLong(text.trim());
    } catch (NumberFormatException unlimited) {
      return Long.MAX_VALUE;
    }
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException absent) {
      return List.of();
    }
  }
}
