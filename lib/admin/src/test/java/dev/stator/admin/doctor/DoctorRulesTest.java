package dev.stator.admin.doctor;

import static dev.stator.runtime.health.Finding.Check.CONSUMERS;
import static dev.stator.runtime.health.Finding.Check.OBJECT_STORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.settings.TableScope;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.membership.MemberClock;
import dev.stator.proto.node.ClockReport;
import dev.stator.rpc.diagnostics.ClockReading;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.health.HealthReport;
import dev.stator.runtime.diagnostics.PortFacts;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.security.ProcessRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DoctorRulesTest {
  private final SurveyFixture cluster = new SurveyFixture();

  private SurveyFixture.Draft server(String name) {
    return cluster.servers.get(name);
  }

  /** Each expected text is the start of "LEVEL CHECK [subjects] message". */
  private void assertProblems(String... expected) {
    var report = cluster.report();
    var problems =
        report.findings().stream().filter(each -> each.level() != Finding.Level.OK).toList();
    var texts =
        problems.stream()
            .map(each ->
                each.level() + " " + each.check() + " " + each.subjects() + " " + each.message())
            .toList();
    assertEquals(expected.length, texts.size(), texts.toString());
    for (int i = 0; i < expected.length; i++) {
      assertTrue(texts.get(i).startsWith(expected[i]), texts.toString());
      assertFalse(problems.get(i).advice().isEmpty());
    }
    assertEquals(
        Stream.of(expected).noneMatch(text -> text.startsWith("FAILURE")), report.healthy());
  }

  @Test
  void aHealthyClusterPassesEveryCheck() {
    assertProblems();
    assertEquals(
        List.of(Finding.Check.values()),
        cluster.report().findings().stream().map(Finding::check).toList());
  }

  @Test
  void tablesThatNoRouterServesFail() {
    var scope = new TableScope("111122223333", "us-east-1");
    var schema = new TableSchema(0x02000000, 1, "Orders", new KeyAttribute("k", KeyType.S), null);
    cluster.tables =
        Map.of(
            ClusterImage.tableKey(scope.account(), scope.region(), "Orders"),
            new TableRecord(
                scope.account(),
                scope.region(),
                schema,
                TableRecord.Status.ACTIVE,
                1,
                "uuid",
                "{}"));
    assertProblems(
        "FAILURE SETTINGS [] No router serves the 1 table stored under --account 111122223333 --region us-east-1.");
    server("r2").scope = null; // an earlier release
    assertProblems();
    server("r2").scope = scope;
    assertProblems();
  }

  private boolean statusIsHealthy() {
    return HealthReport.of(cluster.survey()).forStatus().healthy();
  }

  @Test
  void aDeadOrIsolatedMemberFailsTheStatus() {
    assertTrue(statusIsHealthy());
    server("c2").votes = false;
    assertProblems("WARNING MEMBERS [c2] The member is joining");
    assertTrue(statusIsHealthy());
    server("c2").votes = true;
    server("c2").inTouch = false;
    assertProblems("FAILURE MEMBERS [c2] The member runs but has no contact");
    assertFalse(statusIsHealthy());
    server("c2").answer = new DiagnosticsClient.Unreachable("refused");
    assertProblems("FAILURE REACHABILITY [c2] No response");
    assertFalse(statusIsHealthy());
  }

  @Test
  void anOutsideServiceFailsTheDoctorAndOnlyWarnsInTheStatus() {
    server("c1").findings = List.of(OBJECT_STORE.failure(List.of(), "Gone.", "Mount it."));
    List.of("r1", "r2")
        .forEach(name ->
            server(name).findings = List.of(CONSUMERS.failure(List.of(), "Lost.", "Copy it.")));
    assertProblems("FAILURE OBJECT_STORE [] Gone.", "FAILURE CONSUMERS [r1, r2] Lost.");
    var status = HealthReport.of(cluster.survey()).forStatus();
    assertTrue(status.healthy());
    assertEquals(2, status.count(Finding.Level.WARNING));
    assertEquals(
        1,
        cluster.report().findings().stream().filter(each -> each.check() == OBJECT_STORE).count());
  }

  @Test
  void anIsolatedFollowerFailsAlthoughItsNodeRespondsAndItHasNoLag() {
    server("n3").leaderContactMillis = 30_000;
    assertProblems(); // an idle leader with a long election timeout
    server("n3").knownLeader = null;
    assertProblems(
        "FAILURE REPLICAS [partition 1] The replica on n3 has no contact with its leader");
    assertFalse(statusIsHealthy());
  }

  @Test
  void aPartitionFailsUntilItsRefillHasFinished() {
    var refill = new PartitionRecovery(1, PartitionRecovery.Phase.INDEXING, 1, "n1", 3, List.of());
    cluster.properties = cluster.properties.with(PartitionRecovery.key(1), refill.encode());
    assertProblems("FAILURE REPLICAS [partition 1] Its refill has not finished");
  }

  @Test
  void aReplicaThatHasJustOpenedAndAMembersSmallDiskDoNotFailTheStatus() {
    server("n3").knownLeader = null;
    server("n3").leaderContactMillis = Long.MAX_VALUE;
    server("c1").freeGib = 1;
    var status = HealthReport.of(cluster.survey()).forStatus();
    assertTrue(status.healthy());
    assertEquals(2, status.count(Finding.Level.WARNING));
  }

  @Test
  void replicasMustRunAndKeepUp() {
    server("n3").appliedIndex = 29_999;
    assertProblems("WARNING REPLICAS [partition 1] The replica on n3 is catching up");
    server("n1").serves = false;
    assertProblems("FAILURE REPLICAS [partition 1] There is no leader");
    server("n1").fault = "bad block";
    server("n2").answer = new DiagnosticsClient.Unreachable("refused");
    assertProblems(
        "FAILURE REACHABILITY [n2]",
        "FAILURE REPLICAS [partition 1] Too few replicas run",
        "FAILURE REPLICAS [partition 1] The replica on n1 has stopped: bad block");
  }

  @Test
  void clocksAreComparedWithTheMedianOfTheNodes() {
    cluster.servers.values().forEach(each -> each.clock = new ClockReading(30_000, 1));
    server("n1").clock = new ClockReading(30_600, 1);
    server("r1").clock = new ClockReading(29_700, 1);
    server("c1").clock = new ClockReading(30_250, 1);
    assertProblems(
        "FAILURE CLOCKS [n1] The clock is 0.60 s ahead",
        "WARNING CLOCKS [r1] The clock is 0.30 s behind");
  }

  @Test
  void untrustedClocksHoldsAndLeadingPartitionsAreReported() {
    cluster.nodeClocks.put("n1", new ClockReport(false, 0, 0, 0));
    cluster.nodeClocks.put("n2", new ClockReport(true, 600_000, 0, 0));
    cluster.nodeClocks.put("n3", new ClockReport(true, 0, 365 * 86_400_000L, 7));
    assertProblems(
        "WARNING CLOCKS [n1] Other nodes have not confirmed",
        "WARNING CLOCKS [n2] The clock jumped forward, so TTL and stream trimming are held back for another 10 minutes",
        "WARNING CLOCKS [n3] The clock of partition 7 is 365 days ahead");
  }

  @Test
  void aSlowReplyIsNotMistakenForSkew() {
    server("n1").clock = new ClockReading(600, 400);
    assertProblems();
    server("n1").clock = new ClockReading(600, 900);
    assertProblems("WARNING CLOCKS [] Replies were so slow");
  }

  @Test
  void aMembersDeletionHoldIsReported() {
    cluster.memberClocks =
        Map.of("c1", new MemberClock(1, 0, 60_000, 600_000), "c2", MemberClock.UNKNOWN);
    assertProblems("WARNING CLOCKS [c1] The clock jumped forward");
  }

  @Test
  void theCommandsClockMattersForSignatures() {
    cluster.servers.values().forEach(each -> each.clock = new ClockReading(120_000, 1));
    assertProblems("WARNING CLOCKS [this machine]");
    cluster.servers.values().forEach(each -> each.clock = new ClockReading(-901_000, 1));
    assertProblems("FAILURE CLOCKS [this machine] The clock is 901.00 s ahead");
  }

  @Test
  void disksNeedSpaceAndAFastFsync() {
    server("n1").freeGib = 4;
    server("n2").freeGib = 14;
    server("n3").freeGib = 15;
    server("c1").fsyncMillis = 251;
    server("c2").fsyncMillis = 21;
    server("c3").fsyncMillis = 20;
    assertProblems(
        "FAILURE DISKS [n1] Only 4 GiB",
        "FAILURE DISKS [c1] An fsync",
        "WARNING DISKS [n2] Only",
        "WARNING DISKS [c2] An fsync");
  }

  @Test
  void aRoutersDiskIsOnlyACache() {
    List.of("r1", "n1").forEach(name -> server(name).fileSystem = "tmpfs");
    List.of("r2", "n2").forEach(name -> server(name).diskError = "Read-only file system");
    server("c1").fileSystem = "nfs4";
    server("c2").fileSystem = "overlay";
    assertProblems(
        "FAILURE DISKS [n2] Cannot write",
        "FAILURE DISKS [n1] The data is on tmpfs",
        "WARNING DISKS [c1]",
        "WARNING DISKS [c2]",
        "WARNING DISKS [r2] Cannot write");
  }

  @Test
  void fileLimitsDependOnTheRoleAndEqualFindingsAreMerged() {
    List.of("c1", "n1", "n2").forEach(name -> server(name).openFilesMax = 8_192);
    server("r1").openFilesMax = 1_024;
    server("r2").openFiles = 60_000;
    assertProblems(
        "FAILURE FILES [r1] The open file limit",
        "FAILURE FILES [r2] 60000 of",
        "WARNING FILES [n1, n2]");
  }

  @Test
  void certificatesMustBeCurrentAndLoadable() {
    server("c1").expiry = SurveyFixture.NOW.minusSeconds(1);
    server("c2").expiry = SurveyFixture.NOW.plus(Duration.ofDays(13));
    server("c3").expiry = SurveyFixture.NOW.plus(Duration.ofDays(14));
    server("n1").reloadFailing = true;
    server("n2").exposedKeys = List.of("/keys/tls.key");
    assertProblems(
        "FAILURE CERTIFICATES [c1] The tls certificate expired",
        "FAILURE CERTIFICATES [n1]",
        "WARNING CERTIFICATES [c2]",
        "WARNING CERTIFICATES [n2] Every user");
  }

  @Test
  void aCaRotationFailsWhereTheNewCaIsMissing() {
    cluster.servers.values().forEach(each -> each.trusted = List.of("ca", "new"));
    assertProblems();
    server("n1").authority = "new";
    server("n2").trusted = List.of("ca");
    assertProblems("FAILURE CERTIFICATES [n2, this command] ca.crt lacks the CA of n1.");
  }

  @Test
  void serversShareOneMasterKey() {
    server("r3").masterKey = "other";
    assertProblems("FAILURE CERTIFICATES [] These groups have different master keys");
  }

  @Test
  void aWildcardCoversOneLabel() {
    cluster.apiNames = List.of("db.example.com", "a.db.example.com", "a.b.db.example.com");
    assertProblems("FAILURE CERTIFICATES [r1, r2, r3] The API certificate is not valid for a.b.db");
  }

  @Test
  void anOpenClusterBeyondLoopbackIsAWarning() {
    cluster.secure = false;
    assertProblems("WARNING CERTIFICATES [] The cluster is open");
  }

  @Test
  void aDeadNodeIsReportedOnce() {
    server("n3").answer = new DiagnosticsClient.Unreachable("refused");
    server("n1").ports = new PortFacts(List.of(), Map.of("n3:1", "refused", "n3:2", "refused"));
    assertProblems("FAILURE REACHABILITY [n3] No response at n3:1 (refused).");
  }

  @Test
  void aBlockedPortNamesBothEnds() {
    server("n1").ports =
        new PortFacts(List.of("n3:1"), Map.of("n2:2", "timeout", "old:1", "refused"));
    server("n3").answer = new DiagnosticsClient.Unreachable("timeout");
    assertProblems(
        "FAILURE REACHABILITY [n3] No response at n3:1 (timeout). Other processes can",
        "FAILURE REACHABILITY [n1] Cannot connect to the Raft port of n2",
        "WARNING REACHABILITY [n1] Cannot connect to old:1");
  }

  @Test
  void aDrainedNodeMayBeStopped() {
    var node = cluster.add("n4", ProcessRole.STORAGE_NODE, "m4");
    node.az = "z1";
    assertProblems("WARNING ZONES [] Zones have uneven");
    node.answer = new DiagnosticsClient.Unreachable("refused");
    cluster.drained = Set.of("n4");
    assertProblems("WARNING REACHABILITY [n4]");
  }

  @Test
  void aControlPlaneWithoutLeaderOrMapFails() {
    cluster.hasLeader = false;
    cluster.clusterVersion = 0;
    cluster.servers.keySet().retainAll(Set.of("c1", "c2", "c3"));
    assertProblems(
        "FAILURE REACHABILITY [] The control plane has no leader",
        "FAILURE REACHABILITY [] No member has",
        "WARNING REACHABILITY [] No router");
  }

  @Test
  void noZoneMayHoldAMajority() {
    server("n2").az = "z1";
    assertProblems(
        "WARNING ZONES [zone z1] The loss of this zone stops partition 1.",
        "WARNING ZONES [] Storage nodes are in fewer",
        "WARNING ZONES [c1, c2]");
  }

  @Test
  void aDrainThatLeavesAMajorityInOneZoneFails() {
    cluster.add("n4", ProcessRole.STORAGE_NODE, "m4").az = "z1";
    cluster.drained = Set.of("n3");
    cluster.replicas = Map.of(1L, List.of("n1", "n2", "n4"));
    assertProblems(
        "FAILURE ZONES [zone z1] The loss of this zone stops partition 1.",
        "WARNING ZONES [] Storage nodes are in fewer");
  }

  @Test
  void aClusterInOneZoneDoesNotFail() {
    cluster.servers.values().forEach(each -> each.az = "z1");
    assertProblems(
        "WARNING ZONES [] Storage nodes are in fewer",
        "WARNING ZONES [c1, c2, c3]",
        "WARNING ZONES [r1, r2, r3]");
  }

  @Test
  void noZoneMayHoldAMajorityOfTheMembers() {
    server("c1").az = "z1";
    server("c2").az = "z1";
    assertProblems("WARNING ZONES [] The loss of zone z1 stops the control plane.");
  }

  @Test
  void zonesOnOneMachineAreNotIndependent() {
    cluster.servers.values().forEach(each -> each.machine = "m1");
    assertProblems(
        "WARNING ZONES [n1, n2, n3]", "WARNING ZONES [c1, c2, c3]", "WARNING ZONES [r1, r2, r3]");
    cluster.servers.values().forEach(each -> each.machine = "");
    assertProblems();
  }

  @Test
  void localModeGetsNoAdviceAboutClusterFlags() {
    cluster.servers.keySet().retainAll(Set.of("c1", "n1", "r1"));
    cluster.servers.values().forEach(each -> each.machine = "m1");
    cluster.replicas = Map.of(1L, List.of("n1"));
    server("c1").directory = "/data/control-plane";
    server("n1").directory = "/data/node-a";
    assertProblems("WARNING ZONES [] This is 'stator local'");
  }

  @Test
  void singleCopiesAreWarnings() {
    cluster.servers.keySet().removeAll(Set.of("c2", "c3", "r2", "r3"));
    cluster.replicas = Map.of(1L, List.of("n1"));
    assertProblems(
        "WARNING ZONES [] There is only one replica", "WARNING ZONES [c1]", "WARNING ZONES [r1]");
    cluster.replicas = Map.of();
    assertProblems(
        "FAILURE REPLICAS [] The cluster has no partitions",
        "WARNING ZONES [c1]",
        "WARNING ZONES [r1]");
  }

  @Test
  void eachStepOfAnUpgradeIsAWarning() {
    cluster.clusterVersion = 1;
    assertProblems("WARNING VERSIONS [] The processes support cluster version 2");
    server("n1").answer = new DiagnosticsClient.Unsupported();
    server("n1").clock = new ClockReading(2_000, 1);
    server("n2").release = "0.3.0";
    assertProblems(
        "FAILURE CLOCKS [n1]",
        "WARNING VERSIONS [n1] No facts",
        "WARNING VERSIONS [] Processes run different");
  }
}
