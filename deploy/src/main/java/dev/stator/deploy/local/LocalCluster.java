package dev.stator.deploy.local;

import dev.stator.admin.AdminClient;
import dev.stator.admin.upgrade.Finalization;
import dev.stator.control.ControlPlane;
import dev.stator.control.MemberSupervisor;
import dev.stator.model.fault.LabMode;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.version.ClusterVersion;
import dev.stator.replication.SharedProcess;
import dev.stator.router.Router;
import dev.stator.router.delivery.region.wiring.RegionWiring;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.grpc.InProcessTransport;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.memory.MemoryMetrics;
import dev.stator.runtime.observe.Health;
import dev.stator.runtime.pki.SecuredData;
import dev.stator.runtime.retry.Poll;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.storage.node.StorageNode;
import dev.stator.storage.node.StorageNodeConfig;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A real cluster in one process: a control plane, the storage nodes of a {@link LocalLayout} and a
 * router. The code is that of a deployed cluster, except that the router calls nodes directly, and
 * calls to and from the control plane use an {@link InProcessTransport}.
 */
public final class LocalCluster implements AutoCloseable {
  /** A start fails if a part stays stopped for this long. A part that is only slow has no limit. */
  private static final Duration STOPPED_MAX = Duration.ofSeconds(60);

  private final Closing parts = new Closing();
  private final LocalConfig config;
  private final StartupWait startup = new StartupWait();
  private final MemberSupervisor controlPlane;
  private final String controlPlaneAddress;
  private final Router router;
  private final List<StorageNode> nodes = new ArrayList<>();
  private final Map<String, ItemExchange> exchanges = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable Throwable> refusal = new AtomicReference<>();

  /** Starts all components. Call {@link #awaitReady} before sending requests. */
  public LocalCluster(Path data, LocalConfig config, CollectorRegistry registry)
      throws IOException {
    this(data, config, registry, new Health());
  }

  /** Starts all components. The API port's probes report {@code health}. */
  public LocalCluster(Path data, LocalConfig config, CollectorRegistry registry, Health health)
      throws IOException {
    this(data, config, registry, health, MemoryBudget.heapBytes());
  }

  /** Starts all components within a part of the heap. */
  LocalCluster(
      Path data, LocalConfig config, CollectorRegistry registry, Health health, long heapBytes)
      throws IOException {
    this(data, config, registry, health, heapBytes, new InProcessTransport());
  }

  /** Starts a cluster whose control plane uses TCP, as it does in separate processes. */
  public static LocalCluster overTcp(Path data, LocalConfig config) throws IOException {
    return new LocalCluster(
        data,
        config,
        new CollectorRegistry(),
        new Health(),
        MemoryBudget.heapBytes(),
        new InProcessTransport().onlyTo(_ -> false));
  }

  private LocalCluster(
      Path data,
      LocalConfig config,
      CollectorRegistry registry,
      Health health,
      long heapBytes,
      InProcessTransport transport)
      throws IOException {
    this.config = config;
    // Ratis registers every group with JMX, whose start would otherwise delay the control plane.
    Thread.ofPlatform().daemon().name("start-jmx").start(ManagementFactory::getPlatformMBeanServer);
    config.nodes().layout().storeIn(data);
    var memory = MemoryBudget.forLocalCluster(heapBytes);
    var roles = new RoleConfigs(data, config, memory, new SharedProcess());
    var metrics = new PartsMetrics();
    registry.register(metrics);
    registry.register(new MemoryMetrics(memory));
    try {
      var memberConfig = roles.controlPlane(metrics.part());
      controlPlane =
          SecuredData.start(
              memberConfig.data(),
              memberConfig.security(),
              () ->
                  parts.add(
                      MemberSupervisor.start(
                          memberConfig,
                          () -> transport.start(() -> ControlPlane.start(memberConfig)))));
      controlPlaneAddress = controlPlane.member().serviceAddress();
      recordRefusal(controlPlane.rejected());
      var toControlPlane = transport.onlyTo(controlPlaneAddress::equals);
      var nodeConfigs = new ArrayList<StorageNodeConfig>();
      for (String zone : config.nodes().layout().zones()) {
        nodeConfigs.add(roles.node(zone, controlPlaneAddress, metrics.part()));
      }
      var routerConfig = roles.router(controlPlaneAddress, exchanges);
      var nodesStarted =
          CompletableFuture.runAsync(
              () -> nodeConfigs.forEach(each -> startNode(each, toControlPlane)),
              Thread.ofPlatform().name("start-nodes")::start);
      parts.add(() -> nodesStarted.handle((_, _) -> null).thenRun(this::closeNodes).join());
      router =
          parts.add(
              toControlPlane.start(
                  () -> Router.start(routerConfig, registry, health, /* az= */ null)));
      recordRefusal(router.rejected());
      join(nodesStarted);
    } catch (IOException | RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  private void startNode(StorageNodeConfig nodeConfig, InProcessTransport transport) {
    try {
      var node =
          SecuredData.start(
              nodeConfig.data(),
              nodeConfig.security(),
              () -> {
                var started = transport.start(() -> StorageNode.start(nodeConfig));
                nodes.add(started);
                return started;
              });
      node.registered().thenAccept(nodeId -> exchanges.put(nodeId, node.exchange()));
      recordRefusal(node.rejected());
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private void recordRefusal(CompletionStage<Void> rejected) {
    rejected.whenComplete((_, failure) -> {
      var cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (cause != null && refusal.compareAndSet(null, cause)) {
        LoggerFactory.getLogger(LocalCluster.class)
            .error("A part of the cluster has stopped: {}", cause.getMessage());
      }
    });
  }

  /** Waits for a step, and throws its own exception, from which the caller chooses a message. */
  private static void join(CompletableFuture<Void> step) throws IOException {
    try {
      step.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Waits until {@link #ready}, and moves data from an older release to the newest version. */
  public void awaitReady(Path data) throws IOException {
    // A secure router needs the newest version, so it cannot be ready before the upgrade.
    boolean secure = config.securityDirectory() != null;
    await(data, secure ? this::startingNode : this::startingPart);
    await(
        data,
        () -> {
          if (needsUpgrade()) {
            finalizeUpgrade();
          }
          return secure && needsUpgrade() && !ready() ? "the upgrade is not finalized yet" : null;
        });
    // The saved map has the previous start's flags until the control plane publishes this one's.
    boolean lab = config.control().settings().containsKey(LabMode.NAME);
    String strict = config.control().settings().get(StrictMode.NAME);
    await(
        data,
        () ->
            router.allowsFaults() == lab && Objects.equals(router.strictValue(), strict)
                ? startingPart()
                : "the control plane has not published its settings yet");
  }

  /** Waits until a step of the start has no problem. */
  void await(Path data, StartupWait.Problem problem) throws IOException {
    startup.until(unlessFailed(data, problem));
  }

  /** Repeats an idempotent step of the start until the control plane has answered it. */
  void untilAnswered(Path data, String purpose, Runnable step) throws IOException {
    startup.untilAnswered(
        purpose,
        step,
        unlessFailed(
            data,
            () -> controlPlane.member().leads() ? null : "the control plane has no leader yet"));
  }

  private boolean needsUpgrade() {
    return controlPlane.member().clusterVersion() < ClusterVersion.supported().newest();
  }

  /** Adds the region to a problem, and ends the wait if waiting cannot solve it. */
  private StartupWait.Problem unlessFailed(Path data, StartupWait.Problem problem) {
    var stoppedLimit = Poll.of(STOPPED_MAX, Duration.ZERO);
    return () -> {
      String pending = problem.get();
      if (pending == null) {
        return null;
      }
      var refused = refusal.get();
      if (refused != null) {
        throw new IOException(refused.getMessage(), refused);
      }
      String stopped =
          Optional.ofNullable(stoppedPart())
              .or(() -> Optional.ofNullable(router.misconfiguredBecause()))
              .orElseGet(this::notAliveBecause);
      if (stopped == null) {
        stoppedLimit.restart();
      } else if (stoppedLimit.expired()) {
        throw new IOException("the cluster in " + data + " cannot start: " + stopped);
      }
      return "in " + config.region() + ", " + pending;
    };
  }

  private @Nullable String startingPart() {
    String node = startingNode();
    return node == null ? router.notReadyBecause() : node;
  }

  private @Nullable String startingNode() {
    return nodes.stream()
        .filter(node -> !node.ready())
        .findFirst()
        .map(node ->
            "a storage node is not ready: " + Objects.toString(node.notReadyBecause(), "starting"))
        .orElse(null);
  }

  private void finalizeUpgrade() throws IOException {
    try (var admin =
        new AdminClient(List.of(controlPlaneAddress), config.security(ProcessRole.ADMIN))) {
      Finalization.runAutomatically(
          admin, _ -> true, LoggerFactory.getLogger(LocalCluster.class)::info);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while finalizing the upgrade", e);
    }
  }

  /** Returns the service address of the control plane. */
  public String controlPlaneAddress() {
    return controlPlaneAddress;
  }

  public RegionWiring regions() {
    return router.regions();
  }

  public Router router() {
    return router;
  }

  public String address() {
    return router.address();
  }

  /** Whether every part is ready to serve requests. */
  public boolean ready() {
    return router.notReadyBecause() == null && nodesReady();
  }

  /** Returns the reason for the readiness check, or null. */
  public @Nullable String notReadyBecause() {
    String stopped = stoppedPart();
    if (stopped != null) {
      return stopped;
    }
    String waiting = startup.reason();
    return waiting != null || ready() ? waiting : "starting";
  }

  private @Nullable String stoppedPart() {
    if (controlPlane.stoppedBecause() != null) {
      return "the control plane has stopped; see the log";
    }
    for (var node : nodes) {
      String missingKey = node.missingKey();
      if (missingKey != null) {
        return missingKey;
      }
      String stuck = node.stuckApply();
      if (stuck != null) {
        return stuck;
      }
    }
    var stopped = new HashSet<Long>();
    for (var node : nodes) {
      for (long partitionId : node.stoppedPartitions()) {
        if (nodes.size() == 1) {
          return "the replica of partition " + partitionId + " has stopped; see the log";
        }
        if (!stopped.add(partitionId)) {
          return "most replicas of partition " + partitionId + " have stopped; see the log";
        }
      }
    }
    return null;
  }

  /** Returns why the process must be restarted, or null. */
  public @Nullable String notAliveBecause() {
    if (refusal.get() != null) {
      return "a part of the cluster has stopped; see the log";
    }
    return Stream.concat(
            Stream.ofNullable(controlPlane.notAliveBecause()),
            nodes.stream().flatMap(node -> Stream.ofNullable(node.notAliveBecause())))
        .findFirst()
        .orElse(null);
  }

  /** See {@link Router#disableKeepAlive}. */
  public void disableKeepAlive() {
    router.disableKeepAlive();
  }

  /** Finishes the requests in flight. All nodes stop together, so leadership is not transferred. */
  public void drain(Duration timeout) {
    router.drain(timeout);
  }

  private boolean nodesReady() {
    return nodes.stream().allMatch(StorageNode::ready);
  }

  /** Closes the nodes in parallel, so that the remaining ones do not start elections. */
  private void closeNodes() {
    var closing = nodes.stream().map(node -> Thread.ofVirtual().start(node::close)).toList();
    for (var thread : closing) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  @Override
  public void close() {
    parts.close();
  }
}
