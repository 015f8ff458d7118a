package dev.stator.deploy.role;

import static dev.stator.deploy.role.SharedSettings.ACCOUNT;
import static dev.stator.deploy.role.SharedSettings.CONTROL_PLANE;
import static dev.stator.deploy.role.SharedSettings.ELECTION_TIMEOUT;
import static dev.stator.deploy.role.SharedSettings.INSECURE;
import static dev.stator.deploy.role.SharedSettings.PORT;
import static dev.stator.deploy.role.SharedSettings.REGION;
import static dev.stator.deploy.role.options.AddressSettings.HOST;

import dev.stator.client.HostPort;
import dev.stator.deploy.role.check.DataDirectory;
import dev.stator.deploy.role.inherit.MapFetch;
import dev.stator.deploy.role.inherit.RouterRecorder;
import dev.stator.deploy.role.inherit.SettingsInheritance;
import dev.stator.deploy.role.options.AddressSettings;
import dev.stator.deploy.role.options.AdmissionSettings;
import dev.stator.deploy.role.options.ConsoleSettings;
import dev.stator.deploy.role.options.DaxPortSettings;
import dev.stator.deploy.role.options.KinesisSettings;
import dev.stator.deploy.role.options.OriginSettings;
import dev.stator.deploy.role.options.RegionPortSettings;
import dev.stator.deploy.role.options.TraceSettings;
import dev.stator.deploy.role.options.WebIdentitySettings;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.SettingsSchema;
import dev.stator.deploy.settings.Values;
import dev.stator.deploy.sizing.JvmModes;
import dev.stator.deploy.warmup.SamplePages;
import dev.stator.deploy.warmup.WarmUp;
import dev.stator.model.cluster.TableRecord;
import dev.stator.router.Router;
import dev.stator.router.RouterConfig;
import dev.stator.router.RouterConfig.LocalTriggers;
import dev.stator.router.dax.DaxPort;
import dev.stator.router.delivery.region.transport.RegionPort;
import dev.stator.router.support.tracing.TraceConfig;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.security.ProcessRole;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@code stator router}: serves the DynamoDB API. */
final class RouterRole implements Role {
  private static final Setting<Boolean> LOCAL_TRIGGERS =
      Setting.ofSwitch(
          "local-triggers",
          "Let triggers run commands and write files on this machine. Without security, the router's user"
              + " must approve each one. On by default if the control plane is on loopback.");

  private static final Setting<Boolean> PLAIN_HTTP =
      Setting.ofSwitch(
          "plain-http",
          "With --security-dir, serve the API over HTTP, for use behind a proxy that terminates TLS."
              + " Signatures are still verified, and internal connections still use TLS.");

  private static final Setting<String> AZ =
      Setting.of(
          "az",
          "ZONE",
          Values::text,
          "Availability zone. GET /ready reports it, so that clients can prefer their own zone.");

  private final Environment environment;
  private final Setting<Path> data;
  private final KinesisSettings kinesis;
  private final TraceSettings traces;
  private final WebIdentitySettings webIdentity;

  RouterRole(Environment environment) {
    this.environment = environment;
    this.kinesis = new KinesisSettings(environment);
    this.traces = new TraceSettings(environment);
    this.webIdentity = new WebIdentitySettings(environment);
    this.data = DataDirectory.setting(environment, "router", "map");
  }

  @Override
  public SettingsSchema schema() {
    return new SettingsSchema(
        "router",
        "Runs a router, which serves the DynamoDB API and forwards requests to storage nodes.",
        traces.after(
            kinesis.after(
                SharedSettings.plus(
                    environment,
                    CONTROL_PLANE,
                    data,
                    PORT,
                    HOST,
                    AddressSettings.ADVERTISED_ENDPOINT,
                    INSECURE,
                    AZ,
                    REGION.keepingLiteral(this::regionWithTables),
                    RegionPortSettings.PORT,
                    RegionPortSettings.ADDRESS,
                    DaxPortSettings.PORT,
                    DaxPortSettings.ADVERTISED_ENDPOINT,
                    ACCOUNT,
                    ELECTION_TIMEOUT,
                    AdmissionSettings.LIMIT,
                    LOCAL_TRIGGERS,
                    OriginSettings.CORS,
                    OriginSettings.TRUSTED_PROXIES,
                    webIdentity.setting(),
                    ConsoleSettings.CONSOLE,
                    ConsoleSettings.CONSOLE_HOSTS,
                    ConsoleSettings.CONSOLE_PRICES,
                    PLAIN_HTTP))),
        List.of("Example:", "  stator router --control-plane 127.0.0.1:7100 --port 8000"));
  }

  @Override
  public List<Setting<Integer>> ports() {
    return List.of(PORT, RegionPortSettings.PORT, DaxPortSettings.PORT);
  }

  @Override
  public Startup prepare(Settings settings, RoleProcess process, Consumer<String> warnings)
      throws IOException {
    var steps = prepareSteps(settings, process, warnings);
    return () -> steps.inherit(MapFetch.TIMEOUT).start();
  }

  /** The first step of a router's start. */
  interface Inherit {
    /** Learns the cluster's settings and records the router's own. Returns the remaining steps. */
    Startup inherit(Duration timeout) throws IOException;
  }

  /** Like {@link #prepare}, but lets the caller start other roles after the first step. */
  Inherit prepareSteps(Settings settings, RoleProcess process, Consumer<String> warnings)
      throws IOException {
    var config = config(settings, process, warnings);
    VersionFile.requireSupported(config.data());
    // An existing directory may be read-only: the router only caches the cluster map in it.
    if (!Files.isDirectory(config.data())) {
      DataDirectory.requireWritable(config.data());
    }
    process.checkSecurity(config.data(), warnings);
    var regionPort = RegionPortSettings.read(settings);
    var daxPort = DaxPortSettings.read(settings);
    var tracing = traces.read(settings);
    return timeout -> {
      var inheritance =
          new SettingsInheritance(ProcessRole.ROUTER, schema(), settings, config.data());
      var recorder = new RouterRecorder(inheritance, config.issuers());
      var fetch = new MapFetch(config.controlPlane(), config.security(), timeout);
      var inherited =
          config(inheritance.resolve(() -> fetch.get(recorder::record)), process, _ -> {});
      String az = settings.find(AZ).orElse(null);
      return () -> {
        var router =
            process.start(
                config.data(), () -> Router.start(inherited, process.registry, process.health, az));
        var watch = process.watchSettings(inheritance, router::map);
        watch.recordWith(recorder, router.controlPlane());
        watch.start();
        router.findings().add(Finding.Check.SETTINGS, watch::findings);
        // Without the optimizing compiler, there is little to wait for.
        if (JvmModes.detect().optimizingCompiler()) {
          warmUp(router, inherited, process);
        }
        process.health.requireToBeReady(
            "router",
            () -> {
              String reason = router.notReadyBecause();
              return reason == null ? watch.notReadyBecause() : reason;
            });
        return serve(router, inherited, az, regionPort, daxPort, tracing, process);
      };
    };
  }

  private static void warmUp(Router router, RouterConfig config, RoleProcess process) {
    var compiler = ManagementFactory.getCompilationMXBean();
    var warmUp =
        new WarmUp(
            () -> warmUpNeed(router),
            new SamplePages(
                process.samplePages, config.security().enabled() ? config.security().tls() : null),
            () -> TimeUnit.MILLISECONDS.toNanos(compiler.getTotalCompilationTime()),
            System::nanoTime);
    process.health.requireToBeReady("warm-up", warmUp::notReadyBecause);
    process.lifecycle.onSignal(warmUp::close);
    process.closing.add(warmUp).start();
  }

  private static WarmUp.Need warmUpNeed(Router router) {
    var map = router.map();
    var heartbeats = router.heartbeats();
    if (map.clusterId().isEmpty()) {
      return WarmUp.Need.NO_MAP;
    }
    if (map.tables().isEmpty()) {
      return WarmUp.Need.NO;
    }
    if (!heartbeats.knowsOfOthers()) {
      return WarmUp.Need.UNKNOWN;
    }
    return heartbeats.areOthersReady() ? WarmUp.Need.YES : WarmUp.Need.NO;
  }

  private RouterConfig config(Settings settings, RoleProcess process, Consumer<String> warnings)
      throws IOException {
    return new RouterConfig(
        settings.get(data),
        AddressSettings.advertised(settings),
        AddressSettings.bind(settings),
        settings.get(PORT),
        settings.find(AddressSettings.ADVERTISED_ENDPOINT).orElse(""),
        settings.get(CONTROL_PLANE),
        settings.get(ACCOUNT),
        settings.get(REGION),
        settings.get(ELECTION_TIMEOUT),
        /* eventualReadsFromLeader= */ false,
        localTriggers(settings),
        process.memory(MemoryBudget::forRouter),
        AdmissionSettings.read(settings),
        process.exchanges::get,
        OriginSettings.read(settings),
        settings.get(PLAIN_HTTP),
        process.security(ProcessRole.ROUTER),
        ConsoleSettings.read(settings, /* local= */ false),
        kinesis.read(settings, warnings),
        webIdentity.read(settings));
  }

  private String serve(
      Router router,
      RouterConfig config,
      @Nullable String az,
      @Nullable RegionPort regionPort,
      @Nullable DaxPort daxPort,
      @Nullable TraceConfig tracing,
      RoleProcess process)
      throws IOException {
    router.trace(tracing, config.region());
    process.exitIfRejected("router", router.rejected());
    // Only "cluster start" is discoverable, so "stator load" never picks a deployed cluster itself.
    if (environment.parentCommand().equals(Optional.of("cluster"))) {
      process.register(
          HostPort.parse(router.address()).withTls(config.https()),
          String.join(",", config.controlPlane()),
          Objects.requireNonNull(process.dataRoot(config.data()).getParent()));
    }
    process.lifecycle.onSignal(router::disableKeepAlive);
    process.lifecycle.onDrain(router::drain);
    var scheme = config.https() ? "https://" : "http://";
    var consoleHost = Hosts.isWildcard(config.host()) ? "127.0.0.1" : config.host();
    return "router: %s, metrics %s/metrics%s"
            .formatted(
                scheme + router.address(),
                process.url(process.serveMetrics()),
                ConsoleSettings.bannerLine(
                    config.console(), scheme + Hosts.authority(consoleHost, router.port())))
        + DaxPortSettings.open(daxPort, router, az)
        + RegionPortSettings.open(regionPort, router.regions());
  }

  private Optional<String> regionWithTables(String region, Settings settings) {
    return settings.find(data).stream()
        .flatMap(directory -> DataDirectory.cachedTables(directory).stream())
        .map(TableRecord::region)
        .filter(region::equals)
        .findAny();
  }

  private static LocalTriggers localTriggers(Settings settings) {
    if (settings.get(LOCAL_TRIGGERS)) {
      return LocalTriggers.ON;
    }
    return settings.get(CONTROL_PLANE).stream().allMatch(RouterRole::isLoopback)
        ? LocalTriggers.BY_DEFAULT
        : LocalTriggers.OFF;
  }

  private static boolean isLoopback(String address) {
    var resolved = HostPort.parse(address).socketAddress();
    return !resolved.isUnresolved() && resolved.getAddress().isLoopbackAddress();
  }
}
