package dev.stator.chaos.sim;

import dev.stator.chaos.sim.check.ClusterHistory;
import dev.stator.chaos.sim.check.PartitionHistory;
import dev.stator.chaos.sim.check.Violations;
import dev.stator.chaos.sim.model.OperationGenerator;
import dev.stator.chaos.sim.model.PartitionModel;
import dev.stator.chaos.sim.node.Defect;
import dev.stator.chaos.sim.node.SimulatedDisk;
import dev.stator.chaos.sim.node.SimulatedNode;
import dev.stator.model.version.ClusterVersion;
import dev.stator.replication.simulation.LeaseVariant;
import dev.stator.replication.simulation.Simulation;
import dev.stator.replication.simulation.SimulationOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One simulation run. It starts with one partition of three replicas, and clients that write, read
 * and retry while faults are injected. Most seeds also split the partition repeatedly and move
 * replicas between five nodes, and half of those merge partitions. Even seeds add secondary
 * indexes, TTL and stream trimming. All randomness comes from one generator, so the seed determines
 * the run.
 *
 * <p>{@link PartitionHistory} checks during the run that every replica produces the model's result
 * for each entry, also on replay after a crash. {@link ClusterHistory} checks across partitions
 * that a request takes effect once, that responses match the log, and that consistent reads are not
 * stale. {@link FinalCheck} runs after the faults have ended.
 */
public final class Trial {
  private static final int STEPS = 500;
  private static final int STEPS_WITH_JOBS = 1_200;
  private static final int STEPS_WITH_MERGES = 2_400;
  private static final int SETTLING_STEPS_MAX = 40_000;
  private static final long OPERATION_INTERVAL_NANOS = 1_000_000;
  private static final int INDEXED_VERSION_MIN = 3;
  private static final long PARTITION = 1;
  private static final List<String> INITIAL_NODES = List.of("n1", "n2", "n3");
  private static final List<String> SPARE_NODES = List.of("n4", "n5");

  /** Such a seed has one partition, which is never split or moved. */
  private static final int WITHOUT_JOBS_ONE_IN = 4;

  /** The longest jump of all wall clocks. It is long enough for deduplication records to expire. */
  private static final long CLOCK_JUMP_MILLIS_MAX = 40_000;

  private static final int CLOCK_JUMP_ONE_IN = 100;

  private final Violations violations = new Violations();
  private final ClusterHistory cluster = new ClusterHistory(violations);
  private final Map<String, SimulatedNode> members = new TreeMap<>();
  private final Simulation simulation;
  private final Random random;
  private final OperationGenerator generator;
  private final SimulatedNode.World world;
  private final SimulatedClients clients;
  private final JobDriver jobs;
  private final boolean withJobs;
  private final boolean withMerges;
  private boolean settling;
  private long clockJumpMillis;
  private int crashes;

  /** Runs at the seed's {@link #defaultSemanticsVersion}. */
  public Trial(long seed, SimulatedDisk disk, Defect defect) {
    this(seed, disk, defect, defaultSemanticsVersion(seed));
  }

  /**
   * The version is part of what determines a run: a merge copies one range per row family, and
   * later versions have more families. A regression seed must therefore name its version.
   */
  public Trial(long seed, SimulatedDisk disk, Defect defect, int semanticsVersion) {
    withJobs = Math.floorMod(seed / 4, WITHOUT_JOBS_ONE_IN) > 0;
    withMerges = withJobs && Math.floorMod(seed / 16, 2) > 0;
    simulation = new Simulation(seed, options(seed % 4 == 3, withJobs));
    random = simulation.random();
    boolean indexed = isIndexed(seed);
    generator = new OperationGenerator(random, indexed, indexed || !withMerges);
    world =
        new SimulatedNode.World(
            simulation,
            members,
            disk,
            defect,
            cluster,
            violations,
            () -> clockJumpMillis,
            simulation::crashForAWhile,
            indexed,
            semanticsVersion,
            new HashMap<>());
    clients = new SimulatedClients(world, generator);
    jobs = new JobDriver(world, generator, withMerges);
    simulation.onCrash(this::restart);
  }

  /**
   * Spreads the seeds over all supported versions. Seeds with indexes omit two with known errors:
   * version 1 can diverge when it closes a trimmed shard, and both can restore a deleted index row.
   */
  static int defaultSemanticsVersion(long seed) {
    int oldest = isIndexed(seed) ? INDEXED_VERSION_MIN : ClusterVersion.OLDEST;
    return new SplittableRandom(seed).nextInt(oldest, ClusterVersion.LATEST + 1);
  }

  private static boolean isIndexed(long seed) {
    return seed % 2 == 0;
  }

  /** Seeds with jobs have fewer faults, because a job needs a leader that serves for a while. */
  private static SimulationOptions options(boolean quorumReads, boolean withJobs) {
    return withJobs
        ? new SimulationOptions(quorumReads, LeaseVariant.SAFE, 30, 20, 12, 15, 30, 5)
        : new SimulationOptions(quorumReads, LeaseVariant.SAFE, 100, 25, 12, 40, 40, 10);
  }

  /** Runs the seed. Returns the first violation, or null. */
  public @Nullable String run() throws IOException {
    try {
      begin();
      int steps = withMerges ? STEPS_WITH_MERGES : withJobs ? STEPS_WITH_JOBS : STEPS;
      for (int step = 0; step < steps && violations.first() == null; step++) {
        simulation.step();
      }
      if (violations.first() == null) {
        settle();
      }
    } catch (RuntimeException failure) {
      violations.report(describe(failure));
    } finally {
      for (var member : members.values()) {
        member.end();
      }
    }
    return violations.first();
  }

  private void begin() throws IOException {
    cluster.begin(PARTITION, SimulatedDisk.EVERYTHING, world.semanticsVersion());
    var initialVoters = INITIAL_NODES.stream().map(SimulatedNode::peer).toList();
    for (var node : INITIAL_NODES) {
      var member = new SimulatedNode(node, world);
      members.put(node, member);
      member.createInitial(PARTITION, initialVoters);
    }
    if (withJobs) {
      SPARE_NODES.forEach(node -> members.put(node, new SimulatedNode(node, world)));
      jobs.begin();
    }
    for (var member : members.values()) {
      member.start();
    }
    generator.definitions().forEach(clients::send);
    if (world.indexed()) {
      clients.reconcileTables();
    }
    nextOperation();
  }

  private static String describe(Throwable failure) {
    var text = new StringBuilder(failure.toString());
    for (var cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      text.append(", because ").append(cause);
    }
    for (var frame : failure.getStackTrace()) {
      text.append("\n    at ").append(frame);
    }
    return text.toString();
  }

  private void restart(String node) {
    crashes++;
    try {
      var member = members.get(node);
      if (member != null) {
        member.start();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void nextOperation() {
    if (settling) {
      return;
    }
    if (random.nextInt(CLOCK_JUMP_ONE_IN) == 0) {
      clockJumpMillis += random.nextLong(CLOCK_JUMP_MILLIS_MAX);
    }
    int drawn = random.nextInt(100);
    if (drawn < 60) {
      clients.send(generator.next(clients.anyMember().nowMillis()));
    } else if (drawn < 97) {
      clients.read(drawn < 90);
    } else {
      var member = clients.anyMember();
      if (member.alive()) {
        member.flushStores();
      }
    }
    simulation.later(random.nextLong(OPERATION_INTERVAL_NANOS), this::nextOperation);
  }

  private void settle() throws IOException {
    settling = true;
    jobs.settle();
    simulation.calm();
    if (world.indexed()) {
      generator.raiseToLateVersion();
      clockJumpMillis += 2_000L * OperationGenerator.NEAR_TTL_SECONDS_MAX; // all near TTLs are due
    }
    var finalCheck = new FinalCheck(world, jobs, clients);
    if (simulation.runUntil(finalCheck::reached, SETTLING_STEPS_MAX)) {
      finalCheck.check();
    } else {
      violations.report(
          "the replicas did not converge within "
              + SETTLING_STEPS_MAX
              + " steps"
              + finalCheck.statuses());
    }
  }

  // --- Statistics ---

  public long entries() {
    return cluster.all().stream().mapToLong(PartitionHistory::entries).sum();
  }

  public long comparisons() {
    return cluster.all().stream().mapToLong(PartitionHistory::comparisons).sum();
  }

  public int readsServed() {
    return clients.readsServed();
  }

  public int crashes() {
    return crashes;
  }

  public int splits() {
    return cluster.all().size() - 1;
  }

  public int moves() {
    return jobs.moved();
  }

  /** Returns how many background commands were applied, by type and outcome. */
  public Map<String, Long> backgroundCommands() {
    return cluster.backgroundCommands();
  }

  public long expiredItems() {
    return cluster.changes().stream().filter(PartitionModel.Change::expired).count();
  }

  public int merges() {
    return jobs.merged();
  }

  /** Returns how many responses redirected a client to another partition. */
  public int timesMoved() {
    return clients.timesMoved();
  }

  /** Returns a hash that is equal for equal runs. */
  public long fingerprint() {
    return cluster.fingerprint();
  }
}
