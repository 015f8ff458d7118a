package dev.stator.control.core.metadata.apply;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.Slices;
import dev.stator.model.table.TableSchema;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.proto.cluster.ClusterCodec;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.OrderedPMap;

/** The metadata while one log entry changes it: the state before, and the changes so far. */
final class MetadataDraft {
  /** Longer than any client retries. */
  private static final long REMEMBERED_MILLIS = 60_000;

  private static final int REMEMBERED_MAX = 4096;

  /** The retention of an ended job, during which operators can look it up. */
  private static final long ENDED_JOB_MILLIS = 24L * 3_600 * 1_000;

  private static final int ENDED_JOBS_MAX = 256;

  private final Metadata before;
  private final long version;
  private final ClusterTime time;

  /** See {@link Metadata#millis}. */
  private final long millis;

  private final Map<String, NodeRecord> nodes = new TreeMap<>();
  private final TreeSet<String> removedNodes = new TreeSet<>();
  private final Map<Long, PartitionRecord> partitions = new TreeMap<>();
  private final TreeSet<Long> removedPartitions = new TreeSet<>();
  private final Map<String, TableRecord> tables = new TreeMap<>();
  private final TreeSet<String> removedTables = new TreeSet<>();
  private final Map<String, String> members;
  private OrderedPMap<Bytes, Metadata.Remembered> remembered;
  private final Map<String, PropertyChange> changedProperties = new TreeMap<>();
  private ClusterProperties properties;
  private String clusterId;
  private int clusterVersion;
  private long streamRetentionMillis;
  private long nextNode;
  private long nextPartition;
  private long nextJob;
  private final SortedMap<Long, JobRecord> jobs;
  private long nextTrigger;
  private final SortedMap<Long, TriggerRecord> triggers;

  /**
   * @param version index of the entry
   * @param stampedMillis the time in a stamp from before cluster version 3
   */
  MetadataDraft(Metadata before, long version, long stampedMillis) {
    this(before, version, ClusterTime.exact(Math.max(before.millis(), stampedMillis)));
  }

  MetadataDraft(Metadata before, long version, ClusterTime time) {
    this.before = before;
    this.version = version;
    this.time = time;
    this.millis =
        time.isInFuture(before.millis())
            ? time.latestMillis()
            : Math.max(before.millis(), time.latestMillis());
    this.members = new HashMap<>(before.members());
    this.remembered = before.remembered();
    this.properties = before.image().propertySet();
    this.clusterId = before.image().clusterId();
    this.clusterVersion = before.image().clusterVersion();
    this.streamRetentionMillis = before.image().streamRetentionMillis();
    this.nextNode = before.nextNode();
    this.nextPartition = before.nextPartition();
    this.nextJob = before.nextJob();
    this.jobs = new TreeMap<>(before.jobs());
    this.nextTrigger = before.nextTrigger();
    this.triggers = new TreeMap<>(before.triggers());
  }

  long version() {
    return version;
  }

  long millis() {
    return time.nowMillis();
  }

  /** Returns the time at which a retention period starts. */
  long retentionStartMillis() {
    return millis;
  }

  String clusterId() {
    return clusterId;
  }

  void name(String clusterId) {
    this.clusterId = clusterId;
  }

  int clusterVersion() {
    return clusterVersion;
  }

  void raiseClusterVersion(int atLeast) {
    clusterVersion = Math.max(clusterVersion, atLeast);
  }

  void keepStreams(long retentionMillis) {
    this.streamRetentionMillis = retentionMillis;
  }

  ClusterProperties properties() {
    return properties;
  }

  /** Sets a property, or removes it if the value is null. */
  void setProperty(String key, @Nullable String value) {
    if (!Objects.equals(value, properties.values().get(key))) {
      properties = properties.with(key, value);
      changedProperties.put(key, new PropertyChange(key, false, null, value));
    }
  }

  Map<String, String> members() {
    return members;
  }

  /** Returns the result of a recent request with this id, or null. */
  @Nullable MetadataResult remembered(Bytes requestId) {
    var earlier = remembered.get(requestId);
    return earlier == null ? null : earlier.result();
  }

  void remember(Bytes requestId, MetadataResult result) {
    remembered = remembered.plus(requestId, new Metadata.Remembered(millis, result));
  }

  String drawNodeId() {
    return "n" + nextNode++;
  }

  long drawPartitionId() {
    return nextPartition++;
  }

  long drawJobId() {
    return nextJob++;
  }

  /** By id; to be changed only through {@link #put(JobRecord)}. */
  SortedMap<Long, JobRecord> jobs() {
    return jobs;
  }

  void put(JobRecord job) {
    jobs.put(job.jobId(), job);
  }

  long drawTriggerId() {
    return nextTrigger++;
  }

  /** By id. */
  SortedMap<Long, TriggerRecord> triggers() {
    return triggers;
  }

  @Nullable NodeRecord node(String nodeId) {
    if (removedNodes.contains(nodeId)) {
      return null;
    }
    var changed = nodes.get(nodeId);
    return changed != null ? changed : before.image().nodes().get(nodeId);
  }

  /** All nodes, by id. */
  Collection<NodeRecord> nodes() {
    var all = new TreeMap<>(before.image().nodes());
    all.putAll(nodes);
    all.keySet().removeAll(removedNodes);
    return all.values();
  }

  void put(NodeRecord node) {
    nodes.put(node.nodeId(), node);
  }

  void removeNode(String nodeId) {
    nodes.remove(nodeId);
    removedNodes.add(nodeId);
  }

  boolean hasPartitions() {
    return !before.image().partitions().isEmpty() || !partitions.isEmpty();
  }

  @Nullable PartitionRecord partition(long partitionId) {
    if (removedPartitions.contains(partitionId)) {
      return null;
    }
    var changed = partitions.get(partitionId);
    return changed != null ? changed : before.image().partition(partitionId);
  }

  /** Returns the partitions that have a replica on a node, by ID. */
  Collection<PartitionRecord> partitionsOn(String nodeId) {
    var held = new TreeMap<Long, PartitionRecord>();
    before.replicas().on(nodeId).partitions().forEach(each -> held.put(each.partitionId(), each));
    held.putAll(partitions);
    held.keySet().removeAll(removedPartitions);
    held.values().removeIf(each -> !each.replicas().contains(nodeId));
    return held.values();
  }

  /** Counts the partitions that prefer a node as their leader. */
  int preferredLeaderships(String nodeId) {
    int count = before.replicas().preferredLeaders().getOrDefault(nodeId, 0);
    var changedIds = new HashSet<>(removedPartitions);
    changedIds.addAll(partitions.keySet());
    for (long id : changedIds) {
      count += prefers(partition(id), nodeId) - prefers(before.image().partition(id), nodeId);
    }
    return count;
  }

  private static int prefers(@Nullable PartitionRecord partition, String nodeId) {
    return partition != null && partition.firstLeader().equals(nodeId) ? 1 : 0;
  }

  void put(PartitionRecord partition) {
    partitions.put(partition.partitionId(), partition);
  }

  /** IDs are never reused. */
  void removePartition(long partitionId) {
    partitions.remove(partitionId);
    removedPartitions.add(partitionId);
  }

  @Nullable TableRecord table(String tableKey) {
    if (removedTables.contains(tableKey)) {
      return null;
    }
    var changed = tables.get(tableKey);
    return changed != null ? changed : before.image().tables().get(tableKey);
  }

  /** Whether a slice ID of the new table is invalid, repeated, or used by another table. */
  boolean tableIdTaken(TableSchema drawn) {
    return drawn.allRows().stream().anyMatch(this::idTaken) || overlap(drawn.allRows());
  }

  /** Whether two of the slices share an ID. */
  static boolean overlap(List<Slices> rows) {
    for (int i = 0; i < rows.size(); i++) {
      for (int j = 0; j < i; j++) {
        if (rows.get(j).own(rows.get(i).id()) || rows.get(i).own(rows.get(j).id())) {
          return true;
        }
      }
    }
    return false;
  }

  /** Like {@link #tableIdTaken}, for the slices of a table's items or of one index. */
  boolean idTaken(Slices drawn) {
    for (int slice = 0; slice < drawn.count(); slice++) {
      int id = drawn.idOf(slice);
      if (Integer.compareUnsigned(id, Keyspace.TABLE_ID_MIN) < 0
          || tables.values().stream().anyMatch(table -> owns(table, id))
          || before.image().tables().usesSliceId(id)) {
        return true;
      }
    }
    return false;
  }

  private static boolean owns(TableRecord table, int id) {
    return table.allRows().stream().anyMatch(rows -> rows.own(id));
  }

  void put(TableRecord table) {
    var key = ClusterCodec.tableKey(table);
    removedTables.remove(key);
    tables.put(key, table);
  }

  void removeTable(String tableKey) {
    tables.remove(tableKey);
    removedTables.add(tableKey);
  }

  /** What changed in the map, or null when nothing did. */
  ClusterImage.@Nullable Delta delta() {
    if (nodes.isEmpty()
        && removedNodes.isEmpty()
        && partitions.isEmpty()
        && removedPartitions.isEmpty()
        && tables.isEmpty()
        && removedTables.isEmpty()
        && changedProperties.isEmpty()
        && clusterVersion == before.image().clusterVersion()
        && streamRetentionMillis == before.image().streamRetentionMillis()) {
      return null;
    }
    return new ClusterImage.Delta(
        before.image().version(),
        version,
        List.copyOf(nodes.values()),
        List.copyOf(partitions.values()),
        List.copyOf(removedPartitions),
        List.copyOf(tables.values()),
        List.copyOf(removedTables),
        streamRetentionMillis,
        millis,
        clusterVersion,
        List.copyOf(changedProperties.values()),
        List.copyOf(removedNodes),
        millis - time.earliestMillis());
  }

  /** The metadata after the entry. The image's version stays when nothing in the map changed. */
  Metadata finish() {
    var delta = delta();
    var image = delta == null ? before.image() : before.image().apply(delta);
    if (!clusterId.equals(image.clusterId())) {
      image =
          new ClusterImage(
                  clusterId,
                  version,
                  image.nodes(),
                  image.partitions(),
                  image.tables(),
                  image.endedStreams(),
                  image.streamRetentionMillis())
              .withClusterVersion(clusterVersion)
              .withProperties(properties);
    }
    forgetOld();
    forgetEndedJobs();
    return new Metadata(
        image,
        millis,
        members,
        nextNode,
        nextPartition,
        nextJob,
        jobs,
        nextTrigger,
        triggers,
        remembered,
        delta == null
            ? before.replicas()
            : before.replicas().updated(before.image(), delta, image));
  }

  private void forgetOld() {
    for (var oldest : remembered.entrySet()) {
      if (remembered.size() <= REMEMBERED_MAX
          && oldest.getValue().millis() + REMEMBERED_MILLIS >= time.earliestMillis()) {
        return;
      }
      remembered = remembered.minus(oldest.getKey());
    }
  }

  private void forgetEndedJobs() {
    long ended = jobs.values().stream().filter(job -> !job.runs()).count();
    for (var all = jobs.values().iterator(); all.hasNext(); ) {
      var job = all.next();
      if (!job.runs()
          && (ended > ENDED_JOBS_MAX
              || job.finishedMillis() + ENDED_JOB_MILLIS < time.earliestMillis())) {
        all.remove();
        ended--;
      }
    }
  }
}
