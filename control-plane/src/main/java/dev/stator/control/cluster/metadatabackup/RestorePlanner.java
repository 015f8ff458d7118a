package dev.stator.control.cluster.metadatabackup;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.PlacedMetadata;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.model.membership.RemovedNodes;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.node.NodeSurvey;
import dev.stator.replication.LogPosition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.OrderedPMap;

/**
 * Computes the metadata to restore from a backup and a survey of the storage nodes. It makes no
 * calls.
 *
 * <p>The newest map provides the nodes, tables and properties, and the replicas correct it.
 * Triggers and jobs are in no map, so they come from the backup.
 */
public final class RestorePlanner {

  /** Ratis treats a snapshot of term 0 as an empty log (decision 0008). */
  private static final long BASE_TERM = 1;

  private final LogPosition position;
  private final Metadata backup;
  private final boolean offline;
  private final ClusterSurvey survey;
  private final ClusterImage map;
  private final long nowMillis;
  private final List<String> lost = new ArrayList<>();
  private final List<String> risks = new ArrayList<>();

  private RestorePlanner(@Nullable MetadataBackup backup, ClusterSurvey survey, long nowMillis) {
    this.position = backup == null ? LogPosition.NONE : backup.state().position();
    this.backup = backup == null ? Metadata.EMPTY : backup.metadata();
    this.offline = backup != null && backup.offline();
    this.survey = survey;
    this.map = survey.newestMap();
    this.nowMillis = nowMillis;
  }

  /**
   * @param backup null to restore from the storage nodes alone
   * @throws RestoreRefusedException if no correct metadata can be computed
   */
  public static RestorePlan plan(
      @Nullable MetadataBackup backup, ClusterSurvey survey, long nowMillis) {
    return new RestorePlanner(backup, survey, nowMillis).plan();
  }

  private RestorePlan plan() {
    requireRestorable();
    var nodes = nodes();
    var reconstruction = new PartitionReconstruction(map, nodes.keySet(), survey.validReplicas());
    var partitions = reconstruction.partitions();
    boolean settled = checkPartitions(partitions.values(), reconstruction);
    var point = RestoreCounters.next(new PlacedMetadata(position, backup), survey, nowMillis);
    long index = Math.max(map.version(), position.index()) + RestoreCounters.INDEX_GAP;
    var image =
        new ClusterImage(
                map.clusterId(),
                index,
                nodes,
                partitions,
                TableReconstruction.tables(survey, risks),
                map.endedStreams(),
                map.streamRetentionMillis())
            .withClusterVersion(map.clusterVersion())
            .withProperties(properties(point));
    var triggers = triggers();
    var jobs = jobs(image, point.nextJob());
    long nextJob = jobs.isEmpty() ? point.nextJob() : Math.max(point.nextJob(), jobs.lastKey() + 1);
    var metadata =
        new Metadata(
            image,
            backup.millis(),
            Map.of(),
            point.nextNode(),
            point.nextPartition(),
            nextJob,
            jobs,
            point.nextTrigger(),
            triggers,
            OrderedPMap.empty());
    reportMapLosses();
    return new RestorePlan(
        new PlacedMetadata(new LogPosition(BASE_TERM, index), metadata),
        MapDifferences.describe(backup.image(), image),
        lost,
        risks,
        settled);
  }

  private void reportMapLosses() {
    lost.add(
        "Changes to tables, identities and settings after map version %d are lost, if there were any. Access keys and permissions that were revoked after that version are valid again."
            .formatted(map.version()));
    long cached = survey.newestCachedVersion();
    if (offline && cached > 0 && map.version() > cached) {
      lost.add(
          "The backup is from a data directory, and its map is newer than version %d on the nodes. It may contain uncommitted changes instead of committed ones. To use the nodes' map, restore with --node and an older backup or none."
              .formatted(cached));
    }
  }

  private void requireRestorable() {
    if (survey.nodes().isEmpty()) {
      var message = new StringBuilder("No storage node ");
      message.append(
          map.clusterId().isEmpty()
              ? "answers."
              : "of the backup's cluster, " + map.clusterId() + ", answers.");
      survey
          .failures()
          .forEach(
              (address, why) -> message.append("\n  ").append(address).append(' ').append(why));
      throw new RestoreRefusedException(
          message
              + "\nCheck that this is the right backup, start the nodes, or name one with --node.",
          false);
    }
    if (map.clusterId().isEmpty()) {
      throw new RestoreRefusedException(
          "No storage node that answers has a cluster map. Name a backup, or more nodes with --node.",
          false);
    }
    survey.requireNoLeader();
  }

  /** Adds the nodes that registered after the newest map, and reports those that do not answer. */
  private Map<String, NodeRecord> nodes() {
    var nodes = new TreeMap<>(map.nodes());
    survey
        .nodes()
        .forEach((nodeId, answer) -> {
          if (!RemovedNodes.contains(map, nodeId)) {
            nodes.putIfAbsent(nodeId, answer.node());
          }
        });
    for (var node : nodes.values()) {
      if (node.replacedBy() == null && !survey.nodes().containsKey(node.nodeId())) {
        risks.add(
            "Node %s at %s %s. Tables, keys and revocations that only its map has are lost."
                .formatted(
                    node.nodeId(),
                    node.serviceAddress(),
                    survey.failures().getOrDefault(node.serviceAddress(), "does not answer")));
      }
    }
    if (survey.newestCachedVersion() == 0) {
      risks.add(
          "No storage node has a cached map. Tables, identities and encryption keys that were created after the backup are lost. Access keys and permissions that were revoked since are valid again.");
    }
    return nodes;
  }

  /** Returns whether every partition that can elect a leader has one. */
  private boolean checkPartitions(
      Collection<PartitionRecord> partitions, PartitionReconstruction reconstruction) {
    boolean allLed = true;
    for (var partition : partitions) {
      if (partition.active() && !reconstruction.hasLeader(partition)) {
        allLed &= reconstruction.hasConflict(partition);
        risks.add(
            "Partition %d has no leader, so its range and replicas cannot be confirmed."
                .formatted(partition.partitionId()));
      }
      for (String voter : reconstruction.unknownVoters(partition)) {
        risks.add(
            "Partition %d has a replica on node %s, which is in no map and could not rejoin. Name it with --node."
                .formatted(partition.partitionId(), voter));
      }
    }
    return allLed;
  }

  /** The new control plane takes its members from its start-up flags. */
  private ClusterProperties properties(RestorePoint point) {
    var properties =
        map.propertySet()
            .with(ControlPlaneMembers.KEY, null)
            .with(RestorePoint.KEY, point.format());
    if (!EncryptionState.isEnabled(map)) {
      return properties;
    }
    int lastKeyId = Math.addExact(EncryptionState.of(map).lastKeyId(), RestoreCounters.KEY_GAP);
    return properties.with(EncryptionState.LAST_KEY_ID, Integer.toString(lastKeyId));
  }

  private SortedMap<Long, TriggerRecord> triggers() {
    var triggers = new TreeMap<Long, TriggerRecord>();
    for (var trigger : backup.triggers().values()) {
      if (trigger.spec().target() instanceof TriggerTarget.Http(_, var property)
          && !property.isEmpty()
          && !map.properties().containsKey(property)) {
        continue; // Only the removal of a trigger removes its credentials.
      }
      triggers.put(
          trigger.triggerId(),
          new TriggerRecord(
              trigger.triggerId(),
              trigger.spec(),
              trigger.paused(),
              trigger.token() + RestoreCounters.TRIGGER_TOKEN_GAP,
              trigger.router(),
              trigger.begun(),
              trigger.places(),
              trigger.createdMillis()));
      lost.add(
          "Trigger %s of table %s returns to its checkpoint in the backup%s, even if it was removed since. Later records are delivered again."
              .formatted(
                  trigger.name(),
                  trigger.spec().table(),
                  trigger.paused() ? " and is paused" : ""));
    }
    lost.add(
        backup.image().clusterId().isEmpty()
            ? "All triggers are lost."
            : "Triggers that were added after the backup are lost.");
    return triggers;
  }

  /**
   * Keeps the splits and merges that partitions are executing, which would otherwise commit without
   * a map update. The backup's own jobs may have ended long ago, so they are not resumed.
   */
  private SortedMap<Long, JobRecord> jobs(ClusterImage image, long firstJobId) {
    var jobs = new TreeMap<Long, JobRecord>();
    for (var node : survey.nodes().values()) {
      for (var job : node.jobs()) {
        if (isInProgress(job, image)) {
          jobs.put(job.jobId(), JobRecord.of(job.jobId(), job.spec(), "restore", nowMillis));
        }
      }
    }
    long jobId = firstJobId;
    for (var node : new TreeMap<>(image.nodes()).values()) {
      if (node.draining()
          && node.replacedBy() == null
          && image.partitions().values().stream()
              .anyMatch(each -> each.replicas().contains(node.nodeId()))) {
        jobs.put(
            jobId, JobRecord.of(jobId, new JobSpec.Drain(node.nodeId()), "restore", nowMillis));
        jobId++;
      }
    }
    lost.add(
        "The job history and unfinished jobs are lost"
            + (jobs.isEmpty()
                ? "."
                : ", except: "
                    + jobs.values().stream()
                        .map(job -> job.spec().text())
                        .collect(Collectors.joining("; "))
                    + "."));
    return jobs;
  }

  private static boolean isInProgress(NodeSurvey.Job job, ClusterImage image) {
    var partition =
        switch (job.spec()) {
          case JobSpec.Split split -> image.partition(split.partitionId());
          case JobSpec.Merge merge -> image.partition(merge.rightId());
          case JobSpec.Move _, JobSpec.Transfer _, JobSpec.Drain _, JobSpec.Undrain _ -> null;
        };
    return partition != null && partition.rangeEpoch() == job.rangeEpoch();
  }
}
