package dev.stator.api.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.harness.BulkPutOutput;
import dev.stator.api.harness.Json;
import dev.stator.api.harness.StoreDirectory;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.model.bulkput.BulkPutCounts;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.datajob.DataJob;
import dev.stator.runtime.pki.SecurityChoice;
import dev.stator.testing.Soak;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/**
 * Bulk puts on a secure cluster whose processes are killed and whose partitions are split and
 * merged.
 */
@Soak
class BulkPutFailuresTest {
  private static final int FILES = 2;
  private static final int ITEMS_PER_FILE = 60_000;
  private static final int ITEMS = FILES * ITEMS_PER_FILE;

  @Test
  void aBulkPutResumesAfterKillsAndSplits() throws IOException {
    var spec =
        new ClusterSpec(3, 3, 1, null).withSplitNewTables(2).withSecurity(SecurityChoice.GENERATED);
    try (var cluster = new TestCluster(spec)) {
      var client = cluster.client;
      var store = new StoreDirectory(cluster.processes.folder().resolve("object-store"));
      writeFiles(store);
      client.call(
          "CreateTable",
          "{`TableName`:`Live`,`BillingMode`:`PAY_PER_REQUEST`,`KeySchema`:[{`AttributeName`:`k`,`KeyType`:`HASH`}],`AttributeDefinitions`:[{`AttributeName`:`k`,`AttributeType`:`S`}]}");
      client.awaitActive("Live");
      var border = client.segmentStart("Live", 1, 8);
      client.split(border);
      String arn = start(client, 4096);
      client.await("the job is writing", () -> counts(client, arn).items() > 0);
      var left = Objects.requireNonNull(client.admin().image().partitionBelow(border));
      client.run(new JobSpec.Merge(left.partitionId(), client.partitionOf(border).partitionId()));

      client.await("most of a file is written", () -> counts(client, arn).items() > ITEMS / 3);
      client.split(client.segmentStart("Live", 1, 4));
      long checkpointed = counts(client, arn).units().getOrDefault(BulkPutCounts.TABLE, 0L);
      var killed =
          List.of(
              Objects.requireNonNull(cluster.processes.controlPlaneLeader()),
              Objects.requireNonNull(
                  cluster.processes.leaderOf(
                      client.partitionOf(client.segmentStart("Live", 1, 4)).partitionId())));
      killed.forEach(ServerProcess::kill);
      client.await("the job continues", () -> counts(client, arn).items() > ITEMS * 2 / 3);
      assertFalse(job(client, arn).ended(), "The job ended before the kills");
      killed.forEach(ServerProcess::start);
      client.split(client.segmentStart("Live", 3, 4));
      client.await("the job has ended", () -> job(client, arn).ended());

      assertEquals(DataJob.State.SUCCEEDED, job(client, arn).state(), job(client, arn)::toString);
      assertEquals(ITEMS + FILES, counts(client, arn).items());
      assertEquals(FILES, counts(client, arn).failed());
      assertEquals(ITEMS, count(client));
      var output = BulkPutOutput.read(store, "bulk", arn);
      assertEquals(
          List.of("0 FULLY_PROCESSED [[0,60000]]", "1 FULLY_PROCESSED [[0,60000]]"),
          output.statuses());
      assertEquals(
          List.of("0#60000", "1#60000"),
          output.errors().stream().map(BulkPutOutput::location).sorted().toList());
      // A record that is applied twice would fail its own condition.
      assertEquals(0, output.conditionFailures().size());
      assertEquals(ITEMS, counts(client, arn).units().get(BulkPutCounts.TABLE));
      assertTrue(checkpointed > 0);
      client.assertReplicasEqual();
      assertTrue(client.command(0, "backup", "jobs").contains("BULK_PUT"));

      String modified = start(client, 1024);
      client.await("the objects are listed", () -> counts(client, modified).items() > 0);
      store.put("bulk", "in/0", "\n".getBytes(UTF_8));
      assertFails(client, modified, "ObjectModifiedInS3DuringImport");

      String deleted = start(client, 1024);
      client.await("the job is writing", () -> counts(client, deleted).items() > 0);
      client.call("DeleteTable", "{`TableName`:`Live`}");
      assertFails(client, deleted, "DynamoDBResourceNotFoundException");
    }
  }

  /** Each file is a group of its own, and ends with an invalid item. The first has conditions. */
  private static void writeFiles(StoreDirectory store) throws IOException {
    for (int file = 0; file < FILES; file++) {
      var lines = new StringBuilder();
      String condition = file == 0 ? ",`ConditionExpression`:`attribute_not_exists(k)`" : "";
      for (int n = 0; n < ITEMS_PER_FILE; n++) {
        lines.append("{`Item`:{`k`:{`S`:`%d-%d`}}%s}\n".formatted(file, n, condition));
      }
      lines.append("{`Item`:{}}\n");
      store.put("bulk", "in/" + file, lines.toString().replace('`', '"').getBytes(UTF_8));
    }
  }

  private static String start(TestClient client, int unitsPerSecond) {
    String reply =
        client.call(
            "StartBulkPutItems",
            """
            {`TableName`:`Live`,`PerformanceTier`:`ACCELERATED`,`MaxWriteRequestUnits`:%d,
            `InputS3Configuration`:{`S3Bucket`:`bulk`,`S3KeyPrefix`:`in/`,`InputFormat`:`DYNAMODB_JSON`},
            `OutputS3Configuration`:{`S3Bucket`:`bulk`,`OutputType`:[`ERROR`,`CONDITION_CHECK_FAILURE`]}}
            """
                .formatted(unitsPerSecond));
    return (String)
        ((Map<?, ?>) ((Map<?, ?>) Json.parse(reply)).get("BulkOperationDescription"))
            .get("BulkOperationArn");
  }

  private static DataJob job(TestClient client, String arn) {
    String id = arn.substring(arn.indexOf('/') + 1);
    var job = new AtomicReference<DataJob>();
    client.await(
        "the job is in the map",
        () -> job.updateAndGet(_ -> DataJob.find(client.admin().image(), id)) != null);
    return job.get();
  }

  private static BulkPutCounts counts(TestClient client, String arn) {
    return BulkPutCounts.of(job(client, arn));
  }

  private static void assertFails(TestClient client, String arn, String code) {
    client.await("the job has ended", () -> job(client, arn).ended());
    assertEquals(code, job(client, arn).failure().code());
  }

  private static long count(TestClient client) {
    long count = 0;
    for (String start = ""; start != null; ) {
      var page =
          (Map<?, ?>)
              Json.parse(
                  client.call(
                      "Scan",
                      "{`TableName`:`Live`,`Select`:`COUNT`,`ConsistentRead`:true" + start + "}"));
      count += ((Number) page.get("Count")).longValue();
      start =
          page.containsKey("LastEvaluatedKey")
              ? ",`ExclusiveStartKey`:" + Json.write(page.get("LastEvaluatedKey"))
              : null;
    }
    return count;
  }
}
