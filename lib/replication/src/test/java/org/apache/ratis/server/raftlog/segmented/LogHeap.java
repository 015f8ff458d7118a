package org.apache.ratis.server.raftlog.segmented;

import java.util.stream.LongStream;
import org.apache.ratis.server.raftlog.RaftLog;

/** Shows what Ratis really keeps on the heap for a log, whatever Stator has counted. */
public final class LogHeap {
  private LogHeap() {}

  public static long cachedEntries(RaftLog log) {
    return LongStream.range(log.getStartIndex(), log.getNextIndex())
        .filter(index -> segment(log, index).getEntryFromCache(log.getTermIndex(index)) != null)
        .count();
  }

  /** Returns the object in the segment's index that locates an entry. */
  public static Object indexRecord(RaftLog log, long index) {
    return segment(log, index).getLogRecord(index);
  }

  private static LogSegment segment(RaftLog log, long index) {
    return ((SegmentedRaftLog) log).getRaftLogCache().getSegment(index);
  }
}
