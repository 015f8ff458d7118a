package dev.stator.storage.heat;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.HeatReport;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.IndexThrottle;
import dev.stator.model.heat.KeyBand;
import dev.stator.model.heat.KeyBands;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.TableLookup;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.IndexLoad;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.store.StoreClosedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts measurement and the capacity limits in front of each replica of a node, and sends the
 * control plane a report every two seconds. Thread-safe.
 */
public final class HeatService implements FeatureService, IndexLoad {
  /**
   * Names a file. While it exists, measurement is off, so that a benchmark can compare both states
   * in one process. Limits still apply.
   */
  private static final String PAUSE_FILE_PROPERTY = "stator.heat.pauseFile";

  private static final Logger LOG = LoggerFactory.getLogger(HeatService.class);

  /** How soon a window restarts after a split or an election. */
  private static final Duration TICK = Duration.ofMillis(500);

  /** A replica is tracked a moment before the node lists it as open. */
  private static final long OPENING_NANOS_MAX = Duration.ofMinutes(1).toNanos();

  private static final int TICKS_PER_WINDOW = 4;
  private static final long SAMPLE_BYTES_MAX = Math.min(MemoryBudget.heapBytes() / 64, 32L << 20);
  private static final long REPORT_DETAIL_BYTES_MAX = 96 << 10;
  private static final long REPORT_KEY_BYTES_MAX = 32 << 10;
  private static final int REPORT_BANDS_MAX = 1_024;
  private static final int REPORT_KEYS_PER_RANKING_MAX = 25;

  private record Tracked(
      LoadSampler sampler, HeatCalls calls, ReplicaHeat heat, long openedNanos) {}

  private final String nodeId;
  private final Replicas replicas;
  private final boolean consistentLimitedReads;
  private final MachineLoad machine;
  private final Consumer<HeatReport> controlPlane;
  private final @Nullable String pauseFile = System.getProperty(PAUSE_FILE_PROPERTY);
  private final MemoryAccount sampleMemory = new MemoryAccount(SAMPLE_BYTES_MAX);
  private final IndexBackpressure backpressure =
      new IndexBackpressure(System::nanoTime, this::newSampler);
  private final PartitionLimits limits;
  private final Map<Long, Tracked> tracked = new ConcurrentHashMap<>();
  private final BackgroundLoop loop = new BackgroundLoop("heat", this::tick);
  private volatile boolean measures = true;

  // The state of the loop's thread.
  private TableLookup tables = TableLookup.of(ClusterImage.EMPTY);
  private long windowStartNanos = System.nanoTime();
  private int ticks;

  /**
   * @param controlPlane sends a report; it may block, and throw the exceptions of {@link
   *     HeatClient}
   */
  public HeatService(
      String nodeId,
      Replicas replicas,
      Path folder,
      boolean consistentLimitedReads,
      Consumer<HeatReport> controlPlane) {
    this.nodeId = nodeId;
    this.consistentLimitedReads = consistentLimitedReads;
    this.replicas = replicas;
    this.machine = new MachineLoad(folder);
    this.controlPlane = controlPlane;
    this.limits =
        new PartitionLimits(
            replicas::map, System::nanoTime, InstantSource.system(), this::newSampler);
  }

  private LoadSampler newSampler() {
    return new LoadSampler(sampleMemory, ThreadLocalRandom::current);
  }

  @Override
  public void replicaOpened(Partition partition) {
    partition.intercept(next -> {
      var sampler = newSampler();
      var calls =
          new HeatCalls(
              partition,
              next,
              sampler,
              limits,
              backpressure,
              consistentLimitedReads,
              () -> measures);
      var replaced =
          tracked.put(
              partition.partitionId(),
              new Tracked(sampler, calls, new ReplicaHeat(partition, sampler), System.nanoTime()));
      if (replaced != null) {
        replaced.sampler.close();
      }
      return calls;
    });
  }

  @Override
  public List<IndexThrottle> applied(long partitionId, Bytes command) {
    var replica = tracked.get(partitionId);
    return replica == null ? List.of() : replica.calls.indexRowsApplied(command);
  }

  @Override
  public void throttle(long partitionId, IndexThrottle throttle) {
    backpressure.pause(partitionId, throttle);
  }

  @Override
  public void start() {
    loop.start();
  }

  private Duration tick() {
    long now = System.nanoTime();
    tracked.forEach((partitionId, replica) -> {
      if (replicas.get(partitionId) != null) {
        replica.heat.checkTenure(now);
      } else if (now - replica.openedNanos > OPENING_NANOS_MAX) {
        tracked.remove(partitionId, replica);
        replica.sampler.close();
      }
    });
    limits.maintain();
    ticks = (ticks + 1) % TICKS_PER_WINDOW;
    measures = pauseFile == null || !Files.exists(Path.of(pauseFile));
    if (ticks == 0 && measures) {
      send(report(now));
    }
    return TICK;
  }

  private HeatReport report(long nowNanos) {
    double seconds = (nowNanos - windowStartNanos) / 1e9;
    windowStartNanos = nowNanos;
    var measurements = new ArrayList<ReplicaHeat.Measurement>();
    var bands = new ArrayList<KeyBand>();
    var replicaBytes = new HashMap<Long, Long>();
    tracked.forEach((partitionId, replica) -> {
      try {
        replicaBytes.put(partitionId, replica.heat.diskBytes());
        var measurement = replica.heat.measure(nodeId, nowNanos, this::tables);
        if (measurement != null) {
          measurements.add(measurement);
        }
      } catch (StoreClosedException | ReplicaEmptyException | StoreException e) {
        LOG.debug("Partition {} cannot be measured now", partitionId, e);
      }
      bands.addAll(replica.heat.drainBands());
    });
    backpressure
        .drain(seconds)
        .forEach((partitionId, window) -> {
          var partition = replicas.map().partition(partitionId);
          if (partition != null) {
            measurements.add(ReplicaHeat.ratesOnly(partitionId, partition.rangeEpoch(), window));
            bands.addAll(KeyHistogram.of(window, partition.range()));
          }
        });
    var keys =
        measurements.stream().flatMap(measurement -> measurement.hotKeys().stream()).toList();
    return new HeatReport(
        machine.measure(nodeId, replicaBytes),
        Math.round(1e3 * seconds),
        PartitionHeat.bounded(
            measurements.stream().map(ReplicaHeat.Measurement::partition).toList(),
            REPORT_DETAIL_BYTES_MAX),
        HotKey.bounded(keys, REPORT_KEYS_PER_RANKING_MAX, REPORT_KEY_BYTES_MAX),
        KeyBands.bounded(bands, REPORT_BANDS_MAX).stream()
            .map(band -> band.times(1 / seconds))
            .toList());
  }

  private TableLookup tables() {
    tables = tables.updated(replicas.map());
    return tables;
  }

  private void send(HeatReport report) {
    try {
      controlPlane.accept(report);
    } catch (ControlPlaneUnavailableException | RefusedException e) {
      // A control plane of an earlier release refuses the call.
      LOG.debug("The heat report was not delivered: {}", e.getMessage());
    }
  }

  @Override
  public void collectMetrics(ReplicaMetrics metrics) {
    metrics.counter(
        "stator_partition_read_units",
        "Read capacity units consumed",
        replica -> totals(replica).readUnits());
    metrics.counter(
        "stator_partition_write_units",
        "Write capacity units consumed",
        replica -> totals(replica).writeUnits());
    metrics.counter(
        "stator_partition_throttled_calls",
        "Calls rejected by the partition's capacity limits",
        replica -> totals(replica).throttled());
    metrics.nodeCounter(
        "stator_index_throttled_writes",
        "Writes rejected because a global index partition was over its limit",
        (double) backpressure.rejected());
  }

  private HeatRates totals(OpenReplica open) {
    var replica = tracked.get(open.partition().partitionId());
    return replica == null ? HeatRates.ZERO : replica.sampler.totals().withoutSearches();
  }

  @Override
  public void close() {
    loop.close();
  }
}
