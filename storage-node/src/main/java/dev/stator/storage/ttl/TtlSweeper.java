package dev.stator.storage.ttl;

import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.Proposal;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.observe.MeasuredLag;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.serving.WriteRefusal;
import dev.stator.storage.store.StoreClosedException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the deletion of expired items in the partitions that this node leads. Apply checks each
 * item again, so commands from a deposed leader are harmless.
 */
public final class TtlSweeper implements FeatureService {
  private static final Logger LOG = LoggerFactory.getLogger(TtlSweeper.class);
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);

  private final NodeContext node;
  private final Set<OpenReplica> running = ConcurrentHashMap.newKeySet();
  private final Map<OpenReplica, MeasuredLag> lags = new ConcurrentHashMap<>();
  private final BackgroundLoop loop;
  private volatile boolean closed;

  public TtlSweeper(NodeContext node) {
    this.node = node;
    this.loop = new BackgroundLoop(node.scheduler(), "ttl-sweeper", this::sweepAll);
  }

  @Override
  public void start() {
    loop.start();
  }

  @Override
  public void collectMetrics(ReplicaMetrics metrics) {
    metrics.counter(
        "stator_partition_items_expired",
        "Items deleted by TTL",
        replica -> TtlFeature.of(replica.state()).deletedItems());
    metrics.gauge(
        "stator_partition_expiry_lag_seconds",
        "Time since the oldest undeleted item expired; 0 on followers",
        this::lagSeconds);
  }

  private double lagSeconds(OpenReplica replica) {
    var lag = lags.get(replica);
    return lag == null ? 0 : (double) lag.current().toSeconds();
  }

  private MeasuredLag measured(Duration lag) {
    return new MeasuredLag(lag, node.expiryInterval(), node.scheduler()::nanoTime);
  }

  private Duration sweepAll() {
    var replicas = node.replicas().all();
    lags.keySet().retainAll(Set.copyOf(replicas));
    for (var replica : replicas) {
      if (replica.partition().log().servingTerm() == 0) {
        lags.remove(replica);
        continue;
      }
      lags.computeIfAbsent(replica, _ -> measured(Duration.ZERO));
      if (running.add(replica)) {
        node.scheduler().start("ttl-sweep", () -> sweep(replica));
      }
    }
    return node.expiryInterval();
  }

  private void sweep(OpenReplica replica) {
    try {
      var sweep = new TtlScanner(replica.state());
      var pacer =
          new ExpiryPacer(node.pacer().start(), TtlFeature.of(replica.state())::writtenItems);
      while (leads(replica)) {
        long term = replica.partition().log().servingTerm();
        int itemsMax = pacer.nextStepItems();
        var backfill = sweep.backfillStep(itemsMax);
        boolean backfilled = backfill != null && step(replica, term, backfill);
        // In strict mode, expired items stay until a test calls DeleteExpiredItems.
        // A replaced cluster keeps its items for the operator.
        var map = node.replicas().map();
        boolean keepsExpired = StrictMode.rules(map).has(StrictRule.EXPIRY);
        var due = keepsExpired || ReplacedProperty.isSet(map) ? null : sweep.due(itemsMax);
        lags.put(replica, measured(sweep.lag()));
        boolean moreDue = due != null && step(replica, term, due) && !sweep.isExhausted();
        if (!backfilled && !moreDue) {
          return;
        }
        pacer.pauseAfter(due == null ? itemsMax : due.items().size());
      }
      lags.remove(replica);
    } catch (StoreClosedException | ReplicaEmptyException e) {
      // The replica is being opened or closed.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      UnexpectedExceptions.check("ttl-sweeper", e);
      LOG.warn(
          "Scanning partition {} for expired items failed", replica.partition().partitionId(), e);
    } finally {
      running.remove(replica);
    }
  }

  private boolean leads(OpenReplica replica) {
    return !closed
        && node.clock().trusted()
        && node.refusal().replyTo(WriteRefusal.Kind.DELETION) == null
        && replica.partition().log().status().serving();
  }

  /** Proposes a command. Returns whether the command was applied. */
  private boolean step(OpenReplica replica, long term, LogCommand.Body body)
      throws InterruptedException {
    var log = replica.partition().log();
    byte[] command = CommandCodec.encode(LogCommand.of(body)).toArray();
    boolean alone = body instanceof LogCommand.ListExpiries;
    try {
      var proposed =
          replica
              .partition()
              .writeGate()
              .pass(() -> alone ? log.proposeAlone(term, command) : log.propose(term, command));
      var proposal = node.scheduler().get(proposed, PROPOSAL_TIMEOUT);
      return proposal instanceof Proposal.Committed<Outcome>(_, var outcome)
          && outcome instanceof Outcome.Done;
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }

  @Override
  public void close() {
    closed = true;
    loop.close();
  }
}
