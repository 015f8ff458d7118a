package dev.stator.router.request.routing.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.routing.exchange.ItemExchanges;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.concurrent.Scheduler;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A router in the zone of n1, with a manual clock. Probes run on the test's thread. */
class ReplicaSelectorTest implements ItemExchanges {
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final StorageReply FOUND = new StorageReply.Found(null, 0, 0);

  private final Map<String, Integer> millisByNode = new HashMap<>();
  private final Set<String> silent = new HashSet<>();
  private final Set<String> badLinks = new HashSet<>();
  private final Set<Long> staleOnN1 = new HashSet<>();
  private long nowNanos;
  private int calls;
  private ClusterImage image =
      new ClusterImage(
          "test",
          1,
          NODES.stream()
              .collect(
                  Collectors.toMap(
                      id -> id,
                      id -> new NodeRecord(id, "r", "zone-" + id, "", "", "", "", null, false))),
          new TreeMap<>(),
          Map.of());
  private ReplicaSelector selector = selector(false);

  private ReplicaSelector selector(boolean searches) {
    return new ReplicaSelector(
        () -> image, this, searches, () -> nowNanos, Runnable::run, Scheduler.SYSTEM::random);
  }

  @Override
  public ItemExchange with(String node) {
    return call -> {
      calls++;
      nowNanos += millisByNode.getOrDefault(node, 1) * 1_000_000L;
      boolean stale = node.equals("n1") && staleOnN1.contains(call.partitionId());
      return silent.contains(node)
          ? new CompletableFuture<>()
          : CompletableFuture.completedFuture(
              stale ? new StorageReply.Unavailable("behind") : FOUND);
    };
  }

  @Override
  public String ownZone() {
    return "zone-n1";
  }

  @Override
  public boolean shouldAvoid(String node) {
    return badLinks.contains(node);
  }

  /** Sends reads 100 ms apart, and returns the nodes that were asked first. */
  private Set<String> read(long partitionId, int count) {
    var partition = new PartitionRecord(partitionId, Bytes.EMPTY, null, 1, NODES, "n2", true);
    var call = new StorageCall.Get(partitionId, 1, Bytes.EMPTY, false);
    var asked = new HashSet<String>();
    for (int i = 0; i < count; i++) {
      nowNanos += 100_000_000;
      var read = new ReplicaRead(selector);
      String node = read.first(partition);
      asked.add(node);
      if (!read.send(node, with(node), call, CallContext.NONE).isDone()
          && read.tryHedge(partition, node)) {
        node = read.next(partition, node, _ -> false);
        var _ = read.send(node, with(node), call, CallContext.NONE);
      }
      read.finish(partition);
    }
    return asked;
  }

  @Test
  void readsStayInTheZoneUnlessThatIsTurnedOff() {
    assertEquals(Set.of("n1"), read(1, 200));
    assertEquals(200, calls);
    image =
        image.withProperties(
            ClusterProperties.EMPTY.with("setting/routing.zone-local-reads", "false"));
    assertEquals(Set.copyOf(NODES), read(1, 200));
  }

  @Test
  void aHotKeyUsesAllReplicasAndBusyReplicasGetNoCopies() {
    silent.addAll(NODES);
    assertEquals(Set.copyOf(NODES), read(1, 100));
    calls = 0;
    read(1, 100);
    assertEquals(100, calls);
  }

  @Test
  void aBusyNodesReadsAreRepeatedWithinABudgetAndASilentNodesAlways() {
    read(1, 1);
    assertEquals(32, IntStream.range(0, 100).filter(_ -> selector.tryRepeat("n1")).count());
    read(1, 100);
    assertEquals(5, IntStream.range(0, 100).filter(_ -> selector.tryRepeat("n1")).count());
    nowNanos += 1_000_000_000;
    assertTrue(selector.tryRepeat("n1"));
  }

  @Test
  void concurrentSearchesUseAllReplicas() {
    selector = selector(true);
    silent.addAll(NODES);
    assertEquals(Set.copyOf(NODES), read(1, 3));
    assertEquals(3, calls);
  }

  @Test
  void aSlowNodeIsAvoidedUntilProbesAreFastAndLongerAfterARelapse() {
    for (int probes : List.of(8, 16)) {
      millisByNode.put("n1", 40);
      read(1, 3);
      assertEquals(Set.of("n2", "n3"), read(2, 200));
      millisByNode.clear();
      assertFalse(read(1, probes).contains("n1"));
      assertEquals(Set.of("n1"), read(1, 10));
    }
  }

  @Test
  void aSilentNodeGetsOnlyOneProbe() {
    silent.add("n1");
    read(1, 3);
    calls = 0;
    assertEquals(Set.of("n2", "n3"), read(1, 200));
    assertEquals(200, calls);
  }

  @Test
  void readsThatAreSlowEverywhereStayInTheZone() {
    NODES.forEach(node -> millisByNode.put(node, 300));
    assertEquals(Set.of("n1"), read(1, 200));
    assertTrue(calls < 240, "calls: " + calls);
  }

  @Test
  void aStaleReplicaIsAvoidedOnlyForItsPartition() {
    staleOnN1.add(1L);
    read(1, 1);
    assertEquals(Set.of("n2", "n3"), read(1, 200));
    assertEquals(Set.of("n1"), read(2, 10));
    staleOnN1.clear();
    read(1, 1);
    assertEquals(Set.of("n1"), read(1, 10));
  }

  @Test
  void aFaultyLinkIsAvoidedUnlessAllAre() {
    badLinks.add("n1");
    assertEquals(Set.of("n2", "n3"), read(1, 200));
    badLinks.addAll(NODES);
    assertEquals(Set.of("n1"), read(1, 10));
  }
}
