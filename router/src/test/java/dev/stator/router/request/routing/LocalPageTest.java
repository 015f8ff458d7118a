package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageCall.VersionCheck;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.item.VoterTerm;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.rpc.node.CallContext;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** n1 leads, and n2 is the follower in the router's process. A page's count names its node. */
class LocalPageTest {
  private static final TableSchema TABLE =
      new TableSchema(0x05000000, 1, "T", new KeyAttribute("p", KeyType.S), null);
  private static final RangeRead READ =
      new RangeRead(
          TABLE.tableId(),
          Keyspace.sliceRange(TABLE.tableId()),
          false,
          9,
          99,
          true,
          null,
          null,
          false);
  private static final ReplicaVersion VERSION = new ReplicaVersion(4, 5);

  private final ScriptedNodes nodes = new ScriptedNodes();
  private final StorageClient client =
      new StorageClient(
          ScriptedNodes::onePartition,
          nodes,
          new RoutingLimits(Await.TIMEOUT.toMillis(), 300, 1, 4, 1_000, 100),
          false,
          new RoutingMetrics(new CollectorRegistry()),
          Scheduler.SYSTEM);

  LocalPageTest() {
    nodes.followerVersions.put("n2", VERSION);
    nodes.answers("n2", pageOf(2));
    nodes.when(
        "n1",
        call ->
            CompletableFuture.completedFuture(
                call instanceof StorageCall.Range(_, _, var check) && check != null
                    ? new StorageReply.Unchanged()
                    : pageOf(1)));
  }

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void theFollowerReadsOnlyAfterTheLeaderHasConfirmedItsVersion() {
    assertEquals(2, nodeThatReads(client));
    assertEquals(
        List.of(
            new StorageCall.Range(7, READ, new VersionCheck(VERSION, false)),
            new StorageCall.Range(7, READ, new VersionCheck(VERSION, true))),
        nodes.calls);
    assertEquals(List.of("n1", "n2"), nodes.asked);
  }

  @Test
  void aLeaderWithAnotherVersionOrOfAnEarlierReleaseNeedsOneCall() {
    nodes.answers("n1", pageOf(1));
    assertEquals(1, nodeThatReads(client));
    assertEquals(List.of("n1"), nodes.asked);
  }

  @Test
  void theLeaderReadsIfTheFollowerRefuses() {
    nodes.answers("n2", new StorageReply.Unavailable("another version"));
    assertEquals(1, nodeThatReads(client));
    nodes.answers("n2", pageOf(2));
    assertEquals(2, nodeThatReads(client));
  }

  @Test
  void aSilentFollowerDelaysOnlyOnePage() {
    nodes.isSilent("n2");
    assertEquals(1, nodeThatReads(client));
    assertEquals(1, nodeThatReads(client));
    assertEquals(List.of("n1", "n2", "n1", "n1"), nodes.asked);
  }

  @Test
  void readsUnderCapacityLimitsStayOnTheLeader() {
    var limited = client.limited(_ -> new RequestException(ErrorCode.THROTTLING, "over"));
    assertEquals(1, nodeThatReads(limited));
    assertEquals(List.of(new StorageCall.Limited(new StorageCall.Range(7, READ))), nodes.calls);
  }

  @Test
  void eachCallToTheLeaderCarriesTheCurrentTermOfAnotherReplicaInThisProcess() {
    nodes.answers("n1", pageOf(1));
    nodes.answers("n3", pageOf(3));
    nodes.voterTerms.put("n1", 9L);
    nodeThatReads(client);
    nodes.voterTerms.put("n2", 4L);
    nodeThatReads(client);
    nodes.voterTerms.put("n3", 5L);
    nodeThatReads(client);
    assertEquals(
        Arrays.asList(null, new VoterTerm("n2", 4), new VoterTerm("n3", 5)),
        nodes.contexts.stream().map(CallContext::voterTerm).toList());
  }

  private static int nodeThatReads(StorageClient client) {
    return client.range(TABLE, READ, RequestMemory.unlimited()).count();
  }

  private static StorageReply pageOf(int node) {
    return new StorageReply.Ranged(new RangePage(List.of(), node, 0, 0, 0, null, null, false));
  }
}
