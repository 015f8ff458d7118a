package dev.stator.replication.simulation;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.ListState;
import dev.stator.replication.Peer;
import dev.stator.replication.Proposal;
import dev.stator.replication.Reading;
import dev.stator.replication.ReplicatedLog;
import dev.stator.replication.VoterReplacement;
import dev.stator.testing.Seeds;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rules for reads under many random schedules, and the same with one part left out, which must
 * be noticed. A read is stale when it returns less than was acknowledged, or read, before it was
 * asked.
 *
 * <p>Random schedules find a few of the variants within some thousand seeds. The others need too
 * many things in the right order; {@link LeaseStoriesTest} and {@link ConfirmationStoriesTest} play
 * those.
 */
class LeaseVariantsTest {
  private static final int STEPS = 600;
  private static final int SAFE_SEEDS = Tier.choose(500, 10_000);
  private static final int SEEDS_MAX = 6_000;
  private static final String SPARE = "spare";
  private static final long MOVE_INTERVAL_NANOS = 200_000_000;

  @Test
  void theRuleNeverAnswersStale() {
    long reads = 0;
    for (long seed : new Random(Seeds.get()).longs(SAFE_SEEDS).toArray()) {
      var run = new Run(seed, SimulationOptions.rough());
      assertNull(run.go(), "seed " + seed);
      reads += run.served;
    }
    System.out.println("safe rule: " + SAFE_SEEDS + " seeds, " + reads + " reads served");
    assertTrue(reads > SAFE_SEEDS, "hardly any read was served: " + reads);
  }

  /** Writes confirm reads themselves, so the other ways need schedules with few of them. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void quorumReadsNeverAnswerStaleWhileVotersChange(int voters) {
    long reads = 0;
    for (long seed : new Random(Seeds.get()).longs(SAFE_SEEDS / 4).toArray()) {
      var run = Run.withFewWrites(seed, LeaseVariant.SAFE, voters);
      assertNull(run.go(), "seed " + seed);
      reads += run.served;
    }
    assertTrue(reads > SAFE_SEEDS, "hardly any read was served: " + reads);
  }

  /** Nodes are upgraded one by one, and some keep their leases. */
  @Test
  void aRollingUpgradeNeverAnswersStale() {
    long reads = 0;
    for (long seed : new Random(Seeds.get()).longs(SAFE_SEEDS).toArray()) {
      var run = Run.withFewWrites(seed, LeaseVariant.SAFE, 3).upgrading();
      assertNull(run.go(), "seed " + seed);
      reads += run.served;
    }
    assertTrue(reads > SAFE_SEEDS, "hardly any read was served: " + reads);
  }

  @Test
  void aHiddenPauseOfANodeWithLeasesAffectsOnlyItsOwnReads() {
    for (long seed : new Random(Seeds.get()).longs(SAFE_SEEDS / 4).toArray()) {
      var run = Run.withFewWrites(seed, LeaseVariant.LEASE_WITH_HIDDEN_PAUSE, 3).upgrading();
      run.checksLeases = false;
      assertNull(run.go(), "seed " + seed);
    }
  }

  @ParameterizedTest
  @EnumSource(
      names = {"CONFIRMED_IN_ANY_TERM", "CONFIRMED_BEFORE_THE_READ", "CONFIRMED_BY_ANY_REPLICA"})
  void variantOfQuorumReadsIsCaught(LeaseVariant variant) {
    assertTrue(
        LongStream.range(0, SEEDS_MAX)
            .anyMatch(seed -> Run.withFewWrites(seed, variant, 3).go() != null),
        variant + " was not caught by " + SEEDS_MAX + " seeds");
  }

  @Test
  void quorumReadsNeverAnswerStale() {
    long reads = 0;
    for (long seed : new Random(Seeds.get()).longs(SAFE_SEEDS).toArray()) {
      var run = new Run(seed, SimulationOptions.rough().withQuorumReads());
      assertNull(run.go(), "seed " + seed);
      reads += run.served;
    }
    System.out.println("quorum reads: " + SAFE_SEEDS + " seeds, " + reads + " reads served");
    assertTrue(reads > SAFE_SEEDS, "hardly any read was served: " + reads);
  }

  @ParameterizedTest
  @EnumSource(
      names = {
        "REVEAL_DURING_WAIT",
        "COUNT_FROM_APPLY",
        "WAIT_BY_LARGEST_CLOCK",
        "LEASE_BY_MONOTONIC_CLOCK",
        "LEASE_WITH_HIDDEN_PAUSE"
      })
  void variantIsCaught(LeaseVariant variant) {
    String caught = null;
    // Fixed seeds: a fresh seed might miss the planted bug.
    long seed = 0;
    while (caught == null && seed < SEEDS_MAX) {
      caught = new Run(seed++, SimulationOptions.rough().withVariant(variant)).go();
    }
    System.out.println(variant + ": seed " + (seed - 1) + ": " + caught);
    assertNotNull(caught, variant + " was not caught by " + SEEDS_MAX + " seeds");
  }

  /** One seed: some replicas, and clients that write and read at any of them. */
  private static final class Run {
    private final Simulation world;
    private final UUID groupId = new UUID(1, 1);
    private final List<Peer> peers;
    private final Map<String, ListState.Disk> disks = new TreeMap<>();
    private final Map<String, ListState> states = new TreeMap<>();
    private final Map<String, ReplicatedLog<String>> logs = new TreeMap<>();
    private final boolean fewWrites;
    private long floor = -1;
    private boolean checksLeases = true;
    private long writtenTerm;
    private int served;
    private @Nullable String stale;

    Run(long seed, SimulationOptions options) {
      this(seed, options, false, 3);
    }

    /** Only a new leader gets writes. Another node replaces a voter now and then. */
    static Run withFewWrites(long seed, LeaseVariant variant, int voters) {
      var options = new SimulationOptions(true, variant, 20, 5, 5, 5, 100, 5);
      var run = new Run(seed, options, true, voters);
      run.disks.put(SPARE, new ListState.Disk());
      run.start(SPARE);
      run.world.later(MOVE_INTERVAL_NANOS, run::move);
      return run;
    }

    /** Starts all nodes again with an earlier release, and upgrades each at a random time. */
    Run upgrading() {
      for (var node : disks.keySet()) {
        world.useEarlierRelease(node, true);
        world.crash(node);
        start(node);
        world.later(world.random().nextLong(2 * MOVE_INTERVAL_NANOS), () -> upgrade(node));
      }
      return this;
    }

    private void upgrade(String node) {
      world.useEarlierRelease(node, false);
      if (world.random().nextInt(3) == 0) {
        world.chooseLeases(node);
      }
      if (world.alive(node)) {
        world.crashForAWhile(node);
      }
    }

    private void move() {
      var voters = new ArrayList<>(peers);
      voters.add(new Peer(SPARE, SPARE, SPARE));
      voters.remove(world.random().nextInt(voters.size()));
      logs.forEach((node, log) -> {
        if (world.alive(node)) {
          log.changeVoters(ANY_TERM, voters, VoterReplacement.JOINT);
        }
      });
      world.later(world.random().nextLong(2 * MOVE_INTERVAL_NANOS), this::move);
    }

    private Run(long seed, SimulationOptions options, boolean fewWrites, int voters) {
      this.fewWrites = fewWrites;
      peers =
          IntStream.rangeClosed(1, voters)
              .mapToObj(i -> "n" + i)
              .map(id -> new Peer(id, id, id))
              .toList();
      world = new Simulation(seed, options);
      world.onCrash(this::start);
      peers.forEach(peer -> disks.put(peer.id(), new ListState.Disk()));
      peers.forEach(peer -> start(peer.id()));
      clients();
    }

    /** Clients go on while a read is interrupted, so they are part of the world. */
    private void clients() {
      if (fewWrites) {
        List.copyOf(logs.keySet()).forEach(this::writeIfNewLeader);
        List.copyOf(logs.keySet()).forEach(this::read);
        world.later(world.random().nextLong(8_000_000), this::clients);
        return;
      }
      int what = world.random().nextInt(3);
      var node = "n" + (1 + world.random().nextInt(3));
      if (what == 0) {
        write(node);
      } else {
        read(node);
      }
      world.later(world.random().nextLong(4_000_000), this::clients);
    }

    private void writeIfNewLeader(String node) {
      long term = logs.get(node).servingTerm();
      if (term > writtenTerm) {
        writtenTerm = term;
        write(node);
      }
    }

    private void start(String node) {
      var disk = disks.get(node);
      if (disk == null) {
        throw new IllegalArgumentException(node);
      }
      var state = new ListState(disk, states);
      states.put(node, state);
      try {
        ReplicatedLog<String> log =
            world.start(node).open(groupId, node.equals(SPARE) ? List.of() : peers, state);
        logs.put(node, log);
      } catch (IOException impossible) {
        throw new UncheckedIOException(impossible);
      }
    }

    @Nullable String go() {
      for (int step = 0; step < (fewWrites ? 3 * STEPS : STEPS) && stale == null; step++) {
        world.step();
      }
      return stale;
    }

    private void write(String node) {
      var log = logs.get(node);
      if (log != null && world.alive(node)) {
        log.propose(ANY_TERM, new byte[] {'w'})
            .thenAccept(outcome -> {
              if (outcome instanceof Proposal.Committed<String> committed) {
                floor = Math.max(floor, committed.position().index());
              }
            });
      }
    }

    /** Some reads come with the term of a random node, and can be delayed on their way. */
    private void read(String node) {
      long before = floor;
      var voter = List.copyOf(logs.keySet()).get(world.random().nextInt(logs.size()));
      long term = logs.get(voter).voterTerm(node);
      if (world.usesLeases(node) || world.random().nextBoolean()) {
        read(node, before, voter, 0);
      } else {
        world.later(world.random().nextLong(20_000_000), () -> read(node, before, voter, term));
      }
    }

    private void read(String node, long before, String voter, long term) {
      var log = logs.get(node);
      var state = states.get(node);
      if (log == null || state == null || !world.alive(node) || world.process(node).paused) {
        return;
      }
      boolean checked = checksLeases || !world.usesLeases(node);
      log.read(state::lastWrite, new CallerTerm<>(state::lastWrite, voter, term))
          .thenAccept(reading -> {
            if (reading instanceof Reading.Value<Long>(Long version)) {
              served++;
              if (checked && version < before) {
                stale = node + " answered " + version + " after " + before + " was known";
              }
              floor = Math.max(floor, version);
            }
          });
    }
  }
}
