package dev.stator.control.core.metadata;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.table.Derived;
import dev.stator.model.table.TableSchema;
import dev.stator.model.trigger.TriggerProgress;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.node.Registration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A change of the metadata. The leader generates random IDs before it proposes the command. The
 * command is validated when it is applied.
 */
public sealed interface MetadataCommand {
  /** Gives a new cluster its ID and its first version. Later ones change nothing. */
  record FormCluster(String clusterId, int clusterVersion) implements MetadataCommand {
    /** Forms a cluster at the newest version that this process supports. */
    public FormCluster(String clusterId) {
      this(clusterId, ClusterVersion.supported().newest());
    }
  }

  /** Raises the cluster version. The proposer has checked that every member supports it. */
  record RaiseClusterVersion(int version) implements MetadataCommand {}

  /** Changes cluster properties: all of them, or none if one is refused. */
  record ChangeProperties(List<PropertyChange> changes) implements MetadataCommand {
    public ChangeProperties {
      changes = List.copyOf(changes);
    }
  }

  /** Sets the retention period of stream records. */
  record KeepStreams(long retentionMillis) implements MetadataCommand {}

  /**
   * Records the data folder of a control plane member.
   *
   * @param lostFolderId the member's previous folder, which is lost, or empty
   */
  record AdmitMember(String memberId, String folderId, String lostFolderId)
      implements MetadataCommand {}

  /** Registers a storage node, or updates its addresses. */
  record AdmitNode(Registration node) implements MetadataCommand {}

  /**
   * Like {@link AdmitNode}, but also undoes the node's replacement. Before its cluster version it
   * needs only that every member supports that version: the resulting state has the old format, and
   * each member stores it at once, so that an earlier release does not replay the command.
   */
  record ReadmitNode(Registration node) implements MetadataCommand {
    public static final int SINCE_VERSION = 5;
  }

  /** Removes a node that nothing involves from the map, permanently. Needs cluster version 2. */
  record RemoveNode(String nodeId) implements MetadataCommand {}

  /**
   * Creates the initial partitions.
   *
   * @param partitions inactive partitions that cover the keyspace, in order. Apply assigns their
   *     IDs
   */
  record CutKeyspace(List<PartitionRecord> partitions) implements MetadataCommand {
    public CutKeyspace {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * Sets the replicas of partitions during a recovery, together with its records: all of them, or
   * none if one has changed. Needs cluster version 2.
   */
  record ChangeReplicas(List<Change> partitions, List<PropertyChange> properties)
      implements MetadataCommand {
    public record Change(long partitionId, List<String> before, List<String> after) {}
  }

  /** Records that all replicas of a partition were created and that it serves. */
  record ActivatePartition(long partitionId) implements MetadataCommand {}

  /** Records that {@code newNode} has replaced {@code oldNode} in a partition's group. */
  record ReplaceVoter(long partitionId, String oldNode, String newNode)
      implements MetadataCommand {}

  /**
   * @param partitions the number of dedicated partitions, or 1 to share partitions
   * @param properties the table's first cluster properties, by key suffix
   */
  record CreateTable(
      String account,
      String region,
      TableSchema schema,
      String tableUuid,
      String definition,
      int partitions,
      Map<String, String> properties)
      implements MetadataCommand {
    public CreateTable {
      properties = Collections.unmodifiableMap(new TreeMap<>(properties));
    }

    public CreateTable(
        String account,
        String region,
        TableSchema schema,
        String tableUuid,
        String definition,
        int partitions) {
      this(account, region, schema, tableUuid, definition, partitions, Map.of());
    }
  }

  /** Records that every partition of the table has this schema version. */
  record ActivateTable(String tableKey, int tableId, long schemaVersion)
      implements MetadataCommand {}

  /**
   * Changes a table if it is still at this revision.
   *
   * @param nextDefinition the definition that takes effect once every partition has the schema. If
   *     empty, the schema is unchanged and the update completes immediately
   * @param partitions the number of dedicated partitions that the table needs, if the update does
   *     not complete immediately
   */
  record UpdateTable(
      String tableKey,
      int tableId,
      long revision,
      Derived derived,
      String definition,
      String nextDefinition,
      int partitions)
      implements MetadataCommand {}

  /**
   * Records that an index is backfilled. The partitions have yet to receive the resulting schema.
   *
   * @param schemaVersion the schema version under which the partitions backfilled the index
   */
  record CompleteIndex(String tableKey, int tableId, long schemaVersion, int indexId)
      implements MetadataCommand {}

  /** Records that a vector index is backfilled. */
  record CompleteVectorIndex(String tableKey, long indexId) implements MetadataCommand {}

  /**
   * Begins to delete a table that is still at that revision.
   *
   * @param revision 0 when the caller knows of no table
   * @param tableId 0 for any table with the key. Other values need cluster version 2
   */
  record DeleteTable(String tableKey, long revision, int tableId) implements MetadataCommand {
    public DeleteTable(String tableKey, long revision) {
      this(tableKey, revision, 0);
    }
  }

  /**
   * Ends the load of a table. It has no effect if the load has ended. Needs cluster version 2.
   *
   * @param complete true to activate the table, false to delete it
   */
  record EndLoad(String tableKey, int tableId, boolean complete) implements MetadataCommand {}

  /** Gives a table more partitions before it is loaded. Needs cluster version 2. */
  record SplitLoad(String tableKey, int tableId, int partitions) implements MetadataCommand {}

  /** Removes a table after every partition has dropped it. */
  record RemoveTable(String tableKey, int tableId) implements MetadataCommand {}

  /**
   * Records a job.
   *
   * @param origin what created the job, or empty. Each origin has at most one running job per
   *     partition
   * @param reason why the balancer submits it; empty for other jobs
   */
  record SubmitJob(JobSpec spec, String origin, String reason) implements MetadataCommand {
    public SubmitJob(JobSpec spec, String origin) {
      this(spec, origin, "");
    }

    public static SubmitJob ofOperator(JobSpec spec, boolean acceptZoneRisk) {
      return new SubmitJob(spec, "", acceptZoneRisk ? JobRecord.ZONE_RISK_ACCEPTED : "");
    }
  }

  record NoteProgress(long jobId, String progress) implements MetadataCommand {}

  /**
   * Ends a running job.
   *
   * @param failure why it failed, or empty if it succeeded
   */
  record EndJob(long jobId, String failure) implements MetadataCommand {}

  /**
   * Records a split that the partition's log has applied. The parent and the child replace the
   * partition in the map.
   *
   * @param at the child's first row key
   */
  record SplitPartition(long jobId, Bytes at) implements MetadataCommand {}

  /**
   * Records that the left partition of a merge has taken over the right one, and removes the right
   * one from the map.
   */
  record MergePartitions(long jobId) implements MetadataCommand {}

  /**
   * Records a trigger.
   *
   * @param spec if it names no stream, the table's current stream is used
   */
  record AddTrigger(TriggerSpec spec) implements MetadataCommand {}

  record PauseTrigger(long triggerId, boolean paused) implements MetadataCommand {}

  record RemoveTrigger(long triggerId) implements MetadataCommand {}

  /**
   * Assigns a trigger to a router, with the next fencing token.
   *
   * @param token the trigger's expected token. A mismatch means that it was reassigned meanwhile
   */
  record TakeTrigger(long triggerId, long token, String router) implements MetadataCommand {}

  /** Saves the checkpoints of triggers. It ignores triggers that were reassigned since. */
  record NoteTriggers(List<TriggerProgress> progress) implements MetadataCommand {
    public NoteTriggers {
      progress = List.copyOf(progress);
    }
  }
}
