package dev.stator.chaos.fault.disk;

import dev.stator.chaos.shell.Shell;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Controls the preloaded library {@code io_faults.c} in one member, through a shared file. */
public final class IoControl {
  // The words of the shared file.
  private static final int MODE = 0;
  private static final int AMOUNT = 1;
  private static final int BLOCK_FSYNC = 2;
  private static final int ERRORS = 3;
  private static final int WORDS = 4;

  private final Path file;
  private final Path disk;
  private final IntBuffer words;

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
    var library = directory.resolve("io_faults.so");
    try (var source = Objects.requireNonNull(IoControl.class.getResourceAsStream("io_faults.c"))) {
      Shell.run(
          List.of("cc", "-shared", "-fPIC", "-o", library.toString(), "-xc", "-", "-ldl"),
          new String(source.readAllBytes(), StandardCharsets.UTF_8));
    }
    return library;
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
    words.put(AMOUNT, amount).put(MODE, mode.ordinal());
  }

  /** While blocked, an fsync neither writes nor returns. */
  public void blockFsync(boolean blocked) {
    words.put(BLOCK_FSYNC, blocked ? 1 : 0);
  }

  /** Returns how many calls have been failed, in all of the member's processes. */
  public int errors() {
    return words.get(ERRORS);
  }
}
