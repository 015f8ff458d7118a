package dev.stator.chaos.fault.disk;

import dev.stator.chaos.shell.NativeCode;
import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;

/** Controls the preloaded library {@code io_faults.c} in one member, through a shared file. */
public final class IoControl {
  // The words of the shared file.
  private static final int MODE = 0;
  private static final int AMOUNT = 1;
  private static final int BLOCK_FSYNC = 2;
  private static final int ERRORS = 3;
  private static final int DELAYS = 4;
  private static final int WORDS = 5;

  private final Path file;
  private final Path disk;
  private final IntBuffer words;
  private volatile boolean stalled;

  public IoControl(Path file, Path disk) throws IOException {
    this.file = Files.createFile(file);
    this.disk = disk;
    try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      words =
          channel
              .map(FileChannel.MapMode.READ_WRITE, 0, WORDS * Integer.BYTES)
              .order(ByteOrder.nativeOrder())
              .asIntBuffer();
    }
  }

  /** Returns why the library cannot be compiled, or empty if it can. */
  public static String unable() {
    return Shell.installed("cc") ? "" : "cc is missing (Debian: apt-get install gcc libc6-dev)";
  }

  /** Compiles the library into a directory, and returns its path. */
  public static Path compile(Path directory) throws IOException {
    return NativeCode.compile(
        IoControl.class,
        List.of("io_faults.c"),
        directory.resolve("io_faults.so"),
        "-shared",
        "-fPIC",
        "-ldl");
  }

  /**
   * Compiles a program that runs its arguments under the same faults, for commands that bypass the
   * C library.
   */
  public static Path compileLauncher(Path directory) throws IOException {
    return NativeCode.compile(
        IoControl.class,
        List.of("io_faults.c", "io_launcher.c"),
        directory.resolve("io_launcher"),
        "-pthread",
        "-ldl");
  }

  public Map<String, String> environment() {
    return Map.of("CHAOS_IO_CONTROL", file.toString(), "CHAOS_IO_DISK", disk.toString());
  }

  @SuppressWarnings("EnumOrdinal") // The C enum has the same order.
  public void set(IoMode mode, int amount) throws IOException {
    if (mode == IoMode.SKIP_FSYNC) {
      // Restarts the kernel's writeback timers, which would otherwise save some of the next writes.
      Shell.run("sync", "--file-system", disk.toString());
    }
    stalled = mode == IoMode.STALL_READ || mode == IoMode.STALL_WRITE;
    words.put(AMOUNT, amount).put(MODE, mode.ordinal());
  }

  /** While blocked, an fsync neither writes nor returns. */
  public void blockFsync(boolean blocked) {
    words.put(BLOCK_FSYNC, blocked ? 1 : 0);
  }

  public boolean isStalled() {
    return stalled;
  }

  /** Returns how many calls have been slowed or stalled. */
  public int delays() {
    return words.get(DELAYS);
  }

  /** Returns how many calls have been failed, in all of the member's processes. */
  public int errors() {
    return words.get(ERRORS);
  }
}
