package dev.stator.runtime.observe;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The sources of the latency measurements of a Raft server. No method waits for the disk. */
public interface RaftTimings {
  /** Receives the duration of each operation. It must not block. */
  interface Listener {
    void fsynced(long nanos);

    /** A leader's entry took this long from its append to the end of its apply. */
    void committed(long nanos);
  }

  /** Sets the only listener. */
  void listen(Listener listener);

  /** Passes on the pause that this process meets repeatedly, so that elections allow for it. */
  void recordPauses(Duration pause);

  /** Returns the age of the oldest log fsync in progress, or 0. */
  long pendingFsyncNanos();

  /** Returns the age of the oldest entry that a leader has appended and not applied, or 0. */
  long pendingCommitNanos();

  /**
   * Returns the IDs of up to {@code limit} voters in other processes, group by group and in a
   * stable order.
   */
  List<String> peers(int limit);

  /** Makes one round trip to a peer's Raft port. */
  void ping(String peer) throws IOException;
}
