package dev.stator.replication.ratis;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Proposal;
import dev.stator.replication.RpcHooks;
import dev.stator.replication.ratis.internals.RatisField;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.DivisionBridge;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
@Slow
class DivisionBridgeTest extends FollowerFixture {
  private static final RaftPeerId N1 = RaftPeerId.valueOf("n1");
  private static final RaftPeerId N2 = RaftPeerId.valueOf("n2");

  private LoopbackCluster pair() throws IOException {
    return new LoopbackCluster(dir.resolve("pair"), 2, false);
  }

  private static RaftServer.Division n1(LoopbackCluster cluster) throws IOException {
    return ((RatisGroup<?>) cluster.log("n1")).log().division();
  }

  @Test
  void aFollowerCampaignsAlthoughItsLastEntryIsFromAnEarlierTerm() throws Exception {
    var server = follower();
    var answers = new PeerAnswers(server);
    Futures.get(send(answers, -1, 1));
    var heartbeat = request(0, 0).setLeaderTerm(TERM + 1).build();
    Futures.get(answers.append(heartbeat));
    var election =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(heartbeat.getServerRequest())
            .setLeaderLastEntry(TermIndex.valueOf(TERM, 0).toProto());
    assertFalse(
        server.startLeaderElection(election.build()).getServerReply().getSuccess(),
        "Ratis's public call now starts this election, so the bridge may be unnecessary");

    assertTrue(DivisionBridge.campaign(division(), /* deposes= */ true));

    Await.until("a new term", () -> division().getInfo().getCurrentTerm() > TERM + 1);
  }

  @Test
  void aReplicaWithPausedElectionsStartsNoTerm() throws Exception {
    Futures.get(send(new PeerAnswers(follower()), -1, 0));
    var info = division().getInfo();

    DivisionBridge.pauseElections(division());
    DivisionBridge.campaign(division(), /* deposes= */ true);

    Await.throughout("the same term", Duration.ofSeconds(1), () -> info.getCurrentTerm() == TERM);
  }

  /** The direct executor makes the refusal arrive before Ratis has started the timeout. */
  @Test
  void aLeaderAcceptsWritesAfterATransferThatIsRefusedAtOnce() throws IOException {
    try (var hooks = new RpcHooks();
        var cluster = pair().startWithStableLeader()) {
      cluster.put("before");
      var leader = cluster.log("n1");
      var pool = requireNonNull(RatisField.DIVISION_EXECUTOR.get(n1(cluster)));
      RatisField.DIVISION_EXECUTOR.set(n1(cluster), MoreExecutors.newDirectExecutorService());
      hooks.onStartElection(
          cluster,
          () -> {
            throw new IllegalStateException("refused");
          });

      assertFalse(Futures.get(leader.transferLeadership(ANY_TERM, "n2")));
      RatisField.DIVISION_EXECUTOR.set(n1(cluster), pool);

      assertInstanceOf(
          Proposal.Committed.class, Futures.get(leader.propose(ANY_TERM, new byte[1])));
    }
  }

  @Test
  void aLeaderStepsDownOnlyInTheGivenTerm() throws IOException {
    try (var cluster = pair().startWithStableLeader()) {
      var leader = n1(cluster);
      long term = leader.getInfo().getCurrentTerm();
      DivisionBridge.stepDown(leader, term - 1);
      assertEquals(term, cluster.put("first").position().term());

      DivisionBridge.stepDown(leader, term);

      Await.until("n1 follows", () -> !leader.getInfo().isLeader());
    }
  }

  /** Ordinary heartbeats are 30 seconds apart, so waiting for them would time out. */
  @Test
  void aNudgeSendsARequestAtOnce() throws IOException {
    try (var cluster = pair().startWithStableLeader();
        var hooks = new RpcHooks()) {
      var requests = new AtomicInteger();
      hooks.onAppend(cluster, (_, _) -> requests.incrementAndGet());

      Await.until(
          "many requests",
          () -> {
            DivisionBridge.nudgeFollowers(n1(cluster));
            return requests.get() >= 20;
          });
    }
  }

  @Test
  void theLeadersViewOfItsFollowersIsReadable() throws IOException {
    try (var cluster = pair().startWithStableLeader()) {
      var leader = n1(cluster);
      cluster.put("first");

      cluster.await(
          "both have fsynced the log",
          () -> {
            long last = leader.getRaftLog().getNextIndex() - 1;
            return DivisionBridge.fsyncedIndexes(leader).equals(Map.of(N1, last, N2, last));
          });
      assertEquals(N2, DivisionBridge.appenders(leader).getFirst().getFollowerId());
      assertTrue(DivisionBridge.isElectable(leader));
      assertTrue(DivisionBridge.isStableVoter(leader, N2));
      assertFalse(DivisionBridge.isOneOfThreeVoters(leader, N2));
      assertEquals(Set.of(), DivisionBridge.silentFollowers(leader, Long.MAX_VALUE));
      cluster.stop("n2");
      Await.until("n2 is silent", () -> DivisionBridge.silentFollowers(leader, 1).contains(N2));
    }
  }
}
