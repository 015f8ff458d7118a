package dev.stator.chaos.fault;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster of a chaos run: storage nodes, one or three control-plane members and routers. It
 * names members, addresses and ports, which are the same in every driver.
 *
 * @param zones the storage nodes take this many AZs in turn, as do routers and members if there is
 *     one for each
 * @param splitNewTables into how many parts every new table is cut at creation
 * @param electionTimeout of every group
 * @param storageFlags flags that every storage node gets
 * @param controlPlaneFlags flags that every control-plane member gets
 * @param securityDirectory the output of {@code stator init}, or null for an open cluster
 * @param combined whether each storage node is a {@code stator server}. The first three then run
 *     the control plane, and clients use the first {@code routers}
 */
public record Topology(
    int controlPlaneMembers,
    int storageNodes,
    int zones,
    int routers,
    int splitNewTables,
    Duration electionTimeout,
    List<String> storageFlags,
    List<String> controlPlaneFlags,
    @Nullable Path securityDirectory,
    boolean combined) {
  public static final int RAFT_PORT = 7100;
  public static final int SERVICE_PORT = 7200;
  public static final int METRICS_PORT = 7300;
  public static final int HTTP_PORT = 8000;

  private static final String NETWORK = "10.77.0.";
  static final String SUBNET = NETWORK + "0/24";
  private static final int FIRST_CONTROL_PLANE = 10;
  private static final int FIRST_STORAGE_NODE = 20;
  private static final int FIRST_ROUTER = 30;

  /** Address of the workload in the network. */
  public static final String CLIENT_ADDRESS = NETWORK + "2";

  public Topology {
    storageFlags = List.copyOf(storageFlags);
    controlPlaneFlags = List.copyOf(controlPlaneFlags);
  }

  /** Creates a cluster with a process for each role. */
  public Topology(
      int controlPlaneMembers,
      int storageNodes,
      int zones,
      int routers,
      int splitNewTables,
      Duration electionTimeout,
      List<String> storageFlags,
      List<String> controlPlaneFlags,
      @Nullable Path securityDirectory) {
    this(
        controlPlaneMembers,
        storageNodes,
        zones,
        routers,
        splitNewTables,
        electionTimeout,
        storageFlags,
        controlPlaneFlags,
        securityDirectory,
        /* combined= */ false);
  }

  /** Returns the members that remain when the last storage node is lost. */
  public Topology withoutLastStorageNode() {
    return new Topology(
        controlPlaneMembers,
        storageNodes - 1,
        zones,
        routers,
        splitNewTables,
        electionTimeout,
        storageFlags,
        controlPlaneFlags,
        securityDirectory,
        combined);
  }

  /** Returns the addresses of the routers, which their certificate must list. */
  public static List<String> routerAddresses(int routers, boolean combined) {
    return IntStream.rangeClosed(1, routers)
        .mapToObj(i -> combined ? storageAddress(i) : NETWORK + (FIRST_ROUTER + i))
        .toList();
  }

  /** Returns the address of a storage node, counting from 1. */
  public static String storageAddress(int number) {
    return NETWORK + (FIRST_STORAGE_NODE + number);
  }

  /** Returns the flags with which an admin command reaches the cluster. */
  public List<String> adminFlags() {
    return Stream.concat(Stream.of("--control-plane", controlPlane()), securityFlags().stream())
        .toList();
  }

  private List<String> serverSecurityFlags() {
    return securityDirectory == null ? List.of("--insecure") : securityFlags();
  }

  private List<String> securityFlags() {
    return securityDirectory == null
        ? List.of()
        : List.of("--security-dir", securityDirectory.toString());
  }

  /** Every member. */
  public List<String> names() {
    return Stream.of(controlPlaneNames(), storageNames(), routerNames())
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  public List<String> controlPlaneNames() {
    return names(combined ? "n" : "c", controlPlaneMembers);
  }

  /** Returns the ID of a control plane member, counting from 1. */
  public String memberId(int number) {
    return combined ? "c-" + storageAddress(number) + "-" + SERVICE_PORT : "c" + number;
  }

  public List<String> storageNames() {
    return names("n", storageNodes);
  }

  public List<String> routerNames() {
    return names(combined ? "n" : "r", routers);
  }

  /**
   * All members, in the order in which to start them. {@code data} is the folder of the process, as
   * it sees it.
   */
  public List<MemberSpec> members(UnaryOperator<String> data) {
    if (combined) {
      return IntStream.rangeClosed(1, storageNodes)
          .mapToObj(i -> server(i, data.apply("n" + i)))
          .toList();
    }
    var members = new ArrayList<MemberSpec>();
    for (int i = 1; i <= controlPlaneMembers; i++) {
      members.add(controlPlane(i, data.apply("c" + i)));
    }
    for (int i = 1; i <= storageNodes; i++) {
      members.add(storageNode(i, data.apply("n" + i)));
    }
    for (int i = 1; i <= routers; i++) {
      members.add(router(i, data.apply("r" + i)));
    }
    return members.stream().map(member -> member.with(serverSecurityFlags())).toList();
  }

  /** host:port of every control-plane member, separated by commas. */
  public String controlPlane() {
    return String.join(
        ",",
        IntStream.rangeClosed(1, controlPlaneMembers)
            .mapToObj(i ->
                NETWORK
                    + ((combined ? FIRST_STORAGE_NODE : FIRST_CONTROL_PLANE) + i)
                    + ":"
                    + SERVICE_PORT)
            .toList());
  }

  private MemberSpec server(int number, String data) {
    var address = storageAddress(number);
    var arguments = new ArrayList<>(List.of("server", "--data", data, "--az", zone(number)));
    arguments.addAll(List.of("--join", controlPlane(), "--host", address));
    arguments.addAll(List.of("--internal-port=" + SERVICE_PORT, "--port=" + HTTP_PORT));
    arguments.addAll(
        List.of("--initial-nodes=" + storageNodes, "--split-new-tables=" + splitNewTables));
    arguments.addAll(serverSecurityFlags());
    arguments.addAll(election());
    arguments.addAll(controlPlaneFlags);
    arguments.addAll(storageFlags);
    return new MemberSpec("n" + number, address, arguments);
  }

  private MemberSpec controlPlane(int number, String data) {
    var address = NETWORK + (FIRST_CONTROL_PLANE + number);
    var arguments = new ArrayList<>(List.of("control-plane", "--data", data, "--id", "c" + number));
    arguments.addAll(serverFlags(address));
    if (controlPlaneMembers > 1) {
      arguments.add("--members");
      arguments.add(
          String.join(
              ",",
              IntStream.rangeClosed(1, controlPlaneMembers)
                  .mapToObj(i ->
                      "c"
                          + i
                          + "="
                          + NETWORK
                          + (FIRST_CONTROL_PLANE + i)
                          + ":"
                          + RAFT_PORT
                          + ":"
                          + SERVICE_PORT)
                  .toList()));
    }
    if (controlPlaneMembers == zones) {
      arguments.addAll(List.of("--az", zone(number)));
    }
    arguments.addAll(List.of("--initial-nodes", Integer.toString(storageNodes)));
    arguments.addAll(List.of("--split-new-tables", Integer.toString(splitNewTables)));
    arguments.addAll(election());
    arguments.addAll(controlPlaneFlags);
    return new MemberSpec("c" + number, address, arguments);
  }

  private MemberSpec storageNode(int number, String data) {
    var address = storageAddress(number);
    var arguments = new ArrayList<>(List.of("storage-node", "--data", data, "--az", zone(number)));
    arguments.addAll(List.of("--control-plane", controlPlane()));
    arguments.addAll(serverFlags(address));
    arguments.addAll(election());
    arguments.addAll(storageFlags);
    return new MemberSpec("n" + number, address, arguments);
  }

  private MemberSpec router(int number, String data) {
    var address = NETWORK + (FIRST_ROUTER + number);
    var arguments =
        new ArrayList<>(List.of("router", "--data", data, "--control-plane", controlPlane()));
    arguments.addAll(List.of("--host", address, "--port", Integer.toString(HTTP_PORT)));
    if (routers == zones) {
      arguments.addAll(List.of("--az", zone(number)));
    }
    arguments.addAll(List.of("--metrics-port", Integer.toString(METRICS_PORT)));
    arguments.addAll(election());
    return new MemberSpec("r" + number, address, arguments);
  }

  /** Returns the port of every member's metrics and health checks. */
  public int metricsPort() {
    return combined ? SERVICE_PORT + 2 : METRICS_PORT;
  }

  /** Returns the zone of a storage node, counting from 1. */
  public String zone(int number) {
    return Character.toString('A' + (number - 1) % zones);
  }

  private List<String> election() {
    return List.of("--election-timeout-ms", Long.toString(electionTimeout.toMillis()));
  }

  private static List<String> serverFlags(String address) {
    return List.of(
        "--host", address,
        "--raft-port", Integer.toString(RAFT_PORT),
        "--service-port", Integer.toString(SERVICE_PORT),
        "--metrics-port", Integer.toString(METRICS_PORT));
  }

  private static List<String> names(String prefix, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> prefix + i).toList();
  }
}
