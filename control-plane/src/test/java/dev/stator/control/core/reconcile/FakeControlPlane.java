package dev.stator.control.core.reconcile;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCodec;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.apply.MetadataState;
import dev.stator.control.core.nodes.IndexBuilds;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.nodes.OrderClient;
import dev.stator.control.core.reconcile.replica.InitialPartitionsReconciler;
import dev.stator.control.core.reconcile.replica.ReplicaRebuildReconciler;
import dev.stator.control.core.reconcile.replica.ReplicaRepairReconciler;
import dev.stator.control.core.reconcile.replica.StrayReplicaReconciler;
import dev.stator.control.core.reconcile.table.IndexReconciler;
import dev.stator.control.core.reconcile.table.TableReconciler;
import dev.stator.control.core.reconcile.table.VectorIndexReconciler;
import dev.stator.control.placement.job.ExtraVoterReconciler;
import dev.stator.control.placement.job.JobReconciler;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.PeerAddress;
import dev.stator.proto.node.VersionedResult;
import dev.stator.proto.vector.VectorIndexStatus;
import dev.stator.replication.LogPosition;
import dev.stator.rpc.node.NodeClient.Backfill;
import dev.stator.rpc.node.NodeClient.Cut;
import dev.stator.rpc.node.NodeClient.ReplicaDigest;
import dev.stator.rpc.node.NodeClient.Verification;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The real metadata and reconcilers over {@link FakeNodes}, driven step by step, with a leader that
 * can be made to crash before or after any of its effects.
 */
public final class FakeControlPlane implements ReconcileContext {
  private final FakeNodes nodes;
  private final int replicationFactor;
  private final MetadataState state;
  private final AtomicInteger effects = new AtomicInteger();
  private int crashAt = Integer.MAX_VALUE;
  private boolean crashAfter;
  private long index;
  private long nanos;
  private long jobNanos;
  private long turnNanos;
  private volatile boolean dead;
  private KeyedWorkQueue queue = new KeyedWorkQueue(() -> turnNanos);
  private IndexBuilds builds = new IndexBuilds(() -> jobNanos);
  private NodeReports reports = new NodeReports(() -> jobNanos, () -> 0);
  private List<Reconciler> reconcilers = List.of();

  public FakeControlPlane(Path folder, FakeNodes nodes, int replicationFactor) {
    this.replicationFactor = replicationFactor;
    this.nodes = nodes;
    this.state =
        new MetadataState(
            folder,
            false,
            () -> ClusterTime.exact(0),
            (peer, out) -> {
              throw new IOException("nobody to fetch from");
            },
            new MapHistory());
    newLeader();
  }

  /** Advances the time so far that every timeout has expired. */
  private long longAfter() {
    nanos += Duration.ofMinutes(10).toNanos();
    return nanos;
  }

  /** Advances the time of jobs. The timeouts of other reconcilers always expire immediately. */
  public void pass(Duration time) {
    jobNanos += time.toNanos();
  }

  /** Returns the clock that {@link #pass} advances. */
  public long nanoTime() {
    return jobNanos;
  }

  /** Crashes the leader once, around the effect of that number. */
  public void crashAt(int effect, boolean after) {
    crashAt = effect;
    crashAfter = after;
  }

  public int effects() {
    return effects.get();
  }

  public Metadata metadata() {
    return state.metadata();
  }

  public NodeReports reports() {
    return reports;
  }

  /** A new leader starts without the old leader's in-memory state. */
  private void newLeader() {
    reports = new NodeReports(() -> jobNanos, () -> 0);
    queue = new KeyedWorkQueue(() -> turnNanos);
    var leaders = new PartitionLeaders(reports);
    builds = new IndexBuilds(() -> jobNanos);
    reconcilers =
        List.of(
            new ClusterIdReconciler(),
            new InitialPartitionsReconciler(
                reports, Math.max(3, replicationFactor), 3, 3, replicationFactor, () -> jobNanos),
            new JobReconciler(reports, leaders, () -> jobNanos),
            new TableReconciler(leaders, reports),
            new IndexReconciler(leaders, builds),
            new VectorIndexReconciler(builds, Duration.ZERO),
            new ReplicaRepairReconciler(leaders),
            new ReplicaRebuildReconciler(reports, leaders, this::longAfter),
            new ExtraVoterReconciler(reports, leaders),
            new StrayReplicaReconciler(reports, this::longAfter));
    dead = false;
  }

  /** Reconciles until nothing is due; a crashed leader is followed by a new one. */
  public void settle() throws InterruptedException {
    if (!rounds(60)) {
      throw new AssertionError("does not settle: " + state.metadata().image());
    }
  }

  /** Reconciles for at most this many rounds, and returns whether nothing is due any more. */
  public boolean rounds(int most) throws InterruptedException {
    for (int round = 0; round < most; round++) {
      nodes.reports().forEach(reports::reported);
      var due =
          reconcilers.stream()
              .flatMap(reconciler -> reconciler.due(state.metadata()).stream())
              .toList();
      if (due.isEmpty()) {
        return true;
      }
      try {
        for (var work : queue.begin(due)) {
          queue.finish(work, work.step().run(this));
        }
        turnNanos += queue.untilNext(Duration.ofSeconds(1)).toNanos();
      } catch (Crash e) {
        newLeader();
      }
    }
    return false;
  }

  private static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private <T> T effect(Supplier<T> effect) {
    int number = effects.getAndIncrement();
    if (dead || (number == crashAt && !crashAfter)) {
      dead = true;
      throw new Crash();
    }
    var result = effect.get();
    if (number == crashAt) {
      dead = true;
      throw new Crash();
    }
    return result;
  }

  @Override
  public MetadataResult propose(MetadataCommand command) {
    return effect(() -> commit(command));
  }

  /** As a client's request would. */
  public synchronized MetadataResult commit(MetadataCommand command) {
    return state
        .apply(
            new LogPosition(1, ++index),
            ByteBuffer.allocate(8),
            List.of(ByteBuffer.wrap(MetadataCodec.encode(Bytes.EMPTY, command))))
        .getFirst();
  }

  @Override
  public long term() {
    return 1;
  }

  @Override
  public OrderClient orders() {
    return new OrderClient() {
      @Override
      public OrderResult createReplica(
          NodeRecord node, PartitionRecord partition, List<PeerAddress> peers, boolean campaign) {
        return effect(() -> nodes.createReplica(node, partition, peers, campaign));
      }

      @Override
      public OrderResult seedReplica(
          NodeRecord node, PartitionRecord partition, List<PeerAddress> voters) {
        return effect(() -> nodes.seedReplica(node, partition, voters));
      }

      @Override
      public OrderResult stopReplica(NodeRecord node, long partitionId, String why) {
        return effect(() -> nodes.stopReplica(node, partitionId, why));
      }

      @Override
      public OrderResult removeReplica(NodeRecord node, long partitionId) {
        return effect(() -> nodes.removeReplica(node, partitionId));
      }

      @Override
      public OrderResult setAsideReplica(NodeRecord node, long partitionId) {
        return effect(() -> nodes.setAsideReplica(node, partitionId));
      }

      @Override
      public Verification verify(NodeRecord node, long partitionId, long verifyId) {
        return effect(() -> nodes.verify(node, partitionId, verifyId));
      }

      @Override
      public @Nullable ReplicaDigest digest(NodeRecord node, long partitionId, long verifyId) {
        return nodes.digest(node, partitionId, verifyId);
      }

      @Override
      public OrderResult resumeSurvivor(NodeRecord node, ResumeOrder order) {
        return effect(() -> nodes.resumeSurvivor(node, order));
      }

      @Override
      public OrderResult promoteSurvivor(NodeRecord node, long partitionId, long recoveryTerm) {
        return effect(() -> nodes.promoteSurvivor(node, partitionId, recoveryTerm));
      }

      @Override
      public OrderResult changeVoters(NodeRecord node, long partitionId, List<PeerAddress> voters) {
        return effect(() -> nodes.changeVoters(node, partitionId, voters));
      }

      @Override
      public OrderResult transferLeadership(NodeRecord node, long partitionId, String toNode) {
        return effect(() -> nodes.transferLeadership(node, partitionId, toNode));
      }

      @Override
      public Cut splitPartition(
          NodeRecord node, long jobId, PartitionRecord partition, Bytes at, long childId) {
        return effect(() -> nodes.splitPartition(node, jobId, partition, at, childId));
      }

      @Override
      public OrderResult mergePartitions(
          NodeRecord node,
          long jobId,
          PartitionRecord left,
          PartitionRecord right,
          boolean cancel) {
        return effect(() -> nodes.mergePartitions(node, jobId, left, right, cancel));
      }

      @Override
      public OrderResult propose(NodeRecord node, long partitionId, Bytes command) {
        return effect(() -> nodes.propose(node, partitionId, command));
      }

      @Override
      public VersionedResult proposeForVersion(NodeRecord node, long partitionId, Bytes command) {
        return effect(() -> nodes.proposeForVersion(node, partitionId, command));
      }

      @Override
      public Backfill indexProgress(
          NodeRecord node, PartitionRecord partition, int tableId, int indexId) {
        return effect(() -> nodes.indexProgress(node, partition, tableId, indexId));
      }

      @Override
      public @Nullable VectorIndexStatus vectorStatus(
          NodeRecord node, long partitionId, int tableId, long indexId, Bytes from) {
        return nodes.vectorStatus(node, partitionId, tableId, indexId, from);
      }

      @Override
      public @Nullable NodeReport status(NodeRecord node) {
        return nodes.status(node);
      }
    };
  }

  public IndexBuilds builds() {
    return builds;
  }
}
