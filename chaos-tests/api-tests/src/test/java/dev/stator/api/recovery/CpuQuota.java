package dev.stator.api.recovery;

import dev.stator.runtime.cpu.Cgroups;
import dev.stator.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** Limits the CPU of one process, through a temporary cgroup below that of the test. */
final class CpuQuota implements AutoCloseable {
  private static final String QUOTA = "cpu.cfs_quota_us";
  private static final String PROCESSES = "cgroup.procs";
  private static final int PERIOD_MICROS = 100_000;

  private final Path parent = parent();
  private final Path group = parent.resolve("stator-test-" + UUID.randomUUID());

  CpuQuota(long pid, double cores) throws IOException {
    Files.createDirectory(group);
    try {
      Files.writeString(group.resolve(QUOTA), Long.toString(Math.round(cores * PERIOD_MICROS)));
      Files.writeString(group.resolve(PROCESSES), Long.toString(pid));
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** Returns the test's own cgroup, or skips the test if it cannot create one there. */
  static Path parent() {
    var own =
        Cgroups.directories(Path.of("/"), "cpu").stream()
            .filter(each -> Files.isWritable(each) && Files.exists(each.resolve(QUOTA)))
            .findFirst();
    Prerequisites.require(own.isPresent(), "a CPU quota needs root and cgroup v1");
    return own.orElseThrow();
  }

  /** Removes the limit. The process keeps running. */
  @Override
  public void close() throws IOException {
    Files.writeString(group.resolve(QUOTA), "-1");
    for (String pid : Files.readAllLines(group.resolve(PROCESSES))) {
      Files.writeString(parent.resolve(PROCESSES), pid);
    }
    Files.delete(group);
  }
}
