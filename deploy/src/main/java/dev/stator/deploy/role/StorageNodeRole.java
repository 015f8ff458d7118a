package dev.stator.deploy.role;

import static dev.stator.deploy.role.SharedSettings.CONTROL_PLANE;
import static dev.stator.deploy.role.SharedSettings.ELECTION_TIMEOUT;
import static dev.stator.deploy.role.SharedSettings.EXPIRY_INTERVAL;
import static dev.stator.deploy.role.SharedSettings.RAFT_PORT;
import static dev.stator.deploy.role.SharedSettings.REGION;
import static dev.stator.deploy.role.SharedSettings.SERVICE_PORT;
import static dev.stator.deploy.role.options.AddressSettings.HOST;

import dev.stator.deploy.local.StartupWait;
import dev.stator.deploy.role.check.DataDirectory;
import dev.stator.deploy.role.check.NewNodeAddress;
import dev.stator.deploy.role.check.StartException;
import dev.stator.deploy.role.inherit.MapFetch;
import dev.stator.deploy.role.inherit.SettingsInheritance;
import dev.stator.deploy.role.options.AddressSettings;
import dev.stator.deploy.role.options.ObjectStoreSettings;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.SettingsSchema;
import dev.stator.deploy.settings.Values;
import dev.stator.deploy.sizing.ProcessSizing;
import dev.stator.model.cluster.TableRecord;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.storage.node.DataFolder;
import dev.stator.storage.node.StorageNode;
import dev.stator.storage.node.StorageNodeConfig;
import dev.stator.storage.service.InProcessExchange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** {@code stator storage-node}: hosts replicas of partitions. */
final class StorageNodeRole implements Role {
  static final Setting<String> AZ =
      Setting.of(
          "az",
          "ZONE",
          Values::text,
          "Availability zone, such as A. Replicas are spread across zones. Required.");
  private static final Setting<String> REPLACES =
      Setting.of(
          "replaces",
          "NODE",
          text -> text,
          "ID of a lost node whose replicas this node takes over. Needs an empty --data. At its address, needed only if a partition has no majority without it.");
  private static final Setting<String> READS =
      Setting.of(
              "reads",
              "lease|quorum",
              Values.oneOf("lease", "quorum"),
              "Strongly consistent reads ask a quorum, or use the leader's lease, which needs reliable clocks.")
          .withDefault("quorum")
          .inheritedByChildren();
  private static final Setting<Long> MIN_FREE_DISK =
      Setting.of(
              "min-free-disk-bytes",
              "BYTES",
              Values::bytes,
              "Reject writes when less disk space is free. Default: 2 GiB or 5% of the disk.")
          .inheritedByChildren();

  private final Environment environment;
  private final Setting<Path> data;
  private final ObjectStoreSettings objectStore;

  StorageNodeRole(Environment environment) {
    this.environment = environment;
    this.objectStore = ObjectStoreSettings.forServer(environment);
    this.data = DataDirectory.setting(environment, "storage-node", "identity");
  }

  @Override
  public SettingsSchema schema() {
    return new SettingsSchema(
        "storage-node",
        "Runs a storage node, which hosts replicas of partitions.",
        objectStore.after(
            SharedSettings.plus(
                environment,
                CONTROL_PLANE,
                data,
                storedInIdentity(AZ),
                storedInIdentity(REGION).withStoredDefault(this::recordedRegion),
                HOST,
                SharedSettings.INSECURE,
                SERVICE_PORT,
                RAFT_PORT,
                REPLACES,
                READS,
                ELECTION_TIMEOUT,
                EXPIRY_INTERVAL,
                MIN_FREE_DISK,
                ProcessSizing.REPLICAS_MAX,
                PlantedBugs.SETTING)),
        List.of(
            "Example:",
            "  stator storage-node --az A --control-plane 127.0.0.1:7100 --data ./node-a"));
  }

  @Override
  public List<Setting<Integer>> ports() {
    return List.of(SERVICE_PORT, RAFT_PORT);
  }

  @Override
  public Startup prepare(Settings settings, RoleProcess process, Consumer<String> warnings)
      throws IOException {
    objectStore.check(settings, warnings);
    // The metrics address is known only after the start, so validation uses a config without it.
    var given = config(settings, "", process);
    var bugs = given.plantedBugs();
    if (!bugs.isEmpty()) {
      warnings.accept(
          "This node runs with planted bugs " + bugs + " and will corrupt data on purpose.");
    }
    VersionFile.requireSupported(settings.get(data));
    DataDirectory.requireWritable(settings.get(data));
    process.checkSecurity(settings.get(data), warnings);
    DataFolder.requireZone(given);
    requireRegionOfTables(settings);
    return () -> {
      var wait = new StartupWait(Duration.ZERO);
      process.health.requireToBeCaughtUp(
          "node", () -> Objects.requireNonNullElse(wait.reason(), "starting"));
      String metricsAddress = process.serveMetrics();
      if (DataDirectory.recorded(given.data(), "node-id").isEmpty()) {
        NewNodeAddress.check(given.host(), given.controlPlane(), wait);
      }
      var inheritance =
          new SettingsInheritance(ProcessRole.STORAGE_NODE, schema(), settings, settings.get(data));
      var fetch = new MapFetch(given.controlPlane(), given.security(), MapFetch.TIMEOUT);
      var config = config(inheritance.resolve(fetch::get), metricsAddress, process);
      return start(config, inheritance, process);
    };
  }

  /** The router of a server has the same region, and would find no tables in the new one. */
  private void requireRegionOfTables(Settings settings) {
    String region = settings.get(REGION);
    String first = DataDirectory.recorded(settings.get(data), REGION.name()).orElse(region);
    if (!settings.isSet(REGION) || first.equals(region)) {
      return;
    }
    var withTables =
        DataDirectory.cachedTables(settings.get(data)).stream().map(TableRecord::region).toList();
    if (withTables.contains(first) && !withTables.contains(region)) {
      throw new StartException(
          "The cluster's tables are stored under the region %s, and none under %s."
              .formatted(first, region),
          "Start this server with --region " + first + ".");
    }
  }

  private StorageNodeConfig config(Settings settings, String metricsAddress, RoleProcess process)
      throws IOException {
    var sized = process.sizing.storeLimits();
    var limits =
        settings
            .find(MIN_FREE_DISK)
            .filter(bytes -> bytes >= 0)
            .map(bytes -> sized.withFreeDisk(bytes, 0))
            .orElse(sized);
    return new StorageNodeConfig(
        DataDirectory.forRocksDb(settings.get(data), environment),
        settings.get(REGION),
        settings.get(AZ),
        AddressSettings.advertised(settings),
        AddressSettings.bind(settings),
        settings.get(RAFT_PORT),
        settings.get(SERVICE_PORT),
        metricsAddress,
        settings.get(CONTROL_PLANE),
        settings.find(REPLACES).orElse(""),
        settings.get(ELECTION_TIMEOUT),
        settings.get(READS).equals("quorum"),
        /* consistentLimitedReads= */ false,
        /* durable= */ true,
        settings.get(EXPIRY_INTERVAL),
        limits,
        process.memory(MemoryBudget::forStorageNode),
        settings.find(PlantedBugs.SETTING).orElse(Set.of()),
        process.roleRegistry(),
        process.security(ProcessRole.STORAGE_NODE),
        objectStore.read(settings),
        /* sharedProcess= */ null);
  }

  private static String start(
      StorageNodeConfig config, SettingsInheritance inheritance, RoleProcess process)
      throws IOException {
    var node = process.start(config.data(), () -> StorageNode.start(config));
    process.metrics.watchDisk(config.data());
    var watch = process.watchSettings(inheritance, node::map);
    watch.start();
    node.findings().add(Finding.Check.SETTINGS, watch::findings);
    node.registered()
        .thenAccept(id -> process.exchanges.put(id, new InProcessExchange(node.exchange())));
    process.samplePages = node::samplePage;
    process.exitIfRejected("storage-node", node.rejected());
    process.health.requireToBeCaughtUp("node", node::notReadyBecause);
    process.health.requireToBeAlive("replication", node::notAliveBecause);
    process.lifecycle.onDrain(node::drain);
    return "storage node in AZ %s: services %s, raft %s, metrics %s/metrics"
        .formatted(
            config.az(),
            node.serviceAddress(),
            node.raftAddress(),
            process.url(config.metricsAddress()));
  }

  private Optional<String> recordedRegion(Settings settings) {
    return settings
        .find(data)
        .flatMap(directory -> DataDirectory.recorded(directory, REGION.name()));
  }

  /** A node compares this setting with the value in its data directory. */
  private Setting<String> storedInIdentity(Setting<String> setting) {
    return setting.keepingLiteral((literal, settings) ->
        settings
            .find(data)
            .filter(directory -> DataDirectory.identityHas(directory, setting.name(), literal))
            .map(_ -> literal));
  }
}
