package dev.stator.replication.ratis.internals;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** ArchitectureTest checks that no other class of this module uses reflection. */
class RatisFieldTest {
  private static final String FROZEN =
      """
      read server.impl.FollowerState.outstandingOp
      read server.impl.LeaderStateImpl.startupLogEntry
      read server.impl.LeaderStateImpl.updateCommitEvent
      read server.impl.RaftServerImpl.lifeCycle
      read server.impl.ServerState.stateMachineUpdater
      read server.raftlog.segmented.BufferedWriteChannel.writeBuffer
      read server.raftlog.segmented.LogSegment.records
      read server.raftlog.segmented.SegmentedRaftLog.cacheEviction
      read server.raftlog.segmented.SegmentedRaftLog.fileLogWorker
      read server.raftlog.segmented.SegmentedRaftLogOutputStream.out
      read server.raftlog.segmented.SegmentedRaftLogWorker.out
      read server.raftlog.segmented.SegmentedRaftLogWorker.queue
      read server.storage.RaftStorageImpl$MetaFile.ref
      read server.storage.RaftStorageImpl.metaFile
      read util.DataBlockingQueue.lock
      replace server.impl.LeaderStateImpl.raftLog
      replace server.impl.RaftServerImpl.divisionProperties
      replace server.impl.RaftServerImpl.serverExecutor
      replace server.impl.StateMachineUpdater.awaitForSignal
      replace server.raftlog.segmented.BufferedWriteChannel.forced
      replace server.raftlog.segmented.LogSegment$Records.map
      replace server.raftlog.segmented.LogSegment.cacheLoader
      replace server.raftlog.segmented.SegmentedRaftLogWorker.flushIndex
      replace server.raftlog.segmented.SegmentedRaftLogWorker.submitUpdateCommitEvent
      replace util.DataBlockingQueue.notEmpty
      """;

  @Test
  void theListOfPrivateFieldsIsFrozen() {
    assertEquals(
        FROZEN,
        Stream.of(RatisField.values()).map(RatisFieldTest::line).sorted().collect(joining()),
        "Further access to Ratis's private fields needs a decision record. See docs/internals/decisions/0007-ratis-internals.md");
  }

  private static String line(RatisField field) {
    return (field.isReplaced() ? "replace " : "read ")
        + field.qualifiedName().replace("org.apache.ratis.", "")
        + "\n";
  }
}
