package dev.stator.storage.replica;

import dev.stator.runtime.file.ChecksummedFile;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest term of the control plane that this node knows, from orders and from the replies to
 * its heartbeats. The node rejects the orders of earlier terms, also after a restart. Thread-safe.
 *
 * <p>The term must be able to fall, because a metadata restore can start below the term of a node
 * that it did not reach. So each heartbeat carries this term, and a leader replies with a lower one
 * only after it has confirmed its leadership, which a deposed leader cannot do.
 */
public final class TermFence implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TermFence.class);

  private final Path file;
  private final boolean fsync;
  private final AtomicLong term;
  private final ReentrantLock saving = new ReentrantLock();
  private volatile long savedTerm;
  private long warnedTerm;
  private boolean closed;

  private TermFence(Path file, boolean fsync) {
    this.file = file;
    this.fsync = fsync;
    this.savedTerm = read(file);
    this.term = new AtomicLong(savedTerm);
  }

  /** Opens a data directory's fence. Without an intact file, its term is 0. */
  public static TermFence open(Path directory, boolean fsync) {
    return new TermFence(directory.resolve("fencing-term"), fsync);
  }

  private static long read(Path file) {
    try (var in = ChecksummedFile.open(file)) {
      if (in != null) {
        return new DataInputStream(in).readLong();
      }
      if (Files.exists(file)) {
        LOG.warn("{} is damaged, and will be written again. Check the disk", file);
      }
    } catch (IOException e) {
      LOG.warn("Cannot read {}, which will be written again: {}", file, e.toString());
    }
    return 0;
  }

  public long term() {
    return term.get();
  }

  /** Returns whether an order of this term may run. A new term is saved first. */
  boolean admits(long orderTerm) {
    if (term.accumulateAndGet(orderTerm, Math::max) == orderTerm) {
      save();
    }
    return orderTerm >= term.get();
  }

  /**
   * Adopts the term in the reply to a heartbeat. Does no I/O, so that a stalled disk does not stop
   * the heartbeats.
   *
   * @param sentTerm the term in the heartbeat. The reply cannot undo a later order's term
   * @param replyTerm 0 if the reply has none
   */
  public void learn(long sentTerm, long replyTerm) {
    if (replyTerm != 0) {
      term.updateAndGet(known -> known == sentTerm ? replyTerm : Math.max(known, replyTerm));
    }
  }

  /**
   * Writes the term if it has changed. A failure is only logged, because a node with a full disk
   * must still accept the orders that free space.
   */
  public void save() {
    if (savedTerm == term.get()) {
      return;
    }
    saving.lock();
    try {
      long current = term.get();
      if (!closed && savedTerm != current) {
        write(current);
      }
    } finally {
      saving.unlock();
    }
  }

  private void write(long current) {
    try {
      ChecksummedFile.write(file, ByteBuffer.allocate(Long.BYTES).putLong(current).array(), fsync);
      savedTerm = current;
    } catch (IOException e) {
      if (warnedTerm != current) {
        warnedTerm = current;
        LOG.warn("Cannot write {}, which will be retried: {}", file, e.toString());
      }
    }
  }

  /** Saves the term for the last time. */
  @Override
  public void close() {
    saving.lock();
    try {
      save();
      closed = true;
    } finally {
      saving.unlock();
    }
  }
}
