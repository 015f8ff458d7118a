package dev.stator.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.reconcile.FakeNodes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.StreamSchema;
import dev.stator.model.table.StreamView;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.cluster.ChangedTable;
import dev.stator.proto.cluster.NewTable;
import dev.stator.proto.cluster.TableChange;
import dev.stator.proto.node.Registration;
import dev.stator.proto.wire.ControlPlaneServiceGrpc;
import dev.stator.proto.wire.JobsRequest;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.control.RegistrationPendingException;
import dev.stator.rpc.map.MapFile;
import dev.stator.rpc.map.MapWatch;
import dev.stator.runtime.grpc.GrpcChannels;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import dev.stator.testing.TestPorts;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests members over real Raft and gRPC. The storage nodes are fakes that follow the rules of real
 * nodes.
 */
@Slow
@Execution(ExecutionMode.CONCURRENT)
class ControlPlaneTest {
  private static final String ACCOUNT = "000000000000";
  private static final String REGION = "us-east-1";

  @TempDir Path folder;

  @Test
  void oneMemberMakesAClusterAndTables() throws Exception {
    try (var control = new TestControlPlane(folder, 1)) {
      control.start("c1");
      var nodes = new FakeNodes();
      try (var n1 = new FakeStorageNode(nodes, "A");
          var n2 = new FakeStorageNode(nodes, "B");
          var n3 = new FakeStorageNode(nodes, "C")) {
        control.awaitLeader();
        var client = control.client();
        assertEquals("n1", n1.register(client).nodeId());
        assertEquals("n2", n2.register(client).nodeId());
        assertEquals("n3", n3.register(client).nodeId());
        try (var watch = client.watch("test", new MapFile(folder.resolve("map")), image -> {})) {
          watch.await(ControlPlaneTest::cut, Await.TIMEOUT);

          for (int i = 0; i < 20; i++) {
            var name = "T" + i;
            assertInstanceOf(TableChange.Accepted.class, client.createTable(table(name)));
            watch.await(image -> status(image, name) == TableRecord.Status.ACTIVE, Await.TIMEOUT);
          }
          assertInstanceOf(TableChange.Exists.class, client.createTable(table("T1")));
          assertInstanceOf(
              TableChange.NotFound.class, client.deleteTable(ACCOUNT, REGION, "None", 0));
          long revision = change(client, watch);
          assertInstanceOf(
              TableChange.Changed.class, client.deleteTable(ACCOUNT, REGION, "T1", revision - 1));
          int id = watch.image().table(ACCOUNT, REGION, "T1").schema().tableId();
          assertInstanceOf(
              TableChange.NotFound.class,
              client.deleteTable(ACCOUNT, REGION, "T1", revision, id ^ 1));
          assertInstanceOf(
              TableChange.Accepted.class, client.deleteTable(ACCOUNT, REGION, "T1", revision, id));
          watch.await(image -> image.table(ACCOUNT, REGION, "T1") == null, Await.TIMEOUT);
          for (var node : List.of(n1, n2, n3)) {
            node.heartbeat(client);
            assertTrue(node.tokenTerm > 0 && node.announcedTerm >= node.tokenTerm);
          }
          assertEquals(3, client.members().reports().size());
          assertEquals(List.of(), nodes.broken());
        }
      }
    }
  }

  /** Gives table T1 an index, and returns its revision. */
  private static long change(ControlPlaneClient client, MapWatch watch) throws Exception {
    var before = table(watch.image());
    var index =
        IndexSchema.global(
            "byTitle",
            IndexSchema.UNDRAWN,
            List.of(new KeyAttribute("title", KeyType.S)),
            1,
            IndexProjection.ALL);
    var change = new ChangedTable(before, Derived.of(List.of(index)), "{old}", "{new}", 1);
    var accepted = assertInstanceOf(TableChange.Accepted.class, client.updateTable(change));
    assertEquals(TableRecord.Status.UPDATING, accepted.table().status());
    var image =
        watch.await(
            map ->
                map.version() >= accepted.version()
                    && status(map, "T1") == TableRecord.Status.ACTIVE
                    && table(map).schema().indexes().stream().noneMatch(table(map)::builds),
            Await.TIMEOUT);
    var after = table(image);
    assertEquals("{new}", after.definition());
    var drawn = after.schema().indexes().getFirst();
    assertEquals(index.name(), drawn.name());
    assertTrue(Integer.compareUnsigned(drawn.id(), Keyspace.TABLE_ID_MIN) >= 0, drawn.toString());
    assertInstanceOf(TableChange.Changed.class, client.updateTable(change));
    return after.revision();
  }

  private static TableRecord table(ClusterImage image) {
    return Objects.requireNonNull(image.table(ACCOUNT, REGION, "T1"));
  }

  @Test
  void aLostDiskIsRepaired() throws Exception {
    var nodes = new FakeNodes();
    try (var control = new TestControlPlane(folder, 1);
        var n1 = new FakeStorageNode(nodes, "A");
        var n2 = new FakeStorageNode(nodes, "B");
        var n3 = new FakeStorageNode(nodes, "C")) {
      control.start("c1");
      var client = control.client();
      n1.register(client);
      n2.register(client);
      n3.register(client);
      try (var watch = client.watch("test", null, image -> {})) {
        watch.await(ControlPlaneTest::cut, Await.TIMEOUT);
        assertThrows(RefusedException.class, () -> n3.register(client), "n3 still runs");
        n3.loseDisk();
        assertThrows(RegistrationPendingException.class, () -> n3.register(client));
        Await.until(
            "the others show their majority",
            () -> {
              n1.heartbeat(client);
              n2.heartbeat(client);
              try {
                return n3.register(client).nodeId().equals("n4");
              } catch (RegistrationPendingException e) {
                return false;
              }
            });
        var repaired =
            watch.await(
                image ->
                    image.partitions().values().stream()
                        .allMatch(p ->
                            new TreeSet<>(p.replicas())
                                .equals(new TreeSet<>(List.of("n1", "n2", "n4")))),
                Await.TIMEOUT);
        var lost = repaired.nodes().get("n3");
        assertNotNull(lost);
        assertEquals("n4", lost.replacedBy());
        nodes.groups().values().forEach(group -> assertTrue(group.voters.contains("n4")));
        assertEquals(List.of(), nodes.broken());

        String address = "127.0.0.1:" + TestPorts.reserve();
        var repeated =
            client.registration(
                new Registration("", "", REGION, "A", "127.0.0.1", address, address, "", ""));
        assertEquals("n5", repeated.get().nodeId());
        assertEquals("n5", repeated.get().nodeId());

        var foreign = new Registration("other", "n1", REGION, "A", "h", "h:1", "h:2", "", "");
        var refused = assertThrows(RefusedException.class, () -> client.register(foreign));
        assertTrue(String.valueOf(refused.getMessage()).contains("belongs to cluster other"));
      }
    }
  }

  @Test
  void threeMembersOutliveTheirLeader() throws Exception {
    try (var control = new TestControlPlane(folder, 3)) {
      for (var member : control.members) {
        control.start(member.id());
      }
      var client = control.client();
      var versions = new CopyOnWriteArrayList<Long>();
      try (var watch = client.watch("test", null, image -> versions.add(image.version()))) {
        watch.await(image -> !image.clusterId().isEmpty(), Await.TIMEOUT);
        assertInstanceOf(TableChange.Accepted.class, client.createTable(table("Before")));
        for (var member : control.members) {
          Await.until(
              member.id() + " to follow",
              () -> control.member(member.id()).image().table(ACCOUNT, REGION, "Before") != null);
        }
        var leader = control.awaitLeader();
        control.stop(leader);
        assertInstanceOf(TableChange.Accepted.class, client.createTable(table("After")));
        watch.await(image -> image.table(ACCOUNT, REGION, "After") != null, Await.TIMEOUT);

        control.start(leader);
        Await.until(
            "the old leader to catch up",
            () -> control.member(leader).image().table(ACCOUNT, REGION, "After") != null);
        assertNotNull(control.member(leader).image().table(ACCOUNT, REGION, "Before"));
        var seen = List.copyOf(versions);
        assertEquals(List.copyOf(new TreeSet<>(seen)), seen, "versions only rise");
      }
      assertALeaderWithoutAMajorityAnswersNoRead(control);
    }
  }

  /** It cannot tell stopped followers from those that have elected a successor. */
  private static void assertALeaderWithoutAMajorityAnswersNoRead(TestControlPlane control) {
    String leader = control.awaitLeader();
    var address =
        control.members.stream()
            .filter(member -> member.id().equals(leader))
            .findFirst()
            .orElseThrow()
            .serviceAddress();
    try (var channels = new GrpcChannels()) {
      var stub = ControlPlaneServiceGrpc.newBlockingStub(channels.to(address));
      control.members.stream()
          .map(Peer::id)
          .filter(id -> !id.equals(leader))
          .forEach(control::stop);
      var refusal =
          assertThrows(
              StatusRuntimeException.class, () -> stub.jobs(JobsRequest.getDefaultInstance()));
      assertEquals(Status.Code.UNAVAILABLE, refusal.getStatus().getCode());
    }
  }

  @Test
  void aMemberThatLostItsFolderDoesNotVote() throws Exception {
    try (var control = new TestControlPlane(folder, 3)) {
      for (var member : control.members) {
        control.start(member.id());
      }
      var leader = control.awaitLeader();
      Await.until("all members to be on record", () -> admitted(control, leader));
      var follower =
          control.members.stream()
              .filter(m -> !m.id().equals(leader))
              .findFirst()
              .orElseThrow()
              .id();
      control.stop(follower);
      var empty = control.start(follower, folder.resolve("empty"));
      var failure =
          assertThrows(
              ExecutionException.class,
              () -> empty.joined().get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      assertTrue(
          String.valueOf(failure.getMessage()).contains("is new or was emptied, but member"),
          failure.toString());
      control.stop(follower);
      rejoin(control, follower, leader);
    }
  }

  /**
   * The member joins once the operator confirms that its folder is lost, and becomes a voter again.
   */
  private void rejoin(TestControlPlane control, String lost, String leader) throws Exception {
    control
        .start(lost, folder.resolve("new"), true)
        .joined()
        .get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    Await.until(
        "the map", () -> control.member(lost).image().equals(control.member(leader).image()));
    for (var id : List.of(leader, lost)) {
      Await.until("a vote, as " + id + " has it", () -> control.member(id).voters().contains(lost));
    }
    control.stop(lost);
    control.start(lost, folder.resolve("new"));
    var third =
        control.members.stream()
            .map(Peer::id)
            .filter(id -> !id.equals(leader) && !id.equals(lost))
            .findFirst()
            .orElseThrow();
    control.stop(third);
    control.stop(leader);
    control.start(leader);
    control.awaitLeader();
  }

  private static boolean admitted(TestControlPlane control, String leader) {
    return control.member(leader).admittedMembers().size() == 3;
  }

  @Test
  void aWatcherStartsFromItsFileWhileTheControlPlaneIsDown() throws Exception {
    var file = new MapFile(folder.resolve("map"));
    ClusterImage kept;
    try (var control = new TestControlPlane(folder, 1)) {
      control.start("c1");
      var client = control.client();
      try (var watch = client.watch("test", file, image -> {})) {
        watch.await(image -> !image.clusterId().isEmpty(), Await.TIMEOUT);
        client.createTable(table("Kept"));
        watch.await(image -> image.table(ACCOUNT, REGION, "Kept") != null, Await.TIMEOUT);
        control.stop("c1"); // Until then, the leader's own changes can follow the table's.
        Await.until("the map's file", () -> load(file).version() == watch.image().version());
        kept = watch.image();
      }
      var seen = new ArrayList<ClusterImage>();
      try (var watch = client.watch("test", file, seen::add)) {
        assertEquals(kept, watch.image());
        assertEquals(List.of(kept), seen);
        control.start("c1");
        client.createTable(table("Later"));
        watch.await(image -> image.table(ACCOUNT, REGION, "Later") != null, Await.TIMEOUT);
        assertNull(watch.image().table(ACCOUNT, REGION, "Never"));
      }
    }
  }

  @Test
  void withoutARouterOnlyATriggerFromTheStartOfTheStreamIsAdded() throws Exception {
    try (var control = new TestControlPlane(folder, 1)) {
      control.start("c1");
      var client = control.client();
      try (var watch = client.watch("test", null, image -> {})) {
        watch.await(image -> !image.clusterId().isEmpty(), Await.TIMEOUT);
      }
      var stream = new Derived(List.of(), new StreamSchema(StreamView.KEYS_ONLY, "label"), null);
      var key = new KeyAttribute("id", KeyType.S);
      client.createTable(
          new NewTable(ACCOUNT, REGION, "Music", key, null, stream, "{}", 1, Map.of()));
      var target = new TriggerTarget.Http("http://127.0.0.1/");
      var triggers = client.triggers();

      var latest = new TriggerSpec(ACCOUNT, REGION, "Music", "", target, TriggerOptions.DEFAULT);
      var refused =
          assertThrows(
              RefusedException.class,
              () -> triggers.addPositioned(latest, null, _ -> {}, Duration.ZERO));
      assertTrue(String.valueOf(refused.getMessage()).contains("was not added"));
      assertEquals(List.of(), triggers.list());

      var options =
          new TriggerOptions(
              1, Duration.ZERO, true, List.of(), 0, 60, false, false, "", Duration.ofSeconds(1));
      triggers.addPositioned(
          new TriggerSpec(ACCOUNT, REGION, "Music", "", target, options), null, _ -> {});
      assertEquals(1, triggers.list().size());
    }
  }

  @Test
  void aForeignOrUsedFolderIsRefusedWithASentence() throws Exception {
    try (var control = new TestControlPlane(folder, 1)) {
      control.start("c1");
      var used = assertThrows(IOException.class, () -> control.start("c1"));
      assertTrue(String.valueOf(used.getMessage()).contains("is in use by another process"));
    }
    try (var control = new TestControlPlane(folder.resolve("3"), 3)) {
      var foreign =
          assertThrows(IOException.class, () -> control.start("c2", folder.resolve("c1")));
      assertTrue(String.valueOf(foreign.getMessage()).contains("belongs to member c1, not c2"));
    }
  }

  private static ClusterImage load(MapFile file) {
    try {
      return file.load();
    } catch (IOException e) {
      return ClusterImage.EMPTY;
    }
  }

  private static boolean cut(ClusterImage image) {
    return image.partitions().size() == 3
        && image.partitions().values().stream().allMatch(PartitionRecord::active);
  }

  private static TableRecord.Status status(ClusterImage image, String name) {
    var table = image.table(ACCOUNT, REGION, name);
    return table == null ? TableRecord.Status.UPDATING : table.status();
  }

  private static NewTable table(String name) {
    return new NewTable(
        ACCOUNT, REGION, name, new KeyAttribute("pk", KeyType.S), null, Derived.NOTHING, "{}", 1);
  }
}
