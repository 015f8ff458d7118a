package dev.stator.storage.gsi.propagation;

import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeClient.Backfill;
import dev.stator.rpc.node.NodeClient.IndexCommand;
import dev.stator.rpc.node.NodeClient.Shipment;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.memory.MemoryUse;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.IndexLoad;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.gsi.GsiFeature;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.OrderResults;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.serving.LagBackpressure;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.table.TableRows;
import io.grpc.Channel;
import io.prometheus.client.Histogram;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link GsiPropagator} for each partition that this node leads. It wakes a propagator when
 * changes are queued, and polls for changes that a former leader left.
 */
public final class GsiScheduler implements FeatureService {
  private static final Logger LOG = LoggerFactory.getLogger(GsiScheduler.class);

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

  /** A slow partition delays the others of its call once, by this long. */
  private static final Duration SHARED_CALL_TIMEOUT = Duration.ofMillis(500);

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final String UNKNOWN_OUTCOME = "It is not known whether the rows were applied";

  private final Function<String, Channel> channels;
  private final Replicas replicas;
  private final BackgroundPacer pacer;
  private final IndexLoad indexLoad;
  private final GsiTransport targets;
  private final MemoryAccount memory;
  private final Histogram lag;
  private final Histogram.Child observed;
  private final Map<Long, GsiPropagator> propagators = new ConcurrentHashMap<>();
  private final BackgroundLoop loop;
  private final Scheduler scheduler;
  private final GsiLimits limits;

  public GsiScheduler(NodeContext node) {
    this(node, UnaryOperator.identity(), GsiLimits.STANDARD);
  }

  /** Uses a decorated transport, or other limits. */
  public GsiScheduler(NodeContext node, UnaryOperator<GsiTransport> transport, GsiLimits limits) {
    this.limits = limits;
    this.scheduler = node.scheduler();
    this.loop = new BackgroundLoop(scheduler, "gsi-scheduler", this::poll);
    this.channels = node.channels();
    this.replicas = node.replicas();
    this.pacer = node.pacer();
    this.indexLoad = node.indexLoad();
    this.targets =
        transport.apply(
            new GsiLeaderTransport(
                node.nodeId(),
                replicas::map,
                (id, command) -> shipIndexRows(List.of(new IndexCommand(id, command))).getFirst(),
                new GsiNodeCalls(replicas::map, this::call, scheduler)::ship,
                indexLoad::throttle));
    this.memory = node.memory().account(MemoryUse.INDEX_UPDATES);
    this.lag =
        Histogram.build()
            .name("stator_index_shipping_seconds")
            .help("Time from a write until global indexes have applied it")
            .labelNames("node")
            .buckets(0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10)
            .create();
    this.observed = lag.labels(node.nodeId());
  }

  @Override
  public void collectMetrics(ReplicaMetrics metrics) {
    metrics.gauge(
        "stator_index_lag_seconds",
        "Age of the oldest change not yet propagated to global indexes",
        replica -> GsiFeature.progress(replica.state()).lagMillis() / 1e3);
    metrics.addAll(lag.collect());
  }

  @Override
  public List<Finding> findings() {
    var findings = new ArrayList<Finding>();
    for (var replica : replicas.all()) {
      findings.addAll(findings(replica.state()));
    }
    return findings;
  }

  /** Reports the tables whose writes are throttled because of their lag. */
  static List<Finding> findings(PartitionStateMachine state) {
    var findings = new ArrayList<Finding>();
    GsiFeature.progress(state)
        .lagMillisByTable()
        .forEach((tableId, lagMillis) -> {
          var table = state.reader().table(tableId);
          if (table != null && lagMillis > LagBackpressure.LAG_MAX_MILLIS) {
            findings.add(
                Finding.Check.TABLES.failure(
                    List.of("table " + table.name()),
                    "A global index is stalled, so writes to the table are throttled.",
                    "Run 'stator cluster status', and repair any partition that has no leader or no disk space. Or delete the index."));
          }
        });
    return findings;
  }

  @Override
  public void start() {
    loop.start();
  }

  @Override
  public void replicaOpened(Partition partition) {
    GsiFeature.progress(partition.state()).onChange(() -> changed(partition));
  }

  private List<Shipment> call(String address, List<IndexCommand> commands) {
    return new NodeClient(channels.apply(address), CALL_TIMEOUT).shipIndexRows(commands);
  }

  private Duration poll() {
    propagators.values().removeIf(propagator -> replicas.get(propagator.partitionId()) == null);
    for (var replica : replicas.all()) {
      try {
        if (replica.partition().log().status().role().equals("LEADER")) {
          propagator(replica).poll();
        }
      } catch (RuntimeException e) {
        UnexpectedExceptions.check("gsi-scheduler", e);
        LOG.warn(
            "Polling the index propagation of partition {} failed",
            replica.partition().partitionId(),
            e);
      }
    }
    return limits.pollInterval();
  }

  private GsiPropagator propagator(OpenReplica replica) {
    return propagators.compute(
        replica.partition().partitionId(),
        (id, known) ->
            known != null && known.isOf(replica)
                ? known
                : new GsiPropagator(
                    replica, targets, new GsiBatchMemory(memory), observed, pacer, limits));
  }

  /** Wakes the partition's propagator if this node is its leader. Never blocks. */
  private void changed(Partition partition) {
    var replica = replicas.get(partition.partitionId());
    if (replica != null && partition.log().servingTerm() != 0) {
      propagator(replica).wake();
    }
  }

  /**
   * Whether a table's index changes of a partition's entries up to this one have been propagated.
   */
  private boolean hasPropagated(long partitionId, int tableId, long index) {
    var propagator = propagators.get(partitionId);
    return propagator != null && propagator.hasPropagated(tableId, index);
  }

  /** Reports a backfill as done when all items are scanned and their changes are propagated. */
  public Backfill indexProgress(BackfillQuestion question) {
    var replica = replicas.get(question.partitionId());
    if (replica == null) {
      return Backfill.unknown(new OrderResult.NotLeader(null));
    }
    var status = replica.partition().log().status();
    var range = replica.state().range();
    if (!status.serving()) {
      return Backfill.unknown(new OrderResult.NotLeader(status.leader()));
    }
    if (range == null || range.rangeEpoch() != question.rangeEpoch()) {
      return Backfill.unknown(new OrderResult.Refused("The partition's range has changed"));
    }
    var backfill = GsiFeature.progress(replica.state()).backfills().get(question.indexId());
    if (backfill == null) {
      return Backfill.unknown(new OrderResult.Refused("The partition does not know the index"));
    }
    long total = TableRows.count(replica.state().store(), question.tableId()).items();
    boolean done =
        !backfill.open()
            && hasPropagated(question.partitionId(), question.tableId(), backfill.doneIndex());
    return new Backfill(
        done ? new OrderResult.Done() : new OrderResult.Working("backfills the index"),
        backfill.itemsOf(total),
        total);
  }

  /** Proposes index rows from other partitions. Like a write, they can be rejected. */
  public List<Shipment> shipIndexRows(List<IndexCommand> commands) {
    var replies = commands.stream().map(this::propose).toList();
    boolean shared = commands.size() > 1;
    try {
      scheduler.get(
          CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new)),
          shared ? SHARED_CALL_TIMEOUT : REPLY_TIMEOUT);
    } catch (ExecutionException | TimeoutException e) {
      // Each command has its own result.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    var shipments = new ArrayList<Shipment>();
    for (int i = 0; i < commands.size(); i++) {
      var reply = replies.get(i);
      shipments.add(
          reply.state() == Future.State.SUCCESS
              ? shipment(commands.get(i), reply.resultNow())
              : new Shipment(
                  shared
                      ? new OrderResult.Working(UNKNOWN_OUTCOME)
                      : new OrderResult.Refused(UNKNOWN_OUTCOME)));
    }
    return shipments;
  }

  private CompletableFuture<StorageReply> propose(IndexCommand command) {
    var replica = replicas.get(command.partitionId());
    return replica == null
        ? CompletableFuture.completedFuture(new StorageReply.NotLeader(null))
        : replica.partition().proposeDerived(command.bytes());
  }

  private Shipment shipment(IndexCommand command, StorageReply reply) {
    return switch (reply) {
      case StorageReply.Written(Outcome.Done _) ->
          new Shipment(
              new OrderResult.Done(),
              List.of(),
              indexLoad.applied(command.partitionId(), command.bytes()));
      case StorageReply.Written(var outcome) -> new Shipment(OrderResults.of(outcome));
      case StorageReply.NotLeader(var leader) -> new Shipment(new OrderResult.NotLeader(leader));
      case StorageReply.Moved(var known) ->
          new Shipment(new OrderResult.Refused("The range moved"), known);
      default -> new Shipment(new OrderResult.Refused(reply.toString()));
    };
  }

  @Override
  public void close() {
    loop.close();
    propagators.values().forEach(GsiPropagator::close);
  }
}
