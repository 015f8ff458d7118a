package dev.stator.deploy.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.AdminClient;
import dev.stator.control.ControlPlane;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.dax.DaxRouter;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeySource;
import dev.stator.model.heat.HeatReport;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.Traffic;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.throughput.ThrottledKey;
import dev.stator.model.trigger.AuthorizationValue;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.cluster.TableChange;
import dev.stator.proto.cluster.TableChangeCodec;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.RunningDigest;
import dev.stator.proto.upgrade.UpgradeStatus;
import dev.stator.proto.wire.ScrubServiceGrpc;
import dev.stator.proto.wire.TableReply;
import dev.stator.rpc.control.CapacityClient;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.DaxRoutersClient;
import dev.stator.rpc.control.HeatClient;
import dev.stator.rpc.control.HistoryClient;
import dev.stator.rpc.control.KeysClient;
import dev.stator.rpc.control.MembershipClient;
import dev.stator.rpc.control.PropertiesClient;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.control.ReplacementClient;
import dev.stator.rpc.control.ScrubClient;
import dev.stator.rpc.node.NodeUnreachableException;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.TestPorts;
import dev.stator.testing.TestProcess;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each call to the control plane takes effect once, and succeeds, when its first reply is lost. */
@Slow
class LostControlRepliesTest extends LostRepliesFixture {
  private static final Duration PERIOD = Duration.ofMinutes(5);

  @Test
  @LosesReplies({
    "ControlPlaneService/RegisterNode",
    "ControlPlaneService/Heartbeat",
    "ControlPlaneService/CreateTable",
    "ControlPlaneService/UpdateTable",
    "ControlPlaneService/DeleteTable",
    "ControlPlaneService/ChangeProperties",
    "ControlPlaneService/SubmitJob",
    "ControlPlaneService/AddTrigger",
    "ControlPlaneService/ChangeTrigger",
    "ControlPlaneService/RunTriggers",
    "MembershipService/JoinMember",
    "MembershipService/RemoveMember",
    "MemberService/Greet",
    "ReplacementService/CheckReplaced",
    "ReplacementService/ReinstateCluster",
    "MemberCounterService/ExchangeCounters",
    "set_table",
    "drop_table"
  })
  void metadataChangesOnceAlsoAcrossALeaderChange() throws Exception {
    var cluster = start(CONFIG);
    assertEquals(Set.of("n1", "n2", "n3"), cluster.member.image().nodes().keySet());
    Await.until("three reports", () -> cluster.client.members().reports().size() == 3);
    addAndRemoveTrigger(cluster, cluster.createTable());
    tagAndDeleteTable(cluster);
    new ReplacementClient(cluster.client).reinstate(/* force= */ false);
    assertFalse(new ReplacementClient(cluster.client).isReplaced(Await.TIMEOUT));
    var change = PropertyChange.replace("setting/test", null, "once");
    assertTrue(
        new PropertiesClient(cluster.client).change(List.of(change), Await.TIMEOUT).isPresent());
    var job = cluster.run(new JobSpec.Split(1, Bytes.ofHex("10000000"), 0));

    var leader = replaceMember(cluster);
    var channel = cluster.admin.channel(leader.serviceAddress());
    for (String method : List.of("RegisterNode", "SubmitJob", "AddTrigger", "ChangeTrigger")) {
      assertRepeatsReplies("ControlPlaneService/" + method, channel);
    }
    for (String method : List.of("CreateTable", "UpdateTable", "DeleteTable")) {
      var reply =
          (TableReply) loss.calls("ControlPlaneService/" + method).getFirst().resend(channel);
      assertInstanceOf(TableChange.Accepted.class, TableChangeCodec.decode(reply), method);
    }
    assertEquals(0, leader.image().tables().size());
    assertEquals("once", leader.image().properties().get("setting/test"));
    assertEquals(
        Map.of(), leader.image().propertySet().withPrefix(AuthorizationValue.PROPERTY_PREFIX));
    try (var admin = new AdminClient(List.of(leader.serviceAddress()))) {
      assertEquals(List.of(job), admin.jobs());
    }
  }

  @Test
  @LosesReplies({
    "ScrubService/CompareMembers",
    "ScrubService/RepairMember",
    "NodeService/CompareDigest",
    "NodeService/SeedReplica"
  })
  void repeatedComparisonsAndSeedOrdersLeaveReplicasServing() throws Exception {
    var cluster = start(CONFIG);
    cluster.createTable();
    var digest = new ScrubClient(cluster.client).compareMembers(true).getFirst();
    assertTrue(digest.index() > 0);
    var scrub = ScrubServiceGrpc.newBlockingStub(cluster.controlChannel());
    assertThrows(StatusRuntimeException.class, () -> scrub.repairMember(digest.encode()));

    var partition = cluster.member.image().partitionOf(cluster.rowKey("a"));
    var node = cluster.admin.node(cluster.member.image().nodes().get("n1"), Await.TIMEOUT);
    var token = new FencingToken(Long.MAX_VALUE, 0, "n1");
    var voters = cluster.member.image().nodes().values().stream().map(Keys::peer).toList();
    Await.until(
        "the replica exists",
        () -> node.seedReplica(token, partition, voters) instanceof OrderResult.Done);
    Await.until(
        "a wrong digest has reached the replica",
        () -> {
          try {
            long id = partition.partitionId();
            var own = node.compareDigest(id, new RunningDigest(Long.MAX_VALUE, 0), false);
            var wrong = new RunningDigest(own.index(), own.digest() + 1);
            return own.index() >= 0 && own.equals(node.compareDigest(id, wrong, true));
          } catch (NodeUnreachableException lost) {
            return false;
          }
        });
    Await.until(
        "the majority has confirmed the replica, so it can lead",
        () -> {
          cluster
              .member
              .image()
              .nodes()
              .values()
              .forEach(each ->
                  cluster
                      .admin
                      .node(each, Await.TIMEOUT)
                      .transferLeadership(FencingToken.NONE, partition.partitionId(), "n1"));
          return "n1".equals(cluster.admin.snapshot().servingLeader(partition.partitionId()));
        });
  }

  /** The table stays empty, so the trigger sends nothing. */
  private void addAndRemoveTrigger(TcpCluster cluster, TableRecord table) throws IOException {
    var triggers = cluster.client.triggers();
    var target = new TriggerTarget.Http("http://127.0.0.1:" + TestPorts.reserve());
    var spec =
        new TriggerSpec(
            table.account(), table.region(), table.name(), "", target, TriggerOptions.DEFAULT);
    long id = triggers.add(spec, new AuthorizationValue("Bearer test")).triggerId();
    assertEquals(1, triggers.list().size());
    Await.until("the router runs the trigger", () -> triggers.list().getFirst().trigger().begun());
    assertRepeatsReplies("ControlPlaneService/RunTriggers", cluster.controlChannel());
    assertEquals(id, triggers.remove(id).triggerId());
    assertEquals(List.of(), triggers.list());
  }

  /** The tags make the table so large that the control plane remembers only its summary. */
  private void tagAndDeleteTable(TcpCluster cluster) throws Exception {
    long revision = cluster.table().revision();
    var tags =
        IntStream.range(0, 20)
            .mapToObj(n -> "{'Key':'k%d','Value':'%s'}".formatted(n, "x".repeat(250)))
            .toList();
    cluster.call(
        "TagResource",
        "{'ResourceArn':'arn:aws:dynamodb:us-east-1:000000000000:table/Items','Tags':"
            + tags
            + "}");
    assertTrue(cluster.table().revision() > revision);
    assertEquals(1, loss.calls("ControlPlaneService/UpdateTable").size());
    loss.delayUntil("ControlPlaneService/DeleteTable", () -> cluster.table() == null);
    String deleted = cluster.call("DeleteTable", "{'TableName':'Items'}");
    assertContains(deleted, "'TableStatus':'DELETING'");
    assertContains(deleted, "'MaxReadRequestUnits':1234");
    Await.until("the table is gone", () -> cluster.table() == null);
  }

  private static ControlPlane replaceMember(TcpCluster cluster) throws IOException {
    var second = cluster.joinMember("c2");
    Await.until(
        "c2 votes", () -> cluster.member.voters().size() == 2 && second.notReadyBecause() == null);
    try (var client =
        new ControlPlaneClient(
            List.of(cluster.member.serviceAddress(), second.serviceAddress()),
            cluster.admin::channel)) {
      Await.until("c1 is removed", () -> new MembershipClient(client).removeMember("c1", true));
    }
    Await.until("c2 leads", second::leads);
    assertEquals(List.of("c2"), second.voters());
    cluster.member = second;
    return second;
  }

  @Test
  @LosesReplies({
    "HeatService/ReportHeat",
    "CapacityService/ReportUsage",
    "HistoryService/ReportTraffic",
    "DaxService/AnnounceDaxRouter"
  })
  void reportsCountOnce() throws Exception {
    var cluster = start(CONFIG);
    int tableId = cluster.createTable().schema().tableId();
    reportKey(cluster, tableId, "a");
    assertRepeatsReplies("HeatService/ReportHeat", cluster.controlChannel());
    assertRepeatsReplies("CapacityService/ReportUsage", cluster.controlChannel());
    reportKey(cluster, tableId, "b");
    var keys = new HeatClient(cluster.client).hotKeys(tableId, 0, PERIOD);
    assertTrue(keys.size() >= 4, keys::toString);
    assertEquals(1, keys.stream().map(HotKey::perSecond).distinct().count(), keys::toString);

    var history = new HistoryClient(cluster.client);
    long now = System.currentTimeMillis();
    var traffic = new Traffic(500, Traffic.Items.NONE, Traffic.Items.NONE, 0, 0, 0, Throttles.NONE);
    var report = new TrafficReport(1, now - 120_000, traffic, Map.of(), false);
    assertEquals(1, history.report(new TrafficReport.Batch("test", 0, now, List.of(report))));
    assertTrue(history.series(PERIOD).series().get("requests").contains(100.0));

    var router = new DaxRouter(7, "127.0.0.1", TestPorts.reserve(), "A");
    assertEquals(
        List.of(router), new DaxRoutersClient(cluster.client).announce(router, true).routers());
  }

  /** Reports 100 accesses and 100 throttled requests. */
  private static void reportKey(TcpCluster cluster, int tableId, String id) {
    var accessed = new HotKey(tableId, 0, HotKey.Kind.ACCESSED_KEY, cluster.rowKey(id), 100);
    new HeatClient(cluster.client)
        .report(
            new HeatReport(
                new NodeHeat("n1", 0, 0, 0, 0, Map.of()), 1_000, List.of(), List.of(accessed)));
    new CapacityClient(cluster.client)
        .report(List.of(), List.of(new ThrottledKey(tableId, cluster.rowKey(id), true, 100)));
  }

  @Test
  @LosesReplies({
    "KeyService/ReportKeys",
    "KeyService/PutCustomerKey",
    "KeyService/RotateKey",
    "KeyService/RevokeCustomerKey",
    "KeyService/RemoveCustomerKey"
  })
  void keysChangeOnce() throws Exception {
    var security = SecurityDirectory.create(data.resolve("security"));
    var cluster = start(CONFIG.withSecurityDirectory(security.path()));
    Supplier<EncryptionState> state = () -> EncryptionState.of(cluster.member.image());
    var keys = new KeysClient(cluster.client);
    var file = Files.createTempFile(data, "customer", ".key");
    Files.writeString(file, Base64.getEncoder().encodeToString(new byte[32]));
    Await.until("encryption is set up", () -> state.get().clusterKey().current() != null);
    int before = state.get().lastKeyId();

    keys.putCustomerKey("payments", new KeySource.Local(file.toString()));
    assertEquals(Set.of("payments"), state.get().customerKeys().keySet());
    keys.rotateCustomerKey("payments");
    Files.delete(file);
    Await.until(
        "no majority accepts the key",
        () -> {
          try {
            return keys.revokeCustomerKey("payments") > 0;
          } catch (RefusedException e) {
            return false;
          }
        });
    assertFalse(state.get().customerKeys().get("payments").accessible());
    keys.removeCustomerKey("payments");
    keys.rotateClusterKey();
    Await.until("the new cluster key is active", () -> state.get().clusterKey().pending() == null);
    for (String method : List.of("KeyService/PutCustomerKey", "KeyService/RotateKey")) {
      loss.calls(method).forEach(call -> call.resend(cluster.controlChannel()));
    }
    assertEquals(before + 3, state.get().lastKeyId());
    assertEquals(Map.of(), state.get().customerKeys());
  }

  @Test
  @LosesReplies("ControlPlaneService/FinalizeUpgrade")
  @Soak
  void anUpgradeIsFinalized() throws Exception {
    var earlier =
        TestProcess.stator("local", "--port=0", "--data=" + data.resolve(CONFIG.region()));
    earlier
        .environment()
        .merge("STATOR_JAVA_OPTS", " -Dstator.test.newestVersion=2", String::concat);
    LocalStator.start(earlier).close();
    var cluster = start(CONFIG);
    cluster.createTable();
    cluster.call(
        "TransactWriteItems", "{'TransactItems':[{'Update':" + TcpCluster.increment("a") + "}]}");
    assertEquals(2, cluster.member.clusterVersion());
    Await.until(
        "all processes respond",
        () -> cluster.client.upgradeStatus().state() == UpgradeStatus.State.READY);
    assertEquals(ClusterVersion.LATEST, cluster.client.finalizeUpgrade().clusterVersion());
    Await.until(
        "the partitions follow",
        () -> cluster.client.upgradeStatus().state() == UpgradeStatus.State.CURRENT);
    cluster.assertCounter("Items", "a", 1);
  }
}
