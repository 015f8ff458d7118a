package dev.stator.deploy.role;

import dev.stator.deploy.role.check.DataDirectory;
import dev.stator.deploy.role.options.AddressSettings;
import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Setting;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.Values;
import dev.stator.runtime.net.Hosts;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** The settings of {@code stator server}: a few of its own, and the others of its three roles. */
final class ServerSettings {
  static final int DEFAULT_PORT = 7100;

  // Offsets from the internal port, which is the member's gRPC port.
  static final int MEMBER_RAFT_OFFSET = 1;
  private static final int METRICS_OFFSET = 2;
  private static final int NODE_SERVICE_OFFSET = 3;
  private static final int NODE_RAFT_OFFSET = 4;

  static final Setting<List<String>> JOIN =
      Setting.of(
          "join",
          "HOST[:PORT],..",
          ServerSettings::addresses,
          "The three servers that run the control plane, each with its --host and --internal-port. Give every server the same list. Required.");
  static final Setting<String> ID =
      Setting.of(
          "id",
          "ID",
          Values::text,
          "Add this server to a running control plane, as a member with this new ID. It must be listed in --join.");
  static final Setting<String> MEMBERS =
      Setting.of(
          "members",
          "LIST",
          ServerSettings::members,
          "For a cluster that began with separate roles: the --members of its control plane.");

  /** These come first in the help. A default can depend only on the settings before it. */
  private static final List<String> COMMON =
      List.of(
          "join",
          "host",
          "az",
          "data",
          "security-dir",
          "object-store",
          "port",
          "internal-port",
          "bind",
          "memory",
          "insecure");

  final Setting<Path> data;
  final Setting<Integer> internalPort;
  final Setting<Integer> memberRaftPort;
  final Setting<Integer> nodeServicePort;
  final Setting<Integer> nodeRaftPort;

  ServerSettings(Environment environment) {
    data = DataDirectory.setting(environment, "server", "storage-node/identity");
    internalPort =
        Setting.of(
                "internal-port",
                "PORT",
                ServerSettings::firstPort,
                "First of five consecutive ports for other servers, admin commands and monitoring.")
            .withDefault(DEFAULT_PORT)
            .withStoredDefault(recorded(ServerDirectory::member, "service-port"));
    memberRaftPort =
        port(
            "member-raft-port",
            "Replication port of the control plane member.",
            MEMBER_RAFT_OFFSET,
            recorded(ServerDirectory::member, "raft-port"));
    nodeServicePort =
        port(
            "service-port",
            "gRPC port of the storage node.",
            NODE_SERVICE_OFFSET,
            recorded(ServerDirectory::node, "service-port"));
    nodeRaftPort =
        port(
            "raft-port",
            "Replication port of the storage node.",
            NODE_RAFT_OFFSET,
            recorded(ServerDirectory::node, "raft-port"));
  }

  /** Returns all settings, in the order of the help. */
  List<Setting<?>> combine(List<Role> roles) {
    var metricsPort =
        port(
            "metrics-port",
            "Port of /metrics, /health and /ready.",
            METRICS_OFFSET,
            _ -> Optional.empty());
    var byName = new LinkedHashMap<String, Setting<?>>();
    roles.forEach(
        role -> role.schema().settings().forEach(each -> byName.putIfAbsent(each.name(), each)));
    byName.remove(SharedSettings.CONTROL_PLANE.name());
    List.of(
            JOIN,
            StorageNodeRole.AZ,
            data,
            internalPort,
            ID,
            MEMBERS,
            memberRaftPort,
            metricsPort,
            nodeServicePort,
            nodeRaftPort)
        .forEach(own -> byName.putLast(own.name(), own));
    COMMON.reversed().forEach(name -> byName.putFirst(name, byName.get(name)));
    return List.copyOf(byName.values());
  }

  private Setting<Integer> port(
      String name, String description, int offset, Function<Settings, Optional<String>> recorded) {
    return Setting.of(
            name, "PORT", Values::port, description + " Default: --internal-port + " + offset + ".")
        .withStoredDefault(earlier ->
            recorded
                .apply(earlier)
                .or(() ->
                    earlier.find(internalPort).map(first -> Integer.toString(first + offset))));
  }

  /** Peers know a role by its ports, so its directory keeps those that it has used in a cluster. */
  private Function<Settings, Optional<String>> recorded(
      Function<ServerDirectory, Path> role, String port) {
    return earlier ->
        earlier
            .find(data)
            .map(ServerDirectory::new)
            .filter(directory -> directory.nodeHasCluster() || directory.memberId().isPresent())
            .map(role)
            .flatMap(directory -> DataDirectory.recorded(directory, port));
  }

  private static int firstPort(String text) {
    int port = Values.port(text);
    int portMax = 65_535 - NODE_RAFT_OFFSET;
    if (port == 0 || port > portMax) {
      throw Values.expected("a port from 1 to " + portMax, text);
    }
    return port;
  }

  private static String members(String text) {
    var _ = ControlPlaneRole.MEMBERS.parser().apply(text);
    return text;
  }

  private static List<String> addresses(String text) {
    var addresses = Values.list(Values.text(text)).stream().map(ServerSettings::address).toList();
    if (addresses.isEmpty()
        || addresses.stream().map(each -> each.toLowerCase(Locale.ROOT)).distinct().count()
            < addresses.size()) {
      throw Values.expected("a list of different servers, such as db1,db2,db3", text);
    }
    return addresses;
  }

  private static String address(String text) {
    boolean hasPort = text.matches("([^:]+|\\[.+]):\\d+");
    int colon = text.lastIndexOf(':');
    String host = AddressSettings.HOST.parser().apply(hasPort ? text.substring(0, colon) : text);
    return Hosts.authority(host, hasPort ? firstPort(text.substring(colon + 1)) : DEFAULT_PORT);
  }
}
