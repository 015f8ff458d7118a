package dev.stator.chaos.fault;

import dev.stator.chaos.shell.NativeCode;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;

/** Controls the preloaded library {@code hidden_pause.c} in one member, through a shared file. */
final class StoppableClocks {
  // The words of the shared file.
  private static final int ELAPSED = 0;
  private static final int WALL = 1;
  private static final int WORDS = 2;

  private final Path file;
  private final LongBuffer behindNanos;

  StoppableClocks(Path file) throws IOException {
    this.file = Files.createFile(file);
    try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      behindNanos =
          channel
              .map(FileChannel.MapMode.READ_WRITE, 0, WORDS * Long.BYTES)
              .order(ByteOrder.nativeOrder())
              .asLongBuffer();
    }
  }

  /** Compiles the library into a directory, and returns its path. */
  static Path compile(Path directory) throws IOException {
    return NativeCode.compile(
        StoppableClocks.class,
        List.of("hidden_pause.c"),
        directory.resolve("hidden_pause.so"),
        "-O2",
        "-shared",
        "-fPIC");
  }

  Map<String, String> environment() {
    return Map.of("CHAOS_HIDDEN_PAUSES", file.toString());
  }

  /** Sets all clocks back. The process must have been paused for this long, and must still be. */
  void hide(long nanos) {
    behindNanos.put(ELAPSED, behindNanos.get(ELAPSED) + nanos);
    behindNanos.put(WALL, behindNanos.get(WALL) + nanos);
  }

  void correctWallClock() {
    behindNanos.put(WALL, 0);
  }
}
