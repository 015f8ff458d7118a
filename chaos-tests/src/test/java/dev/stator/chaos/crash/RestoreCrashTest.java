package dev.stator.chaos.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.verify.IndexVerdict;
import dev.stator.admin.verify.IndexVerification;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.load.TableLoad;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import dev.stator.testing.cluster.TestClient;
import dev.stator.testing.cluster.TestCluster;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A restore of large items with global indexes survives a split and the deaths of a node and the
 * control plane.
 */
@Timeout(600)
@Soak
@Isolated("its servers must answer clients with short timeouts")
class RestoreCrashTest {
  private static final int ITEMS = 3_000;
  private static final int LARGE_EVERY = 20;
  private static final String TARGET = "{\"TableName\":\"Restored\"}";

  private final TestCluster cluster = new TestCluster(new ClusterSpec(1, 3, 1, null));
  private final TestClient client = cluster.client;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void theTableBecomesActiveWithEveryItemAndIndexRow() throws InterruptedException {
    String backup = backUpSource();
    var restore =
        Thread.ofVirtual()
            .start(() ->
                client.attempt(
                    "RestoreTableFromBackup",
                    "{\"TargetTableName\":\"Restored\",\"BackupArn\":\"" + backup + "\"}"));
    Await.until("rows arrive", this::hasRows);
    var partition = client.partitionOf(middle());
    var leader = Objects.requireNonNull(cluster.processes.leaderOf(partition.partitionId()));
    leader.kill();
    var split = cluster.admin().submit(new JobSpec.Split(partition.partitionId(), middle(), 0));
    assertEquals("ResourceInUseException", client.attempt("DeleteTable", TARGET).errorCode());
    assertEquals("ResourceNotFoundException", client.attempt("Scan", TARGET).errorCode());
    leader.start();
    Await.until(
        "the split is done",
        () -> cluster.admin().job(split.jobId()).state() == JobRecord.State.DONE);
    var controlPlane = Objects.requireNonNull(cluster.processes.controlPlaneLeader());
    controlPlane.kill();
    assertTrue(
        client.call("DescribeTable", TARGET).contains("\"RestoreInProgress\":true"),
        "the faults came too late");
    controlPlane.start();
    restore.join();

    Await.until(
        "the table is active",
        () -> client.call("DescribeTable", TARGET).contains("\"TableStatus\":\"ACTIVE\""));
    assertEquals(sizes("Source"), sizes("Restored"));
    Await.until(
        "the admin client sees the active table",
        () -> client.table("Restored").status() == TableRecord.Status.ACTIVE);
    var verdicts = new IndexVerification(cluster.admin(), Await.TIMEOUT).run();
    assertEquals(4, verdicts.size());
    assertEquals(
        List.of(),
        verdicts.stream().filter(verdict -> !verdict.good()).map(IndexVerdict::line).toList());
  }

  private String backUpSource() {
    client.call(
        "CreateTable",
        """
        {"TableName":"Source","BillingMode":"PAY_PER_REQUEST",
         "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"},{"AttributeName":"g","AttributeType":"N"}],
         "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
         "GlobalSecondaryIndexes":[
          {"IndexName":"all","KeySchema":[{"AttributeName":"g","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"}},
          {"IndexName":"keys","KeySchema":[{"AttributeName":"g","KeyType":"HASH"}],"Projection":{"ProjectionType":"KEYS_ONLY"}}]}
        """);
    Await.until(
        "the source is active",
        () ->
            client
                .call("DescribeTable", "{\"TableName\":\"Source\"}")
                .contains("\"TableStatus\":\"ACTIVE\""));
    var random = new Random(1);
    for (int first = 0; first < ITEMS; first += LARGE_EVERY) {
      var puts = new ArrayList<String>();
      for (int item = first; item < first + LARGE_EVERY; item++) {
        var value = new byte[item == first ? 400_000 : 100];
        random.nextBytes(value);
        puts.add(
            "{\"PutRequest\":{\"Item\":{\"id\":{\"S\":\"i%d\"},\"g\":{\"N\":\"%d\"},\"v\":{\"B\":\"%s\"}}}}"
                .formatted(item, item % 97, Base64.getEncoder().encodeToString(value)));
      }
      Await.until(
          "a batch is written",
          () ->
              client
                  .call("BatchWriteItem", "{\"RequestItems\":{\"Source\":" + puts + "}}")
                  .contains("\"UnprocessedItems\":{}"));
    }
    String arn =
        matches(
                client.call("CreateBackup", "{\"TableName\":\"Source\",\"BackupName\":\"test\"}"),
                "arn:[^\"]*")
            .getFirst();
    Await.until(
        "the backup is available",
        () ->
            client.call("DescribeBackup", "{\"BackupArn\":\"" + arn + "\"}").contains("AVAILABLE"));
    return arn;
  }

  private boolean hasRows() throws InterruptedException {
    var image = cluster.admin().image();
    if (image.tables().values().stream().noneMatch(table -> TableLoad.acceptsRows(image, table))) {
      return false;
    }
    var partition = Objects.requireNonNull(image.partitionOf(middle()));
    var count =
        new StorageCall.Count(
            partition.partitionId(), client.table("Restored").schema().tableId(), middle());
    for (String node : partition.replicas()) {
      if (cluster.admin().items(image.nodes().get(node), Await.TIMEOUT).call(count)
          instanceof StorageReply.Counted counted) {
        return counted.items() > 0;
      }
    }
    return false;
  }

  /** Returns a key a third of the way through the new table, where it has no boundary yet. */
  private Bytes middle() {
    return client.segmentStart("Restored", 1, 3);
  }

  /** Returns the item counts and sizes of a table and its indexes. */
  private List<String> sizes(String table) {
    var sizes =
        matches(
            client.call("DescribeTable", "{\"TableName\":\"" + table + "\"}"),
            "(ItemCount|SizeBytes)\":\\d+");
    assertEquals(3, Collections.frequency(sizes, "ItemCount\":" + ITEMS), sizes.toString());
    return sizes;
  }

  private static List<String> matches(String text, String pattern) {
    return Pattern.compile(pattern).matcher(text).results().map(MatchResult::group).toList();
  }
}
