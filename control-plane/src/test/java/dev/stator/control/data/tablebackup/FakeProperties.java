package dev.stator.control.data.tablebackup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.tablebackup.BackupRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A cluster map whose properties change by compare-and-set, as in the control plane. */
final class FakeProperties implements PropertyWriter {
  private ClusterImage image;

  FakeProperties(String clusterId, String... tableNames) {
    var tables = new HashMap<String, TableRecord>();
    for (String name : tableNames) {
      var schema =
          new TableSchema(
              Keyspace.TABLE_ID_MIN + tables.size(),
              1,
              name,
              new KeyAttribute("k", KeyType.S),
              null);
      tables.put(
          tableKey(name),
          new TableRecord(
              "000000000000",
              "us-east-1",
              schema,
              TableRecord.Status.ACTIVE,
              0,
              "uuid-" + name,
              ""));
    }
    image =
        new ClusterImage(clusterId, 1, Map.of(), new TreeMap<>(), tables)
            .withClusterVersion(ClusterVersion.LATEST);
  }

  static String tableKey(String name) {
    return ClusterImage.tableKey("000000000000", "us-east-1", name);
  }

  ClusterImage image() {
    return image;
  }

  @Override
  public boolean change(List<PropertyChange> changes) {
    var properties = image.propertySet();
    for (var change : changes) {
      if (change.conditional()
          && !Objects.equals(change.expected(), properties.values().get(change.key()))) {
        return false;
      }
      properties = properties.with(change.key(), change.value());
    }
    image = image.withProperties(properties);
    return true;
  }

  /** Replaces the tables by those of another map. */
  void setTables(FakeProperties other) {
    image =
        other.image.withClusterVersion(image.clusterVersion()).withProperties(image.propertySet());
  }

  void setClusterVersion(int version) {
    image = image.withClusterVersion(version);
  }

  /** Submits a backup as CreateBackup does. */
  BackupRecord request(String table, String schedule, long nowMillis) {
    var submission =
        BackupRequests.create(
            image, image.tables().get(tableKey(table)), "name", schedule, nowMillis);
    assertTrue(change(submission.changes()));
    return BackupRecords.find(image, submission.job().id());
  }

  /** Ends all running jobs as their handler would. */
  void endJobs(DataJob.@Nullable Failure failure) {
    for (var job : DataJob.active(image)) {
      var changes = new ArrayList<>(List.of(job.end(failure, 0).replacing(image)));
      var backup = BackupRecords.find(image, job.id());
      if (backup != null) {
        changes.add(
            failure == null
                ? BackupRecords.put(image, backup.with(BackupRecord.Status.AVAILABLE))
                : BackupRecords.remove(image, backup));
      }
      assertTrue(change(changes));
    }
  }

  List<BackupRecord> available() {
    return BackupRecords.withStatus(image, BackupRecord.Status.AVAILABLE);
  }
}
