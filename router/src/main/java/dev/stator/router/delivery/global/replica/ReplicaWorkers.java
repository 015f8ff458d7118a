package dev.stator.router.delivery.global.replica;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.model.global.GlobalTable;
import dev.stator.model.global.Replica;
import dev.stator.router.delivery.feed.RouterAssignment;
import dev.stator.router.delivery.global.GlobalTables;
import dev.stator.router.delivery.global.exchange.GlobalTableClient;
import dev.stator.router.delivery.global.exchange.RecordExchange;
import dev.stator.router.delivery.global.link.Links;
import dev.stator.router.delivery.region.Regions;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.retry.Backoff;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a virtual thread for each global table's record. In the router that owns the record, the
 * thread exchanges it and reconciles the local table. Thread-safe.
 */
public final class ReplicaWorkers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaWorkers.class);

  private final GlobalTables records;
  private final PropertyStore properties;
  private final Regions regions;
  private final GlobalTableClient client;
  private final ReplicaTables tables;
  private final Links links;
  private final RouterAssignment assignment;
  private final Map<String, Worker> workers = new HashMap<>();
  private boolean closed;

  public ReplicaWorkers(
      GlobalTables records,
      PropertyStore properties,
      Regions regions,
      GlobalTableClient client,
      ReplicaTables tables,
      Links links,
      RouterAssignment assignment) {
    this.records = records;
    this.properties = properties;
    this.regions = regions;
    this.client = client;
    this.tables = tables;
    this.links = links;
    this.assignment = assignment;
  }

  /** Starts, wakes and stops workers after a change of the cluster map. Does not block. */
  public synchronized void mapChanged() {
    if (closed) {
      return;
    }
    var image = properties.image();
    for (var global : records.records(image)) {
      if (global.replica(regions.localName()) != null) {
        workers.computeIfAbsent(global.id(), Worker::new).offer(Inputs.of(image, global, regions));
      }
    }
    workers.values().removeIf(worker -> worker.stopIfRemoved(image));
  }

  @Override
  public synchronized void close() {
    closed = true;
    workers.values().forEach(Worker::stop);
    workers.clear();
  }

  /** The parts of the cluster map that concern one worker. */
  private record Inputs(
      GlobalTable global, @Nullable TableRecord table, Map<String, String> tableProperties) {

    static Inputs of(ClusterImage image, GlobalTable global, Regions regions) {
      var table = image.table(global.account(), regions.localName(), global.name());
      return new Inputs(
          global,
          table,
          table == null
              ? Map.of()
              : Map.copyOf(
                  ClusterProperties.withPrefix(image, ClusterProperties.tableKey(table, ""))));
    }
  }

  private final class Worker implements BackgroundLoop.Task {
    private final String globalId;
    private final RecordExchange exchange = new RecordExchange(records, regions, client);
    private final ReplicaReconciler reconciler =
        new ReplicaReconciler(
            regions, properties, tables, links, client, exchange, InstantSource.system());
    private final LostReplicas lost = new LostReplicas(regions);
    private final Backoff backoff = Backoff.ofMillis(25, 1_000);
    private final BackgroundLoop loop =
        BackgroundLoop.virtual("global-table", this).withoutRetries();

    /** Guarded by the enclosing instance. */
    private @Nullable Inputs offered;

    /** The inputs for which the reconciler has nothing to do. */
    private @Nullable Inputs reconciled;

    private @Nullable String lastFailure;

    Worker(String globalId) {
      this.globalId = globalId;
    }

    void offer(Inputs inputs) {
      if (offered == null) {
        loop.start();
      } else if (!inputs.equals(offered)) {
        loop.wake();
      }
      offered = inputs;
    }

    boolean stopIfRemoved(ClusterImage image) {
      boolean removed = records.record(image, globalId) == null;
      if (removed) {
        stop();
      }
      return removed;
    }

    void stop() {
      loop.close();
    }

    @Override
    public Duration run() {
      if (assignment.owns(GlobalTable.PROPERTY_PREFIX + globalId)
          && !ReplacedProperty.isSet(properties.image())) {
        attempt();
      }
      return backoff.next();
    }

    @Override
    public void woken() {
      backoff.reset();
    }

    private void attempt() {
      var global = records.record(properties.image(), globalId);
      if (global == null) {
        return;
      }
      try {
        exchange.run(global);
        lost.find(global, System.nanoTime()).forEach(replica -> evict(global, replica));
        reconcile();
        lastFailure = null;
      } catch (RuntimeException e) {
        if (!loop.isClosed() && !Objects.equals(lastFailure, e.toString())) {
          LOG.warn("Cannot update the replica of table {}; retrying.", global.name(), e);
        }
        UnexpectedExceptions.check("global-table", e);
        lastFailure = e.toString();
      }
    }

    private void evict(GlobalTable global, Replica replica) {
      records.update(globalId, known -> known.with(replica.advancedTo(Replica.Status.EVICTED)));
      LOG.warn(
          "Removed the replica of table {} in the unreachable region {}. Its unreplicated writes stay there.",
          global.name(),
          replica.region());
    }

    private void reconcile() {
      var image = properties.image();
      var global = records.record(image, globalId);
      if (global != null) {
        var inputs = Inputs.of(image, global, regions);
        if (!inputs.equals(reconciled)) {
          reconciled = reconciler.step(image, global) ? inputs : null;
        }
      }
    }
  }
}
