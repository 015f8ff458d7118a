package dev.stator.client.support.cluster;

import dev.stator.client.support.sizing.ClusterMemory;
import dev.stator.client.support.sizing.Machine;
import dev.stator.client.support.sizing.MemorySetting;
import dev.stator.client.support.sizing.ServerKind;
import dev.stator.model.fault.LabMode;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.fault.StrictRules;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.runtime.pki.SecurityChoice;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a {@link ThrowawayCluster}.
 *
 * @param controlPlaneMembers 1 or 3
 * @param storageNodes assigned to the zones A, B and C in turn
 * @param folder data and logs, kept at the end; null: a temporary folder that is removed when the
 *     cluster stops without a failure
 * @param storageNodeFlags further flags of every storage node
 * @param routerFlags further flags of every router
 * @param splitNewTables the number of partitions of every new table
 * @param memory the memory of all servers together
 * @param settings start-up values of cluster settings by name
 * @param objectStoreFlags for members and nodes, each as {@code --name=value}. Without a location,
 *     the store is a directory in {@code folder}.
 * @param combined whether each storage node shares a {@code stator server} process with a router,
 *     and the first three with a member
 */
public record ClusterSpec(
    int controlPlaneMembers,
    int storageNodes,
    int routers,
    @Nullable Path folder,
    List<String> storageNodeFlags,
    List<String> routerFlags,
    int splitNewTables,
    RouterPort firstRouterPort,
    MemorySetting memory,
    Map<String, String> settings,
    SecurityChoice security,
    List<String> objectStoreFlags,
    boolean combined) {

  public ClusterSpec {
    if (controlPlaneMembers < 1 || storageNodes < 1 || routers < 0) {
      throw new IllegalArgumentException("A cluster needs a control plane and storage nodes.");
    }
    if (combined && (controlPlaneMembers != 3 || storageNodes < 3 || routers != storageNodes)) {
      throw new IllegalArgumentException(
          "Combined roles need three members, and a router for each of three or more nodes.");
    }
    storageNodeFlags = List.copyOf(storageNodeFlags);
    routerFlags = List.copyOf(routerFlags);
    settings = Map.copyOf(settings);
    objectStoreFlags = List.copyOf(objectStoreFlags);
  }

  /** A cluster for tests: small servers, routers on any free ports, and no balancer. */
  public ClusterSpec(
      int controlPlaneMembers, int storageNodes, int routers, @Nullable Path folder) {
    this(
        controlPlaneMembers,
        storageNodes,
        routers,
        folder,
        List.of(),
        List.of(),
        1,
        new RouterPort.Assigned(),
        MemorySetting.Preset.SMALL,
        Map.of(BalancerSettings.ENABLED.name(), "false"),
        SecurityChoice.DEFAULT,
        List.of(),
        /* combined= */ false);
  }

  /** A cluster with the default cluster settings, whose servers share STATOR_MEMORY. */
  public static ClusterSpec standard(
      int controlPlaneMembers, int storageNodes, int routers, @Nullable Path folder) {
    return new ClusterSpec(controlPlaneMembers, storageNodes, routers, folder)
        .withMemory(ClusterMemory.fromEnvironment(System.getenv()))
        .with(copy -> copy.settings.clear());
  }

  /** The same with three storage nodes in three AZs, and two routers. */
  public static ClusterSpec standard(int controlPlaneMembers, @Nullable Path folder) {
    return standard(controlPlaneMembers, 3, 2, folder);
  }

  public ClusterSpec withStorageNodeFlags(List<String> flags) {
    return with(copy -> copy.storageNodeFlags = flags);
  }

  public ClusterSpec withRouterFlags(List<String> flags) {
    return with(copy -> copy.routerFlags = flags);
  }

  public ClusterSpec withSplitNewTables(int parts) {
    return with(copy -> copy.splitNewTables = parts);
  }

  public ClusterSpec withMemory(MemorySetting setting) {
    return with(copy -> copy.memory = setting);
  }

  /** Returns this configuration with further cluster settings. */
  public ClusterSpec withSettings(Map<String, String> more) {
    return with(copy -> copy.settings.putAll(more));
  }

  /** Returns this configuration with API faults allowed. */
  public ClusterSpec withLab() {
    return withSettings(Map.of(LabMode.NAME, "true"));
  }

  /** Returns this configuration in strict mode, which also allows API faults. */
  public ClusterSpec withStrict(StrictRules rules) {
    return withSettings(Map.of(StrictMode.NAME, StrictMode.encode(rules)));
  }

  public ClusterSpec withSecurity(SecurityChoice choice) {
    return with(copy -> copy.security = choice);
  }

  public ClusterSpec withObjectStoreFlags(List<String> flags) {
    return with(copy -> copy.objectStoreFlags = flags);
  }

  public ClusterSpec withCombinedRoles() {
    return with(copy -> copy.combined = true);
  }

  private ClusterSpec with(Consumer<Copy> change) {
    var copy = new Copy();
    change.accept(copy);
    return new ClusterSpec(
        controlPlaneMembers,
        storageNodes,
        routers,
        folder,
        copy.storageNodeFlags,
        copy.routerFlags,
        copy.splitNewTables,
        firstRouterPort,
        copy.memory,
        copy.settings,
        copy.security,
        copy.objectStoreFlags,
        copy.combined);
  }

  /** The components that a {@code with} method can change. */
  private final class Copy {
    List<String> storageNodeFlags = storageNodeFlags();
    List<String> routerFlags = routerFlags();
    int splitNewTables = splitNewTables();
    MemorySetting memory = memory();
    final Map<String, String> settings = new HashMap<>(settings());
    SecurityChoice security = security();
    boolean combined = combined();
    List<String> objectStoreFlags = objectStoreFlags();
  }

  /** Divides the memory among the servers on this machine. */
  ClusterMemory divideMemory() {
    if (combined) {
      return new ClusterMemory(
          memory, Collections.nCopies(storageNodes, ServerKind.SERVER), Machine.detect());
    }
    var servers = new ArrayList<ServerKind>();
    servers.addAll(Collections.nCopies(controlPlaneMembers, ServerKind.CONTROL_PLANE));
    servers.addAll(Collections.nCopies(storageNodes, ServerKind.STORAGE_NODE));
    servers.addAll(Collections.nCopies(routers, ServerKind.ROUTER));
    return new ClusterMemory(memory, servers, Machine.detect());
  }
}
