package dev.stator.runtime.cpu;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Measures how busy the cores of this process are, including the work of other processes. Used by
 * one thread.
 *
 * <p>The JDK's figure counts time that a hypervisor takes as idle, and can omit other containers.
 * So it is used only where {@code /proc/stat} is missing.
 */
final class MachineCpu {
  private static final String ALLOWED_CORES = "Cpus_allowed_list:";

  // Columns of /proc/stat. Those after the steal time repeat parts of earlier ones.
  private static final int IDLE = 4;
  private static final int IO_WAIT = 5;
  private static final int STEAL = 8;

  private record Ticks(long idle, long total) {}

  private final Path proc;
  private @Nullable Ticks last;

  MachineCpu(Path proc) {
    this.proc = proc;
    this.last = read();
  }

  static MachineCpu ofProcess() {
    return new MachineCpu(Path.of("/proc"));
  }

  /** Returns the busy share since the previous call, from 0 to 1; 0 if it is unknown. */
  double measure() {
    var before = last;
    var now = read();
    last = now;
    if (before == null || now == null || now.total <= before.total) {
      return fromJdk();
    }
    double idle = (double) (now.idle - before.idle) / (now.total - before.total);
    return Math.clamp(1 - idle, 0, 1);
  }

  private static double fromJdk() {
    double load = SystemCpuLoad.SHARED.get();
    return load > 0 ? Math.min(load, 1) : 0;
  }

  private @Nullable Ticks read() {
    try {
      var allowed = allowedCores();
      long idle = 0;
      long total = 0;
      for (var line : Files.readAllLines(proc.resolve("stat"))) {
        if (!line.startsWith("cpu") || line.startsWith("cpu ")) {
          continue;
        }
        var columns = line.split(" +", -1);
        if (columns.length > STEAL && allowed.get(Integer.parseInt(columns[0].substring(3)))) {
          idle += Long.parseLong(columns[IDLE]) + Long.parseLong(columns[IO_WAIT]);
          for (int i = 1; i <= STEAL; i++) {
            total += Long.parseLong(columns[i]);
          }
        }
      }
      return new Ticks(idle, total);
    } catch (IOException | NumberFormatException notLinux) {
      return null;
    }
  }

  /** Parses a list such as "0-3,8". */
  private BitSet allowedCores() throws IOException {
    var cores = new BitSet();
    for (var line : Files.readAllLines(proc.resolve("self/status"))) {
      if (line.startsWith(ALLOWED_CORES)) {
        for (var range : line.substring(ALLOWED_CORES.length()).trim().split(",", -1)) {
          var ends = range.split("-", -1);
          cores.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
        }
      }
    }
    return cores;
  }
}
