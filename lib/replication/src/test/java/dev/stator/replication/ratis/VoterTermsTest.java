package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Reading;
import dev.stator.replication.ratis.message.TermQuery;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LaterTerm;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quorum reads over real Ratis. ConfirmationStoriesTest shows why each condition is needed. */
@Slow
class VoterTermsTest {
  private LoopbackCluster cluster;
  private long term;

  @BeforeEach
  void start(@TempDir Path dir) throws IOException {
    cluster = new LoopbackCluster(dir, 3, /* quorumReads= */ true).startWithStableLeader();
    cluster.putOnAll("before");
    term = cluster.log("n1").servingTerm();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void readsNeedNoEntryEvenWhileAVoterIsDown() {
    long index = cluster.log("n1").lastIndex();
    assertReadsAreServed();
    cluster.stop(log("n1").otherVoters().getFirst());
    assertReadsAreServed();
    assertEquals(index, cluster.log("n1").lastIndex());
  }

  @Test
  void aMajorityConsistsOfVotersAndALeaderThatIsStillInItsTerm() throws Exception {
    assertTrue(log("n1").hasMajority(term, "n3"::equals));
    assertFalse(log("n1").hasMajority(term, "n1"::equals));
    assertFalse(log("n1").hasMajority(term, "learner"::equals));
    assertFalse(log("n1").hasMajority(term - 1, _ -> true));
    assertFalse(log("n2").hasMajority(term, _ -> true));
    LaterTerm.enter(division("n1"));
    assertFalse(log("n1").hasMajority(term, _ -> true));
  }

  @Test
  void aVoterReportsItsTermOnlyIfItCanVouchForIt() throws Exception {
    var groups = List.of(new UUID(1, 2), cluster.groupId());
    var server = division("n2").getRaftServer();
    assertArrayEquals(
        new long[] {0, term},
        TermQuery.decodeReply(VoterTerms.answer(server, new TermQuery("n1", "n2", groups))));
    assertThrows(
        IOException.class, () -> VoterTerms.answer(server, new TermQuery("n1", "n3", groups)));

    log("n2").peers().reject("n1"::equals);
    assertEquals(0, cluster.log("n2").voterTerm("n1"));

    // Without all voters, the restriction cannot end.
    cluster.stop("n2");
    assertEquals(term, cluster.log("n3").voterTerm("n1"));
    VoteGuard.of(division("n3")).restrictOutdated("n3");
    assertEquals(0, cluster.log("n3").voterTerm("n1"));
  }

  @Test
  void aVoterReportsNoTermOfWhichItHasAppliedNothing() throws Exception {
    LaterTerm.enter(division("n3"));
    assertNotEquals(term + 1, cluster.log("n3").voterTerm("n1"));
  }

  private void assertReadsAreServed() {
    for (int i = 0; i < 20; i++) {
      assertEquals(new Reading.Value<>(1), Futures.get(cluster.log("n1").read(() -> 1)));
    }
  }

  private RatisLog log(String node) {
    return ((RatisGroup<?>) cluster.log(node)).log();
  }

  private RaftServer.Division division(String node) throws IOException {
    return log(node).division();
  }
}
