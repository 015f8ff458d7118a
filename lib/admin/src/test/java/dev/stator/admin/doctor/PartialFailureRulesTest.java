package dev.stator.admin.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.status.StatusReport;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.proto.node.LatencyReport;
import dev.stator.proto.node.ReplicaProgress;
import dev.stator.rpc.diagnostics.DiagnosticsClient;
import dev.stator.rpc.diagnostics.KnownRouters;
import dev.stator.rpc.health.HealthReport;
import dev.stator.rpc.health.MemberRules;
import dev.stator.rpc.health.ReplicaRules;
import dev.stator.rpc.health.RouterRules;
import dev.stator.rpc.relay.LinkProblem;
import dev.stator.runtime.diagnostics.PortFacts;
import dev.stator.runtime.security.ProcessRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Faults that leave a process running, and processes that do not answer a survey. */
class PartialFailureRulesTest {
  private static final String DEAD = "The router has sent no heartbeat";

  private final SurveyFixture cluster = new SurveyFixture();
  private final AtomicLong nanos = new AtomicLong();
  private final KnownRouters member1 = new KnownRouters(nanos::get);
  private final KnownRouters member2 = new KnownRouters(nanos::get);

  private SurveyFixture.Draft server(String name) {
    return cluster.servers.get(name);
  }

  /** Each expected text is the start of "LEVEL subjects: message". */
  private void assertStatus(String... expected) {
    cluster.knownRouters = Stream.concat(member1.list().stream(), member2.list().stream()).toList();
    var texts =
        HealthReport.of(cluster.survey()).forStatus().findings().stream()
            .map(each -> each.level() + " " + each.text())
            .toList();
    assertEquals(expected.length, texts.size(), texts.toString());
    for (int i = 0; i < expected.length; i++) {
      assertTrue(texts.get(i).startsWith(expected[i]), texts.toString());
    }
  }

  private void passSeconds(long seconds) {
    nanos.addAndGet(seconds * 1_000_000_000);
  }

  @Test
  void aStalledDiskIsReportedOnceAndNotAsAPermissionProblem() {
    server("n2").diskStallMicros = 9_000_000;
    assertStatus();
    server("n2").diskStallMicros = 10_000_000;
    assertStatus("FAILURE n2: The disk has stalled");
    server("n2").diskError = "the test write took over 4 seconds";
    var problems = cluster.report().problems();
    assertEquals(1, problems.size(), problems.toString());
    assertTrue(problems.getFirst().advice().startsWith("Check the volume"));
  }

  @Test
  void aReplicaThatIsBehindInTimeIsStuckUnlessItMakesProgress() {
    server("n3").progress = new ReplicaProgress(11_000, false, List.of());
    assertStatus(); // it has every entry
    server("n3").appliedIndex -= 5;
    assertStatus("FAILURE partition 1: The replica on n3 is stuck");
    server("n3").appliedLater = 1;
    assertStatus("WARNING partition 1: The replica on n3 is catching up");
  }

  @Test
  void aRestrictedReplicaNamesTheNodeThatItWaitsFor() {
    server("n3").answer = new DiagnosticsClient.Unreachable("refused");
    server("n2").progress = new ReplicaProgress(-1, true, List.of("n3"));
    assertStatus("FAILURE n3: No response"); // the leader repairs it
    server("n1").serves = false;
    cluster.servers.values().forEach(each -> each.knownLeader = null);
    assertStatus("FAILURE n3: No response", "FAILURE partition 1: The replica on n2 waits for n3");
    var snapshot = cluster.survey().snapshot();
    assertEquals(
        1,
        ReplicaRules.waiting(snapshot, snapshot.image().partitions().values().iterator().next())
            .size());
  }

  @Test
  void anExtraVoterIsShownAndCountsTowardsTheMajority() {
    cluster.add("n4", ProcessRole.STORAGE_NODE, "m4").az = "z1";
    List.of("n1", "n2", "n4")
        .forEach(id -> server(id).reportedVoters = List.of("n1", "n2", "n3", "n4"));
    assertStatus("WARNING partition 1: It has an extra voter, and needs 3 of n1, n2, n3, n4.");

    failWithoutLeader("n1", "n4");

    assertEquals(List.of("n1 VOTER", "n2 VOTER", "n3 VOTER", "n4 VOTER"), votes());
    assertTrue(partition().lostMajority());
    assertStatus(
        "FAILURE n1",
        "FAILURE n4",
        "FAILURE partition 1: Too few replicas run to elect a leader, so requests fail. Its voters are changing: it needs 3 of n1, n2, n3, n4.");
  }

  @Test
  void aJointConfigurationIsShownAndNeedsBothMajorities() {
    cluster.add("n4", ProcessRole.STORAGE_NODE, "m4").az = "z1";
    for (var id : List.of("n2", "n4")) {
      server(id).reportedVoters = List.of("n2", "n3");
      server(id).transition = VoterTransition.of(List.of("n4"), List.of("n1"));
    }
    failWithoutLeader("n1", "n4");
    assertEquals(List.of("n1 LEAVING", "n2 VOTER", "n3 VOTER", "n4 JOINING"), votes());
    assertFalse(partition().lostMajority());

    server("n1").answer = null;
    failWithoutLeader("n3");
    assertTrue(partition().lostMajority());
    assertStatus(
        "FAILURE n3",
        "FAILURE n4",
        "FAILURE partition 1: Too few replicas run to elect a leader, so requests fail. Its voters are changing: it needs 2 of n1, n2, n3, and 2 of n2, n3, n4.");
  }

  private void failWithoutLeader(String... nodeIds) {
    server("n1").serves = false;
    cluster.servers.values().forEach(each -> each.knownLeader = null);
    for (var id : nodeIds) {
      server(id).answer = new DiagnosticsClient.Unreachable("refused");
    }
  }

  private StatusReport.Partition partition() {
    return StatusReport.withoutLeader(cluster.survey()).partitions().getFirst();
  }

  private List<String> votes() {
    return partition().replicas().stream().map(each -> each.nodeId() + " " + each.vote()).toList();
  }

  @Test
  void conflictingHistoriesAreReportedOnceInsteadOfTheMissingLeader() {
    server("n1").serves = false;
    for (var each : cluster.servers.values()) {
      each.knownLeader = null;
      each.followerRole = "CONFLICT";
    }
    assertStatus("FAILURE partition 1: It has stopped, because its replicas have conflicting");
  }

  @Test
  void theFollowersAreAskedAboutALeaderThatDoesNotAnswer() {
    server("n1").answer = DiagnosticsClient.Unreachable.TIMED_OUT;
    assertStatus(
        "FAILURE n1: No response", "WARNING partition 1: Whether its leader n1 serves is unknown");
    assertTrue(
        StatusReport.withoutLeader(cluster.survey()).partitions().getFirst().leaderUnknown());
    cluster.servers.values().forEach(each -> each.leaderContactMillis = 6_000);
    assertStatus("FAILURE n1: No response", "FAILURE partition 1: There is no leader");
    server("n2").answer = DiagnosticsClient.Unreachable.TIMED_OUT;
    server("n3").answer = DiagnosticsClient.Unreachable.TIMED_OUT;
    assertStatus(
        "FAILURE n1",
        "FAILURE n2",
        "FAILURE n3",
        "FAILURE partition 1: Whether it serves is unknown");
  }

  @Test
  void theMembersAreAskedAboutALeaderThatDoesNotAnswer() {
    cluster.hasLeader = false;
    server("c1").answer = DiagnosticsClient.Unreachable.TIMED_OUT;
    assertStatus("FAILURE Whether the control plane has a leader is unknown", "FAILURE c1");
    cluster.servers.values().forEach(each -> each.inTouch = false);
    assertStatus("FAILURE The control plane has no leader", "FAILURE c1");
  }

  @Test
  void aMemberReportsItsDiskItsLagAndTheMemberThatItWaitsFor() {
    var progress = new ReplicaProgress(11_000, true, List.of("c3"));
    var stalled = new LatencyReport(0, 0, 10_000_000, 0, 0, 0, Map.of(), true);
    var lagMax = Duration.ofSeconds(10);
    server("c2").findings = MemberRules.ofOwnProgress("c2", true, progress, lagMax, stalled);
    assertStatus(
        "WARNING c2: The member is over 10 seconds behind", "FAILURE c2: The disk has stalled");
    server("c2").findings =
        MemberRules.ofOwnProgress("c2", false, progress, lagMax, LatencyReport.NONE);
    assertStatus("FAILURE c2: The member waits for c3");
  }

  @Test
  void aRouterReportsOnlyLastingFaultsOfLinksToRunningPeers() {
    var problems =
        List.of(
            new LinkProblem("n1", "n1:1", LinkProblem.Kind.SLOW, "n2", 5_000),
            new LinkProblem("n2", "n2:1", LinkProblem.Kind.SLOW, "n1", 1_000),
            new LinkProblem("n3", "n3:1", LinkProblem.Kind.UNREACHABLE, null, 9_000));
    server("r1").findings = RouterRules.ofOwnLinks(problems, ClusterImage.EMPTY);
    assertStatus("WARNING r1: Its link to n1 is slow");
  }

  @Test
  void aCutLinkNamesBothEnds() {
    server("r1").ports = new PortFacts(List.of(), Map.of("n2:1", "timed out", "old:1", "refused"));
    assertStatus("FAILURE r1: Cannot connect to the service port of n2");
  }

  @Test
  void aDeadRouterIsReportedUntilItReturnsOrAnHourHasPassed() {
    member1.record("a:1", 1, false, true);
    passSeconds(11);
    assertStatus("WARNING router a:1: " + DEAD);
    member2.record("a:1", 2, false, true);
    assertStatus();
    passSeconds(3_600);
    assertStatus("WARNING router a:1: " + DEAD);
    passSeconds(1);
    assertStatus();
  }

  @Test
  void aShutdownCountsIfOneMemberSawItAndHeartbeatsArriveLate() {
    member1.record("a:1", 1, true, true);
    passSeconds(1);
    member1.record("a:1", 1, false, true);
    member2.record("a:1", 1, false, true);
    passSeconds(11);
    assertStatus();
    member1.record("a:1", 2, false, true);
    passSeconds(11);
    assertStatus("WARNING router a:1: " + DEAD);
  }

  @Test
  void aNewRouterReplacesOneDeadRouterAndARestartedOneReplacesNone() {
    member1.record("r1:1", 1, false, true);
    member1.record("a:1", 2, false, true);
    passSeconds(1);
    member1.record("a:1", 2, false, true);
    member1.record("b:1", 3, false, true);
    passSeconds(1);
    member1.record("b:1", 3, false, true);
    passSeconds(11);
    member2.record("r1:1", 4, false, true);
    assertStatus("WARNING router b:1, router a:1: " + DEAD);
    member1.record("r2:1", 5, false, true);
    assertStatus("WARNING router a:1: " + DEAD);
    member1.record("r3:1", 6, false, true);
    assertStatus();
  }

  @Test
  void aRouterThatIsAttachedToAHungMemberIsUnknown() {
    member1.record("a:1", 1, false, true);
    server("c3").answer = DiagnosticsClient.Unreachable.TIMED_OUT;
    assertStatus("FAILURE c3", "WARNING router a:1: The router's state is unknown");
  }
}
