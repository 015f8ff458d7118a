package dev.stator.chaos.fault.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;

/** The ways to damage one stored file. */
public enum FileDamage {
  /** Inverts one bit. */
  FLIP,
  /** Zeroes one block, or everything from an offset. */
  ZERO,
  TRUNCATE,
  DELETE;

  private static final int BLOCK_BYTES = 4096;

  /** Durably damages a random file of a stopped process, and describes the change. */
  public String applyToAnyFile(Path directory, Random random) throws IOException {
    var file = choose(directory, random);
    byte[] bytes = Files.readAllBytes(file);
    int used = usedBytes(bytes);
    int at = this == DELETE || (this != FLIP && random.nextInt(4) == 0) ? 0 : random.nextInt(used);
    int end = bytes.length;
    switch (this) {
      case FLIP -> {
        end = at + 1;
        bytes[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        Files.write(file, bytes);
      }
      case ZERO -> {
        if (random.nextBoolean()) {
          at -= at % BLOCK_BYTES;
          end = Math.min(end, at + BLOCK_BYTES);
        }
        Arrays.fill(bytes, at, end, (byte) 0);
        Files.write(file, bytes);
      }
      case TRUNCATE -> Files.write(file, Arrays.copyOf(bytes, at));
      case DELETE -> Files.delete(file);
    }
    try (var changed =
        FileChannel.open(this == DELETE ? Objects.requireNonNull(file.getParent()) : file)) {
      changed.force(true);
    }
    return "%s %s, bytes %d to %d (%d used)"
        .formatted(this, directory.relativize(file), at, end, used);
  }

  /**
   * A third of the choices are open log segments. The others give each kind of file the same
   * chance.
   */
  private static Path choose(Path directory, Random random) throws IOException {
    var byKind = new TreeMap<String, List<Path>>();
    var segments = new ArrayList<Path>();
    for (var file : files(directory)) {
      if (usedBytes(Files.readAllBytes(file)) > 0) {
        var kind = String.valueOf(file.getFileName()).replaceAll("[0-9a-f-]{36}|\\d+", "");
        byKind.computeIfAbsent(kind, _ -> new ArrayList<>()).add(file);
        if (TornWrites.isOpenSegment(file)) {
          segments.add(file);
        }
      }
    }
    var candidates =
        !segments.isEmpty() && random.nextInt(3) == 0
            ? segments
            : List.copyOf(byKind.values()).get(random.nextInt(byKind.size()));
    return candidates.get(random.nextInt(candidates.size()));
  }

  static List<Path> files(Path directory) throws IOException {
    try (var paths = Files.walk(directory)) {
      return paths.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /** Returns the length without trailing zeros, which are usually preallocated space. */
  static int usedBytes(byte[] bytes) {
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    return used;
  }
}
