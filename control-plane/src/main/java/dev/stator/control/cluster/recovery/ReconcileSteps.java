package dev.stator.control.cluster.recovery;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.ServingLeader;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyAccess;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.load.TableLoad;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.proto.recovery.UsedVersions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Repeats what the cluster map records as done, but a survivor may have missed: the end of a merge,
 * splits, table definitions and key revocations.
 */
final class ReconcileSteps {
  private ReconcileSteps() {}

  /** Returns Done when the partition agrees with the map. */
  static OrderResult run(
      ReconcileContext context,
      Metadata metadata,
      PartitionRecord partition,
      PartitionRecovery recovery) {
    var image = metadata.image();
    for (var job : metadata.runningJobs()) {
      // The survivor may have missed the freeze. Its writes would be lost if the merge has
      // committed.
      if (job.spec() instanceof JobSpec.Merge merge && merge.rightId() == partition.partitionId()) {
        return new OrderResult.Working(
            "Its merge into partition " + merge.leftId() + " must end first.");
      }
    }
    var leader = ServingLeader.of(context, image, partition);
    if (leader == null) {
      return withoutLeader(context, image, partition);
    }
    if (leader.replica().rangeEpoch() > partition.rangeEpoch()) {
      return new OrderResult.Working("A split or merge is being completed.");
    }
    if (!recovery.refilling()) {
      var resumed =
          context
              .orders()
              .resumeSurvivor(leader.node(), resumeOrder(context, metadata, partition, recovery));
      if (!(resumed instanceof OrderResult.Done)) {
        return resumed;
      }
    }
    if (leader.replica().rangeEpoch() < partition.rangeEpoch()) {
      return repeatSplit(context, image, partition, leader);
    }
    var commands = new ArrayList<>(tableCommands(image, partition, recovery.refilling()));
    // The promotion raised the clock too, but a survivor that was frozen at version 2 rejected
    // that.
    long used = UsedVersions.max(image, servedRange(metadata, partition));
    if (used > 0) {
      commands.addFirst(FeedCommand.CloseTime.raisingClockTo(used + 1));
    }
    for (var body : commands) {
      var command =
          CommandCodec.encode(new LogCommand(Bytes.EMPTY, 0, partition.rangeEpoch(), body));
      var result = context.orders().propose(leader.node(), partition.partitionId(), command);
      if (!(result instanceof OrderResult.Done)) {
        return result;
      }
    }
    return new OrderResult.Done();
  }

  /** Returns the records that must be stored before the partition accepts writes. */
  static List<PropertyChange> writeHolds(
      Metadata metadata, PartitionRecord partition, PartitionRecovery recovery) {
    if (metadata.image().clusterVersion() < CopyBack.FLOORS_ONLY_SINCE_VERSION) {
      return List.of();
    }
    var range = servedRange(metadata, partition);
    return UsedVersions.unconfirmedTables(metadata.image(), range).stream()
        .map(table -> CopyBack.ofFloors(table, recovery, range).put())
        .toList();
  }

  /** The lost replicas may have committed a merge, and then served the right partition's keys. */
  private static KeyRange servedRange(Metadata metadata, PartitionRecord partition) {
    var end = partition.end();
    var right =
        end == null || mergeInto(metadata, partition) == null
            ? null
            : metadata.image().partitionOf(end);
    return right == null ? partition.range() : new KeyRange(partition.start(), right.end());
  }

  private static @Nullable JobRecord mergeInto(Metadata metadata, PartitionRecord left) {
    for (var job : metadata.runningJobs()) {
      if (job.spec() instanceof JobSpec.Merge merge
          && merge.leftId() == left.partitionId()
          && metadata.image().partition(merge.rightId()) != null) {
        return job;
      }
    }
    return null;
  }

  private static ResumeOrder resumeOrder(
      ReconcileContext context,
      Metadata metadata,
      PartitionRecord partition,
      PartitionRecovery recovery) {
    var merge = mergeInto(metadata, partition);
    var left =
        partition.start().isEmpty() ? null : metadata.image().partitionBelow(partition.start());
    return new ResumeOrder(
        partition.partitionId(),
        recovery.term(),
        merge == null ? metadata.nextJob() : merge.jobId(),
        left != null && agreesWithMap(context, metadata.image(), left));
  }

  /** Whether a partition has its range in the map, and no open merge of a job that has ended. */
  private static boolean agreesWithMap(
      ReconcileContext context, ClusterImage image, PartitionRecord partition) {
    var recovery = PartitionRecovery.of(image.propertySet(), partition.partitionId());
    if (recovery != null && !recovery.restored()) {
      return recovery.refilling(); // Its index repair may be waiting for the neighbour.
    }
    var leader = ServingLeader.of(context, image, partition);
    return leader != null && leader.replica().rangeEpoch() == partition.rangeEpoch();
  }

  private static OrderResult withoutLeader(
      ReconcileContext context, ClusterImage image, PartitionRecord partition) {
    var node = image.nodes().get(partition.replicas().getFirst());
    var replica =
        node == null ? null : ServingLeader.report(context, node, partition.partitionId());
    return replica == null || replica.alive()
        ? new OrderResult.NotLeader(null)
        : new OrderResult.Refused("The survivor has stopped: " + replica.fault());
  }

  /** Partition IDs increase, so splitting off the lowest one first reproduces the map's epochs. */
  private static OrderResult repeatSplit(
      ReconcileContext context,
      ClusterImage image,
      PartitionRecord partition,
      ServingLeader leader) {
    var replica = leader.replica();
    var child =
        image.partitions().tailMap(partition.start(), false).values().stream()
            .takeWhile(next -> RecoveryPlanner.endsBefore(next.start(), replica.end()))
            .min(Comparator.comparingLong(PartitionRecord::partitionId))
            .orElse(null);
    var childRecovery =
        child == null ? null : PartitionRecovery.of(image.propertySet(), child.partitionId());
    if (child == null
        || childRecovery == null
        || childRecovery.restored()
        || !childRecovery.survivor().equals(leader.node().nodeId())) {
      return new OrderResult.Impossible(
          "The survivor predates a merge or split. Repeat the command with --all. If that does not help, restart another replica and pass it as --from, or pass --refill.");
    }
    var before =
        new PartitionRecord(
            partition.partitionId(),
            replica.start(),
            replica.end(),
            replica.rangeEpoch(),
            partition.replicas(),
            partition.firstLeader(),
            true);
    long childId = child.partitionId();
    var result =
        context
            .orders()
            .splitPartition(leader.node(), /* jobId= */ childId, before, child.start(), childId)
            .order();
    return result instanceof OrderResult.Done || result instanceof OrderResult.Working
        ? new OrderResult.Working("The split of partition " + childId + " is being repeated.")
        : result;
  }

  /**
   * Tables and keys that are changing are left to their own reconcilers. An empty partition also
   * needs the definitions that its rows depend on, and those that are not distributed again.
   */
  private static List<LogCommand.Body> tableCommands(
      ClusterImage image, PartitionRecord partition, boolean empty) {
    var keys = EncryptionState.of(image);
    var commands = new ArrayList<LogCommand.Body>();
    for (var table : image.tables().values()) {
      boolean defined =
          table.status() == TableRecord.Status.ACTIVE
              || (empty
                  && (table.status() == TableRecord.Status.UPDATING
                      || TableLoad.acceptsRows(image, table)));
      if (!defined
          || Keyspace.allRanges(table.schema()).stream().noneMatch(partition.range()::overlaps)) {
        continue;
      }
      commands.add(LogCommand.SetTable.of(table.schema(), image));
      var tableKeys = keys.tables().get(table.tableUuid());
      var wrapper = tableKeys == null ? null : keys.wrapperOf(tableKeys);
      if (wrapper != null
          && (wrapper.access() == KeyAccess.ACCESSIBLE || wrapper.access() == KeyAccess.REVOKED)) {
        commands.add(
            new LogCommand.SetTableAccess(
                table.schema().tableId(),
                wrapper.access() == KeyAccess.ACCESSIBLE,
                image.version()));
      }
    }
    return commands;
  }
}
