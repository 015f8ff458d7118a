package dev.stator.replication.ratis.disk;

import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code fsynced}, which holds the index through which a log has been fsynced. It tells a
 * damaged or shortened log from an interrupted write. Thread-safe.
 *
 * <p>The mark is overwritten in place after each fsync of the log, and before the acknowledgement.
 * It is itself fsynced only about once a second, because a second fsync would double the cost of a
 * write. So it is exact after a process crash, and a lower bound after a power cut.
 */
public final class FsyncMark implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FsyncMark.class);
  static final String NAME = "fsynced";
  private static final int BYTES = Long.BYTES + Integer.BYTES;

  private final Path group;
  private final boolean fsync;

  /** Taken before this object's monitor, so that a write never waits for an fsync. */
  private final Object syncLock = new Object();

  private volatile RandomAccessFile file;
  private long index;
  private volatile boolean dirty;
  private boolean closed;

  /** Opens or creates the mark, and durably sets it. */
  FsyncMark(Path group, long index, boolean fsync) throws IOException {
    this.group = group;
    this.fsync = fsync;
    this.index = index;
    this.file = open(group, index, fsync);
  }

  private static RandomAccessFile open(Path group, long index, boolean fsync) throws IOException {
    var file = new RandomAccessFile(group.resolve(NAME).toFile(), "rw");
    try {
      file.write(encode(index));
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

  /** Returns a group's mark, or nothing if it is missing or damaged. */
  static OptionalLong read(Path group) throws IOException {
    byte[] content = Checksummed.read(group.resolve(NAME));
    return content == null || content.length != Long.BYTES
        ? OptionalLong.empty()
        : OptionalLong.of(ByteBuffer.wrap(content).getLong());
  }

  static byte[] encode(long index) {
    return Checksummed.wrap(ByteBuffer.allocate(Long.BYTES).putLong(index).array());
  }

  public synchronized void set(long fsyncedIndex) throws IOException {
    if (fsyncedIndex != index) {
      file.seek(0);
      file.write(encode(fsyncedIndex));
      index = fsyncedIndex;
      dirty = true;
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

  /** Writes the file again if it is missing or damaged. */
  public void scrub() throws IOException {
    synchronized (syncLock) {
      synchronized (this) {
        if (!closed && !read(group).equals(OptionalLong.of(index))) {
          LOG.warn("Repairing the missing or damaged file {}", group.resolve(NAME));
          file.close();
          file = open(group, index, fsync);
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
