package dev.stator.router;

import dev.stator.expression.Expressions;
import dev.stator.router.delivery.global.change.GlobalTableServices;
import dev.stator.router.delivery.global.verify.RegionVerifier;
import dev.stator.router.delivery.region.wiring.RegionWiring;
import dev.stator.router.request.cache.ReadCache;
import dev.stator.router.request.cache.subscription.Subscriptions;
import dev.stator.router.request.capacity.CapacityLimiter;
import dev.stator.router.request.capacity.RouterShares;
import dev.stator.router.request.history.TrafficRecorder;
import dev.stator.router.request.history.TrafficReporter;
import dev.stator.router.request.operation.Services;
import dev.stator.router.request.operation.bulkput.BulkPutAccessMonitor;
import dev.stator.router.request.partiql.syntax.StatementParser;
import dev.stator.router.request.pipeline.Pipeline;
import dev.stator.router.request.routing.RoutedReplicaStorage;
import dev.stator.router.request.routing.RoutingMetrics;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.request.routing.exchange.NodeExchanges;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.router.request.table.ControlPlaneTables;
import dev.stator.router.request.table.ResourcePolicies;
import dev.stator.router.request.table.Tables;
import dev.stator.router.request.validation.ApiModel;
import dev.stator.router.security.access.Authorizer;
import dev.stator.router.security.identity.AdminBootstrap;
import dev.stator.router.security.identity.IdentityDirectory;
import dev.stator.router.security.identity.store.IdentityStore;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.router.support.property.ControlPlaneProperties;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.rpc.control.CapacityClient;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.HistoryClient;
import dev.stator.rpc.map.MapWatch;
import dev.stator.rpc.tail.GrpcTailStreams;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.memory.MemoryUse;
import io.prometheus.client.CollectorRegistry;
import java.time.InstantSource;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The components that execute operations, from the handlers' services down to the storage client.
 *
 * @param bootstrap null on an open cluster
 */
record RequestPath(
    Services services,
    StorageClient storage,
    CapacityLimiter capacity,
    @Nullable AdminBootstrap bootstrap) {

  /**
   * Starts the components, and adds those that must be closed to {@code parts}.
   *
   * @param endpoint returns the result of DescribeEndpoints for a request's Host header
   */
  static RequestPath start(
      RouterConfig config,
      RouterRoutes routes,
      ControlPlaneClient controlPlane,
      MapWatch map,
      UnaryOperator<String> endpoint,
      CollectorRegistry registry,
      Closing parts) {
    var requestMemory = config.memory().account(MemoryUse.REQUESTS);
    var limits = RoutingLimits.of(config.electionTimeout());
    var exchanges =
        parts.add(
            new NodeExchanges(
                map::image,
                routes.channels(),
                routes.nodes(),
                routes.zone(),
                config.inProcess(),
                limits,
                requestMemory,
                registry,
                Scheduler.SYSTEM));
    var storage =
        parts.add(
            new StorageClient(
                map::image,
                exchanges,
                limits,
                config.eventualReadsFromLeader(),
                new RoutingMetrics(registry),
                Scheduler.SYSTEM));
    var tables = new Tables(map::image);
    var shares =
        parts.add(new RouterShares(new CapacityClient(controlPlane)::report, System::nanoTime));
    var traffic = new TrafficRecorder(MemoryBudget.heapBytes());
    parts
        .add(
            new TrafficReporter(
                traffic,
                new HistoryClient(controlPlane)::report,
                InstantSource.system(),
                MemoryBudget.heapBytes()))
        .start();
    var capacity = new CapacityLimiter(map::image, shares, traffic, registry);
    shares.start(capacity::isSupported);
    var properties = new PropertyStore(map::image, new ControlPlaneProperties(controlPlane, map));
    var regions =
        parts.add(RegionWiring.create(config.region(), properties, config.security(), registry));
    map.addListener(_ -> regions.transport().mapChanged());
    IdentityDirectory identities = null;
    AdminBootstrap bootstrap = null;
    if (config.security().enabled()) {
      var store = new IdentityStore(config.account(), properties, config.security().masterKey());
      identities = new IdentityDirectory(store, InstantSource.system());
      bootstrap = parts.add(AdminBootstrap.start(config.security(), store, map::image));
    }
    var authorizer =
        new Authorizer(tables, new ResourcePolicies(map::image), InstantSource.system());
    if (identities != null) {
      var monitor =
          parts.add(
              BackgroundLoop.virtual(
                  "bulk-put-access", new BulkPutAccessMonitor(properties, identities, authorizer)));
      map.addListener(_ -> monitor.wake());
      monitor.start();
    }
    var cache =
        parts.add(
            new ReadCache(
                map::image,
                tables,
                listener ->
                    parts.add(
                        new Subscriptions(
                            map::image,
                            new GrpcTailStreams(routes.nodes()::to),
                            listener,
                            registry)),
                config.memory().account(MemoryUse.READ_CACHE),
                traffic,
                System::nanoTime,
                registry));
    var pipeline =
        new Pipeline(
            tables,
            authorizer,
            storage,
            capacity,
            cache,
            traffic,
            RouterAdmission.ofProcess(config.admissionLimit()),
            controlPlane::indexBuilds,
            registry);
    var globalTables =
        GlobalTableServices.create(
            regions,
            properties,
            tables.keys(),
            table -> storage.count(table.schema()).items() == 0);
    var services =
        new Services(
            ApiModel.load(),
            tables,
            new ControlPlaneTables(controlPlane, map),
            properties,
            regions,
            globalTables,
            new RegionVerifier(
                globalTables.records(),
                new RoutedReplicaStorage(storage),
                regions,
                requestMemory,
                config.security()),
            authorizer,
            identities,
            pipeline,
            new Expressions(config.memory().account(MemoryUse.CACHES)),
            new StatementParser(config.memory().account(MemoryUse.CACHES)),
            endpoint,
            InstantSource.system());
    return new RequestPath(services, storage, capacity, bootstrap);
  }
}
