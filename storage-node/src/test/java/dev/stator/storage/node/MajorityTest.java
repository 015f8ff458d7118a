package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.PartitionRecovery.Phase;
import dev.stator.model.recovery.ReplicaState;
import dev.stator.model.settings.ScrubSettings;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.proto.node.RunningDigest;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.store.Tamper;
import dev.stator.storage.store.file.ReplicaFolder;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * INV-7: a majority decides which replica is correct, and a voter without a replica can complete
 * one.
 */
@NullMarked
class MajorityTest extends StorageNodesFixture {
  private static final String APPEND_HOOK = "RaftServerImpl.appendEntries";

  @Test
  void aDivergedLeaderStopsAndIsRebuiltFromItsFollowers() throws Exception {
    divergeLeader();
    put("after", 2);
    Await.until("the leader has stopped", () -> !replica("na").alive());
    assertTrue(replica("na").fault().contains("differs from the majority"), replica("na").fault());
    assertEquals(Commands.item("after", 2), get("after"));

    // The new replica replays the entry with the wrong digest.
    changeVoters(peers().stream().filter(peer -> !peer.nodeId().equals("na")).toList());
    assertEquals(new OrderResult.Done(), client("na").removeReplica(token("na"), 1));
    assertInstanceOf(
        OrderResult.Refused.class,
        client("na").seedReplica(token("na"), partition(), peers()),
        "it has voted before");
    assertEquals(
        new OrderResult.Done(),
        client("na").createReplica(token("na"), partition(), List.of(), false));
    changeVoters(peers());
    lead("na");
    assertEquals(Commands.item("after", 2), get("after"));
    assertVerifiedEqual(1, 3);
  }

  @Test
  void twoReplicasThatDifferServeNothingUntilTheThirdDecides() throws Exception {
    createTie();
    stopNode("na");
    startNode("A");
    Await.until("the dispute has survived the restart", () -> isDisputed("na"));
    assertNull(
        call(
            new StorageCall.Get(
                1, Commands.TABLE.tableId(), Commands.row(Commands.TABLE, "before"), false)));
    assertTrue(replica("na").alive() && replica("nb").alive());

    startNode("C");
    Await.until("the diverged replica has stopped", () -> !replica("na").alive());
    put("after", 2);
    assertEquals(Commands.item("before", 1), get("before"));
  }

  @Test
  void aRecoveryEndsATie() throws Exception {
    createTie();
    stopNode("na");
    recoverFromNb();
    put("after", 2);
    assertEquals(Commands.item("before", 1), get("before"));
  }

  @Test
  void anOutvotedReplicaStaysStoppedUntilARecoveryChoosesIt() throws Exception {
    createPartition();
    writeAndVerify();
    // The first attempt to write the marker fails.
    var marker = new ReplicaFolder(root.resolve("B/partitions/1")).outvoted();
    var obstacles = List.of(marker, marker.resolveSibling("outvoted.new"));
    for (var path : obstacles) {
      Files.createSymbolicLink(path, root.resolve("missing/file"));
    }
    assertEquals(
        new OrderResult.Done(), client("nb").stopReplica(FencingToken.NONE, 1, "its rows differ"));
    for (var path : obstacles) {
      Files.delete(path);
    }
    Await.until("the marker is written", () -> Files.exists(marker));
    stopNode("nb");
    startNode("B");
    Await.until("nb reports its replica", () -> !client("nb").status().replicas().isEmpty());
    assertEquals(ReplicaReport.NOT_OPEN, replica("nb").role());
    publish(partition());
    assertEquals(
        ReplicaState.Condition.STOPPED,
        await(() -> recoveryClient("nb").inspect("nb")).getFirst().condition());

    stopNode("na");
    stopNode("nc");
    recoverFromNb();
    assertEquals(Commands.item("before", 1), get("before"));
  }

  @Test
  void anOutvotedReplicaWithoutAMarkerStopsAgainAfterARestart() throws Exception {
    createPartition();
    propose(new LogCommand.RaiseSemanticsVersion(ScrubSettings.COPIES_SINCE_VERSION));
    writeAndVerify();
    lead("na");
    var marker = new ReplicaFolder(root.resolve("B/partitions/1")).outvoted();
    var obstacles = List.of(marker, marker.resolveSibling("outvoted.new"));
    for (var path : obstacles) {
      Files.createSymbolicLink(path, root.resolve("missing/file"));
    }
    long commands = replica("na").commandsApplied();
    client("nb").stopReplica(FencingToken.NONE, 1, "its rows differ");
    Await.until("the log records it", () -> replica("na").commandsApplied() > commands);
    stopNode("nb");
    for (var path : obstacles) {
      Files.delete(path);
    }

    startNode("B");
    Await.until(
        "nb has stopped again",
        () ->
            client("nb").status().replicas().stream()
                .anyMatch(each -> each.fault().contains("differ from the majority")));
    assertFalse(replica("nb").alive());

    rebuild("nb");
    lead("nb");
    assertEquals(Commands.item("before", 1), get("before"));
  }

  @Test
  void aRecoveryCanChooseAReplicaThatTheLogRecordsAsOutvoted() throws Exception {
    createPartition();
    propose(new LogCommand.RaiseSemanticsVersion(ScrubSettings.COPIES_SINCE_VERSION));
    writeAndVerify();
    lead("na");
    propose(new LogCommand.StopOutvoted("nb"));
    Await.until("nb has stopped", () -> !replica("nb").alive());
    stopNode("na");
    stopNode("nc");
    recoverFromNb();
    assertEquals(Commands.item("before", 1), get("before"));
  }

  @Test
  void aCopyIsUnconfirmedUntilAllVotersHaveItsRows() throws Exception {
    createPartition();
    propose(new LogCommand.RaiseSemanticsVersion(ScrubSettings.COPIES_SINCE_VERSION));
    writeAndVerify();
    stopNode("na");
    Tamper.changeRow(new ReplicaFolder(root.resolve("A/partitions/1")).current());
    startNode("A");
    lead("na");
    rebuild("nc");
    stopNode("nc");
    startNode("C");
    lead("nc");
    assertTrue(replica("nc").progress().unconfirmedCopy());
    assertFalse(replica("na").progress().unconfirmedCopy());

    Await.until(
        "a verification",
        () -> client(leader()).verify(FencingToken.NONE, 1, 7).order() instanceof OrderResult.Done);
    assertEquals(digest(1, "na", 7), digest(1, "nc", 7), "the snapshot has the wrong row");
    assertNotEquals(digest(1, "nb", 7), digest(1, "nc", 7));
    split(1, 1, Commands.row(Commands.TABLE, "before"), 2);
    Await.until(
        "the child is an unconfirmed copy too",
        () ->
            client("nc").status().replicas().stream()
                    .filter(each -> each.progress().unconfirmedCopy())
                    .count()
                == 2);
  }

  @Test
  void aCopyVotesOnceAllVotersAgree() throws Exception {
    createPartition();
    propose(new LogCommand.RaiseSemanticsVersion(ScrubSettings.COPIES_SINCE_VERSION));
    writeAndVerify();
    lead("na");
    rebuild("nc");
    var newest = new RunningDigest(Long.MAX_VALUE, 0);
    stopNode("nb");
    stopNode("nc");
    startNode("C");
    put("after", 2);
    assertEquals(RunningDigest.UNKNOWN, client("nc").compareDigest(1, newest, false));

    startNode("B");
    Await.until(
        "its digest counts", () -> client("nc").compareDigest(1, newest, false).index() >= 0);
    assertTrue(replica("nc").progress().unconfirmedCopy());
    assertVerifiedEqual(7, 3);
    Await.until("its rows count", () -> !replica("nc").progress().unconfirmedCopy());
    assertFalse(Files.exists(new ReplicaFolder(root.resolve("C/partitions/1")).copied()));
  }

  private void rebuild(String id) {
    publish(partition()); // A replica that joins learns its peers from the map.
    changeVoters(peers().stream().filter(peer -> !peer.nodeId().equals(id)).toList());
    assertEquals(new OrderResult.Done(), client(id).removeReplica(token(id), 1));
    assertEquals(
        new OrderResult.Done(), client(id).createReplica(token(id), partition(), List.of(), false));
    changeVoters(peers());
  }

  @Test
  void theChildOfADisputedReplicaServesNothingUntilItIsConfirmed() throws Exception {
    // nc cannot compare digests until a map gives it the real addresses.
    String closed = "127.0.0.1:" + TestPorts.reserve();
    var unreachable =
        peers().stream()
            .map(peer -> new PeerAddress(peer.nodeId(), peer.raftAddress(), closed))
            .toList();
    createWithoutNc();
    leader();
    client("nc").createReplica(token("nc"), partition(), unreachable, false);
    writeAndVerify();
    lead("na");
    var own = client("nc").compareDigest(1, new RunningDigest(Long.MAX_VALUE, 0), false);
    client("nc").compareDigest(1, new RunningDigest(own.index(), own.digest() + 1), true);

    var row = split(1, 1, Commands.row(Commands.TABLE, "before"), 2);
    Await.until(
        "nc has the child",
        () -> client("nc").status().replicas().stream().filter(ReplicaReport::alive).count() == 2);
    var read = new StorageCall.Get(2, Commands.TABLE.tableId(), row, false);
    var nc = Objects.requireNonNull(nodes.get("nc")).exchange();
    assertInstanceOf(StorageReply.Unavailable.class, nc.call(read).join());
    publish();
    Await.until("the child serves", () -> nc.call(read).join() instanceof StorageReply.Found);
  }

  @Test
  void aDivergedReplicaCannotGainAMajorityByBeingCopied() throws Exception {
    var voters = peers();
    createWithoutNc();
    stopNode("nc");
    writeAndVerify();
    divergeNa();
    startNode("C");
    leader();
    Await.until("na is open", () -> !client("na").status().replicas().isEmpty());
    var result =
        await(() -> {
          var seeded = client("nc").seedReplica(token("nc"), partition(), voters);
          return seeded instanceof OrderResult.Working ? null : seeded;
        });
    assertInstanceOf(OrderResult.Refused.class, result);
    Await.until("both are disputed", () -> isDisputed("na") && isDisputed("nb"));
    assertTrue(replica("nb").alive());
  }

  @Test
  void aSeededVoterRestoresTheMajority() throws Exception {
    createWithoutNc();
    propose(new LogCommand.RaiseSemanticsVersion(ScrubSettings.SINCE_VERSION));
    propose(new LogCommand.SetTable(Commands.TABLE));
    put("before", 1);
    client("nb").stopReplica(FencingToken.NONE, 1, "damaged");

    Await.until(
        "nc has a copy",
        () ->
            client("nc").seedReplica(token("nc"), partition(), peers())
                instanceof OrderResult.Done);
    assertEquals(
        new OrderResult.Done(), client("nc").seedReplica(token("nc"), partition(), peers()));
    put("after", 2);
    stopNode("nb");
    restartAll();
    assertEquals(Commands.item("before", 1), get("before"));
    assertVerifiedEqual(1, 2);
  }

  @Test
  void aVoterIsSeededDuringAMove() throws Exception {
    var mapped = peers();
    createWithoutNc();
    propose(new LogCommand.RaiseSemanticsVersion(ScrubSettings.SINCE_VERSION));
    propose(new LogCommand.SetTable(Commands.TABLE));
    startNode("D");
    publish(partition());
    client("nd").createReplica(token("nd"), partition(), List.of(), false);
    changeVoters(peers());
    lead("na");
    put("before", 1);
    stopNode("nb");

    Await.until(
        "nc has a copy",
        () ->
            client("nc").seedReplica(token("nc"), partition(), mapped) instanceof OrderResult.Done);

    assertEquals(Set.of("na", "nb", "nc", "nd"), Set.copyOf(replica("nc").voters()));
    put("after", 2);
    changeVoters(peers());
    assertEquals(Commands.item("before", 1), get("before"));
    assertVerifiedEqual(1, 3);
  }

  /** The other replicas need the source's vote until they hold the final configuration. */
  @ParameterizedTest
  @ValueSource(ints = {4, 5})
  @ResourceLock(APPEND_HOOK)
  void aSourceWithoutAReplicaIsSeededWhenTheLeaderStopsBeforeTheLastStep(int version)
      throws Exception {
    var mapped = peers();
    createWithoutNc();
    propose(new LogCommand.RaiseSemanticsVersion(ScrubSettings.SINCE_VERSION));
    propose(new LogCommand.SetTable(Commands.TABLE));
    var target = startNode("D").raftAddress();
    clusterVersion = version;
    publish(partition());
    Await.until("na has the map", () -> Files.exists(root.resolve("A/catalog.copy")));
    client("nd").createReplica(token("nd"), partition(), List.of(), false);
    lead("na");
    put("before", 1);
    var moved = peers().stream().filter(peer -> !peer.nodeId().equals("nc")).toList();
    var joint = VoterTransition.of(version < 5 ? List.of() : List.of("nd"), List.of("nc"));
    var jointIndex = withholdConfigurationOfThree(target);
    try {
      Await.until(
          "nb has applied the joint configuration",
          () -> {
            client("na").changeVoters(token("na"), 1, ANY_TERM, moved);
            return replica("nb").appliedIndex() >= jointIndex.get();
          });
      stopNode("na");
    } finally {
      CodeInjectionForTesting.remove(APPEND_HOOK);
    }
    assertEquals(joint, replica("nb").transition());

    var fromNb = List.of(mapped.get(1), mapped.get(0), mapped.get(2));
    assertEquals(new OrderResult.Done(), seedNc(fromNb));

    put("after", 2);
    changeVoters(moved);
    assertEquals(Commands.item("before", 1), get("before"));
  }

  /** Returns the index of the joint configuration before it, once a leader has sent that. */
  private static AtomicLong withholdConfigurationOfThree(String raftAddress) {
    var index = new AtomicLong(Long.MAX_VALUE);
    CodeInjectionForTesting.put(
        APPEND_HOOK,
        (_, _, arguments) -> {
          for (var entry : ((AppendEntriesRequestProto) arguments[1]).getEntriesList()) {
            var voters = entry.getConfigurationEntry();
            if (voters.getPeersCount() == 3
                && voters.getPeersList().stream()
                    .anyMatch(peer -> peer.getAddress().equals(raftAddress))) {
              assertTrue(voters.getOldPeersCount() > 0, "dropped");
              index.accumulateAndGet(entry.getIndex(), Math::min);
            }
          }
          return true;
        });
    return index;
  }

  private OrderResult seedNc(List<PeerAddress> voters) {
    return await(() -> {
      var seeded = client("nc").seedReplica(token("nc"), partition(), voters);
      return seeded instanceof OrderResult.Working ? null : seeded;
    });
  }

  @Test
  void aNodeThatNoLongerVotesIsNotSeeded() {
    createWithoutNc();
    propose(new LogCommand.RaiseSemanticsVersion(ScrubSettings.SINCE_VERSION));
    changeVoters(peers().subList(0, 2));
    lead("na");

    assertEquals(
        new OrderResult.Impossible("This node is not a voter of partition 1"), seedNc(peers()));
  }

  @Test
  void theScrubRepairsASmallFileOfARunningNode() throws Exception {
    createPartition();
    var catalog = root.resolve("A").resolve("catalog");
    publishVersion(ScrubSettings.SINCE_VERSION);
    Await.until(
        "the catalog has a copy", () -> Files.exists(catalog.resolveSibling("catalog.copy")));
    Files.delete(catalog);
    var interval = ScrubSettings.INTERVAL.set("1s");
    publish(ClusterProperties.EMPTY.with(interval.key(), interval.value()));
    Await.until("the catalog is restored", () -> Files.exists(catalog));
  }

  /** Makes na the leader, with a digest that no entry has carried yet. */
  private void divergeLeader() throws Exception {
    createPartition();
    writeAndVerify();
    divergeNa();
    lead("na");
  }

  private void createWithoutNc() {
    for (String id : List.of("na", "nb")) {
      client(id).createReplica(token(id), partition(), peers(), id.equals("nb"));
    }
  }

  private void writeAndVerify() {
    propose(new LogCommand.RaiseSemanticsVersion(ScrubSettings.SINCE_VERSION));
    propose(new LogCommand.SetTable(Commands.TABLE));
    put("before", 1);
    assertVerifiedEqual(100, nodes.size());
  }

  private void divergeNa() throws Exception {
    stopNode("na");
    Tamper.changeDigest(new ReplicaFolder(root.resolve("A/partitions/1")).current());
    startNode("A");
  }

  private void createTie() throws Exception {
    divergeLeader();
    stopNode("nc");
    Await.until(
        "both are disputed",
        () -> {
          nodes.keySet().forEach(id -> client(id).verify(FencingToken.NONE, 1, 2));
          return isDisputed("na") && isDisputed("nb");
        });
  }

  private void recoverFromNb() {
    var recovery =
        new PartitionRecovery(
            1, Phase.PROMOTING, PartitionRecovery.TERM_GAP, "nb", 3, List.of("na", "nc"));
    publish(recovery);
    Await.until(
        "nb is promoted",
        () -> {
          var result = recoveryClient("nb").promoteSurvivor(token("nb"), 1, recovery.term());
          assertFalse(result.toString().contains("disputed"), result.toString());
          return result instanceof OrderResult.Done;
        });
    publish(recovery.withPhase(Phase.REPLICATING));
  }

  private void publish(PartitionRecovery recovery) {
    publish(
        ClusterProperties.EMPTY.with(PartitionRecovery.key(1), recovery.encode()),
        partition().withReplicas(List.of(recovery.survivor())));
  }

  private void changeVoters(List<PeerAddress> voters) {
    Await.until(
        "the voters have changed",
        () -> {
          String leader = leader();
          return client(leader).changeVoters(token(leader), 1, ANY_TERM, voters)
              instanceof OrderResult.Done;
        });
  }

  private ReplicaReport replica(String id) {
    return client(id).status().replicas().getFirst();
  }

  private boolean isDisputed(String id) {
    return Objects.equals(
        1.0,
        Objects.requireNonNull(metrics.get(id))
            .getSampleValue(
                "stator_node_replicas_disputed", new String[] {"node"}, new String[] {id}));
  }
}
