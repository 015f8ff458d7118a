package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random replica moves and faults against real Ratis servers, while a client writes to every
 * server that claims to lead.
 *
 * <p>Each round interrupts a move at a random message, fails a minority, and restarts some other
 * servers. The majority must then commit a write. After the minority has returned and the move has
 * finished, all voters must hold every acknowledged write, once and in the same order.
 *
 * <p>The seed determines the choices, but not the timing of threads or who wins an election.
 */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class MembershipFaultsTest {
  private static final int SEEDS = Tier.choose(2, 20);
  private static final int ROUNDS = Tier.choose(3, 6);
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);

  /** Each step of a move logs a joint configuration and a final one. */
  private static final int CONFIGURATIONS_PER_STEP = 2;

  @TempDir Path dir;
  @AutoClose private final RpcHooks hooks = new RpcHooks();
  @AutoClose private LoopbackCluster cluster;

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<ReplicatedLog<String>> writing = ConcurrentHashMap.newKeySet();
  private final Set<ReplicatedLog<String>> changing = ConcurrentHashMap.newKeySet();
  private final AtomicInteger lastAcknowledged = new AtomicInteger();
  private final List<String> history = new ArrayList<>();
  private int lastProposed;
  private Random random;
  private VoterReplacement replacement;
  private List<Peer> voters;

  /** Guarded by this. */
  private int configurationsUntilCut;

  static LongStream seeds() {
    long first = Seeds.get();
    return LongStream.range(first, first + SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aMajorityCommitsAndNoAcknowledgedWriteIsLost(long seed) throws IOException {
    history.add("seed " + seed);
    random = new Random(new Random(seed).nextLong()); // adjacent seeds start with similar values
    cluster = new LoopbackCluster(dir, seed % 4 == 0 ? 5 : 3, false);
    voters = new ArrayList<>(cluster.electionTimeout(ELECTION_TIMEOUT).startAll().peers());
    var joining = cluster.newPeer("n" + (voters.size() + 1));
    cluster.peers().add(joining);
    hooks.onAppend(
        cluster,
        (_, request) -> {
          if (request.getEntriesList().stream().anyMatch(LogEntryProto::hasConfigurationEntry)) {
            configurationArrived();
          }
        });
    checkVoters();

    for (int round = 0; round < ROUNDS; round++) {
      var departing = interruptMoveTo(joining);
      failMinority();
      awaitNewWrite("the majority commits a write");
      endFaults();
      await("the move finishes", this::advanceMove);
      deleteReplica(departing.id());
      checkVoters();
      joining = departing;
    }
  }

  /** Starts a move, which one voter may miss, and cuts all links. Returns the departing voter. */
  private Peer interruptMoveTo(Peer joining) throws IOException {
    cluster.start(joining, List.of());
    var lagging = shuffled(ids(voters)).subList(0, random.nextInt(2));
    var departing = voters.set(random.nextInt(voters.size()), joining);
    boolean joint = random.nextInt(3) > 0;
    replacement = joint ? VoterReplacement.JOINT : VoterReplacement.ADD_THEN_REMOVE;
    int messages = 1 + random.nextInt((joint ? 1 : 2) * CONFIGURATIONS_PER_STEP * voters.size());
    history.add(
        "%s move %s to %s without %s, cut at message %d"
            .formatted(replacement, departing.id(), joining.id(), lagging, messages));
    isolate(lagging);
    cutAfter(messages);
    await("the move is interrupted or finishes", () -> isCut() || advanceMove());
    cutAfter(0);
    isolate(ids(cluster.peers()));
    return departing;
  }

  private synchronized void cutAfter(int configurations) {
    configurationsUntilCut = configurations;
  }

  private synchronized boolean isCut() {
    return configurationsUntilCut == 0;
  }

  private synchronized void configurationArrived() {
    if (configurationsUntilCut > 0 && --configurationsUntilCut == 0) {
      isolate(ids(cluster.peers()));
    }
  }

  /** The minority usually includes the leader. Each of its servers crashes or stays isolated. */
  private void failMinority() throws IOException {
    var nodes = shuffled(ids(cluster.peers()));
    if (random.nextInt(4) > 0) {
      leaders().forEach(leader -> Collections.swap(nodes, 0, nodes.indexOf(leader)));
    }
    var minority = nodes.subList(0, voters.size() / 2);
    var crashed = nodes.stream().filter(_ -> random.nextBoolean()).toList();
    history.add("crash " + crashed + ", continue without " + minority);
    crashed.forEach(this::crash);
    startAllExcept(minority);
    isolate(minority);
  }

  private void endFaults() throws IOException {
    startAllExcept(List.of());
    isolate(List.of());
  }

  /** Stops a server without a leadership transfer or a flush of its state. Its log is intact. */
  private void crash(String node) {
    cluster.state(node).flushes = false;
    cluster.server(node).drain(Duration.ZERO);
    cluster.stop(node);
  }

  private void startAllExcept(List<String> nodes) throws IOException {
    for (var peer : cluster.peers()) {
      if (!nodes.contains(peer.id()) && !cluster.logs().containsKey(peer.id())) {
        cluster.start(peer, List.of());
      }
    }
  }

  private void deleteReplica(String node) throws IOException {
    cluster.server(node).remove(cluster.groupId());
    cluster.stop(node);
    cluster.setDisk(node, new ListState.Disk());
  }

  /** Fails all requests from and to these nodes, and no others. */
  private void isolate(List<String> nodes) {
    for (var node : cluster.logs().keySet()) {
      var rejected = nodes.contains(node) ? ids(cluster.peers()) : List.copyOf(nodes);
      cluster.server(node).recovery().rejectPeers(Map.of(cluster.groupId(), rejected));
    }
  }

  /** Returns whether a leader has applied the final configuration, and otherwise asks for it. */
  private boolean advanceMove() {
    for (var leader : leaders()) {
      var applied = cluster.state(leader).configured().getLast();
      if (!applied.changing() && applied.voters().equals(Set.copyOf(ids(voters)))) {
        return true;
      }
      var log = cluster.log(leader);
      if (changing.add(log)) {
        var _ =
            log.changeVoters(ANY_TERM, List.copyOf(voters), replacement)
                .whenComplete((_, _) -> changing.remove(log));
      }
    }
    return false;
  }

  private void checkVoters() {
    var expected = Set.copyOf(acknowledged);
    var marker = awaitNewWrite("the group commits a write");
    var prefixes = new HashSet<List<String>>();
    for (var voter : ids(voters)) {
      var state = cluster.state(voter);
      await(voter + " applies write " + marker, () -> state.entries().contains(marker));
      var entries = state.entries();
      var prefix = entries.subList(0, entries.indexOf(marker));
      var distinct = Set.copyOf(prefix);
      var lost = expected.stream().filter(write -> !distinct.contains(write)).toList();
      assertEquals(List.of(), lost, () -> describe(voter + " lost acknowledged writes"));
      assertEquals(distinct.size(), prefix.size(), () -> describe(voter + " repeated a write"));
      prefixes.add(prefix);
    }
    assertEquals(1, prefixes.size(), () -> describe("the voters differ"));
  }

  /** Returns an acknowledged write that was proposed after this call began. */
  private String awaitNewWrite(String description) {
    int before = lastProposed;
    await(description, () -> lastAcknowledged.get() > before);
    return lastAcknowledged.toString();
  }

  /** Keeps writing until the condition holds. */
  private void await(String description, BooleanSupplier condition) {
    try {
      Await.until(
          description,
          Await.TIMEOUT,
          WRITE_INTERVAL,
          () -> {
            leaders().stream().map(cluster::log).forEach(this::writeIfIdle);
            return condition.getAsBoolean();
          });
    } catch (ConditionTimeoutException timeout) {
      throw new AssertionError(describe("timed out: " + description), timeout);
    }
  }

  private void writeIfIdle(ReplicatedLog<String> log) {
    if (!writing.add(log)) {
      return;
    }
    int number = ++lastProposed;
    var command = Integer.toString(number);
    var _ =
        log.propose(ReplicatedLog.ANY_TERM, command.getBytes(StandardCharsets.UTF_8))
            .whenComplete((outcome, _) -> {
              if (outcome instanceof Proposal.Committed<String>) {
                acknowledged.add(command);
                lastAcknowledged.accumulateAndGet(number, Math::max);
              }
              writing.remove(log);
            });
  }

  /** Includes an isolated leader, which Ratis does not depose while it waits for a learner. */
  private List<String> leaders() {
    return cluster.logs().keySet().stream()
        .filter(node -> cluster.log(node).status().serving())
        .toList();
  }

  private String describe(String failure) {
    return failure + "\n" + String.join("\n", history) + "\n" + cluster.statuses();
  }

  private List<String> shuffled(List<String> nodes) {
    var copy = new ArrayList<>(nodes);
    Collections.shuffle(copy, random);
    return copy;
  }

  private static List<String> ids(Collection<Peer> peers) {
    return peers.stream().map(Peer::id).toList();
  }
}
