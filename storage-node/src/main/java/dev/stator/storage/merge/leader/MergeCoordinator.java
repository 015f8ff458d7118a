package dev.stator.storage.merge.leader;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.replication.Proposal;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeUnreachableException;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.MergeState;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.OrderResults;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.StoreClosedException;
import dev.stator.storage.store.StoreQuery;
import io.grpc.Channel;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the merges of the partitions that this node leads. The first order starts a merge, and
 * repeated orders poll its progress. The partition's log records each step. A new leader resumes a
 * merge without waiting for an order, because the neighbour may be frozen.
 */
public final class MergeCoordinator implements FeatureService {
  private static final Logger LOG = LoggerFactory.getLogger(MergeCoordinator.class);

  /**
   * Leaves a margin below the log's command limit, which many table schemas could otherwise exceed.
   */
  static final int COMMAND_BYTES_MAX = 900 << 10;

  /** Scanning all rows of a partition takes up to a few seconds. */
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration RESUME_INTERVAL = Duration.ofMillis(500);
  private static final StoreQuery<@Nullable MergeState> STORED_STATE =
      new StoreQuery<@Nullable MergeState>(MergeFeature::state);

  /** The current or last merge of a partition on this node. */
  private final class Work implements MergeControl {
    final long jobId;
    final long term;
    volatile boolean cancelled;
    volatile String progress = "begins";
    volatile @Nullable OrderResult ended;

    Work(long jobId, long term, boolean cancelled) {
      this.term = term;
      this.jobId = jobId;
      this.cancelled = cancelled;
    }

    @Override
    public long term() {
      return term;
    }

    @Override
    public boolean cancelled() {
      return cancelled;
    }

    @Override
    public void progress(String what) {
      progress = what;
    }

    @Override
    public void reached(Failpoint point) {
      failpoints.reached(point);
    }
  }

  private final String nodeId;
  private final long bytesMax;
  private final BackgroundPacer pacer;
  private final Replicas replicas;
  private final Scheduler scheduler;
  private final Function<String, Channel> channels;
  private final Failpoints failpoints;
  private final Map<Long, Work> byPartition = new ConcurrentHashMap<>();

  /** By job ID. */
  private final Map<Long, MergeDeadlines> deadlines = new ConcurrentHashMap<>();

  private final BackgroundLoop resumer;

  public MergeCoordinator(NodeContext node) {
    this.nodeId = node.nodeId();
    this.bytesMax = node.limits().mergeBytesMax();
    this.replicas = node.replicas();
    this.scheduler = node.scheduler();
    this.pacer = node.pacer();
    this.channels = node.channels();
    this.failpoints = node.failpoints();
    this.resumer = new BackgroundLoop(scheduler, "merge-resumer", this::resume);
  }

  @Override
  public void start() {
    resumer.start();
  }

  @Override
  public void replicaReshaped() {
    resumer.wake();
  }

  @Override
  public void close() {
    resumer.close();
  }

  public OrderResult order(MergeOrder order) {
    var replica = replicas.get(order.left().partitionId());
    if (replica == null) {
      return new OrderResult.NotLeader(null);
    }
    var log = replica.partition().log();
    long term = log.servingTerm();
    if (term == 0) {
      return new OrderResult.NotLeader(log.status().leader());
    }
    var work = byPartition.get(order.left().partitionId());
    if (work == null) {
      return begin(order, replica, term);
    }
    if (work.jobId == order.jobId() && order.cancel()) {
      work.cancelled = true;
    }
    var ended = work.ended;
    if (ended == null) {
      return new OrderResult.Working(
          work.jobId == order.jobId() ? work.progress : "waits for another merge");
    }
    byPartition.remove(order.left().partitionId(), work);
    return work.jobId == order.jobId() ? ended : new OrderResult.Working("begins");
  }

  /** Resumes the merges that an earlier leader began. */
  private Duration resume() {
    for (var replica : replicas.all()) {
      long term = replica.partition().log().servingTerm();
      if (term != 0) {
        var merge = unsettled(replica);
        var work = byPartition.get(replica.partition().partitionId());
        if (merge != null
            && !mayHaveMissedCancel(replica, merge)
            && (work == null || work.ended != null)) {
          if (work != null) {
            byPartition.remove(replica.partition().partitionId(), work);
          }
          begin(
              new MergeOrder(merge.jobId(), record(replica), merge.neighbour(), false),
              replica,
              term);
        }
      }
    }
    return RESUME_INTERVAL;
  }

  /** A survivor continues such a merge only on an order, because its job may have ended. */
  private boolean mayHaveMissedCancel(OpenReplica replica, MergeState merge) {
    var map = replicas.map();
    var recovery = PartitionRecovery.of(map.propertySet(), replica.partition().partitionId());
    return merge.open()
        && recovery != null
        && !recovery.restored()
        && map.partition(merge.neighbour().partitionId()) != null;
  }

  private static @Nullable MergeState unsettled(OpenReplica replica) {
    try {
      var merge = STORED_STATE.on(replica.state().store());
      return merge == null || merge.settled() ? null : merge;
    } catch (ReplicaEmptyException | StoreClosedException e) {
      return null;
    }
  }

  private PartitionRecord record(OpenReplica replica) {
    var range = replica.state().range();
    return new PartitionRecord(
        replica.partition().partitionId(),
        range == null ? Bytes.EMPTY : range.start(),
        range == null ? null : range.end(),
        range == null ? 0 : range.rangeEpoch(),
        List.of(),
        nodeId,
        true);
  }

  private OrderResult begin(MergeOrder order, OpenReplica replica, long term) {
    var work = new Work(order.jobId(), term, order.cancel());
    if (byPartition.putIfAbsent(order.left().partitionId(), work) == null) {
      scheduler.start(
          "merge-" + order.left().partitionId(), () -> work.ended = attempt(order, replica, work));
    }
    return new OrderResult.Working(work.progress);
  }

  private OrderResult attempt(MergeOrder order, OpenReplica replica, Work work) {
    try {
      var run =
          new MergeRun(
              order,
              replica,
              neighbour(order),
              nodeId,
              replicas::map,
              bytesMax,
              deadlines.computeIfAbsent(order.jobId(), job -> new MergeDeadlines(scheduler)),
              work);
      var result = run.run(pacer.startUrgent());
      deadlines.remove(order.jobId());
      return result;
    } catch (JobAttemptException e) {
      if (e.result() instanceof OrderResult.Impossible) {
        deadlines.remove(order.jobId());
      } else {
        LOG.info("Merge {}: {}", order.jobId(), e.getMessage());
      }
      return pause(e.result());
    } catch (NodeUnreachableException | ReplicaEmptyException | StoreClosedException e) {
      return pause(new OrderResult.Working(String.valueOf(e.getMessage())));
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("merge", e);
      LOG.warn("An attempt at merge {} failed and will be retried", order.jobId(), e);
      return pause(new OrderResult.Working("failed and will be retried: " + e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new OrderResult.Working("the node is closing");
    }
  }

  /** Delays a failed attempt, because the next one starts immediately. */
  private OrderResult pause(OrderResult result) {
    if (result instanceof OrderResult.Working) {
      try {
        scheduler.sleep(PAUSE);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    return result;
  }

  private NeighbourReplicas neighbour(MergeOrder order) throws JobAttemptException {
    // A recovery can have given the neighbour other replicas since the merge began.
    var nodeIds = new LinkedHashSet<String>();
    var current = replicas.map().partition(order.right().partitionId());
    if (current != null) {
      nodeIds.addAll(current.replicas());
    }
    nodeIds.addAll(order.right().replicas());
    var right = order.right().withReplicas(List.copyOf(nodeIds));
    if (right.replicas().stream().allMatch(voter -> client(order, voter) == null)) {
      throw JobAttemptException.retry("waits until the nodes of the neighbour are known");
    }
    return new NeighbourReplicas(scheduler, right, replicas::map, voter -> client(order, voter));
  }

  private @Nullable NodeClient client(MergeOrder order, String voter) {
    var address = replicas.address(voter, order.right().partitionId());
    if (address == null) {
      address = replicas.address(voter, order.left().partitionId());
    }
    return address == null
        ? null
        : new NodeClient(channels.apply(address.serviceAddress()), REPLY_TIMEOUT);
  }

  /** Freezes a partition that this node leads, once its global index changes are propagated. */
  public OrderResult freeze(FreezeOrder order) {
    var replica = replicas.get(order.partitionId());
    if (replica == null) {
      return new OrderResult.NotLeader(null);
    }
    var log = replica.partition().log();
    var reader = replica.state().reader();
    long term = log.servingTerm();
    var range = reader.range();
    if (term == 0 || range == null) {
      return new OrderResult.NotLeader(log.status().leader());
    }
    var freeze = reader.freeze();
    if (freeze != null && freeze.jobId() == order.jobId() && freeze.frozen()) {
      return new OrderResult.Done();
    }
    if (PartitionRecovery.isRefilling(replicas.map().propertySet(), order.partitionId())) {
      return new OrderResult.Refused("The partition is being refilled.");
    }
    if (range.rangeEpoch() != order.rangeEpoch()) {
      return new OrderResult.Refused("The partition's range has changed.");
    }
    if (reader.fenced()) {
      return new OrderResult.Working("waits for the outcome of a split or another merge");
    }
    try {
      return freeze(order, replica, range, term);
    } catch (ExecutionException | TimeoutException e) {
      return new OrderResult.Working("does not know yet whether it is frozen");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new OrderResult.Working("is being closed");
    }
  }

  private OrderResult freeze(FreezeOrder order, OpenReplica replica, StoredRange range, long term)
      throws InterruptedException, ExecutionException, TimeoutException {
    var log = replica.partition().log();
    var reader = replica.state().reader();
    var freeze = new LogCommand.Freeze(order.jobId(), order.survivorId(), term);
    var command = CommandCodec.encode(new LogCommand(Bytes.EMPTY, 0, range.rangeEpoch(), freeze));
    var proposed =
        replica
            .partition()
            .writeGate()
            .atRest(() ->
                reader.fence(range.start(), term)
                    ? log.proposeAlone(term, command.toArray())
                    : null);
    if (proposed == null) {
      return new OrderResult.Working("propagates its changes to global indexes");
    }
    var proposal = scheduler.get(proposed, PROPOSAL_TIMEOUT);
    switch (proposal) {
      case Proposal.Committed<Outcome> _ -> {
        failpoints.reached(Failpoint.RIGHT_FROZEN);
        log.renew();
      }
      case Proposal.NotLeader<Outcome> _, Proposal.Overloaded<Outcome> _ ->
          reader.unfence(range.start(), term);
      case Proposal.Unknown<Outcome> _ -> {}
    }
    return OrderResults.of(proposal);
  }
}
