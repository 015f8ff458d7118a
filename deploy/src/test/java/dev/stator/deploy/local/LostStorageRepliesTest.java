package dev.stator.deploy.local;

import static dev.stator.deploy.local.TcpCluster.increment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.StreamAdmin;
import dev.stator.admin.verify.PartitionVerdict;
import dev.stator.admin.verify.Verification;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.RecoveryOptions;
import dev.stator.model.recovery.RecoveryPlan;
import dev.stator.model.transaction.TransactionId;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.RepairIndex;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.router.delivery.region.store.RegionRecord;
import dev.stator.router.delivery.region.transport.RegionPort;
import dev.stator.rpc.control.MembershipClient;
import dev.stator.rpc.control.RecoveryClient;
import dev.stator.rpc.membership.NodeRemoval;
import dev.stator.rpc.node.NodeClient;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Work on storage nodes takes effect once, and succeeds, when each first reply is lost. */
@Slow
class LostStorageRepliesTest extends LostRepliesFixture {
  private static final String ITEMS = "{'TableName':'Items'}";

  @Test
  @LosesReplies({
    "ItemService/Exchange",
    "item_write",
    "transaction.prepare",
    "transaction.decide",
    "transaction.finish",
    "transaction.complete",
    "transaction.execute",
    "transaction.claim",
    "transaction.release",
    "DataTaskService/RunTask",
    "load_rows",
    "feed.add",
    "feed.remove"
  })
  void writesAndRestoresApplyOnce() throws Exception {
    var cluster = start(CONFIG);
    cluster.createTable();
    cluster.call(
        "PutItem",
        "{'TableName':'Items','Item':{'id':{'S':'a'}},'ConditionExpression':'attribute_not_exists(id)'}");
    cluster.call("UpdateItem", increment("a"));
    transactInEachProtocol(cluster);

    String arn =
        cluster
            .call("CreateBackup", "{'TableName':'Items','BackupName':'once'}")
            .replaceAll(".*('BackupArn':'[^']+').*", "$1");
    cluster.await("DescribeBackup", "{" + arn + "}", "AVAILABLE");
    cluster.call("RestoreTableFromBackup", "{" + arn + ",'TargetTableName':'Restored'}");
    cluster.awaitActive("Restored");
    for (String table : List.of("Items", "Restored")) {
      cluster.assertCounter(table, "a", 4);
      cluster.assertCounter(table, "b", 3);
    }
    assertContains(cluster.call("DescribeBackup", "{" + arn + "}"), "'ItemCount':2");
    assertEquals(
        1,
        Pattern.compile("BackupArn").matcher(cluster.call("ListBackups", "{}")).results().count());
    awaitLoss("feed.remove");
  }

  private void transactInEachProtocol(TcpCluster cluster) throws Exception {
    var table = cluster.table();
    long items = partitionOf(cluster, cluster.rowKey("a")).partitionId();
    var tokens =
        IntStream.range(0, 100)
            .mapToObj(n -> "token" + n)
            .collect(
                Collectors.partitioningBy(token -> {
                  var key = TransactionId.ledgerKey(table.account(), table.region(), token);
                  return partitionOf(cluster, key).partitionId() == items;
                }));
    String request =
        "{'ClientRequestToken':'%%s','TransactItems':[{'Update':%s},{'Update':%s}%%s]}"
            .formatted(increment("a"), increment("b"));
    String remote = tokens.get(false).getFirst();
    cluster.call("TransactWriteItems", request.formatted(remote, ""));
    cluster.call("TransactWriteItems", request.formatted(tokens.get(true).getFirst(), ""));

    String check =
        ",{'ConditionCheck':{'TableName':'Items','Key':{'id':{'S':'%s'}},'ConditionExpression':'v %s :v','ExpressionAttributeValues':{':v':{'S':'%s'}}}}";
    assertContains(
        cluster.attempt(
            "TransactWriteItems",
            request.formatted(tokens.get(false).getLast(), check.formatted("c", "=", "x"))),
        "[None, None, ConditionalCheckFailed]");
    awaitLoss("transaction.release");

    // These values do not fit into one command, so the transaction needs two-phase commit.
    String large =
        Stream.of("c", "d", "e")
            .map(id -> check.formatted(id, "<>", "x".repeat(360_000)))
            .collect(Collectors.joining());
    cluster.call("TransactWriteItems", request.formatted("large", large));
    awaitLoss("transaction.complete");
  }

  /** A node writes to its own replicas without an RPC, so the items need two leaders. */
  @Test
  @LosesReplies("put_items")
  void aBulkPutKeepsNewerWrites() throws Exception {
    var cluster = start(CONFIG);
    int tableId = cluster.createTable().schema().tableId();
    var middle = Bytes.ofHex("%08x%02x8000000000000000".formatted(tableId, Keyspace.KIND_BASE));
    long left = partitionOf(cluster, middle).partitionId();
    cluster.run(new JobSpec.Split(left, middle, 0));
    var ids =
        IntStream.range(0, 64)
            .mapToObj(n -> "bulk" + n)
            .sorted(Comparator.comparing(cluster::rowKey))
            .toList();
    var bucket =
        Path.of(
            CONFIG.objectStore().orDefaultIn(data.resolve(CONFIG.region())).location(),
            "buckets/input");
    Files.write(
        Files.createDirectories(bucket).resolve("items"),
        ids.stream()
            .map(id -> "{'Item':{'id':{'S':'%s'},'n':{'N':'1'}}}".formatted(id).replace('\'', '"'))
            .toList());
    // Repeated, because the control plane can move the leaders back.
    Await.until(
        "a lost reply of put_items",
        () -> {
          cluster.run(new JobSpec.Transfer(left, "n1"));
          cluster.run(new JobSpec.Transfer(partitionOf(cluster, middle).partitionId(), "n2"));
          bulkPut(cluster);
          return loss.names().contains("put_items");
        });
    for (String id : List.of(ids.getFirst(), ids.getLast())) {
      cluster.call("UpdateItem", increment(id));
      cluster.assertCounter("Items", id, 2);
    }
  }

  private static void bulkPut(TcpCluster cluster) throws Exception {
    String arn =
        cluster
            .call(
                "StartBulkPutItems",
                """
                {'TableName':'Items','InputS3Configuration':{'S3Bucket':'input','InputFormat':'DYNAMODB_JSON'},
                 'OutputS3Configuration':{'S3Bucket':'input','S3KeyPrefix':'reports','OutputType':['ERROR']}}
                """)
            .replaceAll(".*('BulkOperationArn':'[^']+').*", "$1");
    cluster.await("DescribeBulkOperation", "{" + arn + "}", "COMPLETED");
  }

  @Test
  @LosesReplies({
    "NodeService/CreateReplica",
    "NodeService/RemoveReplica",
    "NodeService/ChangeVoters",
    "NodeService/TransferLeadership",
    "NodeService/SplitPartition",
    "NodeService/MergePartitions",
    "NodeService/FreezePartition",
    "NodeService/FlushReplica",
    "NodeService/ProposeCommand",
    "NodeService/ShipIndexRows",
    "NodeService/Verify",
    "NodeService/TrimStream",
    "MembershipService/RemoveNode",
    "index_rows",
    "cancel_split",
    "repair_index",
    "retire",
    "unfreeze",
    "set_table_access"
  })
  void jobsComplete() throws Exception {
    var cluster = start(CONFIG);
    var schema = cluster.createTable().schema();
    cluster.call("UpdateItem", increment("a"));
    // The split separates the table from its index, and their leaders are then on different nodes.
    var indexKey = Bytes.ofHex("%08x".formatted(schema.globalIndexes().getFirst().id()));
    var tableKey = Bytes.ofHex("%08x".formatted(schema.tableId()));
    var at = Collections.max(List.of(indexKey, tableKey));
    var split =
        (JobSpec.Split)
            cluster.run(new JobSpec.Split(partitionOf(cluster, at).partitionId(), at, 0)).spec();
    assertEquals(4, cluster.member.image().partitions().size());
    cluster.run(new JobSpec.Transfer(partitionOf(cluster, indexKey).partitionId(), "n1"));
    cluster.run(new JobSpec.Transfer(partitionOf(cluster, tableKey).partitionId(), "n1"));
    cluster.run(new JobSpec.Transfer(partitionOf(cluster, tableKey).partitionId(), "n2"));
    cluster.call("UpdateItem", increment("a"));
    var suspects = List.of(new RepairIndex.Suspect(cluster.rowKey("a"), Bytes.EMPTY));
    propose(
        cluster,
        partitionOf(cluster, cluster.rowKey("a")),
        new RepairIndex(schema.tableId(), schema.globalIndexes().getFirst().id(), suspects));
    cluster.await(
        "Scan",
        "{'TableName':'Items','IndexName':'ByCount','ProjectionExpression':'n'}",
        "[{'n':{'N':'2'}}]");
    cluster.run(new JobSpec.Merge(split.partitionId(), split.childId()));
    var empty =
        cluster.member.image().partitions().values().stream()
            .filter(each -> !each.contains(at))
            .findFirst()
            .orElseThrow();
    long impossible =
        cluster.client.submit(new JobSpec.Split(empty.partitionId(), null, 0)).jobId();
    Await.until("the split ends", () -> !cluster.client.job(impossible).runs());
    assertEquals(JobRecord.State.FAILED, cluster.client.job(impossible).state());
    assertEquals(3, cluster.member.image().partitions().size());

    String added = cluster.startNode("D");
    Await.until("the new node reports", () -> cluster.client.members().reports().size() == 4);
    Await.until(
        "n3 is removed",
        () ->
            new MembershipClient(cluster.client).removeNode("n3", false)
                instanceof NodeRemoval.Removed);
    cluster
        .member
        .image()
        .partitions()
        .values()
        .forEach(each -> assertEquals(Set.of("n1", "n2", added), Set.copyOf(each.replicas())));
    assertEquals(
        1,
        cluster.client.jobs().stream().filter(job -> job.spec() instanceof JobSpec.Drain).count());

    suspendAndResume(cluster, partitionOf(cluster, cluster.rowKey("a")), schema.tableId());
    cluster.call("UpdateItem", increment("a"));
    cluster.assertCounter("Items", "a", 3);
    new StreamAdmin(cluster.admin).trim(schema.tableId(), Duration.ZERO, Await.TIMEOUT, _ -> {});
    var verdicts = new Verification(cluster.admin, Await.TIMEOUT).run();
    assertTrue(PartitionVerdict.allEqual(verdicts), verdicts::toString);
  }

  private static PartitionRecord partitionOf(TcpCluster cluster, Bytes key) {
    return cluster.member.image().partitions().floorEntry(key).getValue();
  }

  /** Sends the commands of a cancelled merge, and of a key that is revoked and restored. */
  private static void suspendAndResume(TcpCluster cluster, PartitionRecord partition, int tableId)
      throws Exception {
    long id = partition.partitionId();
    repeatUntilDone(cluster, node -> node.freezePartition(1_000, id, partition.rangeEpoch(), 999));
    propose(cluster, partition, new LogCommand.Unfreeze(1_000));
    long version = cluster.member.image().version();
    propose(cluster, partition, new LogCommand.SetTableAccess(tableId, false, version));
    assertContains(cluster.attempt("UpdateItem", increment("a")), "__type");
    propose(cluster, partition, new LogCommand.SetTableAccess(tableId, true, version + 1));
  }

  private static void propose(TcpCluster cluster, PartitionRecord partition, LogCommand.Body body) {
    var command = CommandCodec.encode(new LogCommand(Bytes.EMPTY, 0, partition.rangeEpoch(), body));
    repeatUntilDone(
        cluster, node -> node.proposeCommand(FencingToken.NONE, partition.partitionId(), command));
  }

  private static void repeatUntilDone(TcpCluster cluster, Function<NodeClient, OrderResult> order) {
    Await.until(
        "the leader has executed the order",
        () ->
            cluster.member.image().nodes().values().stream()
                .anyMatch(node ->
                    order.apply(cluster.admin.node(node, Await.TIMEOUT))
                        instanceof OrderResult.Done));
  }

  @Test
  @LosesReplies({"RecoveryService/StartRecovery", "ReplicaRecoveryService/PromoteSurvivor"})
  @Soak
  void aRecoveryRunsOnce() throws Exception {
    var cluster = start(CONFIG);
    cluster.createTable();
    cluster.call("UpdateItem", increment("a"));
    assertTrue(PartitionVerdict.allEqual(new Verification(cluster.admin, Await.TIMEOUT).run()));
    cluster.stopNodes(Set.of("n2", "n3"));
    var recoveries = new RecoveryClient(cluster.client);
    var options = RecoveryOptions.from("");
    Await.until(
        "the majority is lost",
        () ->
            recoveries.plan(List.of(), options).stream()
                .allMatch(plan -> plan.verdict() == RecoveryPlan.Verdict.RECOVERABLE));
    recoveries.start(recoveries.plan(List.of(), options), options);
    cluster.startNode("D");
    cluster.startNode("E");
    Supplier<List<PartitionRecovery>> records =
        () -> PartitionRecovery.all(cluster.member.image().propertySet());
    Await.until(
        "the recoveries end",
        () ->
            records.get().stream().allMatch(each -> each.phase() == PartitionRecovery.Phase.DONE));
    var finished = records.get();
    assertEquals(3, finished.size());
    loss.calls("RecoveryService/StartRecovery").getFirst().resend(cluster.controlChannel());
    assertEquals(finished, records.get());
    cluster.assertCounter("Items", "a", 1);
  }

  @Test
  @LosesReplies({
    "GlobalTableService/ExchangeRecord",
    "LinkService/Apply",
    "FeedService/ProposeFeedCommand",
    "FeedService/AnnounceRouter",
    "feed.acknowledge",
    "feed.close_time",
    "replica.replicate",
    "replica.raise_bounds",
    "replica.remove_tombstones"
  })
  @Soak
  void regionsConverge() throws Exception {
    var east = start(CONFIG);
    var west = start(CONFIG.forRegion("eu-west-1", 1, 1));
    pair(east, west);
    east.createTable();
    east.call(
        "UpdateTable",
        "{'TableName':'Items','ReplicaUpdates':[{'Create':{'RegionName':'eu-west-1'}}]}");
    east.await("DescribeTable", ITEMS, "'ReplicaStatus':'ACTIVE'");
    west.awaitActive("Items");
    east.call("UpdateItem", increment("a"));
    east.call("UpdateItem", increment("b"));
    west.await("Scan", ITEMS, "'Count':2");
    west.call("DeleteItem", "{'TableName':'Items','Key':{'id':{'S':'b'}}}");
    awaitLoss("feed.acknowledge");
    awaitLoss("replica.remove_tombstones");
    for (var region : List.of(east, west)) {
      region.assertCounter("Items", "a", 1);
      assertContains(region.call("Scan", ITEMS), "'Count':1");
    }
  }

  private static void pair(TcpCluster... clusters) throws IOException {
    var records = new ArrayList<RegionRecord>();
    for (var cluster : clusters) {
      cluster.admin.settings().set("global.cleanup-interval", "200ms");
      var regions = cluster.router.regions();
      String address = regions.transport().listen(RegionPort.freeOnLoopback());
      records.add(regions.pairing().createKey(false).withAddresses(List.of(address)));
    }
    for (int i = 0; i < 2; i++) {
      clusters[i].router.regions().pairing().add(records.get(1 - i));
    }
    Await.until(
        "the regions connect",
        () ->
            IntStream.range(0, 2)
                .allMatch(i ->
                    clusters[i].router.regions().regions().isReachable(records.get(1 - i).name())));
  }
}
