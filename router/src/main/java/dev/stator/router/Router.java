package dev.stator.router;

import dev.stator.admin.AdminClient;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.model.fault.LabMode;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.settings.TableScope;
import dev.stator.router.RouterConfig.LocalTriggers;
import dev.stator.router.console.ClusterStatus;
import dev.stator.router.console.endpoint.ConsoleServices;
import dev.stator.router.dax.DaxPort;
import dev.stator.router.delivery.feed.RouterFeed;
import dev.stator.router.delivery.kinesis.KinesisDestinations;
import dev.stator.router.delivery.region.wiring.RegionWiring;
import dev.stator.router.delivery.trigger.TriggerSecrets;
import dev.stator.router.delivery.trigger.Triggers;
import dev.stator.router.delivery.trigger.permit.OwnerApproval;
import dev.stator.router.delivery.trigger.permit.TriggerPermits;
import dev.stator.router.request.http.HttpEndpoint;
import dev.stator.router.request.http.HttpLimits;
import dev.stator.router.security.identity.AdminBootstrap;
import dev.stator.router.support.timing.RequestReporter;
import dev.stator.router.support.tracing.OtlpTracer;
import dev.stator.router.support.tracing.TraceConfig;
import dev.stator.rpc.approval.Approvals;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.diagnostics.FactsCollector;
import dev.stator.rpc.diagnostics.RouterAttachment;
import dev.stator.rpc.diagnostics.RouterHeartbeats;
import dev.stator.rpc.feed.GrpcFeedNodes;
import dev.stator.rpc.health.ReplicaRules;
import dev.stator.rpc.health.RouterRules;
import dev.stator.rpc.keys.KeyReporter;
import dev.stator.rpc.latency.HiddenPauseMonitor;
import dev.stator.rpc.latency.PauseMonitor;
import dev.stator.rpc.map.MapFile;
import dev.stator.rpc.map.MapFindings;
import dev.stator.rpc.map.MapWatch;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.clock.ElapsedClock;
import dev.stator.runtime.file.PrivateDirectory;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingSources;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.memory.MemoryUse;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.observe.Health;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A running router: the HTTP endpoint, the pipeline, the cluster map and the connections to storage
 * nodes.
 */
public final class Router implements AutoCloseable {
  private final Closing parts;
  private final MapWatch map;
  private final ControlPlaneClient controlPlane;
  private final FindingSources findings;
  private final CompletionStage<Void> rejected;
  private final @Nullable AdminBootstrap bootstrap;
  private final IsolationMonitor isolation;
  private final RegionWiring regions;
  private final String host;
  private final HttpEndpoint http;
  private final DaxWiring dax;
  private final InProcessApi api;
  private final RequestReporter reporter;
  private final RouterHeartbeats heartbeats;
  private final int port;

  private Router(
      Closing parts,
      MapWatch map,
      ControlPlaneClient controlPlane,
      FindingSources findings,
      CompletionStage<Void> rejected,
      @Nullable AdminBootstrap bootstrap,
      IsolationMonitor isolation,
      RegionWiring regions,
      String host,
      HttpEndpoint http,
      DaxWiring dax,
      InProcessApi api,
      RequestReporter reporter,
      RouterHeartbeats heartbeats) {
    this.heartbeats = heartbeats;
    this.parts = parts;
    this.map = map;
    this.controlPlane = controlPlane;
    this.findings = findings;
    this.rejected = rejected;
    this.bootstrap = bootstrap;
    this.isolation = isolation;
    this.regions = regions;
    this.host = host;
    this.http = http;
    this.dax = dax;
    this.api = api;
    this.reporter = reporter;
    this.port = http.port();
  }

  /**
   * Starts a router. It serves after the {@link ReplacementCheck}, but requests for items wait
   * until it has a cluster map, from its data folder or the control plane.
   *
   * @throws IOException when the port is in use or the data folder cannot be written
   */
  public static Router start(RouterConfig config, CollectorRegistry registry) throws IOException {
    var health = new Health();
    var started = new AtomicReference<@Nullable Router>();
    health.requireToBeReady(
        "router",
        () -> {
          var router = started.get();
          return router == null ? "starting" : router.notReadyBecause();
        });
    var router = start(config, registry, health, /* az= */ null);
    started.set(router);
    return router;
  }

  /**
   * Starts a router whose API port reports the health of its process.
   *
   * @param health the caller adds {@link #notReadyBecause} to it
   * @param az the zone that {@code /ready} reports, or null for none
   */
  public static Router start(
      RouterConfig config, CollectorRegistry registry, Health health, @Nullable String az)
      throws IOException {
    var versionFile = VersionFile.open(config.data(), /* fsync= */ true);
    PrivateDirectory.createOrRestrict(config.data(), /* fsync= */ true);
    versionFile.tryRepairFiles();
    var parts = new Closing();
    try {
      var channels = parts.add(new GrpcChannels(config.security()));
      var routes = parts.add(new RouterRoutes(channels, az));
      var controlPlane =
          parts.add(
              new ControlPlaneClient(config.controlPlane(), channels::to, routes.members()::to));
      var map =
          parts.add(
              controlPlane.watch(
                  MapWatch.ROUTER_PREFIX + config.host() + ":" + config.port(),
                  new MapFile(config.data().resolve("map")),
                  image -> versionFile.raise(image.clusterVersion())));
      channels.setClusterId(() -> map.image().clusterId());
      routes.start(map::image, controlPlane, node -> config.inProcess().apply(node) != null);
      ReplacementCheck.await(map, controlPlane, ReplacementCheck.TIMEOUT);
      var findings = new FindingSources();
      MapFindings.addTo(findings, map::image);
      var boundPort = new AtomicInteger(config.port());
      var path =
          RequestPath.start(
              config,
              routes,
              controlPlane,
              map,
              hostHeader -> config.endpoint(boundPort.get(), hostHeader),
              registry,
              parts);
      var feed =
          parts.add(
              new RouterFeed(
                  map::image,
                  new GrpcFeedNodes(routes.nodes()::to),
                  config.memory().account(MemoryUse.CHANGE_FEED),
                  registry));
      var services = path.services();
      var kinesis =
          parts.add(
              KinesisDestinations.start(
                  config.kinesis(),
                  config.region(),
                  map,
                  services.properties(),
                  feed,
                  feed.assignment(),
                  config.memory().account(MemoryUse.TRIGGERS),
                  registry));
      var links = GlobalTableWiring.start(config, path, feed, map, registry, parts);
      var identities = services.identities();
      var apiFrontEnd =
          identities == null
              ? FrontEnd.open(config, services, registry)
              : FrontEnd.secure(
                  config, services, identities, map::image, findings, parts, registry);
      map.addListener(apiFrontEnd.operations().faults()::update);
      var reporter = apiFrontEnd.operations().reporter();
      var slowRequests = reporter.slowRequests();
      map.addListener(slowRequests::configure);
      var console =
          new ConsoleServices(
              config.console(),
              config.account(),
              config.region(),
              config.data(),
              config.security(),
              map,
              controlPlane,
              channels,
              AdminClient.sharing(controlPlane, channels, config.security(), map),
              path.storage()::knownLeaders,
              links,
              slowRequests,
              services);
      var frontEnd = ConsoleWiring.addTo(apiFrontEnd, config, console);
      frontEnd.operations().blockWhile(health::clientsBlockedBecause);
      var pauses = parts.add(new PauseMonitor(new ElapsedClock()));
      pauses.start();
      frontEnd.operations().watchPauses(pauses::followsLongPause);
      var api = new InProcessApi(config, frontEnd.operations(), controlPlane, map);
      var status = new ClusterStatus(map::image, controlPlane, path.storage()::knownLeaders);
      var http =
          parts.add(
              HttpEndpoint.start(
                  config.bind(),
                  config.port(),
                  config.https() ? config.security().tls() : null,
                  frontEnd.operations(),
                  RouterPages.of(status, registry, health, az),
                  frontEnd.access(),
                  httpLimits(config),
                  config.memory().account(MemoryUse.REQUESTS),
                  registry));
      boundPort.set(http.port());
      http.reportTo(health);
      var isolation =
          parts.add(
              new IsolationMonitor(
                  map::image,
                  controlPlane::calledAddresses,
                  IsolationMonitor.Links.of(routes.members()),
                  IsolationMonitor.Links.of(routes.nodes()),
                  http::closeConnections));
      isolation.start();
      health.requireToBeReady(
          "region " + config.region(),
          () -> ReplacedProperty.isSet(map.image()) ? "a restore has replaced this cluster" : null);
      reporter.setRouter(Hosts.authority(config.host(), http.port()));
      var dax =
          parts.add(
              new DaxWiring(
                  config, services, frontEnd, http.connections(), controlPlane, registry));
      var triggers =
          parts.add(
              Triggers.start(
                  held ->
                      controlPlane
                          .triggers()
                          .run(
                              held.withLocalByDefault(
                                  config.localTriggers() == LocalTriggers.BY_DEFAULT)),
                  services.tables(),
                  services.pipeline(),
                  services.clock(),
                  new TriggerSecrets(map::image, config.security()),
                  new TriggerPermits(
                      new OwnerApproval(
                          Approvals.in(config.data()),
                          Approvals.ofUser(System.getenv()),
                          () -> map.image().clusterId(),
                          controlPlane.triggers()::list),
                      services.authorizer(),
                      identities),
                  config.host()
                      + ":"
                      + http.port()
                      + "/"
                      + Long.toHexString(ThreadLocalRandom.current().nextLong()),
                  config.localTriggers() != LocalTriggers.OFF,
                  config.memory().account(MemoryUse.TRIGGERS),
                  registry));
      findings.add(Finding.Check.CONSUMERS, kinesis::findings);
      findings.add(Finding.Check.CONSUMERS, triggers::findings);
      findings.add(Finding.Check.REGIONS, services.regions().transport()::findings);
      findings.add(Finding.Check.REGIONS, links::findings);
      findings.add(Finding.Check.LATENCY, pauses::findings);
      findings.add(
          Finding.Check.REACHABILITY, () -> RouterRules.ofOwnLinks(routes.problems(), map.image()));
      parts.add(
          RouterAttachment.start(
              config.host() + ":" + config.port(),
              config.apiAddress(http.port()),
              controlPlane::addresses,
              channels::to,
              FactsCollector.forRouter(
                      config.data(),
                      config.security(),
                      controlPlane::addresses,
                      map::image,
                      findings)
                  .serving(new TableScope(config.account(), config.region())),
              slowRequests::read));
      var hiddenPauses = new HiddenPauseMonitor(System::nanoTime);
      var heartbeats =
          parts.add(
              new RouterHeartbeats(
                  config.apiAddress(http.port()),
                  controlPlane::addresses,
                  channels::to,
                  map::image,
                  () -> health.notRoutingBecause().isEmpty(),
                  hiddenPauses));
      heartbeats.start();
      frontEnd
          .operations()
          .watchHiddenPauses(heartbeats::compareClocks, hiddenPauses::peerMillisAfterPause);
      var rejected = map.rejected();
      if (config.security().enabled()) {
        var keys =
            KeyReporter.startForRouter(
                config.security(), controlPlane, config.host() + ":" + http.port(), map::image);
        rejected = rejected.acceptEither(parts.add(keys).rejected(), _ -> {});
      }
      return new Router(
          parts,
          map,
          controlPlane,
          findings,
          rejected,
          path.bootstrap(),
          isolation,
          services.regions(),
          config.host(),
          http,
          dax,
          api,
          reporter,
          heartbeats);
    } catch (IOException | RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  /** A TLS connection needs up to twice the memory of a plain one. */
  private static HttpLimits httpLimits(RouterConfig config) {
    return HttpLimits.forHeap(config.memory().routerHeapBytes() / (config.https() ? 2 : 1));
  }

  /** Fails if this router has the wrong master key or does not support the cluster's version. */
  public CompletionStage<Void> rejected() {
    return rejected;
  }

  /** Returns the region components. The region port stays closed until the caller opens it. */
  public RegionWiring regions() {
    return regions;
  }

  /** Opens the DAX port, and returns its URL. The zone may be empty. */
  public String listenForDax(DaxPort daxPort, String zone) throws IOException {
    return dax.listen(daxPort, zone, () -> notReadyBecause() == null);
  }

  /** Starts to export traces, unless {@code config} is null. Call it at most once. */
  public void trace(@Nullable TraceConfig config, String region) {
    if (config != null) {
      reporter.traceWith(parts.add(new OtlpTracer(config, address(), region)));
    }
  }

  public ClusterImage map() {
    return map.image();
  }

  public ControlPlaneClient controlPlane() {
    return controlPlane;
  }

  /** Returns the sources of this router's health findings, to which the caller may add. */
  public FindingSources findings() {
    return findings;
  }

  public RouterHeartbeats heartbeats() {
    return heartbeats;
  }

  public InProcessApi api() {
    return api;
  }

  public int port() {
    return port;
  }

  /** host:port of the HTTP endpoint. */
  public String address() {
    return Hosts.authority(host, port);
  }

  /** Why the router cannot serve requests now, or null when it can. */
  public @Nullable String notReadyBecause() {
    var image = map.image();
    if (image.clusterId().isEmpty()) {
      return "no map of the cluster is known yet";
    }
    if (image.partitions().isEmpty()) {
      var finding = ReplicaRules.noPartitions(image);
      return finding.message() + " " + finding.advice();
    }
    String cutOff = isolation.notReadyBecause();
    return cutOff != null || bootstrap == null ? cutOff : bootstrap.notReadyBecause();
  }

  /** Returns why this router cannot become ready without the operator, or null. */
  public @Nullable String misconfiguredBecause() {
    return bootstrap == null ? null : bootstrap.misconfiguredBecause();
  }

  /** Whether this router's map says that the cluster was started with {@code --lab}. */
  public boolean allowsFaults() {
    return LabMode.isOn(map.image());
  }

  /** Returns the start-up value of strict mode in this router's map, or null if it is off. */
  public @Nullable String strictValue() {
    return map.image().properties().get(StrictMode.KEY);
  }

  /** Makes every further response close its connection, so that clients move to other routers. */
  public void disableKeepAlive() {
    http.disableKeepAlive();
    dax.withdraw();
  }

  /** Stops accepting connections, and waits at most {@code timeout} for the requests in flight. */
  public void drain(Duration timeout) {
    long startNanos = System.nanoTime();
    http.stopAccepting(); // The DAX calls can take all of the time.
    dax.drain(timeout);
    http.drain(timeout.minusNanos(System.nanoTime() - startNanos));
  }

  @Override
  public void close() {
    parts.close();
  }
}
