package dev.stator.control.placement.events;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.history.ClusterEvent;
import dev.stator.model.history.ClusterEvent.Category;
import dev.stator.model.history.ClusterEvent.Level;
import dev.stator.model.membership.ControlPlaneMember;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.settings.ClusterSettings;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** Describes the changes of cluster properties: settings, members, data jobs and recoveries. */
final class PropertyEvents {
  private PropertyEvents() {}

  static List<ClusterEvent> of(
      ClusterImage before, ClusterImage after, List<PropertyChange> changes) {
    var events = new ArrayList<ClusterEvent>();
    var families = new HashSet<PropertyFamily>();
    for (var change : changes) {
      String key = change.key();
      var family = PropertyFamily.of(key);
      if (family != null) {
        families.add(family);
      }
      if (key.startsWith(DataJob.PREFIX)) {
        addDataJob(before, after, key.substring(DataJob.PREFIX.length()), events);
      } else if (family == PropertyFamily.PITR) {
        addPitr(before, after, key, events);
      }
    }
    if (families.contains(PropertyFamily.SETTINGS)) {
      addSettings(before, after, events);
    }
    if (families.contains(PropertyFamily.MEMBERSHIP)) {
      addMembers(ControlPlaneMembers.of(before), ControlPlaneMembers.of(after), events);
    }
    if (families.contains(PropertyFamily.RECOVERY)) {
      addRecoveries(before.propertySet(), after.propertySet(), events);
    }
    return events;
  }

  private static void addSettings(
      ClusterImage before, ClusterImage after, List<ClusterEvent> events) {
    for (var setting : ClusterSettings.ALL) {
      String from = setting.text(before);
      String to = setting.text(after);
      if (!from.equals(to)) {
        events.add(
            ClusterEvent.info(
                Category.SETTINGS,
                "Changed the setting %s from %s to %s.".formatted(setting.name(), from, to)));
      }
    }
  }

  /** The first change also records the founding members, who are not new. */
  private static void addMembers(
      ControlPlaneMembers before, ControlPlaneMembers after, List<ClusterEvent> events) {
    for (var member : after.all()) {
      var earlier = before.find(member.id());
      boolean founding = !before.recorded() && member.state() == ControlPlaneMember.State.VOTER;
      if (!founding && (earlier == null || earlier.state() != member.state())) {
        String change =
            switch (member.state()) {
              case JOINING -> "is joining";
              case VOTER -> "has joined";
              case LEAVING -> "is leaving";
              case REMOVED -> "has left";
            };
        events.add(
            ClusterEvent.info(
                Category.CONTROL_PLANE,
                "Member %s %s the control plane.".formatted(member.id(), change)));
      }
    }
  }

  private static void addRecoveries(
      ClusterProperties before, ClusterProperties after, List<ClusterEvent> events) {
    for (var recovery : PartitionRecovery.all(after)) {
      long id = recovery.partitionId();
      var earlier = PartitionRecovery.of(before, id);
      boolean wasRecovering = earlier != null && !earlier.restored();
      if (wasRecovering == recovery.restored()) {
        var event =
            wasRecovering
                ? ClusterEvent.info(Category.PARTITIONS, "Recovered partition " + id + ".")
                : ClusterEvent.of(
                    Category.PARTITIONS,
                    Level.WARNING,
                    "Started to recover partition %d on node %s."
                        .formatted(id, recovery.survivor()));
        events.add(event.withPartition(id).withNodes(List.of(recovery.survivor())));
      }
    }
  }

  private static void addPitr(
      ClusterImage before, ClusterImage after, String key, List<ClusterEvent> events) {
    var table = ClusterProperties.tableOf(after, key);
    boolean enabled = after.properties().containsKey(key);
    if (table != null
        && key.equals(PitrSettings.key(table))
        && enabled != before.properties().containsKey(key)) {
      String text =
          "Turned point-in-time recovery %s for table %s."
              .formatted(enabled ? "on" : "off", table.name());
      events.add(ClusterEvent.info(Category.BACKUPS, text).withTable(ClusterEvent.Table.of(table)));
    }
  }

  private static void addDataJob(
      ClusterImage before, ClusterImage after, String id, List<ClusterEvent> events) {
    var job = DataJob.find(after, id);
    if (job == null || !job.ended()) {
      return;
    }
    var earlier = DataJob.find(before, id);
    if (earlier != null && earlier.ended()) {
      return;
    }
    var event = ended(job);
    if (!job.tableName().isEmpty()) {
      var table = before.table(job.account(), job.region(), job.tableName());
      int tableId = table == null ? 0 : table.schema().tableId();
      event =
          event.withTable(
              new ClusterEvent.Table(tableId, job.account(), job.region(), job.tableName()));
    }
    events.add(event);
  }

  /** A failure's message can quote an item, so the event has only its code. */
  private static ClusterEvent ended(DataJob job) {
    String subject = subject(job) + " (job " + job.id() + ")";
    var failure = job.failure();
    if (failure == null) {
      return ClusterEvent.info(Category.BACKUPS, subject + " succeeded.");
    }
    return job.state() == DataJob.State.CANCELLED
        ? ClusterEvent.of(Category.BACKUPS, Level.WARNING, subject + " was cancelled.")
        : ClusterEvent.of(
            Category.BACKUPS, Level.ERROR, subject + " failed with " + failure.code() + ".");
  }

  private static String subject(DataJob job) {
    return switch (job.kind()) {
      case BACKUP -> "The backup of table " + job.tableName();
      case VERIFY -> "The verification of a backup of table " + job.tableName();
      case RESTORE -> "The restore into table " + job.tableName();
      case EXPORT -> "The export of table " + job.tableName();
      case IMPORT -> "The import into table " + job.tableName();
      case BULK_PUT -> "The bulk put into table " + job.tableName();
      case CLUSTER_BACKUP -> "The cluster backup";
      case CLUSTER_VERIFY -> "The verification of a cluster backup";
      case CLUSTER_RESTORE ->
          job.attributes().containsKey(ClusterBackupRecords.BACKUP)
              ? "The restore of tables from a cluster backup"
              : "The restore of the cluster";
      case REFILL -> "The refill of a partition";
      case INDEX_REPAIR -> "The repair of global indexes";
    };
  }
}
