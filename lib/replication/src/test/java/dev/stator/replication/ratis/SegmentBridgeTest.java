package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.testing.Await;
import java.io.IOException;
import org.apache.ratis.server.impl.DivisionState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogHeap;
import org.apache.ratis.server.raftlog.segmented.SegmentReader;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The heap of a log whose entries are all in its open segment. */
class SegmentBridgeTest extends FollowerFixture {
  private static final int ENTRIES = 10;

  private PeerAnswers answers;
  private RaftLog log;

  @BeforeEach
  void append() throws Exception {
    answers = new PeerAnswers(follower());
    log = division().getRaftLog();
    Futures.get(send(answers, -1, ENTRIES));
  }

  private void applyAndAwaitEviction() throws IOException {
    Futures.get(answers.append(request(ENTRIES - 1, 0).setLeaderCommit(ENTRIES - 1).build()));
    Await.until("all entries are evicted", () -> LogHeap.cachedEntries(log) == 0);
  }

  @Test
  void appliedEntriesOfTheOpenSegmentAreEvicted() throws IOException {
    assertEquals(ENTRIES, LogHeap.cachedEntries(log));
    applyAndAwaitEviction();
  }

  @Test
  void aCacheMissLoadsOnlyOneEntry() throws IOException {
    var entry = log.get(3);
    applyAndAwaitEviction();

    assertEquals(entry, log.get(3));
    assertEquals(0, LogHeap.cachedEntries(log));
  }

  @Test
  void theReaderForAppendersCachesNothing() throws IOException {
    var entry = log.get(4);
    applyAndAwaitEviction();
    var span = SegmentReader.span(log, 3, 2, Integer.MAX_VALUE);

    var entries = SegmentReader.read(log, span);

    assertEquals(2, entries.size());
    assertEquals(entry, entries.getLast());
    assertEquals(0, LogHeap.cachedEntries(log));
    assertEquals(1, SegmentReader.span(log, 3, 2, span.bytes() - 1).entries());
  }

  @Test
  void theIndexKeepsNoObjectForAnOlderEntry() {
    assertNotSame(LogHeap.indexRecord(log, 3), LogHeap.indexRecord(log, 3));
    assertEquals(TermIndex.valueOf(TERM, 3), log.getTermIndex(3));
  }

  @Test
  void aRestartLeavesNoEntryCached() throws IOException {
    var reopened = follower().getDivision(group).getRaftLog();

    assertEquals(ENTRIES, reopened.getNextIndex());
    assertEquals(0, LogHeap.cachedEntries(reopened));
  }

  @Test
  void anEntryThatIsEvictedBeforeItIsAppliedLosesItsTransaction() throws IOException {
    var entry = TermIndex.valueOf(TERM, 3);
    assertTrue(DivisionState.hasTransaction(division(), entry));
    var own = RatisStateMachine.of(division());
    var cached = own.log().memory().cached();
    long allMemory = 1L << 40;

    cached.charge(allMemory);
    own.cache().evict();
    cached.release(allMemory);

    assertEquals(0, LogHeap.cachedEntries(log));
    assertFalse(DivisionState.hasTransaction(division(), entry));
  }
}
