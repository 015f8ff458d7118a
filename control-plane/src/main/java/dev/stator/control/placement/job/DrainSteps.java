package dev.stator.control.placement.job;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Placement;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler.Work;
import dev.stator.control.core.reconcile.ZoneRisk;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.JobSpec.Drain;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.settings.BalancerSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Drains a node by submitting a move for each of its replicas, a few at a time, to the target that
 * placement currently prefers. A failed move is submitted again, unless the replicas differ without
 * a majority.
 */
final class DrainSteps {
  /** More concurrent copies to one node would slow down its foreground traffic. */
  private static final int MOVES_PER_TARGET_MAX = 2;

  /** All drains together run one move for this many nodes. Each drain can run at least two. */
  private static final int NODES_PER_MOVE = 4;

  /** How long to wait for a node that can receive replicas. */
  private static final Duration NO_TARGET_TIMEOUT = Duration.ofMinutes(1);

  private final NodeReports reports;
  private final StalledJobs stalls;
  private final SourceComparisons comparisons;

  DrainSteps(NodeReports reports, StalledJobs stalls, SourceComparisons comparisons) {
    this.comparisons = comparisons;
    this.reports = reports;
    this.stalls = stalls;
  }

  /** Returns the next step, or null while moves are running. */
  @Nullable Work due(Metadata metadata, JobRecord job, Drain drain) {
    var held = metadata.replicas().on(drain.nodeId()).partitions();
    var moving =
        movesFrom(metadata, drain.nodeId()).stream().map(JobSpec.Move::partitionId).toList();
    var waiting = held.stream().filter(each -> !moving.contains(each.partitionId())).toList();
    if (held.isEmpty() && receivesReplica(metadata, drain.nodeId())) {
      return null;
    }
    // The moves of one step are chosen from the same replica counts, so they share a target.
    int room = Math.min(MOVES_PER_TARGET_MAX, movesMax(metadata) - (held.size() - waiting.size()));
    if (!held.isEmpty() && (waiting.isEmpty() || room <= 0)) {
      return null;
    }
    return new Work(
        "job/" + job.jobId(), context -> step(context, metadata, job, drain, held, waiting, room));
  }

  /** Drains count towards the balancer's limit of moves, and leave half of it to the balancer. */
  private static int movesMax(Metadata metadata) {
    var image = metadata.image();
    long nodes = image.nodes().values().stream().filter(NodeRecord::takesReplicas).count();
    long drains =
        metadata.runningJobs().stream().filter(job -> job.spec() instanceof Drain).count();
    long total = Math.min(nodes / NODES_PER_MOVE, BalancerSettings.JOBS_MAX.get(image) / 2);
    return (int) Math.max(MOVES_PER_TARGET_MAX, total / drains);
  }

  /** A move that began before the drain may still bring a replica. */
  private static boolean receivesReplica(Metadata metadata, String nodeId) {
    return metadata.runningJobs().stream()
        .anyMatch(job -> job.spec() instanceof JobSpec.Move move && move.to().equals(nodeId));
  }

  private static List<JobSpec.Move> movesFrom(Metadata metadata, String nodeId) {
    var moves = new ArrayList<JobSpec.Move>();
    for (var job : metadata.runningJobs()) {
      if (job.spec() instanceof JobSpec.Move move && move.from().equals(nodeId)) {
        moves.add(move);
      }
    }
    return moves;
  }

  private boolean step(
      ReconcileContext context,
      Metadata metadata,
      JobRecord job,
      Drain drain,
      List<PartitionRecord> held,
      List<PartitionRecord> waiting,
      int room)
      throws InterruptedException {
    if (held.isEmpty()) {
      return JobUpdates.done(context, job);
    }
    var ties = ties(metadata, job);
    if (held.stream().allMatch(each -> ties.containsKey(each.partitionId()))) {
      return JobUpdates.failed(
          context, job, Objects.requireNonNull(ties.get(held.getFirst().partitionId())));
    }
    var movable = waiting.stream().filter(each -> !ties.containsKey(each.partitionId())).toList();
    return !movable.isEmpty() && move(context, metadata, job, drain, held, movable, room);
  }

  /** Returns why this drain's moves have failed for good, by partition. */
  private Map<Long, String> ties(Metadata metadata, JobRecord drain) {
    var ties = new HashMap<Long, String>();
    for (var job : metadata.jobs().values()) {
      if (job.spec() instanceof JobSpec.Move move
          && !job.runs()
          && comparisons.isTied(job)
          && job.origin().equals(origin(drain))) {
        ties.put(move.partitionId(), job.why());
      }
    }
    return ties;
  }

  private static String origin(JobRecord drain) {
    return "job " + drain.jobId();
  }

  private boolean move(
      ReconcileContext context,
      Metadata metadata,
      JobRecord job,
      Drain drain,
      List<PartitionRecord> held,
      List<PartitionRecord> waiting,
      int room)
      throws InterruptedException {
    var moves = new ArrayList<JobSpec.Move>();
    var risky = new ArrayList<JobSpec.Move>();
    for (var partition : waiting) {
      if (moves.size() == room) {
        break;
      }
      var target = Placement.target(metadata, partition, drain.nodeId(), reports);
      if (target != null) {
        var move = new JobSpec.Move(partition.partitionId(), drain.nodeId(), target.nodeId());
        // The node that made the drain safe may have failed since the drain was submitted.
        if (job.acceptsZoneRisk() || ZoneRisk.of(metadata.image(), List.of(move)) == null) {
          moves.add(move);
        } else {
          risky.add(move);
        }
      }
    }
    if (moves.isEmpty()) {
      var reason =
          Objects.requireNonNullElseGet(
              ZoneRisk.of(metadata.image(), risky),
              () -> Placement.noTarget(waiting.getFirst(), drain.nodeId()));
      return stalls.stalledFor(job.jobId(), NO_TARGET_TIMEOUT)
          && JobUpdates.failed(context, job, reason);
    }
    stalls.clear(job.jobId());
    JobUpdates.progress(
        context, job, held.size() + (held.size() == 1 ? " replica left" : " replicas left"));
    return submit(context, metadata, job, drain, moves);
  }

  /** Submits the moves whose target is not busy with this drain. Returns whether there was one. */
  private static boolean submit(
      ReconcileContext context,
      Metadata metadata,
      JobRecord job,
      Drain drain,
      List<JobSpec.Move> moves)
      throws InterruptedException {
    var copiesByTarget = new HashMap<String, Integer>();
    for (var move : movesFrom(metadata, drain.nodeId())) {
      var partition = metadata.image().partition(move.partitionId());
      if (partition != null && partition.replicas().contains(move.from())) {
        copiesByTarget.merge(move.to(), 1, Integer::sum);
      }
    }
    boolean submitted = false;
    for (var move : moves) {
      if (copiesByTarget.merge(move.to(), 1, Integer::sum) <= MOVES_PER_TARGET_MAX) {
        context.propose(new SubmitJob(move, origin(job), job.reason()));
        submitted = true;
      }
    }
    return submitted;
  }
}
