package dev.stator.storage.dedup;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.stator.runtime.memory.MemoryAccount;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Zeroed memory for an {@link OutcomeSegment}. It is on the heap while the account has room, and
 * otherwise in a memory-mapped temporary file that the operating system can page out. Allocation is
 * never refused, because a replica must apply every committed entry whatever its memory budget.
 *
 * @param free releases the memory; must be called exactly once
 */
record SegmentBuffer(LongBuffer longs, Runnable free) {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentBuffer.class);
  private static final String SPILL_FILE = "deduplication.tmp";
  private static final int ZEROS_BYTES = 64 << 10;

  static SegmentBuffer allocate(int longs, MemoryAccount account, Path spillFolder) {
    long bytes = (long) longs * Long.BYTES;
    if (!account.tryReserve(bytes)) {
      try {
        return map(spillFolder.resolve(SPILL_FILE), bytes);
      } catch (IOException e) {
        LOG.warn(
            "Cannot spill the deduplication index to {}, so it exceeds its memory limit: {}",
            spillFolder,
            e.toString());
        account.charge(bytes);
      }
    }
    return new SegmentBuffer(LongBuffer.allocate(longs), () -> account.release(bytes));
  }

  private static SegmentBuffer map(Path file, long bytes) throws IOException {
    Files.deleteIfExists(file);
    try (var channel = FileChannel.open(file, CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE)) {
      // Allocate the blocks now: on a full disk, a store into a sparse mapping raises SIGBUS.
      var zeros = ByteBuffer.allocate(ZEROS_BYTES);
      for (long written = 0; written < bytes; ) {
        written += channel.write(zeros.clear().limit((int) Math.min(ZEROS_BYTES, bytes - written)));
      }
      @SuppressWarnings("MustBeClosedChecker") // closed with the buffer
      var arena = Arena.ofShared();
      var mapped = channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena);
      return new SegmentBuffer(
          mapped.asByteBuffer().order(ByteOrder.nativeOrder()).asLongBuffer(), arena::close);
    }
  }
}
