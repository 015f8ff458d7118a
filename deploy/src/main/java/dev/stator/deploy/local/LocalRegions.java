package dev.stator.deploy.local;

import dev.stator.router.delivery.region.store.RegionRecord;
import dev.stator.router.delivery.region.transport.RegionPort;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.lifecycle.Closing;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.net.SimulatedLink;
import dev.stator.runtime.observe.Health;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** Several {@link LocalCluster}s in one process, each paired with all the others. */
public final class LocalRegions implements AutoCloseable {

  private final Closing parts = new Closing();
  private final SequencedMap<String, LocalCluster> clusters = new LinkedHashMap<>();
  private final Path data;

  /**
   * Starts the clusters on consecutive ports, each in the subdirectory of its name. Call {@link
   * #pair} before sending requests.
   */
  public LocalRegions(
      Path data, List<String> names, LocalConfig config, CollectorRegistry registry, Health health)
      throws IOException {
    this.data = data;
    var metrics = new PartsMetrics();
    registry.register(metrics);
    try {
      for (String name : names) {
        var own = new CollectorRegistry();
        metrics.part().register(new RegionLabelledMetrics(name, own));
        var cluster =
            new LocalCluster(
                DurableFile.createDirectories(data.resolve(name), /* fsync= */ true),
                config.forRegion(name, clusters.size(), names.size()),
                own,
                health,
                MemoryBudget.heapBytes() / names.size());
        clusters.put(name, parts.add(cluster));
      }
    } catch (IOException | RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  /** Returns the clusters by region name, in the order of their ports. */
  public SequencedMap<String, LocalCluster> clusters() {
    return Collections.unmodifiableSequencedMap(clusters);
  }

  /**
   * Waits for the clusters, pairs them, and waits until they reach each other. The region ports
   * differ at each start, so existing pairings get new addresses.
   *
   * @param roundTrip the delay to simulate between regions
   */
  public void pair(Duration roundTrip) throws IOException {
    var records = new ArrayList<RegionRecord>();
    for (var entry : clusters.entrySet()) {
      entry.getValue().awaitReady(data.resolve(entry.getKey()));
      var regions = entry.getValue().regions();
      String address = regions.transport().listen(RegionPort.freeOnLoopback());
      if (roundTrip.isPositive()) {
        var link = parts.add(SimulatedLink.to(address));
        link.delay(roundTrip);
        address = link.address();
      }
      var addresses = List.of(address);
      entry
          .getValue()
          .untilAnswered(
              data,
              "create the key of " + entry.getKey(),
              () -> records.add(regions.pairing().createKey(false).withAddresses(addresses)));
    }
    for (var entry : clusters.entrySet()) {
      var cluster = entry.getValue();
      var peers = records.stream().filter(peer -> !peer.name().equals(entry.getKey())).toList();
      cluster.untilAnswered(
          data, "pair " + entry.getKey(), () -> peers.forEach(cluster.regions().pairing()::add));
    }
    for (var cluster : clusters.values()) {
      cluster.await(
          data, () -> reachesOthers(cluster) ? null : "the other regions are not reachable yet");
    }
  }

  private boolean reachesOthers(LocalCluster cluster) {
    var regions = cluster.regions().regions();
    return clusters.keySet().stream()
        .allMatch(name -> name.equals(regions.localName()) || regions.isReachable(name));
  }

  @Override
  public void close() {
    parts.close();
  }
}
