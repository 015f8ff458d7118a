package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.archive.json.ArchiveJson;
import dev.stator.archive.load.IndexScan;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.global.link.DataHistory;
import dev.stator.model.global.link.MembershipRules;
import dev.stator.model.global.link.ReplicationState;
import dev.stator.model.global.link.Watermarks;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.recovery.PartitionRecovery.Phase;
import dev.stator.model.recovery.Refill;
import dev.stator.model.recovery.ReplicaState;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.model.stream.Shard;
import dev.stator.model.table.StreamView;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.global.LinkCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.proto.wire.PromoteSurvivorRequest;
import dev.stator.proto.wire.ReplicaRecoveryServiceGrpc;
import dev.stator.rpc.node.DataTaskClient;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.GlobalSongs;
import dev.stator.storage.partition.HybridClock;
import dev.stator.testing.Await;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SurvivorPromotionTest extends StorageNodesFixture {
  private static final long MERGE_JOB = 500;
  private static final PartitionRecovery RECOVERY =
      new PartitionRecovery(
          1, Phase.PROMOTING, PartitionRecovery.TERM_GAP, "na", 3, List.of("nb", "nc"));

  @Test
  void aStoppedSurvivorIsReopenedAndTheOtherReplicasStop() {
    createPartition();
    publish(partition());
    propose(new LogCommand.SetTable(Commands.TABLE));
    put("kept", 1);
    var kept = get("kept");
    assertVerifiedEqual(1, 3);
    assertEquals(
        new OrderResult.Done(),
        client("na").stopReplica(FencingToken.NONE, 1, "stopped by the test"));
    var recovery =
        new PartitionRecovery(
            1, Phase.PROMOTING, PartitionRecovery.TERM_GAP, "na", 3, List.of("nb", "nc"));
    assertInstanceOf(
        OrderResult.Refused.class,
        recoveryClient("na").promoteSurvivor(token("na"), 1, recovery.term()));
    var deposed = token("na");

    publish(recovery);
    for (String id : recovery.abandoned()) {
      Await.until(
          id + " stops its replica",
          () -> {
            var replicas = recoveryClient(id).inspect(id);
            return replicas != null
                && replicas.getFirst().condition() == ReplicaState.Condition.ABANDONED;
          });
    }
    Await.until(
        "the survivor is promoted",
        () ->
            recoveryClient("na").promoteSurvivor(token("na"), 1, recovery.term())
                instanceof OrderResult.Done);
    var stale = new OrderResult.Refused("The order is older than one that was already applied");
    assertEquals(stale, client("na").removeReplica(deposed, 1));
    assertEquals(stale, recoveryClient("na").promoteSurvivor(deposed, 1, recovery.term()));
    assertEquals("na", leader());
    var read =
        new StorageCall.Get(
            1, Commands.TABLE.tableId(), Commands.row(Commands.TABLE, "kept"), false);
    assertNull(
        call(read), "no replica answers until the control plane has reconciled the survivor");

    publish(recovery.withPhase(Phase.REPLICATING));
    assertEquals(kept, get("kept"));
    put("new", 2);
    assertEquals(List.of("na"), client("na").status().replicas().getFirst().voters());

    assertEquals(new OrderResult.Done(), client("nb").removeReplica(token("nb"), 1));
    assertTrue(Files.isDirectory(root.resolve("B/abandoned")), "any order keeps the files");
  }

  @Test
  void anOrderOfThePreviousReleaseNeedsNoToken() {
    createPartition();
    publish(
        new PartitionRecovery(
            1, Phase.PROMOTING, PartitionRecovery.TERM_GAP, "na", 3, List.of("nb", "nc")));
    var service =
        ReplicaRecoveryServiceGrpc.newBlockingStub(channels.to(nodes.get("na").serviceAddress()));
    var order =
        PromoteSurvivorRequest.newBuilder()
            .setPartitionId(1)
            .setTerm(PartitionRecovery.TERM_GAP)
            .build();
    Await.until("the node has the map", () -> recoveryClient("na").inspect("na") != null);
    Await.until(
        "the survivor is promoted",
        () -> NodeCodec.decode(service.promoteSurvivor(order)) instanceof OrderResult.Done);
    assertEquals("na", leader());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSurvivorWithASlowClockAssignsNoVersionThatOtherRegionsWouldDiscard(boolean wasReset) {
    createPartition();
    publish(partition());
    propose(new LogCommand.RaiseSemanticsVersion(2));
    propose(new LogCommand.SetTable(Commands.TABLE));
    var register =
        CommandCodec.encode(
            LogCommand.of(new FeedCommand.AddConsumer(Commands.TABLE.tableId(), "peer", false)));
    long before = versionOf(register, this::leader);
    long delivered =
        HybridClock.next(0, HybridClock.physicalMillis(before) + Duration.ofHours(1).toMillis());
    long ofAnotherTable = delivered + (delivered - before);
    var table =
        new TableRecord("a", "r", Commands.TABLE, TableRecord.Status.ACTIVE, 0, "uuid", "{}");
    var state =
        MembershipRules.initial("a", 1, new DataHistory(0, 0), 1)
            .with(new Watermarks(delivered, 0, 0));
    if (wasReset) {
      state = MembershipRules.startGeneration(state, state.history(), 0, 2);
    }
    var recovery =
        new PartitionRecovery(
            1, Phase.PROMOTING, PartitionRecovery.TERM_GAP, "na", 3, List.of("nb", "nc"));
    publish(
        ClusterProperties.EMPTY
            .with(PartitionRecovery.key(1), recovery.encode())
            .with(stateKey(Commands.TABLE.tableId()), LinkCodec.toText(state))
            .with(
                stateKey(Commands.TABLE.tableId() + 1),
                LinkCodec.toText(state.with(new Watermarks(ofAnotherTable, 0, 0)))),
        Map.of(ClusterCodec.tableKey(table), table),
        partition().withReplicas(List.of("na")));
    Await.until(
        "the survivor is promoted",
        () ->
            recoveryClient("na").promoteSurvivor(token("na"), 1, recovery.term())
                instanceof OrderResult.Done);
    publish(recovery.withPhase(Phase.REPLICATING));

    long after = versionOf(register, () -> "na");
    assertTrue(after > delivered);
    assertTrue(after < ofAnotherTable);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aSurvivorThatMissedTheEndOfItsFreezeContinuesInNewShards(int version) {
    createPartition();
    publish(partition());
    propose(new LogCommand.RaiseSemanticsVersion(version));
    propose(new LogCommand.SetTable(Commands.streamed(StreamView.KEYS_ONLY, 1)));
    put("kept", 1);
    Await.until(
        "the partition is frozen",
        () -> client(leader()).freezePartition(MERGE_JOB, 1, 1, 9) instanceof OrderResult.Done);
    assertVerifiedEqual(1, 3);
    clusterVersion = ClusterVersion.LATEST;
    publish(RECOVERY);
    promote();

    assertInstanceOf(OrderResult.Working.class, resume(MERGE_JOB, true), "the merge still runs");
    assertInstanceOf(OrderResult.Working.class, resume(MERGE_JOB + 1, false));
    assertEquals(new OrderResult.Done(), resume(MERGE_JOB + 1, true));
    assertEquals(new OrderResult.Done(), resume(MERGE_JOB + 1, true));
    publish(RECOVERY.withPhase(Phase.REPLICATING));
    put("new", 2);

    var list = new StorageCall.Shards(1, Commands.TABLE.tableId(), Commands.LABEL, Bytes.EMPTY);
    var shards = assertInstanceOf(StorageReply.Shards.class, ask(1, list)).shards();
    assertEquals(2, shards.size(), shards::toString);
    assertNotNull(shards.getFirst().end());
    assertEquals(shards.getFirst().id(), shards.getLast().parent());
    assertTrue(shards.getLast().start().index() > 1L << 30, "lost sequence numbers are skipped");
  }

  @Test
  void aSurvivorCancelsAMergeOnlyIfItsJobHasEnded() {
    createPartition();
    publish(partition());
    var at = split(1, 1, Bytes.ofHex("80000000"), 2);
    var left = new PartitionRecord(1, Bytes.EMPTY, at, 2, List.of("na"), "na", true);
    var right = new PartitionRecord(2, at, null, 2, partition().replicas(), "na", true);
    assertVerifiedEqual(1, 3);
    publish(ClusterProperties.EMPTY.with(PartitionRecovery.key(1), RECOVERY.encode()), left, right);
    promote();
    // It succeeds again for as long as the merge is open.
    var begin =
        CommandCodec.encode(
            new LogCommand(
                Bytes.EMPTY, 0, 2, new LogCommand.MergeBegin(MERGE_JOB, right, List.of())));
    Await.until(
        "the merge begins",
        () -> client("na").proposeCommand(FencingToken.NONE, 1, begin) instanceof OrderResult.Done);

    assertEquals(new OrderResult.Done(), resume(MERGE_JOB, false));
    assertEquals(new OrderResult.Done(), client("na").proposeCommand(FencingToken.NONE, 1, begin));
    assertEquals(new OrderResult.Done(), resume(MERGE_JOB + 1, false));
    assertEquals(
        new OrderResult.Refused("The merge has ended already."),
        client("na").proposeCommand(FencingToken.NONE, 1, begin));
  }

  @Test
  void aSurvivorThatCommitsAMergeContinuesItsNeighboursStreamInANewShard() {
    clusterVersion = ClusterVersion.LATEST;
    createPartition();
    publish(partition());
    propose(new LogCommand.RaiseSemanticsVersion(clusterVersion));
    propose(new LogCommand.SetTable(Commands.streamed(StreamView.KEYS_ONLY, 1)));
    var at = split(1, 1, Keyspace.tableRanges(Commands.TABLE).getFirst().start(), 2);
    var left = new PartitionRecord(1, Bytes.EMPTY, at, 2, List.of("na"), "na", true);
    var right = new PartitionRecord(2, at, null, 2, partition().replicas(), "na", true);
    put(2, "kept", 1);
    var adopted = openShard(2);
    assertVerifiedEqual(1, 3);
    String key = PartitionRecovery.key(1);
    publish(ClusterProperties.EMPTY.with(key, RECOVERY.encode()), left, right);
    promote();
    assertEquals(new OrderResult.Done(), resume(MERGE_JOB, false));
    publish(
        ClusterProperties.EMPTY.with(key, RECOVERY.withPhase(Phase.REPLICATING).encode()),
        left,
        right);

    Await.until(
        "the merge commits",
        () ->
            client("na").mergePartitions(token("na"), MERGE_JOB, left, right, false)
                instanceof OrderResult.Done);
    put("new", 2);

    var child = openShard(1);
    assertEquals(adopted.id(), child.parent());
    assertTrue(child.id().compareTo(adopted.id()) > 0);
    assertTrue(child.start().index() > 1L << 30, "lost sequence numbers are skipped");
    for (var shard : List.of(adopted, child)) {
      var read = new StorageCall.Changes(1, shard.id(), shard.start(), 10, 10_000);
      assertEquals(
          1, assertInstanceOf(StorageReply.Changes.class, ask(1, read)).page().changes().size());
    }
  }

  private Shard openShard(long partitionId) {
    var start = Keyspace.tableRanges(Commands.TABLE).getFirst().start();
    var list = new StorageCall.Shards(partitionId, Commands.TABLE.tableId(), Commands.LABEL, start);
    var open =
        assertInstanceOf(StorageReply.Shards.class, ask(partitionId, list)).shards().stream()
            .filter(shard -> shard.end() == null)
            .toList();
    assertEquals(1, open.size(), open::toString);
    return open.getFirst();
  }

  @Test
  void aRangeThatWaitsForOtherRegionsDoesNotReportAnItemAsAbsent() {
    createPartition();
    var table =
        new TableRecord("a", "r", Commands.TABLE, TableRecord.Status.ACTIVE, 0, "uuid", "{}");
    var copy = CopyBack.of(table, new Refill(1, 100, KeyRange.ALL, 0, List.of(), ""));
    var row = Commands.row(Commands.TABLE, "lost");
    propose(new LogCommand.SetTable(Commands.TABLE));

    publish(
        ClusterProperties.EMPTY.with(copy.property(), copy.put().value()),
        Map.of(ClusterCodec.tableKey(table), table),
        partition());
    Await.until("reads are refused", () -> ask(1, row).toString().contains("refuses reads"));

    publish(partition());
    Await.until("reads are served", () -> ask(1, row) instanceof StorageReply.Found);
  }

  /** The copy-back starts only after the index repair, so the repair must not wait for it. */
  @Test
  void anIndexRepairReadsAnIndexThatWaitsForOtherRegions() throws InterruptedException {
    createPartition();
    var schema = GlobalSongs.table(1);
    var table = new TableRecord("a", "r", schema, TableRecord.Status.ACTIVE, 0, "uuid", "{}");
    var copy = CopyBack.of(table, new Refill(1, 100, KeyRange.ALL, 0, List.of(), ""));
    propose(new LogCommand.SetTable(schema));
    var leaderLast = new ArrayList<>(nodes.keySet());
    String leader = leader();
    leaderLast.remove(leader);
    leaderLast.add(leader);
    publish(
        ClusterProperties.EMPTY.with(copy.property(), copy.put().value()),
        Map.of(ClusterCodec.tableKey(table), table),
        new PartitionRecord(1, Bytes.EMPTY, null, 1, leaderLast, "na", true));
    var rows = Keyspace.ranges(schema.rows(GlobalSongs.byGenre())).getFirst();
    var scan = new IndexScan(LoadTarget.of(table), GlobalSongs.BY_GENRE, true, rows, Bytes.EMPTY);

    var outcome =
        DataTaskClient.run(
            channels.to(nodes.get(leader()).serviceAddress()),
            token(""),
            IndexScan.TASK.name(),
            ArchiveJson.write(scan),
            "",
            DataTaskClient.Listener.NONE);

    assertInstanceOf(DataTaskClient.Outcome.Done.class, outcome, outcome::toString);
  }

  private void promote() {
    Await.until(
        "the survivor is promoted",
        () ->
            recoveryClient("na").promoteSurvivor(token("na"), 1, RECOVERY.term())
                instanceof OrderResult.Done);
  }

  private OrderResult resume(long endedBeforeJobId, boolean mayUnfreeze) {
    var order = new ResumeOrder(1, RECOVERY.term(), endedBeforeJobId, mayUnfreeze);
    return await(() -> {
      var result = recoveryClient("na").resumeSurvivor(token("na"), order);
      return result instanceof OrderResult.NotLeader ? null : result;
    });
  }

  private static String stateKey(int tableId) {
    return ReplicationState.PROPERTY_PREFIX + "global/1/" + Integer.toUnsignedString(tableId);
  }

  private long versionOf(Bytes command, Supplier<String> node) {
    return await(() -> {
      var result = client(node.get()).proposeForVersion(FencingToken.NONE, 1, command);
      return result.order() instanceof OrderResult.Done ? result.version() : null;
    });
  }

  private void publish(PartitionRecovery recovery) {
    publish(
        ClusterProperties.EMPTY.with(PartitionRecovery.key(1), recovery.encode()),
        partition().withReplicas(List.of("na")));
  }
}
