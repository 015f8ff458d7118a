package dev.stator.router.delivery.kinesis;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.router.delivery.feed.FeedFollowers;
import dev.stator.router.delivery.feed.RouterAssignment;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.rpc.map.MapWatch;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.lifecycle.EssentialTask;
import dev.stator.runtime.memory.MemoryAccount;
import io.prometheus.client.CollectorRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Runs a {@link DestinationRun} for each destination that is in use. Without one it is idle. */
public final class KinesisDestinations implements AutoCloseable {
  /** The router's components that the runs use. */
  record Parts(
      MapWatch map,
      PropertyStore properties,
      FeedFollowers feed,
      RouterAssignment assignment,
      KinesisStreams streams,
      MemoryAccount memory,
      KinesisMetrics metrics) {}

  private final Parts parts;
  private final Map<String, Thread> runsById = new HashMap<>();
  private ClusterProperties seen = ClusterProperties.EMPTY;
  private boolean closed;

  private KinesisDestinations(Parts parts) {
    this.parts = parts;
  }

  /**
   * @param region the router's region
   */
  public static KinesisDestinations start(
      KinesisConfig config,
      String region,
      MapWatch map,
      PropertyStore properties,
      FeedFollowers feed,
      RouterAssignment assignment,
      MemoryAccount memory,
      CollectorRegistry registry) {
    var streams = new SdkKinesisStreams(config, region);
    var metrics = new KinesisMetrics(registry, System::nanoTime);
    var destinations =
        new KinesisDestinations(
            new Parts(map, properties, feed, assignment, streams, memory, metrics));
    map.addListener(destinations::startNewRuns);
    return destinations;
  }

  public List<Finding> findings() {
    return parts.metrics().findings();
  }

  @SuppressWarnings("ReferenceEquality") // A map without property changes has the same object.
  private synchronized void startNewRuns(ClusterImage image) {
    if (closed || image.propertySet() == seen) {
      return;
    }
    seen = image.propertySet();
    runsById.values().removeIf(thread -> !thread.isAlive());
    for (var table : KinesisDestination.tables(image)) {
      var destination = Objects.requireNonNull(KinesisDestination.of(image, table));
      if (destination.status().isInUse()) {
        runsById.computeIfAbsent(
            destination.id(),
            _ ->
                Thread.ofVirtual()
                    .name("kinesis-" + table.name())
                    .start(new EssentialTask(new DestinationRun(parts, table, destination))));
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    runsById.values().forEach(Thread::interrupt);
    parts.streams().close();
  }
}
