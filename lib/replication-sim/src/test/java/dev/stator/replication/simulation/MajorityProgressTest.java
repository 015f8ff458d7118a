package dev.stator.replication.simulation;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.ListState;
import dev.stator.replication.Peer;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.VoterReplacement;
import dev.stator.testing.Seeds;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A majority elects a leader and commits, at whatever step of a move the minority fails. */
class MajorityProgressTest {
  private static final int SEEDS = Tier.choose(500, 4_000);
  private static final int STEPS_MAX = 200_000;
  private static final int ATTEMPTS_MAX = 20;

  @ParameterizedTest
  @CsvSource({"3, JOINT", "5, JOINT", "3, ADD_THEN_REMOVE", "5, ADD_THEN_REMOVE"})
  void aMajorityCommitsAfterAnInterruptedMove(int voters, VoterReplacement replacement) {
    for (long seed : new Random(Seeds.get()).longs(SEEDS).toArray()) {
      var group = new Group(seed, voters);
      group.replacement = replacement;
      group.interruptMove();
      group.failMinority();
      group.commit();
    }
  }

  @Test
  void aMoveWithinAZoneToleratesTheLossOfThatZone() {
    for (long seed : new Random(Seeds.get()).longs(SEEDS).toArray()) {
      var group = new Group(seed, 3);
      group.interruptMove();
      List.of("n1", "n4").forEach(group.world::keepDown);
      List.of("n2", "n3").stream()
          .filter(_ -> group.random.nextBoolean())
          .forEach(group.world::crashForAWhile);
      group.commit();
    }
  }

  @Test
  void aMoveFinishesWhileARemainingVoterIsDown() {
    var group = new Group(Seeds.get(), 3);
    group.world.crashForAWhile("n2");
    group.world.keepDown("n2");

    boolean moved = false;
    for (int attempt = 0; attempt < ATTEMPTS_MAX && !moved; attempt++) {
      moved = group.await(group.move());
    }

    assertEquals(List.of("n2", "n3", "n4"), group.log(group.awaitLeader()).status().voters());
    assertFalse(group.world.alive("n2"));
  }

  @Test
  void aMoveToANodeThatIsDownFails() {
    var group = new Group(Seeds.get(), 3);
    group.world.keepDown("n4");

    assertFalse(group.await(group.move()));
  }

  @Test
  void aStalledLeaderResignsAndCatchesUpAfterTheStall() {
    var group = new Group(Seeds.get(), 3);
    var stalled = group.awaitLeader();
    var log = group.log(stalled);
    long applied = log.status().appliedIndex();

    group.world.stallUntil(stalled, Long.MAX_VALUE);
    group.commit();
    group.await(() -> log.status().role().equals("FOLLOWER"));
    assertEquals(applied, log.status().appliedIndex());

    group.world.stallUntil(stalled, 0);
    group.await(() -> log.status().appliedIndex() > applied);
  }

  /** The voters n1, n2 and so on, and one more node that is to replace n1. */
  private static final class Group {
    private final long seed;
    private final int voters;
    private final Simulation world;
    private final Random random;
    private final List<Peer> peers;
    private final Map<String, ListState.Disk> disks = new TreeMap<>();
    private final Map<String, ListState> states = new TreeMap<>();
    private final Map<String, ReplicatedLog<String>> logs = new TreeMap<>();
    private VoterReplacement replacement = VoterReplacement.JOINT;

    Group(long seed, int voters) {
      this.seed = seed;
      this.voters = voters;
      world = new Simulation(seed, SimulationOptions.calm());
      random = world.random();
      peers =
          IntStream.rangeClosed(1, voters + 1)
              .mapToObj(i -> "n" + i)
              .map(id -> new Peer(id, id, id))
              .toList();
      world.onCrash(this::start);
      peers.forEach(peer -> start(peer.id()));
    }

    private void start(String node) {
      var state = new ListState(disks.computeIfAbsent(node, _ -> new ListState.Disk()), states);
      states.put(node, state);
      var founders = node.equals(peers.getLast().id()) ? List.<Peer>of() : peers.subList(0, voters);
      try {
        logs.put(node, world.start(node).open(new UUID(1, 1), founders, state));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    CompletableFuture<Boolean> move() {
      return log(awaitLeader()).changeVoters(ANY_TERM, peers.subList(1, voters + 1), replacement);
    }

    /** Runs part of a move, during which one node may be cut off. */
    void interruptMove() {
      var leader = log(awaitLeader());
      // A voter with an empty log may have lost its data, so the server does not count on its vote.
      await(() ->
          peers.stream()
              .limit(voters)
              .allMatch(peer -> log(peer.id()).status().committedIndex() >= 0));
      var move = move();
      if (random.nextBoolean()) {
        // The removal takes few steps, so a random step would rarely fall into it.
        await(() -> move.isDone() || !leader.status().voters().contains("n1"));
        world.run(random.nextInt(20 * voters));
        return;
      }
      world.run(random.nextInt(20 * voters));
      var lagging = peers.get(random.nextInt(peers.size())).id();
      world.isolate(lagging, true);
      for (int rounds = random.nextInt(random.nextBoolean() ? 5 * voters : 200);
          rounds > 0;
          rounds--) {
        leader.renew();
        world.run(10);
      }
      world.isolate(lagging, false);
    }

    /** The minority usually includes the leader. Some of the other nodes restart. */
    void failMinority() {
      var nodes = new ArrayList<>(logs.keySet());
      Collections.shuffle(nodes, random);
      if (random.nextInt(4) > 0) {
        leader().ifPresent(leader -> Collections.swap(nodes, 0, nodes.indexOf(leader)));
      }
      for (var node : nodes.subList(0, voters / 2)) {
        if (random.nextBoolean()) {
          world.keepDown(node);
        } else {
          world.stallUntil(node, Long.MAX_VALUE);
        }
      }
      for (var node : nodes.subList(voters / 2, nodes.size())) {
        if (random.nextBoolean()) {
          world.crashForAWhile(node);
        }
      }
    }

    /** Waits until a leader commits an entry beyond all that are committed now. */
    void commit() {
      long before =
          logs.values().stream()
              .mapToLong(log -> log.status().committedIndex())
              .max()
              .orElseThrow();
      await(() -> {
        var leader = leader().map(this::log);
        leader.ifPresent(ReplicatedLog::renew);
        return leader.isPresent() && leader.get().status().committedIndex() > before;
      });
    }

    String awaitLeader() {
      await(() -> leader().isPresent());
      return leader().orElseThrow();
    }

    private Optional<String> leader() {
      return logs.keySet().stream()
          .filter(node -> world.alive(node) && !world.stalled(node) && log(node).servingTerm() > 0)
          .findFirst();
    }

    ReplicatedLog<String> log(String node) {
      return logs.get(node);
    }

    <T> T await(CompletableFuture<T> future) {
      await(future::isDone);
      return future.join();
    }

    void await(BooleanSupplier condition) {
      assertTrue(world.runUntil(condition, STEPS_MAX), this::describe);
    }

    private String describe() {
      var text = new StringBuilder("no progress with seed " + seed);
      for (var node : logs.keySet()) {
        if (world.alive(node) && !world.stalled(node)) {
          var replica = (SimulatedReplica<?>) log(node);
          text.append(
              "\n%s: %s, %s, %s, may campaign: %s"
                  .formatted(
                      node,
                      replica.role(),
                      replica.log.last(),
                      replica.log.voters(),
                      replica.awake));
        }
      }
      return text.toString();
    }
  }
}
