package dev.stator.deploy.role;

import static dev.stator.deploy.role.SharedSettings.ACCOUNT;
import static dev.stator.deploy.role.SharedSettings.EXPIRY_INTERVAL;
import static dev.stator.deploy.role.SharedSettings.INSECURE;
import static dev.stator.deploy.role.SharedSettings.PORT;
import static dev.stator.deploy.role.SharedSettings.REGION;
import static dev.stator.deploy.role.SharedSettings.SPLIT_NEW_TABLES;
import static dev.stator.deploy.role.SharedSettings.STREAM_RETENTION;
import static dev.stator.deploy.role.options.AddressSettings.HOST;
import static dev.stator.deploy.sizing.ProcessSizing.SINGLE_NODE;

import dev.stator.client.HostPort;
import dev.stator.deploy.local.LocalCluster;
import dev.stator.deploy.local.LocalConfig;
import dev.stator.deploy.local.LocalLayout;
import dev.stator.deploy.role.check.DataDirectory;
import dev.stator.deploy.role.check.StartException;
import dev.stator.deploy.role.options.AddressSettings;
import dev.stator.deploy.role.options.ComposeFlags;
import dev.stator.deploy.role.options.ConsoleSettings;
import dev.stator.deploy.role.options.DaxPortSettings;
import dev.stator.deploy.role.options.KinesisSettings;
import dev.stator.deploy.role.options.ObjectStoreSettings;
import dev.stator.deploy.role.options.OriginSettings;
import dev.stator.deploy.role.options.RegionPortSettings;
import dev.stator.deploy.role.options.StartupSettings;
import dev.stator.deploy.role.options.TraceSettings;
import dev.stator.deploy.role.options.WebIdentitySettings;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.SettingsException;
import dev.stator.deploy.settings.SettingsSchema;
import dev.stator.deploy.settings.Values;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.model.settings.ClockSettings;
import dev.stator.router.dax.DaxPort;
import dev.stator.router.delivery.region.transport.RegionPort;
import dev.stator.router.support.tracing.TraceConfig;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.file.TemporaryDirectory;
import dev.stator.runtime.pki.SecurityDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@code stator local}: a whole cluster in one process, for development and tests. */
final class LocalRole implements Role {
  private static final String DEFAULT_DATA = "stator-data";
  private static final String DATA_MARKER = "node-a/identity";

  /** Stands for the temporary directory, which does not exist while the settings are checked. */
  private static final Path NO_DATA = Path.of("/dev/null");

  /** A laptop's sleep and a cached data directory look like a jump of the clock. */
  private static final Map<String, String> STARTUP_DEFAULTS =
      Map.of(BalancerSettings.ENABLED.name(), "false", ClockSettings.HOLD_EXPIRY.name(), "false");

  private static final Setting<Boolean> IN_MEMORY =
      Setting.ofSwitch(
          "in-memory",
          "Keep the data in a temporary directory, without fsync, and delete it on exit.");
  private static final Setting<String> LAG =
      Setting.of(
              "lag",
              "none|real",
              Values.oneOf("none", "real"),
              "With real, eventually consistent reads can be stale, as in a cluster.")
          .withDefault("none");

  private final Environment environment;
  private final Setting<Path> data;
  private final ObjectStoreSettings objectStore;
  private final Setting<Path> initFiles;
  private final KinesisSettings kinesis;
  private final TraceSettings traces;
  private final WebIdentitySettings webIdentity;

  LocalRole(Environment environment) {
    this.environment = environment;
    this.initFiles = LocalInit.setting(environment);
    this.kinesis = new KinesisSettings(environment);
    this.traces = new TraceSettings(environment);
    this.webIdentity = new WebIdentitySettings(environment);
    this.objectStore =
        new ObjectStoreSettings(environment, "Default: object-store in the data directory.");
    // A container that has data in ./stator-data keeps using it instead of the image's volume.
    String defaultData =
        environment
            .containerVolume()
            .filter(_ ->
                !Files.exists(environment.workingDirectory().resolve(DEFAULT_DATA, DATA_MARKER)))
            .orElse(DEFAULT_DATA);
    this.data = DataDirectory.setting(environment, defaultData, DATA_MARKER);
  }

  @Override
  public SettingsSchema schema() {
    // A published port cannot reach a container's loopback interface, and publishing is the user's
    // decision to expose it.
    boolean inContainer = environment.hasContainerNetwork();
    return new SettingsSchema(
        "local",
        "Runs a whole cluster in one process, for development and tests.",
        objectStore.after(
            traces.after(
                kinesis.after(
                    SharedSettings.plus(
                        environment,
                        data,
                        IN_MEMORY,
                        SINGLE_NODE,
                        LocalSecurity.SECURE,
                        initFiles,
                        LocalInit.PARAMETERS,
                        LocalInit.NAMESPACES,
                        PORT,
                        inContainer ? HOST.withDefault("0.0.0.0") : HOST,
                        INSECURE.withDefault(inContainer),
                        REGION,
                        LocalRegionsMode.REGIONS,
                        LocalRegionsMode.ROUND_TRIP,
                        RegionPortSettings.PORT,
                        RegionPortSettings.ADDRESS,
                        DaxPortSettings.PORT,
                        DaxPortSettings.ADVERTISED_ENDPOINT,
                        ACCOUNT,
                        OriginSettings.CORS,
                        OriginSettings.TRUSTED_PROXIES,
                        webIdentity.setting(),
                        ConsoleSettings.CONSOLE,
                        ConsoleSettings.CONSOLE_HOSTS,
                        ConsoleSettings.CONSOLE_PRICES,
                        LAG,
                        SPLIT_NEW_TABLES,
                        STREAM_RETENTION,
                        StartupSettings.BALANCER,
                        StartupSettings.ENFORCE_CAPACITY,
                        StartupSettings.SET,
                        StartupSettings.LAB,
                        StartupSettings.STRICT,
                        StartupSettings.STRICT_RULES,
                        EXPIRY_INTERVAL,
                        PlantedBugs.SETTING)))),
        List.of(
            "DynamoDB Local's flags are accepted too, including -inMemory, -sharedDb, -dbPath DIR and -port PORT.",
            "",
            "Examples:",
            "  stator local --data ./stator-data",
            "  stator local --secure",
            "  stator local --in-memory --init ./tables",
            "  stator local --single-node --in-memory --port 8001 --region eu-west-1",
            "  stator local --regions us-east-1,eu-west-1"));
  }

  /** An explicit {@code --lag none} also turns off the lag of strict mode. */
  static Map<String, String> startupValues(Settings settings) {
    boolean noLag = settings.isSet(LAG) && settings.get(LAG).equals("none");
    return StartupSettings.of(
        noLag ? StartupSettings.withoutStrictRule(settings, StrictRule.STALE_READS) : settings,
        STARTUP_DEFAULTS);
  }

  @Override
  public List<Setting<Integer>> ports() {
    return List.of(PORT, RegionPortSettings.PORT, DaxPortSettings.PORT);
  }

  @Override
  public boolean waitsForName() {
    return false;
  }

  @Override
  public List<String> translate(List<String> arguments, Consumer<String> warnings) {
    return ComposeFlags.translate(arguments, warnings);
  }

  @Override
  public Startup prepare(Settings settings, RoleProcess process, Consumer<String> warnings)
      throws IOException {
    objectStore.check(settings, warnings);
    long startedNanos = System.nanoTime();
    boolean durable = isDurable(settings, warnings);
    var regions = LocalRegionsMode.read(settings);
    LocalInit.checkNamespaces(settings, durable, regions != null);
    var layout = chooseLayout(settings, durable, regions);
    process.sizing = process.sizing.withNodes(layout.nodes());
    var config =
        new LocalConfig(
            settings.get(PORT),
            settings.get(REGION),
            new LocalConfig.Api(
                AddressSettings.advertised(settings),
                AddressSettings.bind(settings),
                settings.get(ACCOUNT),
                settings.get(LAG).equals("real"),
                OriginSettings.read(settings),
                ConsoleSettings.read(settings, /* local= */ true),
                kinesis.read(settings, warnings),
                webIdentity.read(settings)),
            new LocalConfig.Control(
                settings.get(SPLIT_NEW_TABLES),
                settings.get(STREAM_RETENTION),
                startupValues(settings)),
            new LocalConfig.Nodes(
                layout,
                process.sizing.storeLimits(),
                settings.get(EXPIRY_INTERVAL),
                settings.find(PlantedBugs.SETTING).orElse(Set.of())),
            durable,
            process.audit.log(),
            objectStore.read(settings),
            /* securityDirectory= */ null);
    var regionPort = RegionPortSettings.read(settings);
    var daxPort = DaxPortSettings.read(settings);
    var tracing = traces.read(settings);
    boolean secure =
        settings.get(LocalSecurity.SECURE)
            || (regions != null && config.durable() && regions.isSecured(settings.get(data)));
    var security = new LocalSecurity(settings, secure, environment, process);
    var regionNames = regions == null ? List.of(config.region()) : regions.names();
    var init = new LocalInit(settings, initFiles, regionNames, process, warnings);
    Launch launch =
        directory -> {
          init.beforeStart(name -> regions == null ? directory : directory.resolve(name));
          var keys = security.prepare(directory);
          process.metrics.watchDisk(directory);
          var chosen = keys == null ? config : config.withSecurityDirectory(keys.path());
          return regions == null
              ? start(
                  directory,
                  chosen,
                  keys,
                  regionPort,
                  daxPort,
                  tracing,
                  init,
                  process,
                  startedNanos)
              : regions.start(
                  directory, chosen, keys, daxPort, tracing, init, process, startedNanos);
        };
    if (!config.durable()) {
      security.check(NO_DATA, warnings);
      return () -> launch.in(process.closing.add(TemporaryDirectory.create()).path());
    }
    DataDirectory.requireWritable(settings.get(data));
    if (regions == null) {
      LocalRegionsMode.requireNoneIn(settings.get(data));
      DataDirectory.requireLocalOrEmpty(settings.get(data), warnings);
    } else {
      regions.checkData(settings.get(data), warnings);
    }
    VersionFile.requireAllSupported(settings.get(data));
    security.check(settings.get(data), warnings);
    warnOfHiddenTables(settings.get(data), config, warnings);
    Path directory = DataDirectory.forRocksDb(settings.get(data), environment);
    return () -> launch.in(directory);
  }

  /** Starts the process in a data directory, and returns its banner. */
  private interface Launch {
    String in(Path directory) throws IOException;
  }

  /** If both in-memory and data are set, the source of higher precedence decides. */
  private boolean isDurable(Settings settings, Consumer<String> warnings) {
    if (!settings.get(IN_MEMORY)) {
      return true;
    }
    if (settings.overrides(IN_MEMORY, data)) {
      if (settings.isSet(data)) {
        warnings.accept("data is ignored because in-memory overrides it. Nothing is kept on exit.");
      }
      return false;
    }
    if (!settings.overrides(data, IN_MEMORY)) {
      throw new SettingsException(
          "--in-memory and --data (-inMemory and -dbPath) exclude each other. Remove one of them.");
    }
    warnings.accept("in-memory is ignored because a data directory overrides it.");
    return true;
  }

  /** Stored data decides the layout, and a setting may only confirm it. */
  private LocalLayout chooseLayout(
      Settings settings, boolean durable, @Nullable LocalRegionsMode regions) {
    var layout = settings.get(SINGLE_NODE) ? LocalLayout.SINGLE_NODE : LocalLayout.THREE_NODES;
    boolean decided = settings.isSet(SINGLE_NODE);
    Path root = durable ? settings.get(data) : NO_DATA;
    for (Path directory : regions == null ? List.of(root) : regions.directories(root)) {
      var stored = LocalLayout.storedIn(directory);
      if (stored.isPresent()) {
        if (decided && stored.get() != layout) {
          throw layoutConflict(directory, stored.get());
        }
        layout = stored.get();
        decided = true;
      }
    }
    if (layout == LocalLayout.SINGLE_NODE && settings.get(LAG).equals("real")) {
      throw new SettingsException(
          "--lag real reads from followers, and a single node has none. "
              + (settings.isSet(SINGLE_NODE)
                  ? "Remove --lag or --single-node."
                  : "Remove --lag, or choose a new directory with --data."));
    }
    return layout;
  }

  private static StartException layoutConflict(Path directory, LocalLayout stored) {
    boolean single = stored == LocalLayout.SINGLE_NODE;
    return new StartException(
        "%s has the data of %s, and its layout cannot change."
            .formatted(directory, single ? "a single node" : "three nodes"),
        "Start %s --single-node, or choose a new directory with --data."
            .formatted(single ? "with" : "without"));
  }

  private static void warnOfHiddenTables(
      Path directory, LocalConfig config, Consumer<String> warnings) {
    DataDirectory.cachedTables(directory.resolve("router")).stream()
        .filter(table ->
            !table.account().equals(config.api().account())
                || !table.region().equals(config.region()))
        .map(table ->
            "%s has tables that are visible only with --account %s --region %s."
                .formatted(directory, table.account(), table.region()))
        .distinct()
        .forEach(warnings);
  }

  private static String start(
      Path directory,
      LocalConfig config,
      @Nullable SecurityDirectory keys,
      @Nullable RegionPort regionPort,
      @Nullable DaxPort daxPort,
      @Nullable TraceConfig tracing,
      LocalInit init,
      RoleProcess process,
      long startedNanos)
      throws IOException {
    var cluster =
        process.closing.add(new LocalCluster(directory, config, process.registry, process.health));
    if (keys != null) {
      process.audit.start(directory, process.registry);
    }
    process.health.requireToBeReady("cluster", cluster::notReadyBecause);
    process.health.requireToBeAlive("replication", cluster::notAliveBecause);
    process.lifecycle.onSignal(cluster::disableKeepAlive);
    process.lifecycle.onDrain(cluster::drain);
    String metricsAddress = process.serveMetrics();
    cluster.awaitReady(directory);
    cluster.router().trace(tracing, config.region());
    init.run(cluster);
    var endpoint = HostPort.parse(cluster.address()).connectable().withTls(keys != null);
    process.register(endpoint, cluster.controlPlaneAddress(), directory.toAbsolutePath());
    return String.format(
        Locale.ROOT,
        """
        Stator serves DynamoDB at %s after %.1f s (metrics %s/metrics)%s
        %s
          aws --endpoint-url %s dynamodb list-tables\
        """,
        process.url(cluster.address()),
        (System.nanoTime() - startedNanos) / 1e9,
        process.url(metricsAddress),
        ConsoleSettings.bannerLine(config.api().console(), endpoint.url())
            + DaxPortSettings.open(daxPort, cluster.router(), null)
            + RegionPortSettings.open(regionPort, cluster.regions()),
        LocalBanner.dataAndKeys(directory, config, keys, endpoint.url()),
        endpoint.url());
  }
}
