package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static dev.stator.replication.VoterReplacement.JOINT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A replica moves between two nodes of one zone, and any zone fails at any step. */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class ZoneLossDuringMoveTest {
  private static final String LEADER = "n1";
  private static final String FOLLOWER = "n2";
  private static final String SOURCE = "n3";
  private static final String TARGET = "n4";
  private static final List<String> NODES = List.of(LEADER, FOLLOWER, SOURCE, TARGET);
  private static final List<String> MOVED = List.of(LEADER, FOLLOWER, TARGET);
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

  /** The latest configuration in a member's log. */
  enum Held {
    OLD,
    BOTH,
    NEW
  }

  /** The configurations of the members, in the order of {@link #NODES}. */
  enum Step {
    JOINT_ON_THE_LEADER(Held.BOTH, Held.OLD, Held.OLD, Held.OLD),
    JOINT_ON_THE_TARGET(Held.BOTH, Held.OLD, Held.OLD, Held.BOTH),
    JOINT_COMMITTED_BY_THE_FOLLOWER(Held.NEW, Held.BOTH, Held.OLD, Held.OLD),
    JOINT_COMMITTED_BY_SOURCE_AND_TARGET(Held.NEW, Held.OLD, Held.BOTH, Held.BOTH),
    COMMITTED_BY_THE_FOLLOWER(Held.NEW, Held.NEW, Held.OLD, Held.OLD),
    COMMITTED_BY_THE_TARGET(Held.NEW, Held.OLD, Held.BOTH, Held.NEW);

    private final Held leader;
    private final Held follower;
    private final Held source;
    private final Held target;

    Step(Held leader, Held follower, Held source, Held target) {
      this.leader = leader;
      this.follower = follower;
      this.source = source;
      this.target = target;
    }

    Held of(String node) {
      return List.of(leader, follower, source, target).get(NODES.indexOf(node));
    }
  }

  @TempDir Path dir;
  @AutoClose private final RpcHooks hooks = new RpcHooks();
  @AutoClose private LoopbackCluster cluster;

  /** The index of the entry with each configuration of the move, once it has been sent. */
  private final Map<Held, Long> indexes = new ConcurrentHashMap<>();

  /** Only a restart shortens the election timeout, so the loss of the leader needs one. */
  static Stream<Arguments> cases() {
    var cases = new ArrayList<Arguments>();
    for (var step : Step.values()) {
      for (var zone : List.of(List.of(SOURCE, TARGET), List.of(FOLLOWER), List.of(LEADER))) {
        cases.add(Arguments.of(step, zone, true));
        if (!zone.contains(LEADER)) {
          cases.add(Arguments.of(step, zone, false));
        }
      }
    }
    return cases.stream();
  }

  @ParameterizedTest(name = "{0}, without {1}, others restart: {2}")
  @MethodSource("cases")
  void theOtherZonesKeepEveryWriteAndAcceptMore(Step step, List<String> zone, boolean restart)
      throws IOException {
    moveUntil(step);
    var others = NODES.stream().filter(node -> !zone.contains(node)).toList();

    crash(restart ? NODES : zone);
    hooks.removeAppendHook();
    if (restart) {
      start(others);
    }

    cluster.put("after");
    assertEquals(List.of("before", "after"), cluster.state(cluster.awaitServing()).entries());
  }

  /**
   * With only the new voters, leader and target would commit while the other two elect a leader.
   */
  @Test
  void aNewLeaderKeepsTheJointConfiguration() throws IOException {
    moveUntil(Step.JOINT_ON_THE_TARGET);
    long term = cluster.log(LEADER).status().term();
    crash(NODES);
    var first = new AtomicReference<LogEntryProto>();
    hooks.onAppend(
        cluster,
        (_, request) ->
            request.getEntriesList().stream()
                .filter(entry -> entry.getTerm() > term)
                .forEach(entry -> first.compareAndSet(null, entry)));
    start(List.of(LEADER, FOLLOWER, TARGET));

    cluster.put("after");
    assertEquals(3, first.get().getConfigurationEntry().getOldPeersCount());
    cluster.await("the leader ends the change by itself", () -> isMoved(cluster.awaitServing()));
  }

  @Test
  void aJointConfigurationCommitsNothingWithoutAMajorityOfTheOldVoters() throws IOException {
    moveUntil(Step.JOINT_ON_THE_TARGET);
    long joint = indexes.get(Held.BOTH);
    long term = cluster.log(LEADER).status().term();
    crash(NODES);
    hooks.onAppend(
        cluster,
        (node, request) ->
            assertTrue(node.equals(TARGET) || request.getEntriesCount() == 0, "dropped"));
    start(List.of(LEADER, FOLLOWER, TARGET));

    cluster.await(
        "the target has the term's first entry",
        () -> cluster.server(TARGET).recovery().logEnd(cluster.groupId()).last().term() > term);
    Await.throughout(
        "the leader commits nothing",
        ELECTION_TIMEOUT.multipliedBy(4),
        () -> cluster.log(LEADER).status().committedIndex() < joint);
    for (var node : List.of(LEADER, TARGET)) {
      assertEquals(Held.BOTH, held(node));
      assertEquals(
          List.of(LEADER, FOLLOWER),
          cluster.log(node).status().voters().stream().sorted().toList());
      assertTrue(cluster.log(node).status().committedIndex() < joint, cluster::statuses);
    }
  }

  /** The caller would delete the source, whose vote an election can still need. */
  @Test
  void aChangeIsNotReportedAsDoneBeforeItIsCommitted() throws IOException {
    moveUntil(Step.JOINT_COMMITTED_BY_THE_FOLLOWER);

    assertFalse(Futures.get(cluster.log(LEADER).changeVoters(ANY_TERM, peers(MOVED), JOINT)));
  }

  @Test
  void aSourceThatLeadsHandsOverToARunningVoterBeforeAnyChange() throws IOException {
    cluster = startVoters();
    cluster.put("before");
    cluster.await("n2 has the log", () -> lastIndex("n2") == lastIndex("n1"));
    crash(List.of("n2")); // early, because a transfer before n1 notices would take a minute
    cluster.peers().add(cluster.newPeer("n4"));
    start(List.of("n4"));
    var wanted = peers(List.of("n2", "n3", "n4"));

    cluster.await(
        "n3 leads",
        () ->
            !Futures.get(cluster.log("n1").changeVoters(ANY_TERM, wanted, JOINT))
                && cluster.log("n3").status().serving());
    assertTrue(Futures.get(cluster.log("n3").changeVoters(ANY_TERM, wanted, JOINT)));

    cluster.put("after");
    assertTrue(
        cluster.state("n3").configured().stream().allMatch(each -> each.voters().size() == 3));
  }

  /** Starts the move, and withholds from each member the configurations after the step's. */
  private void moveUntil(Step step) throws IOException {
    cluster = startVoters();
    cluster.put("before");
    for (var node : List.of(FOLLOWER, SOURCE)) {
      cluster.await(node + " has the log", () -> lastIndex(node) == lastIndex(LEADER));
    }
    cluster.peers().add(cluster.newPeer(TARGET));
    cluster.start(cluster.peers().getLast(), List.of());
    hooks.onAppend(
        cluster,
        (node, request) -> {
          request
              .getEntriesList()
              .forEach(entry -> indexes.putIfAbsent(held(entry), entry.getIndex()));
          for (var entry : request.getEntriesList()) {
            assertTrue(held(entry).compareTo(step.of(node)) <= 0, "dropped");
          }
        });
    var _ = cluster.log(LEADER).changeVoters(ANY_TERM, peers(MOVED), JOINT);
    for (var node : NODES) {
      var held = step.of(node);
      cluster.await(
          node + " has reached the step",
          () -> held(node) == held && (held == Held.OLD || hasWritten(node, indexes.get(held))));
    }
  }

  /** With quorum reads, no later leader waits for a lease of the long election timeout. */
  private LoopbackCluster startVoters() throws IOException {
    return new LoopbackCluster(dir, 3, /* quorumReads= */ true).startWithStableLeader();
  }

  private static Held held(LogEntryProto entry) {
    var configuration = entry.getConfigurationEntry();
    if (configuration.getOldPeersCount() > 0) {
      return Held.BOTH;
    }
    return configuration.getPeersList().stream()
            .anyMatch(peer -> peer.getId().toStringUtf8().equals(TARGET))
        ? Held.NEW
        : Held.OLD;
  }

  private Held held(String node) {
    var status = cluster.log(node).status();
    if (status.joining().equals(List.of(TARGET)) && status.leaving().equals(List.of(SOURCE))) {
      return Held.BOTH;
    }
    return status.voters().contains(TARGET) ? Held.NEW : Held.OLD;
  }

  /** Ratis adopts a configuration before it writes the entry. */
  private boolean hasWritten(String node, @Nullable Long index) throws IOException {
    var recovery = cluster.server(node).recovery();
    return index != null
        && recovery.storedLogEnd(cluster.groupId(), cluster.state(node).position()).index()
            >= index;
  }

  private boolean isMoved(String node) {
    var applied = cluster.state(node).configured().getLast();
    return !applied.changing() && applied.voters().equals(Set.copyOf(MOVED));
  }

  private long lastIndex(String node) {
    return cluster.log(node).lastIndex();
  }

  /** Stops servers without a leadership transfer, an election or a flush of their state. */
  private void crash(List<String> nodes) {
    for (var node : nodes) {
      cluster.server(node).recovery().rejectPeers(Map.of(cluster.groupId(), NODES));
      cluster.state(node).flushes = false;
    }
    for (var node : nodes) {
      cluster.server(node).drain(Duration.ZERO);
      cluster.stop(node);
    }
  }

  private void start(List<String> nodes) throws IOException {
    cluster.electionTimeout(ELECTION_TIMEOUT);
    for (var peer : peers(nodes)) {
      cluster.start(peer, List.of());
    }
  }

  private List<Peer> peers(List<String> nodes) {
    return cluster.peers().stream().filter(peer -> nodes.contains(peer.id())).toList();
  }
}
