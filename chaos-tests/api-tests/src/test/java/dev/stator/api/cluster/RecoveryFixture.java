package dev.stator.api.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.recovery.RecoveryAdmin;
import dev.stator.admin.recovery.RecoveryReport;
import dev.stator.admin.verify.IndexVerification;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.RecoveryOptions;
import dev.stator.model.recovery.RecoveryPlan;
import dev.stator.runtime.file.DurableFile;
import dev.stator.testing.Await;
import dev.stator.testing.cluster.TestCluster;
import dev.stator.testing.cluster.Timeouts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import software.amazon.awssdk.protocols.jsoncore.JsonNode;

/** A cluster of processes, with the tables and steps that the recovery tests need. */
final class RecoveryFixture extends TestCluster {
  RecoveryFixture(ClusterSpec spec) {
    super(ThrowawayCluster.start(spec), Timeouts.DEFAULT.withCall(Duration.ofSeconds(30)));
  }

  /** Waits until the control plane has noticed the loss, and the partition can be recovered. */
  void awaitRecoverable(String from) {
    Await.until(
        "the partitions can be recovered",
        () -> {
          var reports = new RecoveryAdmin(admin(), RecoveryOptions.from(from)).plan(List.of());
          return reports.size() == admin().image().partitions().size()
              && reports.stream().allMatch(report -> report.is(RecoveryPlan.Verdict.RECOVERABLE));
        });
  }

  /** Returns the members of a successful response. */
  Map<String, JsonNode> call(String operation, String body) {
    return JsonNode.parser().parse(client.call(operation, body)).asObject();
  }

  /** Creates a table with a stream and the global index ByGroup. */
  void createTable(String name) {
    call(
        "CreateTable",
        """
        {`TableName`:`%s`,`BillingMode`:`PAY_PER_REQUEST`,
         `AttributeDefinitions`:[{`AttributeName`:`id`,`AttributeType`:`S`},{`AttributeName`:`g`,`AttributeType`:`S`}],
         `KeySchema`:[{`AttributeName`:`id`,`KeyType`:`HASH`}],
         `StreamSpecification`:{`StreamEnabled`:true,`StreamViewType`:`KEYS_ONLY`},
         `GlobalSecondaryIndexes`:[{`IndexName`:`ByGroup`,`Projection`:{`ProjectionType`:`KEYS_ONLY`},
           `KeySchema`:[{`AttributeName`:`g`,`KeyType`:`HASH`}]}]}\
        """
            .formatted(name));
    client.awaitActive(name);
  }

  static String item(String table, String id, int bytes) {
    return "{`TableName`:`%s`,`Item`:{`id`:{`S`:`%s`},`g`:{`S`:`%s`},`v`:{`S`:`%s`}}}"
        .formatted(table, id, id, "x".repeat(bytes));
  }

  /** Writes items whose IDs start with the prefix, and returns the IDs. */
  List<String> put(String table, String prefix, int count, int bytes) {
    var ids = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    ids.forEach(id -> call("PutItem", item(table, id, bytes)));
    return ids;
  }

  Set<String> ids(String table) {
    return scan("`TableName`:`" + table + "`,`ConsistentRead`:true");
  }

  Set<String> indexedIds(String table) {
    return scan("`TableName`:`" + table + "`,`IndexName`:`ByGroup`");
  }

  private Set<String> scan(String members) {
    var ids = new HashSet<String>();
    for (String start = ""; start != null; ) {
      var page = call("Scan", "{" + members + ",`ProjectionExpression`:`id`" + start + "}");
      page.get("Items").asArray().forEach(item -> ids.add(id(item)));
      var last = page.get("LastEvaluatedKey");
      start = last == null ? null : ",`ExclusiveStartKey`:" + last;
    }
    return ids;
  }

  static String id(JsonNode item) {
    return item.asObject().get("id").asObject().get("S").asString();
  }

  /** Returns a split of the table's partition, at the given quarter of its tokens. */
  JobSpec.Split split(String table, int quarter) {
    return client.splitAt(client.segmentStart(table, quarter, 4));
  }

  /** Waits until the node has applied everything that is committed now. */
  void awaitApplied(String nodeId) {
    client.awaitAllReplicas();
    for (var report : admin().snapshot().reports().values()) {
      for (var replica : report.replicas()) {
        Await.until(
            nodeId + " catches up",
            () ->
                admin().snapshot().replica(nodeId, replica.partitionId()).appliedIndex()
                    >= replica.committedIndex());
      }
    }
  }

  /** Waits until the plans for all partitions without a majority pass a test, and returns them. */
  List<RecoveryReport> awaitPlan(RecoveryOptions options, Predicate<List<RecoveryReport>> test) {
    var latest = new AtomicReference<List<RecoveryReport>>(List.of());
    client.await(
        "the plan is as expected",
        () -> {
          var reports = new RecoveryAdmin(admin(), options).plan(List.of());
          if (!reports.equals(latest.getAndSet(reports))) {
            reports.forEach(report -> System.out.println(report.plan()));
          }
          return test.test(reports);
        });
    return latest.get();
  }

  /** Deletes the Raft logs of a partition's replicas on stopped nodes, so that they cannot open. */
  void destroy(long partitionId, String... nodeIds) throws IOException {
    String name = "stator partition " + admin().image().clusterId() + " " + partitionId;
    String group = UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    for (String nodeId : nodeIds) {
      var raft = processes.process(nodeId).dataFolder().resolve("raft");
      DurableFile.delete(raft.resolve("log").resolve(group));
      DurableFile.delete(raft.resolve("parked").resolve(group));
    }
  }

  /** Waits until the data jobs have ended, and checks that all indexes agree with their tables. */
  void assertIndexesRepaired() throws InterruptedException {
    client.await("the index repair ends", () -> DataJob.active(admin().image()).isEmpty());
    for (var verdict : new IndexVerification(admin(), Duration.ofSeconds(10)).run()) {
      assertTrue(verdict.good(), verdict.line());
    }
  }

  /** Returns the IDs in the lower (0) or upper (1) half of a table's tokens. */
  Set<String> ids(String table, int half) {
    return scan(
        "`TableName`:`%s`,`ConsistentRead`:true,`Segment`:%d,`TotalSegments`:2"
            .formatted(table, half));
  }

  void delete(String table, Collection<String> ids) {
    ids.forEach(id ->
        call("DeleteItem", "{`TableName`:`%s`,`Key`:{`id`:{`S`:`%s`}}}".formatted(table, id)));
  }

  /** The replicas are added one after the other, so each step has its own timeout. */
  void awaitThreeReplicas() {
    for (int count : List.of(2, 3)) {
      client.await(
          "every partition has " + count + " replicas in the map",
          () ->
              admin().image().partitions().values().stream()
                  .allMatch(each -> each.replicas().size() >= count));
    }
    client.await(
        "every partition has three replicas",
        () -> {
          var image = admin().image();
          return image.partitions().values().stream().allMatch(each -> each.replicas().size() == 3)
              && PartitionRecovery.all(image.propertySet()).stream()
                  .allMatch(each -> each.phase() == PartitionRecovery.Phase.DONE);
        });
  }

  /** Kills the servers, which would otherwise shut down gracefully because their data is kept. */
  @Override
  public void close() {
    processes.processes().forEach(ServerProcess::kill);
    super.close();
  }
}
