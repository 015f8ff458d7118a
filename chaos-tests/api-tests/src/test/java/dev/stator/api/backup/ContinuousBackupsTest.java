package dev.stator.api.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.Tables;
import dev.stator.testing.Await;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BackupTypeFilter;
import software.amazon.awssdk.services.dynamodb.model.InvalidRestoreTimeException;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoveryDescription;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoveryUnavailableException;
import software.amazon.awssdk.services.dynamodb.model.SourceTableDetails;
import software.amazon.awssdk.services.dynamodb.model.TableNotFoundException;

/** UpdateContinuousBackups, DescribeContinuousBackups, and the times that a restore accepts. */
@Conformance
class ContinuousBackupsTest {
  private final DynamoDbClient dynamo;
  private final PitrClient pitr;
  private final RawClient raw;
  private final Tables tables;

  ContinuousBackupsTest(DynamoDbClient dynamo, RawClient raw, Tables tables) {
    this.dynamo = dynamo;
    this.pitr = new PitrClient(dynamo);
    this.raw = raw;
    this.tables = tables;
  }

  @Test
  void theSettingCanBeEnabledChangedAndDisabled() {
    String table = tables.create("id:S");
    assertEquals(35, pitr.update(table, true, null).recoveryPeriodInDays());
    var window = pitr.awaitLatest(table, Instant.EPOCH);
    assertFalse(window.earliestRestorableDateTime().isAfter(window.latestRestorableDateTime()));

    var changed = pitr.update(table, true, 7);
    assertEquals(7, changed.recoveryPeriodInDays());
    assertEquals(window.earliestRestorableDateTime(), changed.earliestRestorableDateTime());
    for (var time :
        List.of(
            window.earliestRestorableDateTime().minusSeconds(2),
            Instant.now().plusSeconds(3_600))) {
      assertThrows(
          InvalidRestoreTimeException.class,
          () ->
              pitr.restore(tables.newName(), r -> r.sourceTableName(table).restoreDateTime(time)));
    }

    var disabled =
        PointInTimeRecoveryDescription.builder().pointInTimeRecoveryStatus("DISABLED").build();
    assertEquals(disabled, pitr.update(table, false, null));
    assertEquals(disabled, pitr.describe(table));
    assertThrows(
        PointInTimeRecoveryUnavailableException.class,
        () ->
            pitr.restore(
                tables.newName(), r -> r.sourceTableName(table).useLatestRestorableTime(true)));
  }

  @Test
  void badRequestsAreRefused() {
    assertThrows(TableNotFoundException.class, () -> pitr.update(tables.newName(), true, null));
    for (int days : List.of(0, 36)) {
      var answer =
          raw.call(
              "UpdateContinuousBackups",
              """
              {"TableName":"any","PointInTimeRecoverySpecification":{"PointInTimeRecoveryEnabled":true,"RecoveryPeriodInDays":%d}}\
              """
                  .formatted(days));
      assertEquals("ValidationException", answer.errorType());
    }
    String absent =
        dynamo.describeTable(r -> r.tableName(tables.create("id:S"))).table().tableArn()
            + "-absent";
    assertThrows(
        TableNotFoundException.class,
        () ->
            pitr.restore(
                tables.newName(), r -> r.sourceTableArn(absent).useLatestRestorableTime(true)));
  }

  @Test
  void aDeletedTableIsRestoredAlthoughItsNameIsTaken() {
    String table = tables.create("id:S");
    pitr.put(table, "in the base", "");
    pitr.update(table, true, 1);
    pitr.awaitLatest(table, Instant.EPOCH);
    var between = pitr.put(table, "first", "");
    pitr.put(table, "last", "");
    dynamo.deleteTable(r -> r.tableName(table));
    tables.awaitGone(table);
    String arn = pitr.create(table);

    var backup =
        dynamo
            .listBackups(r -> r.tableName(table).backupType(BackupTypeFilter.SYSTEM))
            .backupSummaries()
            .getFirst();
    assertEquals(table + "$DeletedTableBackup", backup.backupName());
    Supplier<SourceTableDetails> details =
        () ->
            dynamo
                .describeBackup(r -> r.backupArn(backup.backupArn()))
                .backupDescription()
                .sourceTableDetails();
    Await.until("the items are counted", () -> details.get().itemCount() != null);
    assertEquals(3, details.get().itemCount());
    assertEquals(
        Set.of("in the base", "first"),
        pitr.restore(tables.newName(), r -> r.sourceTableName(table).restoreDateTime(between)));
    assertEquals(
        Set.of("in the base", "first", "last"),
        pitr.restore(
            tables.newName(),
            r -> r.sourceTableArn(arn).restoreDateTime(backup.backupCreationDateTime())));
  }
}
