package dev.stator.chaos.fault.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A member's own file system. */
public sealed interface Disk permits MemoryDisk, Ext4Disk {
  String FILLER = "filler";

  /** Returns the mount point. */
  Path root();

  void unmount() throws IOException;

  /** Uses all free space. */
  default void fill() {
    for (int chunk : new int[] {1 << 20, 4096}) {
      var zeroes = ByteBuffer.allocate(chunk);
      try (var file =
          FileChannel.open(
              root().resolve(FILLER), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        while (true) {
          file.write(zeroes.clear());
        }
      } catch (IOException full) {
        // No chunk of this size fits any more.
      }
    }
  }

  default boolean isFilled() {
    return Files.exists(root().resolve(FILLER));
  }

  default void free() throws IOException {
    Files.deleteIfExists(root().resolve(FILLER));
  }
}
