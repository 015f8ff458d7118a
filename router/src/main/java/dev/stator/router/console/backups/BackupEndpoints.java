package dev.stator.router.console.backups;

import dev.stator.admin.tablebackup.BackupAdmin;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.router.console.endpoint.ConsoleAction;
import dev.stator.router.console.endpoint.ConsoleCall;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.console.endpoint.ConsoleServices;
import dev.stator.router.request.json.JsonOutput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The endpoints under {@code backups/}, {@code schedules/} and {@code archives/}. */
public final class BackupEndpoints {
  private final ConsoleServices services;
  private final BackupAdmin admin;
  private final TableLabels labels;

  private record ScheduleList(
      boolean hasObjectStore, boolean clusterReadOnly, List<ScheduleView> schedules) {}

  private record ClusterBackupList(List<ClusterBackupView> backups) {}

  /**
   * @param items by the ID of a table backup; null while it is unknown
   */
  private record ItemCounts(Map<String, @Nullable Long> items) {}

  private BackupEndpoints(ConsoleServices services) {
    this.services = services;
    this.admin = new BackupAdmin(services.admin(), services.operations().clock());
    this.labels = new TableLabels(services.account(), services.region());
  }

  public static List<ConsoleEndpoint> of(ConsoleServices services) {
    var endpoints = new BackupEndpoints(services);
    var manage = ConsoleAction.MANAGE_BACKUP_SCHEDULES;
    return List.of(
        ConsoleEndpoint.read("backups/cluster", _ -> endpoints.clusterBackups()),
        ConsoleEndpoint.readAsUser("backups/counts", endpoints::itemCounts),
        ConsoleEndpoint.read("schedules/list", _ -> endpoints.list()),
        ConsoleEndpoint.read("schedules/runs", endpoints::runs),
        ConsoleEndpoint.read("schedules/preview", endpoints::preview),
        ConsoleEndpoint.change("schedules/add", manage, endpoints::add),
        ConsoleEndpoint.change("schedules/change", manage, endpoints::change),
        ConsoleEndpoint.change("schedules/remove", manage, endpoints::remove),
        ConsoleEndpoint.read("archives/list", new ArchiveList(services)));
  }

  private JsonOutput clusterBackups() {
    var image = services.image();
    var views =
        ClusterBackupRecords.available(image).stream()
            .map(backup -> ClusterBackupView.of(backup, image.clusterId()))
            .toList();
    return ConsoleJson.of(new ClusterBackupList(views));
  }

  /** ListBackups has no item counts. This adds them for the backups that the user may describe. */
  private JsonOutput itemCounts(ConsoleCall call) {
    String table = call.body().optionalText("table");
    var items = new HashMap<String, @Nullable Long>();
    for (var backup : BackupAdmin.list(services.image())) {
      if ((table == null || backup.table().name().equals(table))
          && backup.table().account().equals(call.principal().account())
          && call.allows("dynamodb:DescribeBackup", backup.arn().toString())) {
        items.put(backup.id(), backup.hasSize() ? backup.size().items() : null);
      }
    }
    return ConsoleJson.of(new ItemCounts(items));
  }

  private JsonOutput list() {
    var image = services.image();
    long now = nowMillis();
    var views =
        BackupSchedules.all(image).stream()
            .map(schedule -> ScheduleView.of(image, schedule, labels, now))
            .toList();
    return ConsoleJson.of(
        new ScheduleList(ObjectStoreProperty.isConfigured(image), clusterReadOnly(), views));
  }

  private JsonOutput runs(ConsoleCall call) {
    return ConsoleJson.of(ScheduleRuns.of(services.image(), existing(call), labels, nowMillis()));
  }

  private JsonOutput add(ConsoleCall call) {
    admin.add(read(call, null));
    return ConsoleJson.empty();
  }

  private JsonOutput preview(ConsoleCall call) {
    var before = existing(call);
    requireRevision(call, before);
    var changed = ScheduleInput.read(call.body(), before, services.image(), labels, nowMillis());
    return ConsoleJson.of(ScheduleChangeView.of(admin.preview(before, changed), labels));
  }

  private JsonOutput change(ConsoleCall call) {
    var before = existing(call);
    var changed = read(call, before);
    requireRevision(call, before);
    admin.replace(before, changed, call.body().optionalText("confirmation"));
    return ConsoleJson.empty();
  }

  private static void requireRevision(ConsoleCall call, BackupSchedule schedule) {
    if (!call.body().text("revision").equals(ScheduleView.revision(schedule))) {
      throw ConsoleException.refused(
          "Someone else has changed this schedule. Close the dialog and open it again.");
    }
  }

  private JsonOutput remove(ConsoleCall call) {
    var schedule = existing(call);
    call.audit("schedule", schedule.name());
    requireWritable(schedule);
    admin.removeSchedule(schedule.name());
    return ConsoleJson.empty();
  }

  private BackupSchedule read(ConsoleCall call, @Nullable BackupSchedule before) {
    var schedule = ScheduleInput.read(call.body(), before, services.image(), labels, nowMillis());
    call.audit("schedule", schedule.name());
    call.audit("tables", Integer.toString(schedule.tables().size()));
    call.audit("periodMillis", Long.toString(schedule.periodMillis()));
    call.audit("keepCount", Integer.toString(schedule.keepCount()));
    call.audit("keepMillis", Long.toString(schedule.keepMillis()));
    requireWritable(schedule);
    return schedule;
  }

  /** The control plane refuses a router's certificate for schedules of cluster backups. */
  private boolean clusterReadOnly() {
    return services.security().enabled();
  }

  private void requireWritable(BackupSchedule schedule) {
    if (schedule.cluster() && clusterReadOnly()) {
      throw ConsoleException.refused(
          "A schedule of cluster backups needs an administrator's certificate. Use 'stator backup schedule add NAME --cluster', or the commands 'change' and 'remove'.");
    }
  }

  private BackupSchedule existing(ConsoleCall call) {
    String name = call.body().text("name");
    return BackupSchedules.all(services.image()).stream()
        .filter(schedule -> schedule.name().equals(name))
        .findAny()
        .orElseThrow(() ->
            ConsoleException.notFound("There is no schedule " + name + ". Refresh the list."));
  }

  private long nowMillis() {
    return services.operations().clock().millis();
  }
}
