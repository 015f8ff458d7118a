package dev.stator.replication.ratis.monitor;

import dev.stator.runtime.observe.RaftTimings;
import org.jspecify.annotations.Nullable;

/** Times the fsyncs and commits of one log. Thread-safe. */
public final class LogTimer {
  private volatile RaftTimings.@Nullable Listener listener;
  private volatile long fsyncStartNanos;
  private volatile boolean fsyncing;

  public void listen(RaftTimings.@Nullable Listener next) {
    listener = next;
  }

  public void fsyncStarted() {
    fsyncStartNanos = System.nanoTime();
    fsyncing = true;
  }

  public void fsyncEnded() {
    var current = listener;
    if (fsyncing && current != null) {
      current.fsynced(pendingFsyncNanos());
    }
    fsyncing = false;
  }

  public long pendingFsyncNanos() {
    return fsyncing ? Math.max(0, System.nanoTime() - fsyncStartNanos) : 0;
  }

  public void committed(long nanos) {
    var current = listener;
    if (current != null) {
      current.committed(nanos);
    }
  }
}
