package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.vector.VectorMatches;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.testing.Await;
import io.prometheus.client.CollectorRegistry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The choice of replicas. SearchVectorsTest covers splits and merges. */
class ScatterReadTest implements ScatterRead.Reader {
  private static final StorageReply MATCHED =
      new StorageReply.Matched(new VectorMatches(List.of(), 0, KeyRange.ALL));

  private final ScriptedNodes nodes = new ScriptedNodes();

  @Override
  public StorageCall call(long partitionId, List<KeyRange> ranges, int concurrentCalls) {
    return new StorageCall.Count(partitionId, 1, Bytes.EMPTY);
  }

  @Override
  public KeyRange accept(StorageReply reply) {
    return assertInstanceOf(StorageReply.Matched.class, reply).found().range();
  }

  private StorageClient client(long deadlineMillis) {
    var map = ScriptedNodes.onePartition();
    var limits = new RoutingLimits(deadlineMillis, deadlineMillis - 1, 1, 4, 5, 100);
    return new StorageClient(
        () -> map,
        nodes,
        limits,
        false,
        new RoutingMetrics(new CollectorRegistry()),
        Scheduler.SYSTEM);
  }

  @Test
  void everyReplicaIsUsed() {
    var replicas = List.of("n1", "n2", "n3");
    replicas.forEach(node -> nodes.answers(node, MATCHED));
    try (var client = client(Await.TIMEOUT.toMillis())) {
      for (int i = 0; i < 200; i++) {
        client.scatter(List.of(KeyRange.ALL), RequestMemory.unlimited(), this);
      }
      assertEquals(Set.copyOf(replicas), Set.copyOf(nodes.asked));
    }
  }

  @Test
  void theReplicaThatAnsweredIsNotTakenForTheLeader() {
    nodes.answers("n1", new StorageReply.IndexIncomplete());
    nodes.isDown("n2");
    nodes.answers("n3", MATCHED);
    try (var client = client(Await.TIMEOUT.toMillis())) {
      client.scatter(List.of(KeyRange.ALL), RequestMemory.unlimited(), this);

      assertEquals(Map.of(), client.knownLeaders());
    }
  }

  @Test
  void aPartitionWithoutACompleteIndexFailsTheRead() {
    List.of("n1", "n2", "n3").forEach(n -> nodes.answers(n, new StorageReply.IndexIncomplete()));
    try (var client = client(50)) {
      var failure =
          assertThrows(
              RequestException.class,
              () -> client.scatter(List.of(KeyRange.ALL), RequestMemory.unlimited(), this));

      assertEquals(ErrorCode.SERVICE_UNAVAILABLE, failure.code());
      assertEquals("A partition is rebuilding the vector index. Try again later.", failure.text());
    }
  }
}
