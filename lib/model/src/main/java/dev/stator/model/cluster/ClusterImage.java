package dev.stator.model.cluster;

import dev.stator.model.Bytes;
import dev.stator.model.version.ClusterVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cluster map at one version: immutable, and equal in every process that holds that version.
 * Consecutive versions share everything that did not change.
 */
public final class ClusterImage {
  public static final ClusterImage EMPTY =
      new ClusterImage("", 0, Map.of(), new TreeMap<>(), Map.of());

  /** Beyond this number, the oldest ended streams are removed before their retention ends. */
  private static final int ENDED_STREAMS_MAX = 1_000;

  /** From this cluster version, recorded times that are in the future can be moved back. */
  public static final int CLOCK_RESET_SINCE_VERSION = 3;

  private final String clusterId;
  private final long version;
  private final Map<String, NodeRecord> nodes;
  private final PartitionMap partitions;
  private final TableMap tables;
  private final Map<String, EndedStream> endedStreams;
  private final long streamRetentionMillis;
  private final int clusterVersion;
  private final ClusterProperties properties;

  /** Creates a map of the oldest cluster version, without ended streams. */
  public ClusterImage(
      String clusterId,
      long version,
      Map<String, NodeRecord> nodes,
      NavigableMap<Bytes, PartitionRecord> partitions,
      Map<String, TableRecord> tables) {
    this(clusterId, version, nodes, partitions, tables, Map.of(), 0);
  }

  /** Creates a map of the oldest cluster version. See {@link #withClusterVersion}. */
  public ClusterImage(
      String clusterId,
      long version,
      Map<String, NodeRecord> nodes,
      NavigableMap<Bytes, PartitionRecord> partitions,
      Map<String, TableRecord> tables,
      Map<String, EndedStream> endedStreams,
      long streamRetentionMillis) {
    this(
        clusterId,
        version,
        nodes,
        PartitionMap.copyOf(partitions),
        TableMap.copyOf(tables),
        endedStreams,
        streamRetentionMillis,
        ClusterVersion.OLDEST,
        ClusterProperties.EMPTY);
  }

  private ClusterImage(
      String clusterId,
      long version,
      Map<String, NodeRecord> nodes,
      PartitionMap partitions,
      TableMap tables,
      Map<String, EndedStream> endedStreams,
      long streamRetentionMillis,
      int clusterVersion,
      ClusterProperties properties) {
    this.properties = properties;
    this.clusterId = clusterId;
    this.version = version;
    this.nodes = Map.copyOf(nodes);
    this.partitions = partitions;
    this.tables = tables;
    this.endedStreams = Map.copyOf(endedStreams);
    this.streamRetentionMillis = streamRetentionMillis;
    this.clusterVersion = clusterVersion;
  }

  public ClusterImage withClusterVersion(int clusterVersion) {
    return new ClusterImage(
        clusterId,
        version,
        nodes,
        partitions,
        tables,
        endedStreams,
        streamRetentionMillis,
        clusterVersion,
        properties);
  }

  public ClusterImage withProperties(ClusterProperties properties) {
    return new ClusterImage(
        clusterId,
        version,
        nodes,
        partitions,
        tables,
        endedStreams,
        streamRetentionMillis,
        clusterVersion,
        properties);
  }

  public ClusterImage withPartitions(PartitionMap partitions) {
    return new ClusterImage(
        clusterId,
        version,
        nodes,
        partitions,
        tables,
        endedStreams,
        streamRetentionMillis,
        clusterVersion,
        properties);
  }

  /** Returns the {@link ClusterProperties} by key. */
  public NavigableMap<String, String> properties() {
    return properties.values();
  }

  /** Returns the properties as one value, which is the same object until a property changes. */
  public ClusterProperties propertySet() {
    return properties;
  }

  /**
   * Returns the version that every member supports. Newer commands and formats must not be used.
   */
  public int clusterVersion() {
    return clusterVersion;
  }

  public String clusterId() {
    return clusterId;
  }

  /** Returns the index of the control plane's log entry that produced this map. */
  public long version() {
    return version;
  }

  /** Returns the storage nodes by id. */
  public Map<String, NodeRecord> nodes() {
    return nodes;
  }

  /**
   * Returns the partitions by start key. If there are none, {@code firstEntry} and {@code
   * lastEntry} throw.
   */
  public NavigableMap<Bytes, PartitionRecord> partitions() {
    return partitions.byStart();
  }

  /** Returns the partitions as one value, which is the same object until a partition changes. */
  public PartitionMap partitionMap() {
    return partitions;
  }

  /** Returns the tables by {@link #tableKey}. */
  public TableMap tables() {
    return tables;
  }

  /** Returns the streams that were disabled or deleted, by {@link EndedStream#key}. */
  public Map<String, EndedStream> endedStreams() {
    return endedStreams;
  }

  /** Returns how long stream records and ended streams can be read, or 0 if it is not known yet. */
  public long streamRetentionMillis() {
    return streamRetentionMillis;
  }

  /**
   * Returns the next version of the map.
   *
   * @throws IllegalArgumentException if the delta does not start at this version
   */
  public ClusterImage apply(Delta delta) {
    if (delta.from() != version) {
      throw new IllegalArgumentException(
          "A delta from version " + delta.from() + " does not follow version " + version);
    }
    var nextTables = tables;
    var changedKeys = new ArrayList<>(delta.removedTables());
    for (var key : delta.removedTables()) {
      nextTables = nextTables.without(key);
    }
    for (var table : delta.tables()) {
      nextTables = nextTables.with(table);
      changedKeys.add(tableKey(table.account(), table.region(), table.name()));
    }
    var nextProperties = properties;
    for (var change : delta.properties()) {
      nextProperties = nextProperties.with(change.key(), change.value());
    }
    return new ClusterImage(
        clusterId,
        delta.to(),
        nodesAfter(delta),
        partitions.apply(delta.partitions(), delta.removedPartitions()),
        nextTables,
        endedStreamsAfter(changedKeys, nextTables, delta),
        delta.streamRetentionMillis(),
        Math.max(clusterVersion, delta.clusterVersion()),
        nextProperties);
  }

  private Map<String, NodeRecord> nodesAfter(Delta delta) {
    if (delta.nodes().isEmpty() && delta.removedNodes().isEmpty()) {
      return nodes;
    }
    var next = new HashMap<>(nodes);
    delta.nodes().forEach(node -> next.put(node.nodeId(), node));
    delta.removedNodes().forEach(next::remove);
    return next;
  }

  public static String tableKey(String account, String region, String name) {
    return account + "/" + region + "/" + name;
  }

  public @Nullable TableRecord table(String account, String region, String name) {
    return tables.get(tableKey(account, region, name));
  }

  /** Returns the ended streams that are still readable at a time. */
  public List<EndedStream> readableStreams(long nowMillis) {
    return endedStreams.values().stream().filter(each -> isReadable(each, nowMillis)).toList();
  }

  /** The one with an {@link EndedStream#key}, if it can still be read. */
  public @Nullable EndedStream readableStream(String key, long nowMillis) {
    var stream = endedStreams.get(key);
    return stream != null && isReadable(stream, nowMillis) ? stream : null;
  }

  private boolean isReadable(EndedStream stream, long nowMillis) {
    return streamRetentionMillis == 0 || nowMillis - stream.endedMillis() < streamRetentionMillis;
  }

  private Map<String, EndedStream> endedStreamsAfter(
      List<String> changedKeys, TableMap after, Delta delta) {
    long millis = delta.millis();
    long expiryMillis = millis - delta.heldMillis();
    var ended = new HashMap<String, EndedStream>();
    for (var key : changedKeys) {
      var table = tables.get(key);
      var next = after.get(key);
      var stream = table == null ? null : table.schema().stream();
      if (table != null
          && stream != null
          && (next == null || !stream.equals(next.schema().stream()))) {
        var gone = new EndedStream(table, millis);
        ended.put(gone.key(), gone);
      }
    }
    if (clusterVersion >= CLOCK_RESET_SINCE_VERSION) {
      endedStreams.values().stream()
          .filter(each -> each.endedMillis() > millis)
          .forEach(each -> ended.putIfAbsent(each.key(), new EndedStream(each.table(), millis)));
    }
    if (ended.isEmpty()
        && endedStreams.values().stream().allMatch(each -> isReadable(each, expiryMillis))) {
      return endedStreams;
    }
    endedStreams.forEach(ended::putIfAbsent);
    ended.values().removeIf(each -> !isReadable(each, expiryMillis));
    ended.values().stream()
        .sorted(
            Comparator.comparingLong(EndedStream::endedMillis)
                .reversed()
                .thenComparing(EndedStream::key))
        .skip(ENDED_STREAMS_MAX)
        .map(EndedStream::key)
        .toList()
        .forEach(ended::remove);
    return ended;
  }

  /** The partition whose range holds {@code rowKey}, or null while the map has none there. */
  public @Nullable PartitionRecord partitionOf(Bytes rowKey) {
    var entry = partitions().floorEntry(rowKey);
    return entry != null && entry.getValue().contains(rowKey) ? entry.getValue() : null;
  }

  /**
   * The partition that holds the keys just below {@code rowKey}, or the last partition if the key
   * is null; null while the map has none there.
   */
  public @Nullable PartitionRecord partitionBelow(@Nullable Bytes rowKey) {
    if (partitions().isEmpty()) {
      return null;
    }
    var entry = rowKey == null ? partitions().lastEntry() : partitions().lowerEntry(rowKey);
    if (entry == null) {
      return null;
    }
    var end = entry.getValue().end();
    boolean reaches = end == null || (rowKey != null && rowKey.compareTo(end) <= 0);
    return reaches ? entry.getValue() : null;
  }

  public @Nullable PartitionRecord partition(long partitionId) {
    var partition = partitionOrSurvivor(partitionId);
    return partition != null && partition.partitionId() == partitionId ? partition : null;
  }

  /** The partition, or its survivor after a merge; null while the map has neither. */
  public @Nullable PartitionRecord partitionOrSurvivor(long partitionId) {
    return partitions.partitionOrSurvivor(partitionId);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ClusterImage image && contents().equals(image.contents());
  }

  @Override
  public int hashCode() {
    return Objects.hash(clusterId, version);
  }

  @Override
  public String toString() {
    return "ClusterImage" + contents();
  }

  private List<Object> contents() {
    return List.of(
        clusterId,
        version,
        nodes,
        partitions(),
        tables,
        endedStreams,
        streamRetentionMillis,
        clusterVersion,
        properties());
  }

  /**
   * What changed from the image of version {@code from} to that of version {@code to}.
   *
   * @param streamRetentionMillis that of the image of version {@code to}
   * @param millis when, since 1970
   * @param clusterVersion a lower bound of the cluster version, which never decreases
   * @param heldMillis how far the time that expires ended streams is behind {@code millis}
   */
  public record Delta(
      long from,
      long to,
      Collection<NodeRecord> nodes,
      Collection<PartitionRecord> partitions,
      Collection<Long> removedPartitions,
      Collection<TableRecord> tables,
      Collection<String> removedTables,
      long streamRetentionMillis,
      long millis,
      int clusterVersion,
      List<PropertyChange> properties,
      List<String> removedNodes,
      long heldMillis) {
    private static final int RECORD_BYTES = 512;

    /** A change whose time is certain. */
    public Delta(
        long from,
        long to,
        Collection<NodeRecord> nodes,
        Collection<PartitionRecord> partitions,
        Collection<Long> removedPartitions,
        Collection<TableRecord> tables,
        Collection<String> removedTables,
        long streamRetentionMillis,
        long millis,
        int clusterVersion,
        List<PropertyChange> properties,
        List<String> removedNodes) {
      this(
          from,
          to,
          nodes,
          partitions,
          removedPartitions,
          tables,
          removedTables,
          streamRetentionMillis,
          millis,
          clusterVersion,
          properties,
          removedNodes,
          0);
    }

    /** A change that keeps the properties. */
    public Delta(
        long from,
        long to,
        Collection<NodeRecord> nodes,
        Collection<PartitionRecord> partitions,
        Collection<Long> removedPartitions,
        Collection<TableRecord> tables,
        Collection<String> removedTables,
        long streamRetentionMillis,
        long millis,
        int clusterVersion) {
      this(
          from,
          to,
          nodes,
          partitions,
          removedPartitions,
          tables,
          removedTables,
          streamRetentionMillis,
          millis,
          clusterVersion,
          List.of(),
          List.of());
    }

    /** A change that keeps the cluster version. */
    public Delta(
        long from,
        long to,
        Collection<NodeRecord> nodes,
        Collection<PartitionRecord> partitions,
        Collection<Long> removedPartitions,
        Collection<TableRecord> tables,
        Collection<String> removedTables,
        long streamRetentionMillis,
        long millis) {
      this(
          from,
          to,
          nodes,
          partitions,
          removedPartitions,
          tables,
          removedTables,
          streamRetentionMillis,
          millis,
          ClusterVersion.OLDEST);
    }

    /** Estimates the heap that the delta retains. */
    public long heapBytes() {
      long records =
          1L + nodes.size() + partitions.size() + removedPartitions.size() + removedTables.size();
      long bytes = records * RECORD_BYTES;
      for (var partition : partitions) {
        // The end key is about as long as the start key.
        bytes += 2L * partition.start().length() + 32L * partition.adopted().size();
      }
      for (var change : properties) {
        bytes += ClusterProperties.heapBytes(change.key(), Objects.toString(change.value(), ""));
      }
      return bytes + tables.stream().mapToLong(TableSize::heapBytes).sum();
    }
  }
}
