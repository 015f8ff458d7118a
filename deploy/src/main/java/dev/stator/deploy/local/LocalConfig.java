package dev.stator.deploy.local;

import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.client.support.sizing.MemorySetting;
import dev.stator.client.support.sizing.ServerKind;
import dev.stator.control.ControlPlaneConfig;
import dev.stator.deploy.sizing.ProcessSizing;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.router.RouterConfig;
import dev.stator.router.console.endpoint.ConsoleConfig;
import dev.stator.router.delivery.kinesis.KinesisConfig;
import dev.stator.router.security.origin.OriginRules;
import dev.stator.router.security.webidentity.IssuerConfig;
import dev.stator.runtime.audit.AuditLog;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.storage.node.StorageNodeConfig;
import dev.stator.storage.planted.PlantedBug;
import dev.stator.storage.store.resources.StoreLimits;
import dev.stator.storage.store.resources.StoreSizes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link LocalCluster}.
 *
 * @param durable whether writes are fsynced
 * @param audit shared by all roles of a secure cluster
 * @param objectStore without a location, a directory in the data directory is used
 * @param securityDirectory the output of {@code stator init}, or null for an open cluster
 */
public record LocalConfig(
    int port,
    String region,
    Api api,
    Control control,
    Nodes nodes,
    boolean durable,
    AuditLog audit,
    ObjectStoreConfig objectStore,
    @Nullable Path securityDirectory) {
  /**
   * The router's settings.
   *
   * @param bind the address that the API port listens on; internal ports stay on loopback
   * @param realLag whether eventually consistent reads may go to followers
   */
  public record Api(
      String host,
      String bind,
      String account,
      boolean realLag,
      OriginRules origins,
      ConsoleConfig console,
      KinesisConfig kinesis,
      List<IssuerConfig> issuers) {}

  /**
   * The control plane's settings.
   *
   * @param splitNewTables partitions of each new table
   * @param settings start-up values of cluster settings by name
   */
  public record Control(
      int splitNewTables, Duration streamRetention, Map<String, String> settings) {
    public Control {
      ControlPlaneConfig.requireValidSplitNewTables(splitNewTables);
    }
  }

  /**
   * The settings of the storage nodes.
   *
   * @param limits those of each node
   * @param plantedBugs empty, except when the chaos tests verify their checkers
   */
  public record Nodes(
      LocalLayout layout,
      StoreLimits limits,
      Duration expiryInterval,
      Set<PlantedBug> plantedBugs) {}

  /** Returns the settings of a secure cluster. */
  public LocalConfig withSecurityDirectory(Path directory) {
    return new LocalConfig(
        port, region, api, control, nodes, durable, audit, objectStore, directory);
  }

  /** Returns the settings for another layout, with the same limits for each node. */
  public LocalConfig withLayout(LocalLayout layout) {
    var ownNodes = new Nodes(layout, nodes.limits, nodes.expiryInterval, nodes.plantedBugs);
    return new LocalConfig(
        port, region, api, control, ownNodes, durable, audit, objectStore, securityDirectory);
  }

  /** Returns the settings of one of {@code count} regions that share this process. */
  LocalConfig forRegion(String name, int index, int count) {
    int ownPort = port == 0 ? 0 : port + index;
    var ownNodes =
        new Nodes(
            nodes.layout, share(nodes.limits, count), nodes.expiryInterval, nodes.plantedBugs);
    return new LocalConfig(
        ownPort, name, api, control, ownNodes, durable, audit, objectStore, securityDirectory);
  }

  private static StoreLimits share(StoreLimits limits, int count) {
    var sizes = limits.stores();
    return new StoreLimits(
        StoreSizes.of(
            sizes.blockCacheBytes() / count,
            sizes.cores(),
            sizes.openFilesPerStore(),
            sizes.replicasMax()),
        limits.freeDiskBytesMin(),
        limits.freeDiskFractionMin(),
        limits.snapshotBytesPerSecond(),
        limits.mergeBytesMax());
  }

  Security security(ProcessRole role) throws IOException {
    return securityDirectory == null
        ? Security.NONE
        : Security.open(securityDirectory, role).withAudit(audit);
  }

  /** Returns the default settings with a free loopback port. */
  public static LocalConfig onFreePort(int splitNewTables, boolean durable) {
    return new LocalConfig(
        0,
        RouterConfig.DEFAULT_REGION,
        new Api(
            "127.0.0.1",
            "127.0.0.1",
            RouterConfig.DEFAULT_ACCOUNT,
            /* realLag= */ false,
            OriginRules.DEFAULT,
            ConsoleConfig.DEFAULT,
            KinesisConfig.NONE,
            List.of()),
        new Control(
            splitNewTables,
            ControlPlaneConfig.STREAM_RETENTION,
            Map.of(BalancerSettings.ENABLED.name(), "false")),
        new Nodes(
            LocalLayout.THREE_NODES,
            ProcessSizing.detect(ServerKind.LOCAL, MemorySetting.Preset.SMALL).storeLimits(),
            StorageNodeConfig.EXPIRY_INTERVAL,
            Set.of()),
        durable,
        AuditLog.NONE,
        ObjectStoreConfig.NONE,
        /* securityDirectory= */ null);
  }
}
