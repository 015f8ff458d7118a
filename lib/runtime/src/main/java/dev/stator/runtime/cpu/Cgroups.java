package dev.stator.runtime.cpu;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the Linux control groups of this process, in cgroup v1 and v2. */
public final class Cgroups {
  private Cgroups() {}

  /**
   * Returns the directories of this process's group and its parents, whose limits all apply. Inside
   * a container, some of them may not exist.
   *
   * @param root the root of the file system
   * @param controller such as "cpu" or "pids"
   */
  public static List<Path> directories(Path root, String controller) {
    var directories = new ArrayList<Path>();
    for (var line : lines(root.resolve("proc/self/cgroup"))) {
      // "0::/path" with cgroup v2, and "7:cpu,cpuacct:/path" with v1.
      var fields = line.split(":", 3);
      if (fields.length == 3
          && (fields[1].isEmpty() || List.of(fields[1].split(",")).contains(controller))) {
        var mount = root.resolve("sys/fs/cgroup").resolve(fields[1].isEmpty() ? "" : controller);
        var group = Path.of(mount + fields[2]).normalize();
        for (; group != null && group.startsWith(mount); group = group.getParent()) {
          directories.add(group);
        }
      }
    }
    return directories;
  }

  /** Returns the lines of a kernel file, or none if it cannot be read. */
  public static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException absent) {
      return List.of();
    }
  }
}
