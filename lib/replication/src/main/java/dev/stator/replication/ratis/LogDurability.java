package dev.stator.replication.ratis;

import dev.stator.replication.ratis.disk.FsyncMark;
import dev.stator.replication.ratis.disk.HardState;
import dev.stator.replication.ratis.disk.SegmentFile;
import dev.stator.replication.ratis.monitor.LogTimer;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.apache.ratis.server.raftlog.segmented.FlushBridge;

/**
 * Completes what Ratis omits before it counts an entry as durable (INV-3). It fsyncs the directory
 * of a new segment and the files of a truncation, advances the {@link FsyncMark}, and stops
 * counting entries as soon as their truncation is requested. After a failure, no further entry
 * counts and the replica stops. Thread-safe.
 */
final class LogDurability implements FlushBridge.Listener {
  private final HardState state;
  private final FsyncMark mark;
  private final LogTimer timer;
  private final Consumer<IOException> stop;

  /** The last index that each pending truncation keeps. Ratis's task queue bounds it. */
  private final ArrayDeque<Long> truncations = new ArrayDeque<>();

  private long fsyncedIndex;
  private boolean markedTruncating;
  private boolean failed;
  private volatile long indexMax = Long.MAX_VALUE;

  /**
   * @param stop stops the replica; must not block
   */
  LogDurability(
      HardState state,
      FsyncMark mark,
      long fsyncedIndex,
      LogTimer timer,
      Consumer<IOException> stop) {
    this.timer = timer;
    this.state = state;
    this.mark = mark;
    this.fsyncedIndex = fsyncedIndex;
    this.stop = stop;
  }

  @Override
  public long indexMax() {
    return indexMax;
  }

  @Override
  public synchronized void fsynced(long index, boolean newFile) {
    record(
        index,
        () -> {
          if (newFile) {
            fsync(SegmentFile.directory(state.group()));
          }
        },
        /* syncMark= */ newFile); // so that the loss of a whole segment is always detected
    timer.fsyncEnded();
  }

  /** The entries from {@code index} on are about to be removed, which must not look like damage. */
  synchronized void truncating(long index) {
    record(
        fsyncedIndex,
        () -> {
          truncations.add(index - 1);
          indexMax = Math.min(indexMax, index - 1);
        },
        /* syncMark= */ true);
  }

  @Override
  public synchronized void truncated(long index) {
    record(
        index,
        () -> {
          var segments = SegmentFile.list(state.group());
          if (!segments.isEmpty()) {
            fsync(segments.getLast().path());
          }
          fsync(SegmentFile.directory(state.group()));
          truncations.poll();
          indexMax = truncations.stream().min(Long::compare).orElse(Long.MAX_VALUE);
        },
        /* syncMark= */ false);
  }

  @Override
  public synchronized void replaced(long index) {
    record(
        index,
        () -> {
          truncations.clear();
          indexMax = Long.MAX_VALUE;
        },
        /* syncMark= */ true);
  }

  private interface Step {
    void run() throws IOException;
  }

  /** Runs a step after which the log is durable through {@code index}, and sets the mark. */
  private void record(long index, Step step, boolean syncMark) {
    if (failed) {
      return;
    }
    try {
      step.run();
      boolean truncating = index >= indexMax;
      mark.set(Math.min(index, indexMax), truncating);
      if (syncMark || truncating != markedTruncating) {
        mark.sync();
      }
      markedTruncating = truncating;
      fsyncedIndex = index;
    } catch (IOException e) {
      failed = true;
      indexMax = Math.min(indexMax, Math.min(index, fsyncedIndex));
      stop.accept(e);
    }
  }

  private void fsync(Path path) throws IOException {
    if (state.fsync()) {
      DurableFile.fsync(path);
    }
  }
}
