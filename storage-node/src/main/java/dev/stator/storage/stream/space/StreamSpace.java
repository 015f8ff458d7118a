package dev.stator.storage.stream.space;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.rpc.node.NodeClient;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.health.DiskGuard;
import dev.stator.storage.health.SpaceReclaimer;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreClosedException;
import dev.stator.storage.stream.StreamRows;
import dev.stator.storage.stream.StreamTrimPlanner;
import dev.stator.storage.stream.space.StreamUsage.State;
import dev.stator.storage.stream.space.StreamUsage.TableStream;
import dev.stator.storage.table.TableRows;
import io.grpc.Channel;
import io.prometheus.client.GaugeMetricFamily;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one table's stream from taking the node's disk from the others.
 *
 * <p>It measures the streams in all replicas of the node. Under disk pressure it has the streams of
 * deleted tables trimmed, and the writes of the tables with the largest streams refused. Only the
 * retention period and an operator trim the stream of an existing table. Each replica compacts its
 * trimmed records by itself.
 */
public final class StreamSpace implements FeatureService {
  private static final Logger LOG = LoggerFactory.getLogger(StreamSpace.class);
  private static final Duration PERIOD_MIN = Duration.ofSeconds(1);
  private static final Duration RECLAIM_PERIOD = Duration.ofSeconds(10);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  /** With very many shards, the period grows so that measuring takes 2% of a core. */
  private static final int PERIOD_PER_MEASUREMENT = 50;

  /** Without disk pressure, less is left to RocksDB's own compactions. */
  private static final long RECLAIMED_BYTES_MIN = 32 << 20;

  private final String nodeId;
  private final Replicas replicas;
  private final DiskGuard disk;
  private final Function<String, Channel> channels;
  private final SpaceReclaimer reclaimer =
      new SpaceReclaimer(StreamRows.RECORD, StoredStreams.ALL_RECORDS);
  private final BackgroundLoop measuring = new BackgroundLoop("stream-sizes", this::measure);
  private final BackgroundLoop reclaiming = new BackgroundLoop("stream-reclaimer", this::reclaim);
  private volatile StreamUsage usage = StreamUsage.NONE;
  private volatile Map<Long, Map<Integer, Long>> bytesByPartition = Map.of();

  public StreamSpace(NodeContext node) {
    this.nodeId = node.nodeId();
    this.replicas = node.replicas();
    this.disk = node.disk();
    this.channels = node.channels();
  }

  @Override
  public void start() {
    measuring.start();
    reclaiming.start();
  }

  private Duration measure() {
    long startNanos = System.nanoTime();
    var sizes = new HashMap<Long, Map<Integer, Long>>();
    var defined = new HashSet<Integer>();
    long spareBytes = disk.spareBytes();
    long minimumBytes = disk.minimumBytes();
    boolean exact = spareBytes < minimumBytes;
    forEachStore((replica, store) -> {
      var own =
          exact ? StoredStreams.bytesByTable(store) : StoredStreams.BYTES_AT_LAST_WRITE.on(store);
      sizes.put(replica.partition().partitionId(), own);
      own.keySet().stream()
          .filter(id ->
              replica.state().reader().table(id) != null || TableRows.schema(store, id) != null)
          .forEach(defined::add);
    });
    var total = new HashMap<Integer, Long>();
    sizes.values().forEach(own -> own.forEach((id, bytes) -> total.merge(id, bytes, Long::sum)));
    bytesByPartition = sizes;
    usage = new StreamUsage(describe(total, defined, replicas.map()), spareBytes, minimumBytes);
    disk.holdTables(usage.heldTableIds());
    if (disk.isUnderPressure()) {
      reclaiming.wake();
    }
    var period =
        Duration.ofNanos(System.nanoTime() - startNanos).multipliedBy(PERIOD_PER_MEASUREMENT);
    return disk.isUnderPressure()
        ? PERIOD_MIN
        : Collections.min(List.of(RECLAIM_PERIOD, Collections.max(List.of(PERIOD_MIN, period))));
  }

  /**
   * A table that the map lacks may be newer than the map. It counts as deleted only if the map has
   * its ended stream, or no store with its records has its definition.
   *
   * @param defined the tables whose definition such a store has
   */
  static List<TableStream> describe(
      Map<Integer, Long> bytes, Set<Integer> defined, ClusterImage map) {
    if (bytes.isEmpty()) {
      return List.of();
    }
    var streams = new HashMap<Integer, TableStream>();
    bytes.forEach((id, size) ->
        streams.put(
            id,
            new TableStream(
                id,
                "",
                map.version() == 0 || defined.contains(id) ? State.ENABLED : State.TABLE_DELETED,
                size)));
    BiConsumer<TableRecord, State> update =
        (table, state) ->
            streams.computeIfPresent(
                table.schema().tableId(),
                (id, known) -> new TableStream(id, table.name(), state, known.bytes()));
    map.endedStreams().values().forEach(ended -> update.accept(ended.table(), State.TABLE_DELETED));
    map.tables()
        .values()
        .forEach(table ->
            update.accept(table, table.schema().stream() == null ? State.DISABLED : State.ENABLED));
    return List.copyOf(streams.values());
  }

  private Duration reclaim() {
    var deleted = usage.toTrim();
    forEachStore((replica, store) -> {
      long partitionId = replica.partition().partitionId();
      var sizes = bytesByPartition.getOrDefault(partitionId, Map.of());
      deleted.stream()
          .filter(each -> sizes.containsKey(each.tableId()))
          .forEach(each -> trim(replica, each));
      long liveBytes = sizes.values().stream().mapToLong(Long::longValue).sum();
      long bytesMin = disk.isUnderPressure() ? 0 : Math.max(RECLAIMED_BYTES_MIN, liveBytes / 4);
      if ((disk.isUnderPressure() || StoredStreams.MAY_HAVE_RECORDS.on(store))
          && store.approximateFileBytes(StreamRows.RECORD, StoredStreams.ALL_RECORDS) > bytesMin) {
        reclaimer.reclaim(partitionId, store, StoredStreams.needed(store), bytesMin);
      }
    });
    return RECLAIM_PERIOD;
  }

  /** Sends the command to the partition's leader, because followers store the records too. */
  private void trim(OpenReplica replica, TableStream stream) {
    long partitionId = replica.partition().partitionId();
    String leader = replica.partition().log().status().leader();
    var address = leader == null ? null : replicas.address(leader, partitionId);
    var trim =
        address == null
            ? null
            : new StreamTrimPlanner(replica.state().store())
                .trimTable(stream.tableId(), Long.MAX_VALUE);
    if (address != null && trim != null) {
      var result =
          new NodeClient(channels.apply(address.serviceAddress()), REPLY_TIMEOUT)
              .proposeCommand(
                  FencingToken.NONE, partitionId, CommandCodec.encode(LogCommand.of(trim)));
      LOG.warn(
          "Disk space is low, so this node asked partition {} to trim the stream of the deleted table {}: {}",
          partitionId,
          stream.name().isEmpty() ? stream.tableId() : stream.name(),
          result);
    }
  }

  private void forEachStore(BiConsumer<OpenReplica, PartitionStore> action) {
    for (var replica : replicas.all()) {
      try {
        action.accept(replica, replica.state().store());
      } catch (StoreClosedException | ReplicaEmptyException e) {
        // The replica is being opened or closed.
      } catch (RuntimeException e) {
        UnexpectedExceptions.check("stream-space", e);
        LOG.warn(
            "The streams of partition {} could not be checked",
            replica.partition().partitionId(),
            e);
      }
    }
  }

  @Override
  public List<Finding> findings() {
    return usage.findings(nodeId, disk.isExhausted());
  }

  @Override
  public void collectMetrics(ReplicaMetrics metrics) {
    var current = usage;
    var sizes =
        new GaugeMetricFamily(
            "stator_stream_bytes",
            "Approximate size of a table's stream records on this node",
            List.of("node", "table"));
    current
        .series()
        .forEach((table, bytes) -> sizes.addMetric(List.of(nodeId, table), bytes.doubleValue()));
    metrics.addAll(List.of(sizes));
    metrics.node(
        "stator_stream_held_tables",
        "Tables whose writes are refused because their streams would fill this node's disk",
        current.heldTableIds().size());
  }

  @Override
  public void close() {
    measuring.close();
    reclaiming.close();
  }
}
