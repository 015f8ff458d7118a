package dev.stator.client.support.cluster;

import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.client.support.sizing.ClusterMemory;
import dev.stator.client.support.sizing.MemorySetting;
import dev.stator.client.support.sizing.ServerKind;
import dev.stator.model.fault.LabMode;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.settings.ClusterSettings;
import dev.stator.runtime.pki.SecurityDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The command lines, ports and folders of a cluster's processes. */
final class Layout {
  /** The partitions that a cluster begins with. */
  static final int INITIAL_PARTITIONS = 3;

  static final String PORTS_FILE = "ports";

  static final List<String> ZONES = List.of("A", "B", "C");

  private static final String HOST = "127.0.0.1";

  private final ClusterSpec spec;
  private final int initialNodes;
  private final ClusterMemory memory;
  private final Path folder;
  private final @Nullable SecurityDirectory security;
  private final Path launcher;
  private final OrphanGuard guard;
  private final FreePorts free;
  private final AddedNodes added;
  private String controlPlane = "";

  Layout(
      ClusterSpec spec,
      int initialNodes,
      ClusterMemory memory,
      ClusterFolder folder,
      Path launcher,
      OrphanGuard guard)
      throws IOException {
    this.free = new FreePorts(folder.path().resolve(PORTS_FILE));
    this.added = AddedNodes.read(folder.path());
    added.all().forEach(node -> free.reserve(node.ports()));
    this.spec = spec;
    this.initialNodes = initialNodes;
    this.memory = memory;
    this.folder = folder.path();
    this.security = folder.security();
    this.launcher = launcher;
    this.guard = guard;
  }

  /** Returns the processes in the order in which they are to be started. Call it once. */
  List<ServerProcess> processes() throws IOException {
    if (spec.combined()) {
      return servers();
    }
    var processes = new ArrayList<ServerProcess>(controlPlane());
    for (int number = 1; number <= spec.storageNodes(); number++) {
      processes.add(storageNode(number));
    }
    for (var node : added.all()) {
      if (node.number() > spec.storageNodes()) {
        processes.add(addedNode(node));
      }
    }
    for (int number = 1; number <= spec.routers(); number++) {
      processes.add(router(number));
    }
    free.keep();
    return List.copyOf(processes);
  }

  /** Records a further storage node, so that later starts of the cluster include it. */
  synchronized ServerProcess addStorageNode(String zone) throws IOException {
    int number = spec.storageNodes() + 1;
    while (added.find(number) != null
        || Files.exists(folder.resolve(ServerRole.STORAGE_NODE.member(number)))) {
      number++;
    }
    var ports = new Ports(free.unlisted(), free.unlisted(), free.unlisted());
    var node = new AddedNodes.Node(number, zone, ports);
    added.add(node);
    return addedNode(node);
  }

  synchronized int addedNodeCount() {
    return added.all().size();
  }

  /** Free ports need not be consecutive, so each one is named. */
  private List<ServerProcess> servers() throws IOException {
    var members = new ArrayList<Ports>();
    var entries = new ArrayList<String>();
    for (int number = 1; number <= spec.controlPlaneMembers(); number++) {
      var member = new Ports(free.next(), free.next(), 0);
      members.add(member);
      entries.add(
          String.format(
              Locale.ROOT,
              "%s=%s:%d:%d",
              ServerRole.SERVER.member(number),
              HOST,
              member.raft(),
              member.service()));
    }
    controlPlane =
        String.join(",", members.stream().map(each -> HOST + ":" + each.service()).toList());
    var servers = new ArrayList<ServerProcess>();
    for (int number = 1; number <= spec.storageNodes(); number++) {
      var member =
          number <= members.size()
              ? members.get(number - 1)
              : new Ports(free.next(), free.next(), 0);
      servers.add(server(number, member, String.join(",", entries)));
    }
    free.keep();
    return List.copyOf(servers);
  }

  private ServerProcess server(int number, Ports member, String members) throws IOException {
    int nodePort = free.next();
    var others = new HashMap<>(Map.of(ServerRole.STORAGE_NODE, nodePort));
    if (number <= spec.controlPlaneMembers()) {
      others.put(ServerRole.CONTROL_PLANE, member.service());
    }
    var own = new Ports(free.next(), apiPort(number), free.next(), others);
    var flags =
        flags(
            "--join", controlPlane,
            "--members", members,
            "--az", zone(number),
            "--port", Integer.toString(own.service()),
            "--internal-port", Integer.toString(member.service()),
            "--member-raft-port", Integer.toString(member.raft()),
            "--service-port", Integer.toString(nodePort),
            "--raft-port", Integer.toString(own.raft()));
    flags.addAll(memberFlags());
    flags.addAll(spec.storageNodeFlags());
    flags.addAll(routerFlags(number));
    return process(
        ServerRole.SERVER, number, zone(number), own, memory.shareOf(ServerKind.SERVER), flags);
  }

  private List<ServerProcess> controlPlane() {
    var members = new ArrayList<String>();
    var addresses = new ArrayList<String>();
    var ports = new ArrayList<Ports>();
    for (int number = 1; number <= spec.controlPlaneMembers(); number++) {
      String name = ServerRole.CONTROL_PLANE.member(number);
      var own = new Ports(free.next(), free.next(), free.next());
      ports.add(own);
      members.add(name + "=" + HOST + ":" + own.raft() + ":" + own.service());
      addresses.add(HOST + ":" + own.service());
    }
    controlPlane = String.join(",", addresses);
    var processes = new ArrayList<ServerProcess>();
    for (int number = 1; number <= spec.controlPlaneMembers(); number++) {
      String name = ServerRole.CONTROL_PLANE.member(number);
      var own = ports.get(number - 1);
      var flags =
          flags(
              "--id", name,
              "--raft-port", Integer.toString(own.raft()),
              "--service-port", Integer.toString(own.service()));
      flags.addAll(memberFlags());
      if (spec.controlPlaneMembers() > 1) {
        flags.addAll(List.of("--members", String.join(",", members)));
      }
      String zone = spec.controlPlaneMembers() > 1 ? zone(number) : null;
      var size = memory.shareOf(ServerKind.CONTROL_PLANE);
      processes.add(process(ServerRole.CONTROL_PLANE, number, zone, own, size, flags));
    }
    return processes;
  }

  private List<String> memberFlags() {
    var flags =
        flags(
            "--initial-nodes", Integer.toString(initialNodes),
            "--initial-partitions", Integer.toString(INITIAL_PARTITIONS),
            "--split-new-tables", Integer.toString(spec.splitNewTables()));
    flags.addAll(settingFlags());
    flags.addAll(objectStoreFlags());
    return flags;
  }

  /** The switches are passed too, because their inherited variables would override --set. */
  private List<String> settingFlags() {
    var flags = new ArrayList<String>();
    var settings = new HashMap<>(spec.settings());
    if (settings.remove(LabMode.NAME) != null) {
      flags.add("--lab");
    }
    String strict = settings.remove(StrictMode.NAME);
    if (strict != null) {
      flags.add("--strict");
      flags.add("--strict-rules=" + StrictMode.decode(strict));
    }
    if (!settings.isEmpty()) {
      flags.add("--set=" + ClusterSettings.format(settings));
    }
    String enabled = spec.settings().get(BalancerSettings.ENABLED.name());
    if (enabled != null) {
      flags.add("--balancer=" + enabled);
    }
    String enforce = spec.settings().get(CapacitySettings.ENFORCE.name());
    if (enforce != null) {
      flags.add("--enforce-capacity=" + enforce);
    }
    return flags;
  }

  private List<String> objectStoreFlags() {
    var flags = new ArrayList<>(spec.objectStoreFlags());
    if (flags.stream().noneMatch(flag -> flag.startsWith("--object-store="))
        && System.getenv().getOrDefault("STATOR_OBJECT_STORE", "").isBlank()) {
      flags.add("--object-store=" + folder.resolve(ObjectStoreConfig.DEFAULT_DIRECTORY));
    }
    return flags;
  }

  private ServerProcess storageNode(int number) {
    var share = memory.shareOf(ServerKind.STORAGE_NODE);
    // An added node keeps its zone and ports when a larger --nodes includes it.
    var node = added.find(number);
    return node == null
        ? storageNode(number, zone(number), new Ports(free.next(), free.next(), free.next()), share)
        : storageNode(number, node.zone(), node.ports(), share);
  }

  /** The other servers already share all of the memory, so an added node is at most small. */
  private ServerProcess addedNode(AddedNodes.Node node) {
    var size =
        memory.shareOf(ServerKind.STORAGE_NODE) instanceof MemorySetting.Size share
                && share.mib() < ServerKind.STORAGE_NODE.smallMib()
            ? share
            : MemorySetting.Preset.SMALL;
    return storageNode(node.number(), node.zone(), node.ports(), size);
  }

  private ServerProcess storageNode(int number, String zone, Ports own, MemorySetting size) {
    var flags =
        flags(
            "--az",
            zone,
            "--control-plane",
            controlPlane,
            "--raft-port",
            Integer.toString(own.raft()),
            "--service-port",
            Integer.toString(own.service()));
    flags.addAll(objectStoreFlags());
    flags.addAll(spec.storageNodeFlags());
    return process(ServerRole.STORAGE_NODE, number, zone, own, size, flags);
  }

  private static String zone(int number) {
    return ZONES.get((number - 1) % ZONES.size());
  }

  private int apiPort(int number) throws IOException {
    int assigned = free.next();
    return number == 1
        ? spec.firstRouterPort().choose(folder, assigned, FreePorts::isFree)
        : assigned;
  }

  private List<String> routerFlags(int number) throws IOException {
    return SavedRegion.complete(folder, spec.routerFlags()).stream()
        .map(flag -> forRouter(flag, number))
        .toList();
  }

  private ServerProcess router(int number) throws IOException {
    var own = new Ports(0, apiPort(number), free.next());
    var flags = flags("--port", Integer.toString(own.service()), "--control-plane", controlPlane);
    flags.addAll(routerFlags(number));
    return process(
        ServerRole.ROUTER, number, zone(number), own, memory.shareOf(ServerKind.ROUTER), flags);
  }

  /** Returns a flag for the router with this number, from 1. Each router needs its own ports. */
  private static String forRouter(String flag, int number) {
    for (var prefix : List.of("--region-port=", "--dax-port=")) {
      int first = flag.startsWith(prefix) ? Integer.parseInt(flag.substring(prefix.length())) : 0;
      if (first != 0) {
        return prefix + (first + number - 1);
      }
    }
    return flag;
  }

  private static List<String> flags(String... flags) {
    return new ArrayList<>(List.of(flags));
  }

  private ServerProcess process(
      ServerRole role,
      int number,
      @Nullable String zone,
      Ports ports,
      MemorySetting size,
      List<String> flags) {
    String name = role.member(number);
    Path data = folder.resolve(name);
    var command = new ArrayList<String>();
    command.addAll(List.of(launcher.toString(), role.command()));
    command.addAll(List.of("--data", data.toString(), "--host", HOST));
    command.addAll(List.of("--metrics-port", Integer.toString(ports.metrics())));
    command.addAll(List.of("--memory", size.toString()));
    // Leaves time to close before ThrowawayCluster and ChildProcess send SIGKILL.
    command.addAll(List.of("--shutdown-timeout", "3s"));
    if (security != null) {
      command.addAll(List.of("--security-dir", security.path().toString()));
    }
    command.addAll(flags);
    Path log = folder.resolve("logs").resolve(name + ".log");
    return new ServerProcess(role, name, zone, HOST, ports, data, log, command, guard);
  }
}
