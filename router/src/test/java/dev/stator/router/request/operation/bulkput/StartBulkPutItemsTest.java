package dev.stator.router.request.operation.bulkput;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.RestorePoint;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.datajob.ObjectStoreProperty;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.operation.TestRouter;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests in which states a bulk put starts, and that it never overlaps with a global table. */
class StartBulkPutItemsTest {
  private final TestRouter router = new TestRouter().withMusic();

  @Test
  void itNeedsClusterVersion3() {
    router.cluster.clusterVersion(2);

    assertContains(start(), "ValidationException", "Bulk put needs cluster version 3");
  }

  @Test
  void itIsRefusedWhileAnIndexIsCreated() {
    router.call(
        "UpdateTable",
        """
        {'TableName':'Music','AttributeDefinitions':[{'AttributeName':'g','AttributeType':'S'}],
        'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'by-g','Projection':{'ProjectionType':'ALL'},
        'KeySchema':[{'AttributeName':'g','KeyType':'HASH'}]}}]}
        """);
    router.cluster.backfillIndexes("Music");

    assertContains(start(), "ResourceInUseException", "is creating an index");
  }

  @Test
  void itIsRefusedForAGlobalTableEvenFromAnOlderMap() {
    var job = changesOfStart();
    makeGlobal();
    assertTrue(commit(router.lastPropertyWrite));

    assertContains(start(), "ValidationException", "not supported for global tables");
    assertFalse(commit(job));
  }

  @Test
  void theTableCannotBecomeGlobalUntilTheJobHasEnded() {
    makeGlobal();
    var global = router.lastPropertyWrite;
    assertTrue(commit(changesOfStart()));

    assertFalse(commit(global));
    assertContains(makeGlobal(), "has a bulk operation in progress");

    var image = router.services.properties().image();
    assertTrue(commit(List.of(onlyJob().end(null, 0).replacing(image))));
    makeGlobal();
    assertTrue(commit(router.lastPropertyWrite));
  }

  @Test
  void aSecondJobIsRefusedOnlyIfTheControlPlaneStillHasTheFirst() {
    assertTrue(commit(changesOfStart()));
    assertContains(start(), "ResourceInUseException", "has a bulk operation in progress");

    endTheJobDuringTheNextWrite();

    assertTrue(commit(changesOfStart()));
    assertEquals(2, DataJob.all(router.services.properties().image()).size());
  }

  @Test
  void anOutdatedMapDoesNotKeepTheTableFromBecomingGlobal() {
    assertTrue(commit(changesOfStart()));

    endTheJobDuringTheNextWrite();

    assertContains(makeGlobal(), "being changed by other requests");
    assertTrue(commit(router.lastPropertyWrite));
  }

  /** The job has ended in the control plane, and the router learns it from a conflict. */
  private void endTheJobDuringTheNextWrite() {
    var ended = onlyJob().end(null, 0);
    router.duringPropertyWrite =
        () -> router.properties = router.properties.with(ended.property(), ended.encode());
  }

  @Test
  void aJobHasTheGenerationOfRestoredMetadata() {
    var restored = new RestorePoint(4, 0, 0, 0, 0, 0);
    router.properties = router.properties.with(RestorePoint.KEY, restored.format());

    assertTrue(commit(changesOfStart()));

    assertEquals("4", onlyJob().attribute(BulkPutSpec.GENERATION));
  }

  @Test
  void theDescriptionHasTheDefaultsOfOmittedMembers() {
    assertTrue(commit(changesOfStart()));
    String owner = "\"S3BucketOwner\":\"000000000000\"";

    assertContains(
        onlyJob().attribute(BulkOperations.INPUT), owner, "\"InputCompressionType\":\"NONE\"");
    assertContains(onlyJob().attribute(BulkOperations.OUTPUT), owner);
    assertTrue(BulkPutSpec.of(onlyJob()).source().owner().isEmpty(), "the owner is not checked");
  }

  private String start() {
    router.properties = router.properties.with(ObjectStoreProperty.KEY, ObjectStoreProperty.VALUE);
    return router.call(
        "StartBulkPutItems",
        """
        {'TableName':'Music','InputS3Configuration':{'S3Bucket':'bucket','InputFormat':'ION'},
        'OutputS3Configuration':{'S3Bucket':'bucket','OutputType':['ERROR']}}
        """);
  }

  private List<PropertyChange> changesOfStart() {
    assertContains(start(), "being changed by other requests");
    return router.lastPropertyWrite;
  }

  /** Returns the error. The test router's writes always conflict. */
  private String makeGlobal() {
    var changes = router.services.globalTables().changes();
    return assertThrows(RequestException.class, () -> changes.edit(table(), _ -> {})).getMessage();
  }

  private boolean commit(List<PropertyChange> changes) {
    var before = router.properties.values();
    if (!changes.stream()
        .allMatch(each -> Objects.equals(each.expected(), before.get(each.key())))) {
      return false;
    }
    changes.forEach(each -> router.properties = router.properties.with(each.key(), each.value()));
    return true;
  }

  private TableRecord table() {
    return router.cluster.image().table("000000000000", "us-east-1", "Music");
  }

  private DataJob onlyJob() {
    return DataJob.all(router.services.properties().image()).getFirst();
  }

  private static void assertContains(String response, String... parts) {
    for (String part : parts) {
      assertTrue(response.contains(part), response);
    }
  }
}
