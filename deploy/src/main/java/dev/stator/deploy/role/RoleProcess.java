package dev.stator.deploy.role;

import dev.stator.client.HostPort;
import dev.stator.client.support.discovery.RouterRegistry;
import dev.stator.client.support.discovery.RunningRouter;
import dev.stator.deploy.local.PartsMetrics;
import dev.stator.deploy.role.check.KeyFileChecks;
import dev.stator.deploy.role.check.MountWatch;
import dev.stator.deploy.role.inherit.SettingsInheritance;
import dev.stator.deploy.role.inherit.SettingsWatch;
import dev.stator.deploy.role.options.AddressSettings;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.sizing.ProcessSizing;
import dev.stator.deploy.sizing.YoungGeneration;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.version.ClusterVersion;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.diagnostics.ProcessFiles;
import dev.stator.runtime.diagnostics.ProcessFiles.Source;
import dev.stator.runtime.diagnostics.ProcessSummary;
import dev.stator.runtime.grpc.InProcessTransport;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.lifecycle.OverdueTasks;
import dev.stator.runtime.lifecycle.Watchdog;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.memory.MemoryMetrics;
import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.observe.Health;
import dev.stator.runtime.observe.MetricsPage;
import dev.stator.runtime.observe.ObservabilityServer;
import dev.stator.runtime.observe.ProcessMetrics;
import dev.stator.runtime.pki.SecuredData;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.tls.ProcessTls;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Gauge;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The parts that every server process has: metrics, health checks and an orderly shutdown. */
final class RoleProcess implements AutoCloseable {
  final Closing closing = new Closing();
  final CollectorRegistry registry = new CollectorRegistry();
  final Health health = new Health();
  final Lifecycle lifecycle;
  final ProcessMetrics metrics = new ProcessMetrics().register(registry);
  final ProcessAudit audit;

  /** The storage node of this process by its ID, once it has registered. */
  final Map<String, ItemExchange> exchanges = new ConcurrentHashMap<>();

  /** Reads a page from the storage node of this process, if it has one, to warm up. */
  volatile LongFunction<List<Bytes>> samplePages = _ -> List.of();

  /** Local mode replaces it once it knows its number of nodes. */
  ProcessSizing sizing;

  private final UnexpectedExceptions exceptions =
      new UnexpectedExceptions(System::nanoTime).register(registry);
  private final Settings settings;
  private final Environment environment;
  private @Nullable Path securityDirectory;
  private Security security = Security.NONE;
  private final Map<ProcessRole, Security> securityByRole = new EnumMap<>(ProcessRole.class);
  private final List<ProcessTls> certificates = new CopyOnWriteArrayList<>();
  private @Nullable MemoryBudget memory;
  private @Nullable String metricsAddress;
  private @Nullable SharedParts shared;
  private final MountWatch mounts = new MountWatch(RoleProcess::halt);
  private boolean roleStarted;

  /** What the roles of {@code stator server} have in common. */
  private record SharedParts(Path data, InProcessTransport transport, PartsMetrics metrics) {}

  RoleProcess(Settings settings, Environment environment, ProcessSizing sizing) {
    this.sizing = sizing;
    this.lifecycle = new Lifecycle(settings, health, System::exit).register(registry);
    health.explainUnreadiness(HostResolver.SYSTEM::describeFailures);
    this.settings = settings;
    this.environment = environment;
    this.audit = closing.add(new ProcessAudit(settings, environment)); // first, so it closes last
    this.securityDirectory = settings.find(SharedSettings.SECURITY_DIR).orElse(null);
    closing.add(YoungGeneration.watch());
    registry.register(new OverdueTasks());
    var supported = ClusterVersion.supported();
    Gauge.build(
            "stator_supported_version_oldest", "Oldest cluster version that this process supports")
        .register(registry)
        .set(supported.oldest());
    Gauge.build(
            "stator_supported_version_newest", "Newest cluster version that this process supports")
        .register(registry)
        .set(supported.newest());
  }

  /** Lets several roles run in this process. Call it before they are prepared. */
  void share(Path data, InProcessTransport transport) {
    shared = new SharedParts(data, transport, new PartsMetrics().register(registry));
  }

  /** Returns the data directory of this process, given that of one of its roles. */
  Path dataRoot(Path roleData) {
    return shared == null ? roleData : shared.data();
  }

  /** Returns the registry for a member or a node. The two have metrics with the same names. */
  CollectorRegistry roleRegistry() {
    return shared == null ? registry : shared.metrics().part();
  }

  /** Runs a start or restart of a role, which then calls the other roles without a socket. */
  <T> T connect(SecuredData.Start<T> role) throws IOException {
    return shared == null ? role.run() : shared.transport().start(role::run);
  }

  /** Loads the certificates and keys of a role, once. */
  Security security(ProcessRole role) throws IOException {
    if (securityDirectory != null && !securityByRole.containsKey(role)) {
      KeyFileChecks.rejectAdminDirectory(securityDirectory);
      security = Security.open(securityDirectory, role).withAudit(audit.log());
      securityByRole.put(role, security);
      if (certificates.isEmpty()) {
        registry.register(ProcessTls.metrics(certificates));
      }
      certificates.add(security.tls());
    }
    return securityByRole.getOrDefault(role, Security.NONE);
  }

  /** Returns the certificates and keys that were loaded last. */
  Security security() {
    return security;
  }

  /** Replaces the setting, for local mode, which can keep its keys in the data directory. */
  void useSecurityDirectory(Path directory) {
    securityDirectory = directory;
  }

  boolean isSecure() {
    return securityDirectory != null;
  }

  /** Returns the URL of a listener of this process. */
  String url(String address) {
    return (isSecure() ? "https://" : "http://") + address;
  }

  /** Checks the keys of a role, and that its data directory may be opened with them. */
  void checkSecurity(Path data, Consumer<String> warnings) throws IOException {
    SecuredData.require(data, security);
    if (security.enabled()) {
      KeyFileChecks.warnIfWorldReadable(security.directory(), warnings);
    }
  }

  /** Starts the role that owns a data directory, and closes it with this process. */
  <T extends AutoCloseable> T start(Path data, SecuredData.Start<T> role) throws IOException {
    T started = SecuredData.start(data, security, () -> closing.add(connect(role)));
    mounts.add(data);
    if (!roleStarted) {
      roleStarted = true;
      closing.add(mounts.start());
      metrics.watchDisk(data);
      if (security.enabled()) {
        audit.start(dataRoot(data), registry);
      }
    }
    return started;
  }

  /**
   * Returns a watch for a role that has started. The caller starts it, and this process closes it.
   */
  SettingsWatch watchSettings(SettingsInheritance inheritance, Supplier<ClusterImage> map) {
    return closing.add(new SettingsWatch(inheritance, map, lifecycle::restart));
  }

  /** Starts the metrics and health server unless it runs, and returns its address. */
  String serveMetrics() throws IOException {
    if (metricsAddress != null) {
      return metricsAddress;
    }
    var server =
        ObservabilityServer.start(
            AddressSettings.bind(settings),
            AddressSettings.advertised(settings),
            settings.get(SharedSettings.METRICS_PORT),
            registry,
            health,
            security);
    metricsAddress =
        Hosts.authority(AddressSettings.advertised(settings), closing.add(server).port());
    return metricsAddress;
  }

  /** Returns the one budget of this process. A role that runs alone gets {@code ofRole}. */
  MemoryBudget memory(LongFunction<MemoryBudget> ofRole) {
    if (memory == null) {
      long heapBytes = MemoryBudget.heapBytes();
      memory = shared == null ? ofRole.apply(heapBytes) : MemoryBudget.forServer(heapBytes);
      registry.register(new MemoryMetrics(memory));
    }
    return memory;
  }

  /** Lets the client commands find this router. The router also works if that fails. */
  void register(HostPort endpoint, String controlPlane, Path data) {
    var router = new RunningRouter(endpoint, controlPlane, data, securityDirectory);
    try {
      try {
        closing.add(RouterRegistry.of(environment.variables()).register(router));
      } catch (IOException e) {
        closing.add(RouterRegistry.inside(data).register(router)); // found only with --dir
        throw e;
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(RoleProcess.class)
          .info(
              "Cannot register this server ({}). Set STATOR_RUN_DIR to a writable directory, or give client commands --endpoint {}.",
              e.toString(),
              router.endpoint());
    }
  }

  /** Ends the process with exit code 1 if the cluster rejects it, because it can never serve. */
  void exitIfRejected(String role, CompletionStage<?> admission) {
    admission.whenComplete((_, failure) -> {
      var cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (cause != null && !(cause instanceof CancellationException)) {
        System.err.println(
            "stator " + (shared == null ? role : "server") + ": " + cause.getMessage());
        lifecycle.fail(1);
      }
    });
  }

  /** Ends the process without the writes of an orderly shutdown. */
  private static void halt(String reason) {
    System.err.println("stator: " + reason);
    Runtime.getRuntime().halt(1);
  }

  /** Adds the files of this process to the support bundle. */
  void offerBundleFiles() {
    var files = ProcessFiles.SHARED;
    var page = new MetricsPage(registry);
    files.add("metrics.txt", out -> page.render().accept(out));
    files.add("process.txt", Source.ofText(() -> ProcessSummary.format(health, sizing.describe())));
    files.add(
        "settings.txt",
        Source.ofText(() -> String.join("\n", settings.describeShareable()) + "\n"));
  }

  /** Makes dead and deadlocked threads fail the liveness check, and reports defects. */
  void startWatchdog() {
    exceptions.install();
    var watchdog = closing.add(new Watchdog());
    health.requireToBeAlive("threads", watchdog::notAliveBecause);
    watchdog.start();
    lifecycle.watchStart(() -> {
      String reason = watchdog.notAliveBecause();
      return reason == null ? Map.of() : Map.of("threads", reason);
    });
  }

  @Override
  public void close() {
    exceptions.uninstall();
    lifecycle.close(closing::close);
  }
}
