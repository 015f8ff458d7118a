package dev.stator.deploy.damage;

import dev.stator.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The state files of a running server. Restoring them after it has stopped undoes the flush of its
 * shutdown. As after a crash, the latest writes are then only in the Raft log.
 */
record FlushedState(Path directory, Map<Path, ByteBuffer> contents) {
  /** Reads the files until they are the same twice, so that no flush or compaction overlaps. */
  static FlushedState capture(Path directory) {
    var contents = new HashMap<Path, ByteBuffer>();
    Await.until(
        "the state files are unchanged",
        () -> {
          try {
            contents.clear();
            contents.putAll(read(directory));
            return contents.equals(read(directory));
          } catch (NoSuchFileException | UncheckedIOException changed) {
            return false;
          }
        });
    return new FlushedState(directory, contents);
  }

  void restore() throws IOException {
    for (Path file : read(directory).keySet()) {
      Files.delete(file);
    }
    for (var file : contents.entrySet()) {
      Files.write(file.getKey(), file.getValue().array());
    }
  }

  private static Map<Path, ByteBuffer> read(Path directory) throws IOException {
    var contents = new HashMap<Path, ByteBuffer>();
    try (var paths = Files.walk(directory)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        if (directory.relativize(file).toString().matches("metadata.*|partitions/\\d+/store.*")) {
          contents.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
        }
      }
    }
    return contents;
  }
}
