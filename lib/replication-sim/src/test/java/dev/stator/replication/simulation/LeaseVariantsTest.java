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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The rule of leases under many random schedules, and the same with one part left out, which must
 * be noticed. A read is stale when it returns less than was acknowledged, or read, before it was
 * asked.
 *
 * <p>Random schedules find a few of the variants within some thousand seeds. The others need too
 * many things in the right order; {@link LeaseStoriesTest} plays those.
 */
class LeaseVariantsTest {
  private static final int STEPS = 600;
  private static final int SAFE_SEEDS = Tier.choose(500, 10_000);
  private static final int SEEDS_MAX = 6_000;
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

  /** Writes renew the lease themselves, so extensions need schedules with few of them. */
  @Test
  void extensionsNeverAnswerStaleWhileVotersChange() {
    long reads = 0;
    for (long seed : new Random(Seeds.get()).longs(SAFE_SEEDS).toArray()) {
      var run = Run.withFewWrites(seed, LeaseVariant.SAFE);
      assertNull(run.go(), "seed " + seed);
      reads += run.served;
    }
    System.out.println("few writes: " + SAFE_SEEDS + " seeds, " + reads + " reads served");
    assertTrue(reads > SAFE_SEEDS, "hardly any read was served: " + reads);
  }

  /** Nodes are upgraded one by one, and extensions begin when the last has restarted. */
  @Test
  void aRollingUpgradeNeverAnswersStale() {
    int finalized = 0;
    for (long seed : new Random(Seeds.get()).longs(SAFE_SEEDS).toArray()) {
      var run = Run.withFewWrites(seed, LeaseVariant.SAFE).upgrading();
      assertNull(run.go(), "seed " + seed);
      finalized += run.outdated.isEmpty() && run.served > 0 ? 1 : 0;
    }
    assertTrue(finalized > SAFE_SEEDS / 4, "hardly any upgrade was finalized: " + finalized);
  }

  @ParameterizedTest
  @EnumSource(names = {"EXTENSION_BY_MAJORITY", "EXTENSION_WITHOUT_WAIT"})
  void variantOfExtensionsIsCaught(LeaseVariant variant) {
    assertTrue(
        LongStream.range(0, SEEDS_MAX)
            .anyMatch(seed -> Run.withFewWrites(seed, variant).go() != null),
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
        "LEASE_BY_MONOTONIC_CLOCK"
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

  /** One seed: three replicas, and clients that write and read at any of them. */
  private static final class Run {
    private final Simulation world;
    private final UUID groupId = new UUID(1, 1);
    private final List<Peer> peers =
        List.of(new Peer("n1", "n1", "n1"), new Peer("n2", "n2", "n2"), new Peer("n3", "n3", "n3"));
    private final Map<String, ListState.Disk> disks = new TreeMap<>();
    private final Map<String, ListState> states = new TreeMap<>();
    private final Map<String, ReplicatedLog<String>> logs = new TreeMap<>();
    private final Set<String> outdated = new TreeSet<>();
    private final boolean fewWrites;
    private long floor = -1;
    private long writtenTerm;
    private int served;
    private @Nullable String stale;

    Run(long seed, SimulationOptions options) {
      this(seed, options, false);
    }

    /** Only a new leader gets writes. A fourth node replaces a voter now and then. */
    static Run withFewWrites(long seed, LeaseVariant variant) {
      var options = new SimulationOptions(false, variant, 20, 5, 5, 5, 100, 5);
      var run = new Run(seed, options, true);
      run.disks.put("n4", new ListState.Disk());
      run.start("n4");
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
      if (world.alive(node)) {
        world.crashForAWhile(node);
      }
    }

    private void move() {
      var voters = new ArrayList<>(peers);
      voters.add(new Peer("n4", "n4", "n4"));
      voters.remove(world.random().nextInt(voters.size()));
      logs.forEach((node, log) -> {
        if (world.alive(node)) {
          log.changeVoters(ANY_TERM, voters, VoterReplacement.JOINT);
        }
      });
      world.later(world.random().nextLong(2 * MOVE_INTERVAL_NANOS), this::move);
    }

    private Run(long seed, SimulationOptions options, boolean fewWrites) {
      this.fewWrites = fewWrites;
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
      state.extensionsAllowed = outdated::isEmpty;
      if (world.usesEarlierRelease(node)) {
        outdated.add(node);
      } else {
        outdated.remove(node);
      }
      try {
        ReplicatedLog<String> log =
            world.start(node).open(groupId, node.equals("n4") ? List.of() : peers, state);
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

    private void read(String node) {
      var log = logs.get(node);
      var state = states.get(node);
      if (log == null || state == null || !world.alive(node)) {
        return;
      }
      long before = floor;
      log.read(state::lastWrite)
          .thenAccept(reading -> {
            if (reading instanceof Reading.Value<Long>(Long version)) {
              served++;
              if (version < before) {
                stale = node + " answered " + version + " after " + before + " was known";
              }
              floor = Math.max(floor, version);
            }
          });
    }
  }
}
