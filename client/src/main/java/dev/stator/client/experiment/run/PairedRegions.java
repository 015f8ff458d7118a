package dev.stator.client.experiment.run;

import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.region.RegionClient;
import dev.stator.client.support.region.RegionPairer;
import dev.stator.client.support.region.RegionPairer.Side;
import dev.stator.client.support.sizing.ClusterMemory;
import dev.stator.client.support.sizing.Machine;
import dev.stator.client.support.sizing.MemorySetting;
import dev.stator.client.support.sizing.ServerKind;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.lifecycle.ListenPorts;
import dev.stator.runtime.net.SimulatedLink;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Two temporary clusters that are paired as regions through simulated links. */
public final class PairedRegions implements AutoCloseable {
  public static final Duration ROUND_TRIP = Duration.ofMillis(80);

  private static final int REGIONS = 2;
  private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(1);

  private final Consumer<String> progress;
  private final Closing parts = new Closing();
  private final List<SimulatedLink> links = new ArrayList<>();

  public PairedRegions(Consumer<String> progress) {
    this.progress = progress;
  }

  /** Starts a cluster that has one router. */
  public ThrowawayCluster start(String region, ClusterSpec layout) throws IOException {
    return start(region, layout, _ -> {});
  }

  ThrowawayCluster start(String region, ClusterSpec layout, Consumer<ServerProcess> onFailure)
      throws IOException {
    // A fixed port lets the link reach the router again after its restart.
    int regionPort = ListenPorts.choose(InetAddress.ofLiteral("127.0.0.1"));
    var spec =
        layout
            .withRouterFlags(List.of("--region=" + region, "--region-port=" + regionPort))
            .withMemory(memoryPerRegion(layout));
    var cluster = parts.add(ThrowawayCluster.start(spec, _ -> {}, onFailure));
    progress.accept(region + " is ready; data and logs in " + cluster.folder());
    return cluster;
  }

  /** Divides STATOR_MEMORY among the servers of both regions. */
  private static MemorySetting memoryPerRegion(ClusterSpec layout) {
    var servers =
        new ArrayList<>(Collections.nCopies(layout.storageNodes(), ServerKind.STORAGE_NODE));
    servers.addAll(Collections.nCopies(layout.controlPlaneMembers(), ServerKind.CONTROL_PLANE));
    servers.add(ServerKind.ROUTER);
    var all = Stream.generate(() -> servers).limit(REGIONS).flatMap(List::stream).toList();
    var memory =
        new ClusterMemory(ClusterMemory.fromEnvironment(System.getenv()), all, Machine.detect());
    return new MemorySetting.Size(
        servers.stream()
            .mapToLong(kind ->
                memory.shareOf(kind) instanceof MemorySetting.Size size
                    ? size.mib()
                    : kind.smallMib())
            .sum());
  }

  public void pair(ThrowawayCluster one, ThrowawayCluster other)
      throws IOException, InterruptedException {
    var pairer = new RegionPairer(withLink(one), withLink(other), progress);
    pairer.pair(/* newKey= */ false);
    pairer.checkConnections(CONNECT_TIMEOUT);
  }

  private Side withLink(ThrowawayCluster cluster) throws IOException {
    var client = new RegionClient(cluster.routers());
    var view = client.list();
    var link = parts.add(SimulatedLink.to(Objects.requireNonNull(view.address())));
    link.delay(ROUND_TRIP);
    links.add(link);
    return new Side(client, view, List.of(link.address()));
  }

  public void cut() {
    links.forEach(SimulatedLink::cut);
  }

  public void heal() {
    links.forEach(SimulatedLink::heal);
  }

  @Override
  public void close() {
    parts.close();
  }
}
