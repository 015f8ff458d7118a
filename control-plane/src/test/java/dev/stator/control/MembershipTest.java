package dev.stator.control;

import static dev.stator.control.TestControlPlane.newPeer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.reconcile.FakeNodes;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.membership.ControlPlaneMember.State;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.model.membership.RemovedNodes;
import dev.stator.model.table.Derived;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.proto.cluster.NewTable;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.Registration;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.MembershipClient;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.control.RefusedException.ZoneRiskException;
import dev.stator.rpc.map.MapFile;
import dev.stator.rpc.membership.NodeRemoval;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Membership changes with real Raft and real gRPC. */
@Slow
@Execution(ExecutionMode.CONCURRENT)
class MembershipTest {
  private static final String ACCOUNT = "000000000000";
  private static final String REGION = "us-east-1";

  @TempDir Path folder;

  @Test
  void oneMemberGrowsToThreeAndIsThenReplaced() throws Exception {
    var file = new MapFile(folder.resolve("map"));
    try (var control = new TestControlPlane(folder, 1)) {
      // The first member has a snapshot, and its Raft log has an address that it no longer uses.
      control.start("c1");
      createTable(control.client(), "First");
      control.stop("c1");
      var c1 = newPeer("c1");
      var c2 = newPeer("c2");
      control.startAlone(c1);
      try (var client = control.client(List.of(c1))) {
        client.watch("test", file, _ -> {});
        control.join(c2, c1);
        control.join(newPeer("c3"), c1);
        awaitVoters(control, "c1", "c2", "c3");
        long version = control.member("c1").image().version();
        Await.until("the saved map", () -> file.load().version() >= version);
      }

      control.stop("c1");
      var client = control.client(List.of(c1));
      var watch = client.watch("test", file, _ -> {});
      createTable(client, "WithoutFirstMember");
      control.startAlone(c1);
      Await.until("c1 to catch up", () -> hasTable(control, "c1", "WithoutFirstMember"));
      assertEquals(3, client.members().members().size());

      control.stop("c1");
      remove(client, "c1");
      assertFails("c1 was removed", control.startAlone(c1).rejected());
      control.stop("c1");
      assertThrowsWith(IOException.class, "c1 was removed", () -> control.startAlone(c1));

      control.join(newPeer("c4"), c2);
      awaitVoters(control, "c2", "c3", "c4");
      control.stop("c2");
      createTable(client, "Last");
      watch.await(image -> image.table(ACCOUNT, REGION, "Last") != null, Await.TIMEOUT);
      assertFalse(client.addresses().contains(c1.serviceAddress()));
      assertTrue(hasTable(control, "c4", "First"));
    }
  }

  @Test
  void leadersAreRemovedUntilOneMemberIsLeft() throws Exception {
    try (var control = new TestControlPlane(folder, 3)) {
      var ids = startAll(control);
      var client = control.client();
      createTable(client, "Kept");
      while (ids.size() > 1) {
        awaitInTouch(control, ids);
        String leader = control.awaitLeader();
        remove(client, leader);
        assertFails(leader + " was removed", control.member(leader).rejected());
        control.stop(leader);
        ids.remove(leader);
      }
      String last = ids.getFirst();
      assertThrowsWith(RefusedException.class, "last voting member", () -> remove(client, last));

      control.stop(last);
      control.start(last); // with the flags that name all three
      createTable(client, "Later");
      assertEquals(ids, control.member(last).voters());
      assertTrue(hasTable(control, last, "Kept"));
    }
  }

  @Test
  void aRemovalKeepsTheMajorityAndSurvivesARestartOfTheLeader() throws Exception {
    try (var control = new TestControlPlane(folder, 3)) {
      var ids = startAll(control);
      var client = control.client();
      createTable(client, "Kept");
      awaitInTouch(control, ids);
      String dead = ids.getFirst();
      control.stop(dead);
      ids.remove(dead);
      assertThrowsWith(
          RefusedException.class,
          "these members first: " + dead,
          () -> remove(client, ids.getFirst()));
      assertThrowsWith(RefusedException.class, "no member c9", () -> remove(client, "c9"));

      awaitInTouch(control, ids);
      new MembershipClient(client).removeMember(dead, false);
      String leader = control.awaitLeader();
      control.stop(leader);
      control.start(leader);
      awaitVoters(control, ids.toArray(String[]::new));
    }
  }

  @Test
  void aMemberThatLostItsDiskNeitherVotesNorMisleadsWatchers() throws Exception {
    try (var control = new TestControlPlane(folder, 0)) {
      var c1 = newPeer("c1");
      var c2 = newPeer("c2");
      var c3 = newPeer("c3");
      control.startAlone(c1);
      control.join(c2, c1);
      control.join(c3, c1);
      awaitVoters(control, "c1", "c2", "c3");
      var image = control.member("c1").image();
      var file = new MapFile(folder.resolve("map"));
      file.store(image);
      control.stop("c1");

      var via = List.of(c2.serviceAddress());
      var empty = folder.resolve("empty");
      assertFails(
          "already has a member c1",
          control.start(newPeer("c1"), empty, List.of(), via, false).joined());
      control.stop("c1");
      assertFails("members remove c1", control.start(c1, empty, List.of(), via, false).joined());
      control.stop("c1");
      assertFails(
          "has not finished joining",
          control.start(c1, empty, List.of(), List.of(), false).joined());
      control.stop("c1");

      assertFails(
          "members remove c1",
          control
              .start(c1, folder.resolve("rejoin"), List.of(c1, c2, c3), List.of(), true)
              .joined());
      control.stop("c1");

      // Without a MemberSupervisor it stays in another cluster, while the leader still sends it the
      // log.
      var other = control.start(c1, folder.resolve("other"), List.of(), List.of(), false);
      Await.until("another cluster", () -> !other.image().clusterId().isEmpty());
      var seen = ConcurrentHashMap.<String>newKeySet();
      var client = control.client(List.of(c1));
      var watch = client.watch("test", file, map -> seen.add(map.clusterId()));
      createTable(client, "Later");
      watch.await(map -> map.table(ACCOUNT, REGION, "Later") != null, Await.TIMEOUT);
      assertEquals(Set.of(image.clusterId()), seen);
      assertEquals(List.of("c1"), other.voters());
      assertFalse(hasTable(control, "c1", "Later"));
      control.stop("c1");

      remove(client, "c1");
      control.join(new Peer("c4", c1.raftAddress(), c1.serviceAddress()), c2);
      awaitVoters(control, "c2", "c3", "c4");
    }
  }

  @Test
  void aNodeIsDrainedAndRemovedOnlyIfItsZoneHasAnother() throws Exception {
    removeNode(/* dead= */ false);
  }

  /** Waits for the node's heartbeats to expire. */
  @Test
  @Soak
  void aDeadNodeIsRemoved() throws Exception {
    removeNode(/* dead= */ true);
  }

  private void removeNode(boolean dead) throws Exception {
    var fakes = new FakeNodes();
    try (var control = new TestControlPlane(folder, 1);
        var n1 = new FakeStorageNode(fakes, "A");
        var n2 = new FakeStorageNode(fakes, "B");
        var n3 = new FakeStorageNode(fakes, "C");
        var n4 = new FakeStorageNode(fakes, "A");
        var n5 = new FakeStorageNode(fakes, "C");
        var n6 = new FakeStorageNode(fakes, "C")) {
      var member = control.start("c1");
      var client = control.client();
      var membership = new MembershipClient(client);
      var watch = client.watch("test", null, _ -> {});
      List.of(n1, n2, n3).forEach(node -> node.register(client));
      watch.await(
          image ->
              !image.partitions().isEmpty()
                  && image.partitions().values().stream().allMatch(PartitionRecord::active),
          Await.TIMEOUT);
      assertThrowsWith(
          RefusedException.class, "no node n9", () -> membership.removeNode("n9", false));
      assertThrowsWith(
          RefusedException.class,
          "Start another storage node",
          () -> membership.removeNode("n3", false));
      n4.register(client);
      assertThrowsWith(
          ZoneRiskException.class,
          "Without n3, the loss of zone A would stop",
          () -> membership.removeNode("n3", false));
      assertThrowsWith(
          ZoneRiskException.class,
          "storage node in zone C",
          () -> client.submit(new JobSpec.Drain("n3")));

      n5.register(client);
      n3.heartbeat(client);
      fakes.stop("n3", dead);
      var running = dead ? List.of(n1, n2, n4, n5) : List.of(n1, n2, n3, n4, n5);
      assertInstanceOf(NodeRemoval.Draining.class, membership.removeNode("n3", false));
      Await.until(
          "the removal",
          () -> {
            running.forEach(node -> node.heartbeat(client));
            return membership.removeNode("n3", false) instanceof NodeRemoval.Removed;
          });

      var image = watch.await(map -> RemovedNodes.contains(map, "n3"), Await.TIMEOUT);
      assertEquals(Set.of("n1", "n2", "n4", "n5"), image.nodes().keySet());
      image
          .partitions()
          .values()
          .forEach(each -> assertEquals(Set.of("n1", "n2", "n5"), Set.copyOf(each.replicas())));
      assertEquals(
          List.of("n1", "n2", "n4", "n5"),
          client.members().reports().stream().map(NodeReport::nodeId).toList());
      assertEquals(new NodeRemoval.Removed(), membership.removeNode("n3", false));
      var returning =
          new Registration(
              member.image().clusterId(), "n3", REGION, "C", "h", "h:1", "h:2", "", "");
      assertThrowsWith(RefusedException.class, "n3 was removed", () -> client.register(returning));
      assertEquals("n6", n6.register(client).nodeId());
      assertEquals(List.of(), fakes.broken());
    }
  }

  private static List<String> startAll(TestControlPlane control) throws IOException {
    var ids = new ArrayList<String>();
    for (var member : control.members) {
      control.start(member.id());
      ids.add(member.id());
    }
    return ids;
  }

  private static void awaitInTouch(TestControlPlane control, List<String> ids) {
    control.awaitLeader();
    ids.forEach(
        id -> Await.until(id + " to be ready", () -> control.member(id).notReadyBecause() == null));
  }

  /** Waits until each of these members has exactly them as voters, in Raft and in the record. */
  private static void awaitVoters(TestControlPlane control, String... ids) {
    for (String id : ids) {
      var member = control.member(id);
      Await.until(
          "the voters on " + id,
          () -> {
            member.joined().getNow(null); // throws if it was refused
            var recorded = ControlPlaneMembers.of(member.image()).active();
            return Set.copyOf(member.voters()).equals(Set.of(ids))
                && recorded.size() == ids.length
                && recorded.stream().allMatch(each -> each.state() == State.VOTER)
                && member.notReadyBecause() == null;
          });
    }
  }

  private static void remove(ControlPlaneClient client, String memberId) {
    Await.until(
        "the removal of " + memberId,
        () -> {
          try {
            return new MembershipClient(client).removeMember(memberId, true);
          } catch (ControlPlaneUnavailableException e) {
            return false;
          }
        });
  }

  private static void createTable(ControlPlaneClient client, String name) {
    var table =
        new NewTable(
            ACCOUNT,
            REGION,
            name,
            new KeyAttribute("pk", KeyType.S),
            null,
            Derived.NOTHING,
            "{}",
            1);
    Await.until(
        "the creation of " + name,
        () -> {
          try {
            client.createTable(table);
            return true;
          } catch (ControlPlaneUnavailableException e) {
            return false;
          }
        });
  }

  private static boolean hasTable(TestControlPlane control, String memberId, String name) {
    return control.member(memberId).image().table(ACCOUNT, REGION, name) != null;
  }

  private static void assertFails(String expected, CompletionStage<?> stage) {
    assertThrowsWith(
        ExecutionException.class,
        expected,
        () -> stage.toCompletableFuture().get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  private static void assertThrowsWith(
      Class<? extends Exception> type, String expected, Executable action) {
    String message = String.valueOf(assertThrows(type, action).getMessage());
    assertTrue(message.contains(expected), message);
  }
}
