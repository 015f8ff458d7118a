package dev.stator.replication.ratis.disk;

import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code fsynced}, which holds the index through which a log has been fsynced. It tells a
 * damaged or shortened log from an interrupted write. Thread-safe.
 *
 * <p>The mark is overwritten in place after each fsync of the log, and before the acknowledgement.
 * It is itself fsynced only about once a second, because a second fsync would double the cost of a
 * write. So it is exact after a process crash, and a lower bound after a power cut.
 *
 * <p>While the entries after the mark are being truncated, the file holds {@code -3 - index}
 * instead. A crash can then leave gaps or shortened segments after the mark, which are not damage.
 */
public final class FsyncMark implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FsyncMark.class);
  static final String NAME = "fsynced";
  private static final int BYTES = Long.BYTES + Integer.BYTES;

  private static final long TRUNCATING_BASE = -3;

  /**
   * The content of the file.
   *
   * @param truncating whether all entries after {@code index} are being removed
   */
  record Value(long index, boolean truncating) {
    byte[] encode() {
      long stored = truncating ? TRUNCATING_BASE - index : index;
      return Checksummed.wrap(ByteBuffer.allocate(Long.BYTES).putLong(stored).array());
    }
  }

  private final Path group;
  private final boolean fsync;

  /** Taken before this object's monitor, so that a write never waits for an fsync. */
  private final Object syncLock = new Object();

  private volatile RandomAccessFile file;
  private Value value;
  private volatile boolean dirty;
  private boolean closed;

  /** Opens or creates the mark, and durably sets it. */
  FsyncMark(Path group, long index, boolean fsync) throws IOException {
    this.group = group;
    this.fsync = fsync;
    this.value = new Value(index, /* truncating= */ false);
    this.file = open(group, value, fsync);
  }

  private static RandomAccessFile open(Path group, Value value, boolean fsync) throws IOException {
    var file = new RandomAccessFile(group.resolve(NAME).toFile(), "rw");
    try {
      file.write(value.encode());
      file.setLength(BYTES);
      if (fsync) {
        file.getFD().sync();
        DurableFile.fsync(group);
      }
      return file;
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  /** Returns a group's mark, or null if it is missing or damaged. */
  static @Nullable Value read(Path group) throws IOException {
    byte[] content = Checksummed.read(group.resolve(NAME));
    if (content == null || content.length != Long.BYTES) {
      return null;
    }
    long stored = ByteBuffer.wrap(content).getLong();
    boolean truncating = stored < -1;
    return new Value(truncating ? TRUNCATING_BASE - stored : stored, truncating);
  }

  /**
   * @param truncating whether all later entries are being removed. Call {@link #sync} whenever this
   *     changes
   */
  public synchronized void set(long fsyncedIndex, boolean truncating) throws IOException {
    var next = new Value(fsyncedIndex, truncating);
    if (!next.equals(value)) {
      write(next);
    }
  }

  /** Makes the last {@link #set} durable. */
  public void sync() throws IOException {
    synchronized (syncLock) {
      if (dirty && fsync && !closed) {
        dirty = false;
        file.getFD().sync();
      }
    }
  }

  /** Writes and fsyncs the unchanged mark, which shows that the disk works. */
  public void rewrite() throws IOException {
    synchronized (this) {
      if (!closed) {
        write(value);
      }
    }
    sync();
  }

  private void write(Value next) throws IOException {
    file.seek(0);
    file.write(next.encode());
    value = next;
    dirty = true;
  }

  /** Writes the file again if it is missing or damaged. */
  public void scrub() throws IOException {
    synchronized (syncLock) {
      synchronized (this) {
        if (!closed && !value.equals(read(group))) {
          LOG.warn("Repairing the missing or damaged file {}", group.resolve(NAME));
          file.close();
          file = open(group, value, fsync);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (syncLock) {
      synchronized (this) {
        try (var _ = file) {
          sync();
        } finally {
          closed = true;
        }
      }
    }
  }
}
