package dev.stator.control.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.cluster.membership.NodeRegistrar.Decision;
import dev.stator.control.core.metadata.MetadataCommand.AdmitNode;
import dev.stator.control.core.metadata.MetadataCommand.ReadmitNode;
import dev.stator.control.core.reconcile.ControlPlaneFixture;
import dev.stator.model.Bytes;
import dev.stator.proto.node.Registration;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NodeRegistrarTest extends ControlPlaneFixture {
  private final Map<String, String> nodeAt = new HashMap<>();
  private NodeRegistrar registrar;

  @BeforeEach
  void startThreeNodes() throws InterruptedException {
    cluster(3);
    for (int i = 1; i <= 3; i++) {
      nodeAt.put("h" + i + ":2", "n" + i);
    }
    registrar =
        new NodeRegistrar(
            control::metadata, control.reports(), nodeAt::get, List::of, control::nanoTime);
  }

  @Test
  void aLostDiskIsReplacedOnceTheOthersHaveShownAMajority() throws InterruptedException {
    var node = startEmpty(1);
    assertWaits(node, "has just sent a heartbeat");
    heartbeatsAfter(2);
    assertEquals(new Decision.Propose(new AdmitNode(node)), decide(node));
  }

  @Test
  void reportsFromBeforeTheFirstAttemptProveNothing() throws InterruptedException {
    var node = startEmpty(1);
    heartbeatsAfter(2);
    nodes.stop("n2", true);
    assertWaits(node, "partitions 1, 2, 3 have no working majority without node n1");
    heartbeatsAfter(1);
    assertWaits(node, "mount that node's disk");
  }

  /** The last heartbeats of the other nodes are a little newer than that of the first. */
  @Test
  void attemptsFromBeforeTheNodeReturnedProveNothing() throws InterruptedException {
    assertWaits(startEmpty(1), "heartbeat");
    nodes.stop("n1", false);
    heartbeatsAfter(1);

    var node = startEmpty(1);
    heartbeatsAfter(1);
    nodes.stop("n2", true);
    nodes.stop("n3", true);
    heartbeatsAfter(1);
    assertWaits(node, "mount that node's disk");
  }

  @Test
  void aNodeThatStopsDuringTheWaitNoLongerCounts() throws InterruptedException {
    var node = startEmpty(1);
    assertWaits(node, "heartbeat");
    heartbeatsAfter(2);
    nodes.stop("n2", true);
    heartbeatsAfter(2);
    assertWaits(node, "no working majority");
    nodes.stop("n2", false);
    heartbeatsAfter(1);
    assertInstanceOf(Decision.Propose.class, decide(node));
  }

  @Test
  void aStoppedReplicaIsNoPartOfTheMajority() throws InterruptedException {
    var node = startEmpty(1);
    nodes.damage(group(2).leader.equals("n2") ? "n3" : "n2", 2);
    assertWaits(node, "heartbeat");
    heartbeatsAfter(2);
    assertWaits(node, "partition 2 has no working majority");
  }

  @Test
  void aMajorityWithoutALeaderIsNotEnough() throws InterruptedException {
    var node = startEmpty(1);
    group(3).leader = null;
    assertWaits(node, "heartbeat");
    heartbeatsAfter(2);
    assertWaits(node, "partition 3 has no working majority");
  }

  /** A move has added a fourth voter, which is down. */
  @Test
  void halfOfTheVotersAreNotEnough() throws InterruptedException {
    var node = startEmpty(1);
    group(2).voters.add("n9");
    assertWaits(node, "heartbeat");
    heartbeatsAfter(2);
    assertWaits(node, "partition 2 has no working majority");
  }

  @Test
  void aCopiedConfigFileNeverTakesTheAddress() throws InterruptedException {
    var copy = registration("", 1, "");
    var refusal = assertInstanceOf(Decision.Refuse.class, decide(copy));
    assertTrue(refusal.reason().startsWith("Node n1 is running at h1:2."), refusal.reason());

    control.pass(Duration.ofMinutes(1));
    assertInstanceOf(Decision.Refuse.class, decide(registration("", 1, "n1")));
    assertInstanceOf(Decision.Refuse.class, decide(registration("", 4, "n1")));

    nodes.stop("n1", true);
    nodeAt.remove("h1:2");
    assertWaits(copy, "does not reach this process at h1:2");
    heartbeatsAfter(2);
    assertWaits(copy, "does not reach this process at h1:2");
  }

  @Test
  void anOperatorCanDeclareTheDisksLost() throws InterruptedException {
    var first = startEmpty(1);
    startEmpty(2);
    registrar.acceptLoss();
    heartbeatsAfter(11);
    assertInstanceOf(Decision.Propose.class, decide(registration("", 2, "n2")));
    assertInstanceOf(Decision.Refuse.class, decide(registration("", 2, "n1")));

    assertWaits(first, "--replaces n1");
    assertFalse(registrar.isAdmittingAfterLoss());
    registrar.acceptLoss();
    assertInstanceOf(Decision.Propose.class, decide(first));
    register("n4", "h1", "az1");
    assertTrue(registrar.isAdmittingAfterLoss(), "n4 has not reported yet");
    heartbeatsAfter(1);
    assertFalse(registrar.isAdmittingAfterLoss());
  }

  @Test
  void aNeededDirectoryReturnsAtOnceUnlessItsSuccessorRuns() throws InterruptedException {
    startEmpty(1);
    startEmpty(2);
    register("n4", "h1", "az1");
    var original = registration("n1", 1, "");

    nodeAt.put("h1:2", "n4");
    assertInstanceOf(Decision.Refuse.class, decide(original));
    nodeAt.put("h1:2", "n1");
    assertEquals(new Decision.Propose(new ReadmitNode(original)), decide(original));
  }

  @Test
  void anOutdatedDirectoryWaitsWhileItsSuccessorIsNeeded() throws InterruptedException {
    startEmpty(1);
    register("n4", "h1", "az1");
    control.pass(Duration.ofMinutes(1));
    control.settle();
    nodes.stop("n4", true);
    nodes.stop("n2", true);
    nodeAt.put("h1:2", "n1");
    var original = registration("n1", 1, "");

    assertWaits(original, "with the directory of n4");
    nodes.stop("n2", false);
    heartbeatsAfter(2);
    assertEquals(new Decision.Propose(new ReadmitNode(original)), decide(original));
  }

  private Registration startEmpty(int machine) {
    nodes.stop("n" + machine, true);
    nodeAt.put("h" + machine + ":2", "");
    return registration("", machine, "");
  }

  private Registration registration(String nodeId, int machine, String replaces) {
    String host = "h" + machine;
    String cluster = nodeId.isEmpty() ? "" : image().clusterId();
    return new Registration(
        cluster, nodeId, "r", "az" + machine, host, host + ":1", host + ":2", "", replaces);
  }

  private void heartbeatsAfter(int seconds) {
    control.pass(Duration.ofSeconds(seconds));
    nodes.reports().forEach(control.reports()::reported);
  }

  private Decision decide(Registration node) throws InterruptedException {
    return registrar.decide(Bytes.EMPTY, node);
  }

  private void assertWaits(Registration node, String text) throws InterruptedException {
    String reason = assertInstanceOf(Decision.Wait.class, decide(node)).reason();
    assertTrue(reason.contains(text), reason);
  }
}
