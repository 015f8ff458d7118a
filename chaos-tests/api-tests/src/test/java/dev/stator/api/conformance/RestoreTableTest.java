package dev.stator.api.conformance;

import static dev.stator.api.harness.Refusals.invalid;
import static dev.stator.api.harness.Refusals.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import dev.stator.api.harness.Conformance;
import dev.stator.api.harness.StoreDirectory;
import dev.stator.api.harness.Tables;
import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndexUpdate;
import software.amazon.awssdk.services.dynamodb.model.LocalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.ProjectionType;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.RestoreTableFromBackupRequest;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.dynamodb.model.Tag;

/**
 * RestoreTableFromBackup and RestoreTableToPointInTime: what a new table has, and why a restore
 * fails.
 */
@Conformance
class RestoreTableTest {
  private static final String INVALID = "One or more parameter values were invalid: ";
  private static final int ITEMS = 25;

  private final DynamoDbClient dynamo;
  private final Tables tables;
  private final String source;
  private final String backup;

  RestoreTableTest(DynamoDbClient dynamo, Tables tables) {
    this.dynamo = dynamo;
    this.tables = tables;
    source =
        tables.create(table ->
            table
                .attributeDefinitions(
                    Tables.attribute("p:S"),
                    Tables.attribute("s:N"),
                    Tables.attribute("l:S"),
                    Tables.attribute("g:S"))
                .keySchema(Tables.keySchema("p", "s"))
                .localSecondaryIndexes(
                    LocalSecondaryIndex.builder()
                        .indexName("local")
                        .keySchema(Tables.keySchema("p", "l"))
                        .projection(p -> p.projectionType(ProjectionType.KEYS_ONLY))
                        .build())
                .globalSecondaryIndexes(global("g").build())
                .onDemandThroughput(limit -> limit.maxReadRequestUnits(500L))
                .streamSpecification(
                    stream -> stream.streamEnabled(true).streamViewType("KEYS_ONLY"))
                .tags(Tag.builder().key("team").value("music").build()));
    dynamo.updateTimeToLive(r ->
        r.tableName(source).timeToLiveSpecification(ttl -> ttl.enabled(true).attributeName("t")));
    tables.awaitActive(source);
    for (int i = 0; i < ITEMS; i++) {
      var item =
          Map.of(
              "p",
              fromS("p" + i % 7),
              "s",
              fromN("" + i),
              "l",
              fromS("l" + i),
              "g",
              fromS("g" + i % 3),
              "text",
              fromS("x".repeat(i == 0 ? 400_000 : i)));
      dynamo.putItem(r -> r.tableName(source).item(item));
    }
    backup = tables.backUp(source);
  }

  private static GlobalSecondaryIndex.Builder global(String key) {
    return GlobalSecondaryIndex.builder()
        .indexName("global")
        .keySchema(Tables.keySchema(key))
        .projection(p -> p.projectionType(ProjectionType.ALL));
  }

  private TableDescription start(Consumer<RestoreTableFromBackupRequest.Builder> how) {
    return dynamo
        .restoreTableFromBackup(
            r -> how.accept(r.backupArn(backup).targetTableName(tables.newName())))
        .tableDescription();
  }

  private TableDescription whenActive(TableDescription started) {
    tables.awaitActive(started.tableName());
    return describe(started.tableName());
  }

  private TableDescription describe(String table) {
    return dynamo.describeTable(r -> r.tableName(table)).table();
  }

  private Set<Map<String, AttributeValue>> items(String table, @Nullable String index) {
    return dynamo.scanPaginator(r -> r.tableName(table).indexName(index)).items().stream()
        .collect(Collectors.toSet());
  }

  @Test
  void aRestoreHasTheItemsAndIndexesButNotTheStreamTtlOrTags() {
    var started = start(_ -> {});
    assertEquals(TableStatus.CREATING, started.tableStatus());
    assertTrue(started.restoreSummary().restoreInProgress());

    var table = whenActive(started);
    String name = table.tableName();
    assertEquals(ITEMS, table.itemCount());
    assertEquals(ITEMS, table.globalSecondaryIndexes().getFirst().itemCount());
    assertEquals(items(source, null), items(name, null));
    assertEquals(items(source, "local"), items(name, "local"));
    assertEquals(items(source, null), items(name, "global"));
    assertEquals(
        started.restoreSummary().toBuilder().restoreInProgress(false).build(),
        table.restoreSummary());
    assertEquals(backup, table.restoreSummary().sourceBackupArn());
    assertEquals(describe(source).tableArn(), table.restoreSummary().sourceTableArn());
    assertEquals(500, table.onDemandThroughput().maxReadRequestUnits());
    assertNull(table.latestStreamArn());
    assertEquals(
        "DISABLED",
        dynamo
            .describeTimeToLive(r -> r.tableName(name))
            .timeToLiveDescription()
            .timeToLiveStatusAsString());
    assertEquals(List.of(), dynamo.listTagsOfResource(r -> r.resourceArn(table.tableArn())).tags());

    dynamo.deleteItem(r -> r.tableName(name).key(Map.of("p", fromS("p1"), "s", fromN("1"))));
    assertEquals(ITEMS - 1, describe(name).itemCount());
  }

  @Test
  void overridesSetTheCapacityAndEncryption() {
    var table =
        whenActive(
            start(r ->
                r.billingModeOverride(BillingMode.PROVISIONED)
                    .provisionedThroughputOverride(
                        t -> t.readCapacityUnits(7L).writeCapacityUnits(8L))
                    .globalSecondaryIndexOverride(
                        global("g")
                            .provisionedThroughput(
                                t -> t.readCapacityUnits(3L).writeCapacityUnits(4L))
                            .build())
                    .sseSpecificationOverride(sse -> sse.enabled(true))));

    assertEquals(8, table.provisionedThroughput().writeCapacityUnits());
    assertEquals(
        3, table.globalSecondaryIndexes().getFirst().provisionedThroughput().readCapacityUnits());
    assertNull(table.onDemandThroughput());
    assertEquals("KMS", table.sseDescription().sseTypeAsString());
  }

  @Test
  void anOverrideCanRenameAnIndexButNotCopyIt() {
    var renamed = global("g").indexName("renamed").build();

    var table = whenActive(start(r -> r.globalSecondaryIndexOverride(renamed)));

    assertEquals(1, table.globalSecondaryIndexes().size());
    assertEquals(items(source, "global"), items(table.tableName(), "renamed"));
    invalid(
        INVALID
            + "Index renamed does not match a secondary index that existed in the source table and cannot be created during the restore operation",
        () -> start(r -> r.globalSecondaryIndexOverride(global("g").build(), renamed)));
  }

  @Test
  void emptyOverridesLeaveTheIndexesOut() {
    var table =
        whenActive(
            start(r ->
                r.globalSecondaryIndexOverride(List.of())
                    .localSecondaryIndexOverride(List.of())
                    .onDemandThroughputOverride(
                        limit -> limit.maxReadRequestUnits(-1L).maxWriteRequestUnits(9L))));

    assertFalse(table.hasGlobalSecondaryIndexes() || table.hasLocalSecondaryIndexes());
    assertEquals(
        List.of(Tables.attribute("p:S"), Tables.attribute("s:N")), table.attributeDefinitions());
    assertNull(table.onDemandThroughput().maxReadRequestUnits());
    assertEquals(9, table.onDemandThroughput().maxWriteRequestUnits());
    assertEquals(ITEMS, table.itemCount());
  }

  @Test
  void invalidRequestsAreRejected() {
    refused(
        "TableAlreadyExistsException",
        "Table already exists: " + source,
        () -> start(r -> r.targetTableName(source)));
    invalid(
        INVALID
            + "Index global does not match a secondary index that existed in the source table and cannot be created during the restore operation",
        () -> start(r -> r.globalSecondaryIndexOverride(global("l").build())));
    invalid(
        INVALID
            + "ProvisionedThroughputOverride must be specified when BillingModeOverride is PROVISIONED",
        () -> start(r -> r.billingModeOverride(BillingMode.PROVISIONED)));
    invalid(
        INVALID
            + "Must specify provisioned throughput for index global in GlobalSecondaryIndexOverride",
        () ->
            start(r ->
                r.billingModeOverride(BillingMode.PROVISIONED)
                    .provisionedThroughputOverride(
                        t -> t.readCapacityUnits(1L).writeCapacityUnits(1L))));
    invalid(
        INVALID + "Exactly one of SourceTableArn and SourceTableName must be specified",
        () ->
            dynamo.restoreTableToPointInTime(
                r -> r.targetTableName("target").useLatestRestorableTime(true)));
    invalid(
        INVALID
            + "Either RestoreDateTime must be specified or UseLatestRestorableTime must be true, but not both",
        () ->
            dynamo.restoreTableToPointInTime(
                r -> r.targetTableName("target").sourceTableName(source)));
  }

  @Test
  void anItemThatDoesNotFitAnIndexIsRestoredWithoutAnIndexRow() {
    String table = tables.create("p:S");
    dynamo.putItem(r -> r.tableName(table).item(Map.of("p", fromS("fits"), "g", fromS("a"))));
    dynamo.putItem(r -> r.tableName(table).item(Map.of("p", fromS("number"), "g", fromN("1"))));
    var index = global("g").build();
    dynamo.updateTable(r ->
        r.tableName(table)
            .attributeDefinitions(Tables.attribute("g:S"))
            .globalSecondaryIndexUpdates(
                GlobalSecondaryIndexUpdate.builder()
                    .create(c ->
                        c.indexName(index.indexName())
                            .keySchema(index.keySchema())
                            .projection(index.projection()))
                    .build()));
    Await.until(
        "the index is active",
        () ->
            describe(table)
                .globalSecondaryIndexes()
                .getFirst()
                .indexStatusAsString()
                .equals("ACTIVE"));
    String arn = tables.backUp(table);

    var restored = whenActive(start(r -> r.backupArn(arn)));

    assertEquals(2, restored.itemCount());
    assertEquals(1, restored.globalSecondaryIndexes().getFirst().itemCount());
  }

  @Test
  void aPointInTimeIsRestoredByArn() {
    dynamo.updateContinuousBackups(r ->
        r.tableName(source)
            .pointInTimeRecoverySpecification(p -> p.pointInTimeRecoveryEnabled(true)));
    Await.until(
        "a time is restorable",
        () ->
            dynamo
                    .describeContinuousBackups(r -> r.tableName(source))
                    .continuousBackupsDescription()
                    .pointInTimeRecoveryDescription()
                    .latestRestorableDateTime()
                != null);
    String arn = describe(source).tableArn();

    var table =
        whenActive(
            dynamo
                .restoreTableToPointInTime(r ->
                    r.sourceTableArn(arn)
                        .targetTableName(tables.newName())
                        .useLatestRestorableTime(true)
                        .localSecondaryIndexOverride(List.of()))
                .tableDescription());

    assertEquals(items(source, null), items(table.tableName(), "global"));
    assertFalse(table.hasLocalSecondaryIndexes());
    assertEquals(arn, table.restoreSummary().sourceTableArn());
    assertNull(table.restoreSummary().sourceBackupArn());
    assertEquals(
        "DISABLED",
        dynamo
            .describeContinuousBackups(r -> r.tableName(table.tableName()))
            .continuousBackupsDescription()
            .pointInTimeRecoveryDescription()
            .pointInTimeRecoveryStatusAsString());
  }

  @Test
  void aCorruptObjectFailsTheRestoreByNameAndMarksTheBackup(StoreDirectory store)
      throws IOException {
    String arn = tables.backUp(source);
    String id = arn.substring(arn.lastIndexOf('/') + 1);
    Path object;
    try (var paths = Files.walk(store.archive().resolve("backups"))) {
      object =
          paths
              .filter(path -> path.toString().contains(id) && path.toString().endsWith(".rows"))
              .max(Comparator.comparingLong(path -> path.toFile().length()))
              .orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(object);
    bytes[bytes.length / 2] ^= 1;
    Files.write(object, bytes);
    assertFailsNaming(object, arn);

    // The table can be gone before the job has checked the backup and ended.
    Await.until(
        "the backup is marked",
        () ->
            dynamo
                .describeBackup(r -> r.backupArn(arn))
                .backupDescription()
                .backupDetails()
                .backupStatusAsString()
                .equals("DAMAGED"));
    var refused = assertThrows(DynamoDbException.class, () -> start(r -> r.backupArn(arn)));
    assertTrue(refused.getMessage().contains(object.getFileName().toString()), refused::getMessage);
    dynamo.deleteBackup(r -> r.backupArn(arn));
  }

  private void assertFailsNaming(Path object, String arn) {
    String name = start(r -> r.backupArn(arn)).tableName();
    var error = new AtomicReference<String>();
    Await.until(
        "the table is deleted",
        () -> {
          try {
            assertNotEquals(TableStatus.ACTIVE, describe(name).tableStatus());
            return false;
          } catch (ResourceNotFoundException e) {
            error.set(e.getMessage());
            return true;
          }
        });
    assertTrue(error.get().contains(object.getFileName().toString()), error.get());
  }
}
