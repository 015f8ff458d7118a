package dev.stator.chaos.sim;

import dev.stator.chaos.sim.check.ClusterHistory;
import dev.stator.chaos.sim.check.PartitionHistory;
import dev.stator.chaos.sim.check.Violations;
import dev.stator.chaos.sim.control.SimulatedControlPlane;
import dev.stator.chaos.sim.model.OperationGenerator;
import dev.stator.chaos.sim.model.PartitionModel;
import dev.stator.chaos.sim.network.SimulatedNetwork;
import dev.stator.chaos.sim.node.Defect;
import dev.stator.chaos.sim.node.SimulatedDisk;
import dev.stator.chaos.sim.node.SimulatedNode;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.settings.ScrubSettings;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.simulation.LeaseVariant;
import dev.stator.replication.simulation.Simulation;
import dev.stator.replication.simulation.SimulationOptions;
import dev.stator.runtime.file.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One simulation run. It starts with a control plane, one partition of three replicas, and clients
 * that write, read and retry while faults are injected. Most seeds also submit jobs that split
 * partitions and move replicas between five nodes, and most of those merge partitions. Even seeds
 * add secondary indexes and TTL. All randomness comes from one generator, so the seed determines
 * the run. A JVM can run one trial at a time.
 *
 * <p>{@link PartitionHistory} checks during the run that every replica produces the model's result
 * for each entry, also on replay after a crash. {@link ClusterHistory} checks across partitions
 * that a request takes effect once, that responses match the log, and that consistent reads are not
 * stale. {@link ProgressCheck} and {@link FinalCheck} run after the faults have ended.
 */
public final class Trial {
  private static final Duration FAULTS = Duration.ofSeconds(1);
  private static final Duration FAULTS_WITH_JOBS = Duration.ofSeconds(12);

  /** A move waits a minute for a target that is down. */
  private static final Duration SETTLING_MAX = Duration.ofMinutes(3);

  /** A voter without a replica after this time has missed a split. */
  private static final Duration BOOTSTRAP_MAX = Duration.ofSeconds(3);

  private static final int STEPS_PER_CHECK = 100;
  private static final long OPERATION_INTERVAL_NANOS = 3_000_000;
  private static final long OPERATION_INTERVAL_WITH_JOBS_NANOS = 30_000_000;
  private static final int INDEXED_VERSION_MIN = 3;

  /** Such a seed has one partition, which is never split or moved. */
  private static final int WITHOUT_JOBS_ONE_IN = 4;

  /** The longest jump of all wall clocks. It is long enough for deduplication records to expire. */
  private static final long CLOCK_JUMP_MILLIS_MAX = 40_000;

  private static final int CLOCK_JUMP_ONE_IN = 100;

  /** Late orders of the current term need long terms, and deposed leaders need short ones. */
  private static final List<Integer> ELECTION_RATES = List.of(2, 6, 20);

  private final Violations violations = new Violations();
  private final ClusterHistory cluster = new ClusterHistory(violations);
  private final Map<String, SimulatedNode> members = new TreeMap<>();
  private final List<String> nodeIds;
  private final Path folder;
  private final Simulation simulation;
  private final Random random;
  private final OperationGenerator generator;
  private final SimulatedNode.World world;
  private final SimulatedClients clients;
  private final FaultInjector faults;
  private final boolean withJobs;
  private final boolean withMerges;
  private boolean printsLog;
  private boolean reachedKnownDefect;
  private long clockJumpMillis;
  private long crashes;

  /** Runs at the seed's {@link #defaultSemanticsVersion}. */
  public Trial(long seed, SimulatedDisk disk, Defect defect) {
    this(seed, disk, defect, defaultSemanticsVersion(seed));
  }

  public Trial(long seed, SimulatedDisk disk, Defect defect, int semanticsVersion) {
    withJobs = Math.floorMod(seed / 4, WITHOUT_JOBS_ONE_IN) > 0;
    withMerges = withJobs && Math.floorMod(seed / 16, 4) != 2;
    nodeIds = withJobs ? List.of("n1", "n2", "n3", "n4", "n5") : List.of("n1", "n2", "n3");
    folder = disk.newFolder();
    simulation = new Simulation(seed, options(seed, withJobs));
    random = simulation.random();
    boolean indexed = isIndexed(seed);
    generator = new OperationGenerator(random, indexed, indexed || !withMerges, semanticsVersion);
    var network = new SimulatedNetwork(simulation);
    world =
        new SimulatedNode.World(
            simulation,
            network,
            new SimulatedControlPlane(simulation, network, violations, folder),
            members,
            disk,
            defect,
            cluster,
            violations,
            () -> clockJumpMillis,
            indexed,
            semanticsVersion);
    clients = new SimulatedClients(world, generator);
    faults = new FaultInjector(world, nodeIds);
    simulation.onCrash(this::restart);
  }

  /**
   * Spreads the seeds over all supported versions. Seeds with indexes omit versions 1 and 2, which
   * can restore a deleted index row.
   */
  static int defaultSemanticsVersion(long seed) {
    int oldest = isIndexed(seed) ? INDEXED_VERSION_MIN : ClusterVersion.OLDEST;
    return new SplittableRandom(seed).nextInt(oldest, ClusterVersion.LATEST + 1);
  }

  private static boolean isIndexed(long seed) {
    return seed % 2 == 0;
  }

  /** Seeds with jobs have fewer faults, because a job needs a leader that serves for a while. */
  private static SimulationOptions options(long seed, boolean withJobs) {
    boolean quorumReads = seed % 4 != 3;
    int elections = ELECTION_RATES.get(Math.floorMod(seed, ELECTION_RATES.size()));
    return withJobs
        ? new SimulationOptions(
            quorumReads, LeaseVariant.SAFE, elections, 1, 3, elections / 2, 4, 2)
        : new SimulationOptions(quorumReads, LeaseVariant.SAFE, 100, 20, 12, 40, 40, 10);
  }

  /** Prints the servers' log during the run. This does not change the run. */
  void printLog() {
    printsLog = true;
  }

  /** Runs the seed. Returns the first violation, or null. */
  public @Nullable String run() throws IOException {
    var log = new TrialLog(simulation, violations, printsLog);
    try {
      begin();
      if (runFor(withJobs ? FAULTS_WITH_JOBS : FAULTS, () -> false)) {
        settle();
      }
    } catch (RuntimeException failure) {
      violations.report("the simulation failed", failure);
    } finally {
      members.values().forEach(SimulatedNode::closeStores);
      log.close();
      DurableFile.delete(folder);
    }
    return violations.first();
  }

  private void begin() throws IOException {
    var partition = SimulatedNode.FIRST_PARTITION;
    cluster.begin(partition.partitionId(), SimulatedDisk.EVERYTHING, world.semanticsVersion());
    world.controlPlane().form(world.semanticsVersion(), nodeIds, partition);
    for (var id : nodeIds) {
      var member = new SimulatedNode(id, world, folder.resolve(id));
      members.put(id, member);
      member.start();
    }
    if (withJobs) {
      new JobGenerator(world, generator, withMerges).submitNext();
    }
    faults.scheduleNext();
    generator.definitions().forEach(clients::send);
    if (world.indexed()) {
      clients.reconcileTables();
    }
    nextOperation();
  }

  /** Runs until the time has passed or the condition holds. Returns false if the trial must end. */
  private boolean runFor(Duration duration, BooleanSupplier condition) {
    long endNanos = simulation.nowNanos() + duration.toNanos();
    do {
      simulation.run(STEPS_PER_CHECK);
      checkFailedJobs();
      if (violations.first() != null || reachedKnownDefect) {
        return false;
      }
    } while (simulation.nowNanos() < endNanos && !condition.getAsBoolean());
    return true;
  }

  /** Before version 3, a log cannot record a cancellation, so a late order can take effect. */
  private void checkFailedJobs() {
    for (var job : world.controlPlane().metadata().jobs().values()) {
      if (job.state() == JobRecord.State.FAILED && cluster.hasTakenEffect(job.jobId())) {
        reachedKnownDefect = world.semanticsVersion() < LogCommand.CancelSplit.SINCE_VERSION;
        violations.check(reachedKnownDefect, "a job that failed has taken effect: " + job);
      }
    }
  }

  private void restart(String id) {
    crashes++;
    try {
      var member = members.get(id);
      if (member != null) {
        member.start();
      } else {
        world.controlPlane().start(id);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void nextOperation() {
    if (!simulation.rough()) {
      return;
    }
    if (random.nextInt(CLOCK_JUMP_ONE_IN) == 0) {
      clockJumpMillis += random.nextLong(CLOCK_JUMP_MILLIS_MAX);
    }
    int drawn = random.nextInt(100);
    if (drawn < 3) {
      clients.writeBatch();
    } else if (drawn < 60) {
      clients.send(generator.next(clients.anyMember().nowMillis()));
    } else if (drawn < 98) {
      clients.read(drawn < 90);
    } else {
      var member = clients.anyMember();
      if (member.alive()) {
        member.flushStores();
      }
    }
    long intervalNanos = withJobs ? OPERATION_INTERVAL_WITH_JOBS_NANOS : OPERATION_INTERVAL_NANOS;
    simulation.later(random.nextLong(intervalNanos), this::nextOperation);
  }

  private void settle() throws IOException {
    faults.leaveOnlyAMajority();
    if (withMerges && random.nextBoolean()) {
      // Not earlier, because any other fault restarts the timeout of a refused job.
      faults.swapAddresses();
    }
    if (world.indexed()) {
      generator.raiseToLateVersion();
      clockJumpMillis += 2_000L * OperationGenerator.NEAR_TTL_SECONDS_MAX; // all near TTLs are due
    }
    var progress = new ProgressCheck(world, clients);
    if (!runFor(BOOTSTRAP_MAX, () -> progress.pending() == null)) {
      return;
    }
    // Before version 3, a voter that has missed a split needs both others to get its replica.
    reachedKnownDefect =
        world.semanticsVersion() < ScrubSettings.SINCE_VERSION
            && progress.lacksMajorityOfReplicas();
    if (!runFor(SETTLING_MAX, () -> progress.pending() == null)) {
      return;
    }
    var pending = progress.pending();
    if (pending == null) {
      clients.router().checkEffects();
      new FinalCheck(world).check();
    } else {
      violations.report("no progress with a majority: " + pending + progress.statuses());
    }
  }

  /** Returns how often each kind of event occurred. */
  public Map<String, Long> counts() {
    var counts = new TreeMap<String, Long>();
    counts.put("entries", cluster.all().stream().mapToLong(PartitionHistory::entries).sum());
    counts.put("reads", (long) clients.readsServed());
    counts.put("redirects", (long) clients.timesMoved());
    clients.router().responses().forEach((kind, count) -> counts.put("routed " + kind, count));
    counts.put("crashes", crashes);
    counts.put("stalls", (long) faults.stalls());
    counts.put(
        "expired items", cluster.changes().stream().filter(PartitionModel.Change::expired).count());
    counts.put("known defects", reachedKnownDefect ? 1L : 0L);
    for (var job : world.controlPlane().metadata().jobs().values()) {
      var kind = job.spec().getClass().getSimpleName() + "s " + job.state();
      counts.merge(kind.toLowerCase(Locale.ROOT), 1L, Long::sum);
    }
    return counts;
  }

  /** Returns how many background commands were applied, by type and outcome. */
  public Map<String, Long> backgroundCommands() {
    return cluster.backgroundCommands();
  }

  /**
   * Returns a hash that is equal for equal runs. Each step advances the time by a random amount.
   */
  public long fingerprint() {
    return cluster.fingerprint() * 31 + simulation.nowNanos();
  }
}
