package dev.stator.storage.split;

import dev.stator.model.Bytes;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.replication.Proposal;
import dev.stator.replication.Reading;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeClient.Cut;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.OrderResults;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.row.StoredRange;
import io.grpc.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the splits of the partitions that this node leads. The first order starts a split, and
 * repeated orders poll its progress. The partition's log records each step, so the next leader can
 * answer too.
 */
public final class SplitCoordinator implements FeatureService {
  private static final Logger LOG = LoggerFactory.getLogger(SplitCoordinator.class);
  private static final Duration FLUSH_MAX = Duration.ofSeconds(10);
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration COUNT_TIMEOUT = Duration.ofHours(1);

  /** The current or last split of a partition on this node. */
  private static final class Work {
    final SplitOrder order;
    final long jobId;

    /** The term in which the order was accepted. A later leader may let the job fail. */
    final long term;

    volatile String progress = "begins";
    volatile @Nullable OrderResult ended;

    Work(SplitOrder order, long term) {
      this.order = order;
      this.jobId = order.jobId();
      this.term = term;
    }
  }

  private final Replicas replicas;
  private final Scheduler scheduler;
  private final Function<String, Channel> channels;
  private final Failpoints failpoints;
  private final Map<Long, Work> byPartition = new ConcurrentHashMap<>();

  private final BackgroundLoop children;

  public SplitCoordinator(NodeContext node) {
    this(node, UnaryOperator.identity());
  }

  /** Bootstraps children through a decorator. */
  public SplitCoordinator(NodeContext node, UnaryOperator<ChildReplicas> childReplicas) {
    this.replicas = node.replicas();
    this.scheduler = node.scheduler();
    this.failpoints = node.failpoints();
    this.channels = node.channels();
    this.children =
        new BackgroundLoop(
            scheduler,
            "child-reconciler",
            new ChildReconciler(node, childReplicas.apply(new ChildBootstrapper(node)))::reconcile);
  }

  @Override
  public void start() {
    children.start();
  }

  @Override
  public void replicaReshaped() {
    children.wake();
  }

  @Override
  public void close() {
    children.close();
  }

  /** Returns the orders whose result has not been reported to the control plane. */
  public List<SplitOrder> orders() {
    return byPartition.values().stream().map(work -> work.order).toList();
  }

  public Cut order(SplitOrder order) {
    // Delay the reply, because the control plane's next step or poll would compete with the child's
    // bootstrap.
    replicas.awaited().await(order.childId());
    var replica = replicas.get(order.partitionId());
    if (replica == null) {
      return new Cut(new OrderResult.NotLeader(null), Bytes.EMPTY);
    }
    var log = replica.partition().log();
    long term = log.servingTerm();
    if (term == 0) {
      return new Cut(new OrderResult.NotLeader(log.status().leader()), Bytes.EMPTY);
    }
    for (var child : replica.state().reader().children()) {
      if (child.childId() == order.childId()) {
        byPartition.remove(order.partitionId());
        return new Cut(new OrderResult.Done(), child.start());
      }
    }
    var work = byPartition.get(order.partitionId());
    if (work != null && (work.jobId == order.jobId() || work.ended == null)) {
      return new Cut(report(work, order), Bytes.EMPTY);
    }
    if (work != null) {
      byPartition.remove(order.partitionId(), work); // another leader reported its result
    }
    return new Cut(begin(order, replica, term), Bytes.EMPTY);
  }

  /** Returns the progress of a split. A failure is reported once, and the next order retries. */
  private OrderResult report(Work work, SplitOrder order) {
    var ended = work.ended;
    if (ended == null) {
      return new OrderResult.Working(
          work.jobId == order.jobId() ? work.progress : "waits for another split");
    }
    byPartition.remove(order.partitionId(), work);
    // The split ended after the caller looked for the child. Only that row has the split key.
    return ended instanceof OrderResult.Done ? new OrderResult.Working(work.progress) : ended;
  }

  private OrderResult begin(SplitOrder order, OpenReplica replica, long term) {
    var work = new Work(order, term);
    if (byPartition.putIfAbsent(order.partitionId(), work) == null) {
      scheduler.start(
          "split-" + order.partitionId(),
          () -> {
            var ended = attempt(order, replica, work);
            if (!(ended instanceof OrderResult.Done)) {
              replicas.awaited().release(order.childId());
            }
            work.ended = ended;
          });
    }
    return new OrderResult.Working(work.progress);
  }

  private OrderResult attempt(SplitOrder order, OpenReplica replica, Work work) {
    try {
      return split(order, replica, work);
    } catch (InterruptedException | ExecutionException | RuntimeException e) {
      UnexpectedExceptions.check("split", e);
      LOG.warn("Splitting partition {} failed", order.partitionId(), e);
      return new OrderResult.Refused("The split failed: " + e);
    } catch (TimeoutException e) {
      return new OrderResult.Working("does not know whether the split was committed");
    }
  }

  private OrderResult split(SplitOrder order, OpenReplica replica, Work work)
      throws InterruptedException, ExecutionException, TimeoutException {
    var state = replica.state();
    // Check this first. Without a fence, no split from this leader is in flight, so a reply of
    // Impossible is final.
    if (state.reader().fenced()) {
      return new OrderResult.Working("waits for the outcome of an earlier split");
    }
    if (order.childId() <= SplitFeature.cancelledThrough(state.store())) {
      return new OrderResult.Impossible(SplitApplier.CANCELLED);
    }
    var range = state.range();
    var voters = state.voters();
    if (range == null || range.rangeEpoch() != order.rangeEpoch()) {
      return new OrderResult.Refused(
          "The partition's range has changed: its epoch is "
              + (range == null ? "not known" : range.rangeEpoch()));
    }
    if (state.reader().children().stream().anyMatch(child -> child.open())) {
      return new OrderResult.Working("waits until the child of an earlier split is running");
    }
    if (voters == null || voters.changing()) {
      return new OrderResult.Working("waits until the partition's voters are settled");
    }
    work.progress = "chooses the split key";
    var at = order.at().isEmpty() ? SplitStatsScanner.middle(state.reader(), range) : order.at();
    if (at == null) {
      return new OrderResult.Impossible(
          "The partition holds too little to be split in the middle: say at which key.");
    }
    if (!range.contains(at) || at.equals(range.start())) {
      return new OrderResult.Impossible("The key is not inside the partition's range.");
    }
    if (at.compareTo(Bytes.ofHex("01")) < 0) { // the split would delete the parent's metadata rows
      return new OrderResult.Impossible(
          "Keys that start with 00 are reserved. Choose a later key.");
    }
    if (state.reader().collectionCutBy(at) != null) {
      return new OrderResult.Impossible(SplitStatsScanner.CUTS_COLLECTION);
    }
    return prepareAndSplit(order, replica, range, at, voters.nodeIds(), work);
  }

  private OrderResult prepareAndSplit(
      SplitOrder order,
      OpenReplica replica,
      StoredRange range,
      Bytes at,
      List<String> voters,
      Work work)
      throws InterruptedException, ExecutionException, TimeoutException {
    var log = replica.partition().log();
    work.progress = "counts the new partition's items";
    var counting = SplitFeature.statsScanner(replica.state()).expect(order.jobId());
    var prepared =
        scheduler.get(
            log.propose(
                work.term, encode(range, new LogCommand.PrepareSplit(order.jobId(), at)).toArray()),
            PROPOSAL_TIMEOUT);
    if (!(prepared instanceof Proposal.Committed<Outcome>(var _, var outcome)
        && outcome instanceof Outcome.Done)) {
      return notDone(prepared);
    }
    var count = scheduler.get(counting, COUNT_TIMEOUT);
    failpoints.reached(Failpoint.SPLIT_PREPARED);
    work.progress = "flushes the replicas";
    flush(order.partitionId(), voters);
    work.progress = "splits";
    long term = work.term;
    var reader = replica.state().reader();
    replicas.awaited().expect(order.partitionId(), order.childId());
    long fencedNanos = scheduler.nanoTime();
    if (!reader.fence(at, term)) {
      return new OrderResult.Working("waits for the outcome of an earlier split");
    }
    failpoints.reached(Failpoint.SPLIT_FENCED);
    var split =
        new LogCommand.Split(
            order.jobId(), at, order.childId(), voters, term, count.index(), count.tables());
    var proposed = log.proposeAlone(term, encode(range, split).toArray());
    var proposal = scheduler.get(proposed, PROPOSAL_TIMEOUT);
    return switch (proposal) {
      case Proposal.Committed<Outcome> committed -> {
        log.renew(); // followers learn of the commit by the next entry
        yield committed.result() instanceof Outcome.Done
            ? awaitChild(order, fencedNanos)
            : notDone(committed);
      }
      case Proposal.NotLeader<Outcome> notProposed -> {
        reader.unfence(at, term);
        yield notDone(notProposed);
      }
      case Proposal.Overloaded<Outcome> notProposed -> {
        reader.unfence(at, term);
        yield notDone(notProposed);
      }
      case Proposal.Unknown<Outcome> unknown -> notDone(unknown);
    };
  }

  /** Logs the length of the pause, from the fence to the child's first consistent read. */
  private OrderResult awaitChild(SplitOrder order, long fencedNanos) {
    replicas.awaited().await(order.childId());
    var child = replicas.get(order.childId());
    var served =
        child == null
            ? CompletableFuture.completedFuture(false)
            : child.partition().log().read(() -> true).thenApply(Reading.Value.class::isInstance);
    served.thenAccept(serves ->
        LOG.info(
            "partition {} has split off {}, which {} after {} ms",
            order.partitionId(),
            order.childId(),
            serves ? "serves" : "does not serve here",
            TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime() - fencedNanos)));
    return new OrderResult.Done();
  }

  private static OrderResult notDone(Proposal<Outcome> proposal) {
    return proposal instanceof Proposal.NotLeader<Outcome>(var leader)
        ? new OrderResult.NotLeader(leader)
        : OrderResults.of(proposal);
  }

  private static Bytes encode(StoredRange range, LogCommand.Body body) {
    return CommandCodec.encode(new LogCommand(Bytes.EMPTY, 0, range.rangeEpoch(), body));
  }

  /**
   * Flushes the replicas, so that the checkpoint during apply has little to write. This is best
   * effort.
   */
  private void flush(long partitionId, List<String> voters) throws InterruptedException {
    var flushing = new ArrayList<CompletableFuture<OrderResult>>();
    for (String voter : voters) {
      var address = replicas.address(voter, partitionId);
      if (address != null) {
        var node = new NodeClient(channels.apply(address.serviceAddress()), FLUSH_MAX);
        var flushed = new CompletableFuture<OrderResult>();
        scheduler.start("split-flush", () -> flushed.complete(node.flushReplica(partitionId)));
        flushing.add(flushed);
      }
    }
    for (var each : flushing) {
      try {
        scheduler.get(each, FLUSH_MAX);
      } catch (ExecutionException | TimeoutException e) {
        LOG.info("a replica of partition {} was not flushed before its split", partitionId);
      }
    }
  }
}
