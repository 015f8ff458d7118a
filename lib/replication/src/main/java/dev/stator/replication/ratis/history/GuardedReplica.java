package dev.stator.replication.ratis.history;

import dev.stator.replication.LogPosition;
import java.io.IOException;
import java.util.Collection;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;

/** What a {@link HistoryGuard} needs of its replica. Thread-safe. */
public interface GuardedReplica {
  /** Names the group for operators. */
  String groupName();

  String nodeId() throws IOException;

  long term() throws IOException;

  boolean isAlive();

  LogPosition applied();

  /** Returns the last entry of the log, or of the snapshot if that is later. */
  LogPosition last() throws IOException;

  /** Returns the index of the oldest entry in the log, or -1 if it is empty. */
  long firstIndex() throws IOException;

  /** Returns the term of an entry, or -1 if it is not in the log. Does not read the disk. */
  long termOf(long index) throws IOException;

  /** Returns an entry of the log, or null. It may read the disk. */
  @Nullable LogEntryProto read(long index) throws IOException;

  /** Returns the old and new voters. */
  Collection<RaftPeer> voters() throws IOException;

  /** Stops leading, if it does. Does not block. */
  void resign();

  /** Sends a {@link HistoryMessages.Request}. Blocks. */
  HistoryMessages.Report ask(RaftPeer peer, boolean conflict) throws IOException;
}
