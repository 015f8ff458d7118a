package dev.stator.replication.ratis.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.testing.GoldenBytes;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.junit.jupiter.api.Test;

class HistoryTest {
  private static final long X = 7;
  private static final long Y = 8;

  @Test
  void aPrefixOrAGapIsNoDifference() {
    var whole = committed(new TermSpan(1, X, 0, 9), new TermSpan(3, Y, 10, 20));
    assertNull(whole.difference(committed(new TermSpan(1, X, 0, 9))));
    assertNull(whole.difference(committed(new TermSpan(3, TermSpan.UNKNOWN_LEADER, 15, 30))));
  }

  @Test
  void oneCommittedEntryMoreIsAConflict() {
    var longer = committed(new TermSpan(1, X, 0, 10));
    var elected = committed(new TermSpan(2, Y, 10, 10));
    assertNotNull(longer.provenConflict(elected));
    assertNotNull(elected.provenConflict(longer));
  }

  @Test
  void anUncommittedEntryMayDifferUnlessItIsALeadersOrItsTermHadTwoLeaders() {
    var deposed = History.EMPTY.withTail(List.of(new TermSpan(2, X, 10, 12)));
    var current = committed(new TermSpan(3, Y, 10, 20));
    assertNull(deposed.conflictWithLeader(current));
    assertNull(current.provenConflict(deposed));
    assertNotNull(deposed.difference(current));
    assertNotNull(current.conflictWithLeader(deposed));
    assertEquals(
        "term 2 had two leaders", deposed.provenConflict(committed(new TermSpan(2, Y, 20, 30))));
  }

  @Test
  void aRecoveryHasDecidedAgainstEarlierHistoriesOnly() {
    var recovered = committed(new TermSpan(100, Y, 5, 9)).withRecovery(100);
    var abandoned = committed(new TermSpan(1, X, 0, 20));
    assertNull(recovered.difference(abandoned));
    assertNull(abandoned.difference(History.EMPTY.withCommitted(recovered)));
    assertNotNull(recovered.provenConflict(committed(new TermSpan(101, X, 8, 9))));
    assertNotNull(
        recovered.provenConflict(committed(new TermSpan(1, X, 0, 4), new TermSpan(101, X, 8, 9))));
  }

  @Test
  void itKeepsTheLatestTermsOfOneLog() {
    var history = committed(new TermSpan(1, X, 0, 20), new TermSpan(5, Y, 10, 12));
    assertEquals(List.of(new TermSpan(5, Y, 10, 11)), history.through(11).committed());
    assertEquals(List.of(TermSpan.of(5, Y, 10)), history.through(10).committed());
    for (int term = 20; term < 20 + History.TERMS_MAX; term++) {
      history = history.withCommitted(TermSpan.of(term, X, term));
    }
    assertEquals(TermSpan.of(20, X, 20), history.committed().getFirst());
  }

  @Test
  void historiesKeepTheirBytes() throws IOException {
    var golden = GoldenBytes.open("history");
    var history =
        new History(1, 10, List.of(new TermSpan(2, 3, 4, 5)), List.of(new TermSpan(6, 7, 8, 9)));
    golden.check(
        "history in an append request",
        history,
        value ->
            AppendEntriesRequestProto.newBuilder()
                .mergeUnknownFields(HistoryMessages.field(value))
                .build()
                .toByteArray(),
        bytes -> HistoryMessages.in(AppendEntriesRequestProto.parseFrom(bytes)));
    golden.check(
        "omitted history",
        AppendEntriesRequestProto.newBuilder()
            .mergeUnknownFields(HistoryMessages.OMITTED)
            .build()
            .toByteArray());
    golden.check(
        "history request",
        new HistoryMessages.Request(RaftRpcRequestProto.newBuilder().setCallId(1).build(), true),
        HistoryMessages.Request::encode,
        HistoryMessages.Request::decode);
    for (var state : DirectoryState.values()) {
      golden.check(
          "history report of " + state,
          new HistoryMessages.Report(state, History.EMPTY),
          HistoryMessages.Report::encode,
          HistoryMessages.Report::decode);
    }
    golden.verify();
  }

  private static History committed(TermSpan... spans) {
    var history = History.EMPTY;
    for (var span : spans) {
      history = history.withCommitted(span);
    }
    return history;
  }
}
