package dev.stator.chaos.fault.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Leaves a part of an unfinished append in each open Raft log segment, without changing an fsynced
 * record. The part comes from the bytes that a power cut discarded. If there are none, it comes
 * from a copy of the last record.
 *
 * <p>This class parses segments itself, so that it shares no bug with the code under test.
 */
public final class TornWrites {
  private static final int HEADER_BYTES = "RaftLog1".length();
  private static final int LENGTH_BYTES_MAX = 4;

  private final Map<Path, byte[]> beforeCut = new TreeMap<>();

  /** Reads the open segments of a stopped process, before the power cut. */
  public TornWrites(Path directory) throws IOException {
    for (var file : FileDamage.files(directory)) {
      if (isOpenSegment(file)) {
        beforeCut.put(file, Files.readAllBytes(file));
      }
    }
  }

  static boolean isOpenSegment(Path file) {
    return String.valueOf(file.getFileName()).matches("log_inprogress_\\d+");
  }

  /** Tears the segments after the power cut, and returns how many it tore. */
  public int apply(Random random) throws IOException {
    int torn = 0;
    for (var segment : beforeCut.entrySet()) {
      if (Files.exists(segment.getKey()) && tear(segment.getKey(), segment.getValue(), random)) {
        torn++;
      }
    }
    return torn;
  }

  private static boolean tear(Path file, byte[] written, Random random) throws IOException {
    byte[] durable = Files.readAllBytes(file);
    int last = HEADER_BYTES;
    int end = HEADER_BYTES;
    for (int next = recordEnd(durable, end); next > 0; next = recordEnd(durable, end)) {
      last = end;
      end = next;
    }
    if (end == HEADER_BYTES || FileDamage.usedBytes(durable) > end) {
      return false; // The segment is empty, or already torn.
    }
    byte[] append =
        recordEnd(written, end) > 0
            ? Arrays.copyOfRange(written, end, FileDamage.usedBytes(written))
            : Arrays.copyOfRange(durable, last, end);
    int split = random.nextInt(1, append.length - Integer.BYTES);
    // A disk can also write a later sector before an earlier one.
    var part =
        random.nextInt(4) == 0
            ? ByteBuffer.wrap(append).position(split)
            : ByteBuffer.wrap(append).limit(split);
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(part, (long) end + part.position());
      channel.force(true);
    }
    return true;
  }

  /** Returns the end of the intact record (varint length, entry, CRC-32C) at an offset, or -1. */
  private static int recordEnd(byte[] bytes, int start) {
    int length = 0;
    int at = start;
    while (at < bytes.length && at - start < LENGTH_BYTES_MAX) {
      length |= (bytes[at] & 0x7f) << (7 * (at - start));
      if (bytes[at++] >= 0) {
        break;
      }
    }
    int end = at + length + Integer.BYTES;
    if (length == 0 || end > bytes.length) {
      return -1;
    }
    var checksum = new CRC32C();
    checksum.update(bytes, start, at + length - start);
    return (int) checksum.getValue() == ByteBuffer.wrap(bytes).getInt(at + length) ? end : -1;
  }
}
