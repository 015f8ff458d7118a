package dev.stator.router.request.operation.tablebackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.router.request.operation.TestRouter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The attempts of one SDK call create one backup. */
class CreateBackupTest {
  private final TestRouter router = new TestRouter().withMusic();
  private String invocationId = UUID.randomUUID().toString();
  private Runnable beforeNextWrite = () -> {};

  @BeforeEach
  void playControlPlane() {
    router.properties = router.properties.with(ObjectStoreProperty.KEY, ObjectStoreProperty.VALUE);
    router.propertyWriter = (_, changes) -> write(changes);
  }

  /** Applies the changes, and fixes the cut of each new backup at once. */
  private boolean write(List<PropertyChange> changes) {
    var action = beforeNextWrite;
    beforeNextWrite = () -> {};
    action.run();
    var values = router.properties.values();
    if (!changes.stream()
        .allMatch(change -> Objects.equals(change.expected(), values.get(change.key())))) {
      return false;
    }
    changes.forEach(this::apply);
    changeStatus(BackupRecord.Status.REQUESTED, BackupRecord.Status.CREATING);
    return true;
  }

  private void apply(PropertyChange change) {
    router.properties = router.properties.with(change.key(), change.value());
  }

  private void changeStatus(BackupRecord.Status from, BackupRecord.Status to) {
    for (var job : DataJob.all(image())) {
      var backup = BackupRecords.find(image(), job.id());
      if (backup.status() == from) {
        apply(BackupRecords.put(image(), backup.with(to)));
      }
    }
  }

  private ClusterImage image() {
    return router.cluster.image().withProperties(router.properties);
  }

  private int jobs() {
    return DataJob.all(image()).size();
  }

  private String attempt(int number) {
    return router.call(
        "CreateBackup",
        "{'TableName':'Music','BackupName':'nightly'}",
        Map.of(
            "authorization",
            TestRouter.AUTHORIZATION,
            "x-amz-date",
            "20260101T000000Z",
            "amz-sdk-invocation-id",
            invocationId,
            "amz-sdk-request",
            "attempt=" + number + "; max=10"));
  }

  @Test
  void aRetryReturnsTheBackupOfAnEarlierAttempt() {
    String first = attempt(1);
    assertTrue(first.contains("BackupArn"), first);

    assertEquals(first, attempt(2));
    assertEquals(1, jobs());
  }

  @Test
  void concurrentRetriesCreateOneBackup() {
    beforeNextWrite = () -> attempt(3);

    assertTrue(attempt(2).contains("BackupArn"));
    assertEquals(1, jobs());
  }

  @Test
  void aFirstAttemptThatItsRetryOvertookCreatesNoBackup() {
    beforeNextWrite = () -> attempt(2);

    assertTrue(attempt(1).contains("#ValidationException"));
    assertEquals(1, jobs());
  }

  @Test
  void aRetryReplacesABackupThatWasGivenUp() {
    String first = attempt(1);
    changeStatus(BackupRecord.Status.CREATING, BackupRecord.Status.DELETING);

    String second = attempt(2);
    assertTrue(second.contains("BackupArn"), second);
    assertNotEquals(first, second);
  }

  @Test
  void otherCallsAndVeryLateRetriesCreateTheirOwnBackups() {
    attempt(1);
    attempt(1);
    router.nowMillis += 3_600_000;
    attempt(2);
    invocationId = UUID.randomUUID().toString();
    attempt(2);

    assertEquals(4, jobs());
  }

  @Test
  void version4GetsNoNewProperty() {
    router.cluster.clusterVersion(4);

    assertEquals(attempt(1), attempt(2));
    assertNull(image().properties().get("last-backup"));
  }
}
