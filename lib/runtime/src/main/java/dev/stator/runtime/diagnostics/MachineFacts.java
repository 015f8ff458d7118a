package dev.stator.runtime.diagnostics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The machine of a process, and its open files.
 *
 * @param id the kernel's boot ID, which containers share with their host; empty if unknown
 * @param openFilesMax 0 if unknown
 */
public record MachineFacts(String id, long openFiles, long openFilesMax) {
  public static MachineFacts measure() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? new MachineFacts(bootId(), openFiles(unix), unix.getMaxFileDescriptorCount())
        : new MachineFacts(bootId(), 0, 0);
  }

  /** Counting needs a file itself. The JDK reports a failure as an error with the errno. */
  private static long openFiles(UnixOperatingSystemMXBean unix) {
    try {
      return unix.getOpenFileDescriptorCount();
    } catch (InternalError e) {
      boolean tooManyOpenFiles = String.valueOf(e.getMessage()).startsWith("errno: 24 ");
      return tooManyOpenFiles ? unix.getMaxFileDescriptorCount() : 0;
    }
  }

  private static String bootId() {
    try (var lines = Files.newBufferedReader(Path.of("/proc/sys/kernel/random/boot_id"))) {
      return Objects.requireNonNullElse(lines.readLine(), "");
    } catch (IOException notLinux) {
      return "";
    }
  }
}
