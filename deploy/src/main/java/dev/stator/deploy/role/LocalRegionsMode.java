package dev.stator.deploy.role;

import dev.stator.client.HostPort;
import dev.stator.deploy.local.LocalCluster;
import dev.stator.deploy.local.LocalConfig;
import dev.stator.deploy.local.LocalRegions;
import dev.stator.deploy.role.check.DataDirectory;
import dev.stator.deploy.role.check.StartException;
import dev.stator.deploy.role.options.ConsoleSettings;
import dev.stator.deploy.role.options.DaxPortSettings;
import dev.stator.deploy.role.options.RegionPortSettings;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.SettingsException;
import dev.stator.deploy.settings.Values;
import dev.stator.router.dax.DaxPort;
import dev.stator.router.delivery.region.pairing.PeerRules;
import dev.stator.router.support.tracing.TraceConfig;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.runtime.pki.SecurityDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@code stator local --regions}: several paired clusters in one process. */
record LocalRegionsMode(List<String> names, Duration roundTrip) {
  private static final int REGIONS_MAX = 5;
  private static final Duration ROUND_TRIP_MAX = Duration.ofSeconds(1);
  private static final String FIRST_NODE = "node-a";

  /** Subdirectories that have another meaning in a data directory. */
  private static final Set<String> RESERVED_NAMES =
      Set.of(SecurityChoice.GENERATED_NAME, "audit", "run", FIRST_NODE);

  static final Setting<List<String>> REGIONS =
      Setting.of(
          "regions",
          "REGION,...",
          LocalRegionsMode::parseNames,
          "Run 2 to 5 paired regions for global tables, on consecutive ports from --port.");
  static final Setting<Duration> ROUND_TRIP =
      Setting.of(
          "region-round-trip",
          "DURATION",
          Values::durationOrZero,
          "With --regions, the network round trip to simulate between regions, such as 80ms.");

  /** Returns null without {@code --regions}. */
  static @Nullable LocalRegionsMode read(Settings settings) {
    var names = settings.find(REGIONS);
    if (names.isEmpty()) {
      if (settings.isSet(ROUND_TRIP)) {
        throw new SettingsException("--region-round-trip needs --regions. Name the regions.");
      }
      return null;
    }
    for (var other : List.<Setting<?>>of(SharedSettings.REGION, RegionPortSettings.PORT)) {
      if (settings.isSet(other) && !settings.overrides(REGIONS, other)) {
        throw new SettingsException(
            "--regions and " + other.flag() + " exclude each other. Remove one of them.");
      }
    }
    if (settings.get(SharedSettings.PORT) + names.get().size() - 1 > 65_535) {
      throw new SettingsException("The regions need ports above 65535. Use a lower --port.");
    }
    if (settings.isSet(DaxPortSettings.ADVERTISED_ENDPOINT)) {
      throw new SettingsException(
          "--regions and --dax-advertised-endpoint exclude each other. Remove one of them.");
    }
    if (settings.find(DaxPortSettings.PORT).orElse(0) + names.get().size() - 1 > 65_535) {
      throw new SettingsException("The regions need ports above 65535. Use a lower --dax-port.");
    }
    var roundTrip = settings.find(ROUND_TRIP).orElse(Duration.ZERO);
    if (roundTrip.compareTo(ROUND_TRIP_MAX) > 0) {
      throw new SettingsException("--region-round-trip is at most 1s. Use a shorter one.");
    }
    return new LocalRegionsMode(names.get(), roundTrip);
  }

  private static List<String> parseNames(String text) {
    var names = Values.list(text);
    if (names.size() < 2
        || names.size() > REGIONS_MAX
        || Set.copyOf(names).size() < names.size()
        || names.stream().anyMatch(RESERVED_NAMES::contains)
        || !names.stream().allMatch(PeerRules::isValidName)) {
      throw Values.expected("2 to 5 different names such as us-east-1,eu-west-1", text);
    }
    return names;
  }

  /** Rejects the data directory of several regions for a start without {@code --regions}. */
  static void requireNoneIn(Path directory) throws IOException {
    var stored = storedIn(directory);
    if (stored.size() > 1) {
      throw new StartException(
          directory + " has the data of several regions.",
          "Start with --regions %s in the order of their ports, or choose another directory with --data."
              .formatted(String.join(",", stored)));
    }
  }

  /** Whether the regions were started with {@code --secure}. They share the generated keys. */
  boolean isSecured(Path directory) {
    return new SecurityDirectory(directory.resolve(SecurityChoice.GENERATED_NAME)).exists();
  }

  /** Returns the data directory of each region. */
  List<Path> directories(Path directory) {
    return names.stream().map(directory::resolve).toList();
  }

  /** Returns the names of the regions that have data in a directory. */
  private static List<String> storedIn(Path directory) throws IOException {
    if (!Files.isDirectory(directory) || isCluster(directory)) {
      return List.of();
    }
    try (var entries = Files.list(directory)) {
      return entries
          .filter(LocalRegionsMode::isCluster)
          .map(entry -> String.valueOf(entry.getFileName()))
          .filter(PeerRules::isValidName)
          .sorted()
          .toList();
    }
  }

  private static boolean isCluster(Path directory) {
    return Files.isDirectory(directory.resolve(FIRST_NODE));
  }

  /** Requires a directory that is empty or has the data of regions. */
  void checkData(Path directory, Consumer<String> warnings) throws IOException {
    if (isCluster(directory)) {
      throw new StartException(
          directory + " has the data of a single region.",
          "Start without --regions, or choose another directory with --data.");
    }
    var stored = storedIn(directory);
    if (stored.isEmpty()) {
      DataDirectory.requireLocalOrEmpty(directory, warnings);
    }
    for (String name : stored) {
      if (names.contains(name)) {
        VersionFile.requireAllSupported(directory.resolve(name));
      } else {
        warnings.accept(name + " has data but is not in --regions, so it stays unreachable.");
      }
    }
  }

  /** Starts and pairs the regions, and returns the banner. */
  String start(
      Path directory,
      LocalConfig config,
      @Nullable SecurityDirectory keys,
      @Nullable DaxPort daxPort,
      @Nullable TraceConfig tracing,
      LocalInit init,
      RoleProcess process,
      long startedNanos)
      throws IOException {
    var regions =
        process.closing.add(
            new LocalRegions(directory, names, config, process.registry, process.health));
    if (keys != null) {
      process.audit.start(directory, process.registry);
    }
    regions
        .clusters()
        .forEach((name, cluster) -> {
          process.health.requireToBeReady(name, cluster::notReadyBecause);
          process.health.requireToBeAlive(name, cluster::notAliveBecause);
        });
    var clusters = regions.clusters().values();
    process.lifecycle.onSignal(() -> clusters.forEach(LocalCluster::disableKeepAlive));
    process.lifecycle.onDrain(
        timeout -> clusters.forEach(cluster -> cluster.drain(timeout.dividedBy(clusters.size()))));
    String metricsAddress = process.serveMetrics();
    regions.pair(roundTrip);
    regions.clusters().forEach((name, cluster) -> cluster.router().trace(tracing, name));
    init.run(regions.clusters());
    var lines = new StringBuilder();
    int width = names.stream().mapToInt(String::length).max().orElseThrow();
    regions
        .clusters()
        .forEach((name, cluster) -> {
          var endpoint = HostPort.parse(cluster.address()).connectable().withTls(keys != null);
          process.register(
              endpoint, cluster.controlPlaneAddress(), directory.resolve(name).toAbsolutePath());
          lines.append(("\n  %-" + width + "s  %s").formatted(name, endpoint.url()));
        });
    if (daxPort != null) {
      lines.append(DaxPortSettings.openEach(daxPort, regions.clusters()));
    }
    var first = regions.clusters().firstEntry().getValue();
    String url = HostPort.parse(first.address()).connectable().withTls(keys != null).url();
    return String.format(
        Locale.ROOT,
        """
        Stator serves DynamoDB at %s after %.1f s (metrics %s/metrics)%s
        %d regions are paired%s. The port selects the region:%s
        %s
          aws --endpoint-url %s dynamodb update-table --table-name TABLE --replica-updates 'Create={RegionName=%s}'\
        """,
        process.url(first.address()),
        (System.nanoTime() - startedNanos) / 1e9,
        process.url(metricsAddress),
        ConsoleSettings.bannerLine(config.api().console(), url),
        names.size(),
        roundTrip.isZero() ? "" : ", with a round trip of " + roundTrip.toMillis() + " ms",
        lines,
        LocalBanner.dataAndKeys(directory, config, keys, url),
        url,
        names.get(1));
  }
}
