package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.testing.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Keys that move to another partition. */
class StorageClientSplitTest extends StorageClientFixture {
  /** The child of a split at "m" of {@link ScriptedNodes#onePartition}. */
  private static final PartitionRecord CHILD =
      new PartitionRecord(8, Bytes.utf8("m"), null, 2, List.of("n1", "n2", "n3"), "n2", true);

  private static final StorageReply MOVED = new StorageReply.Moved(List.of(CHILD));

  /** Scripts a node that led the parent, and that returns the given replies for the child. */
  private void afterTheSplit(String node, Supplier<StorageReply> child) {
    nodes.when(
        node,
        call -> CompletableFuture.completedFuture(call.partitionId() == 8 ? child.get() : MOVED));
  }

  private double moved() {
    return registry.getSampleValue("stator_router_moved_answers_total");
  }

  @Test
  void aKeyThatMovedIsAskedForAtOnceWhereItIs() {
    var slow = client(limits(NEVER, NEVER, NEVER));
    afterTheSplit("n1", () -> new StorageReply.NotLeader("n2"));
    nodes.answers("n2", WRITTEN);
    assertEquals(APPLIED, slow.write(TABLE, KEY, _ -> COMMAND, RequestMemory.unlimited()));
    assertEquals(List.of("n1", "n2"), nodes.asked, "the child's first leader comes first");
    assertEquals(
        List.of(new StorageCall.Write(7, COMMAND), new StorageCall.Write(8, COMMAND)), nodes.calls);
    slow.write(TABLE, KEY, _ -> COMMAND, RequestMemory.unlimited());
    assertEquals(List.of("n1", "n2", "n2"), nodes.asked, "where it went is remembered");
    assertEquals(1.0, moved());
    nodes.answers("n1", WRITTEN);
    slow.write(TABLE, Bytes.utf8("a key that stayed"), _ -> COMMAND, RequestMemory.unlimited());
    assertEquals("n1", nodes.asked.getLast());
  }

  /** Twenty pauses that double from one millisecond would exceed the test timeout. */
  @Test
  void aChildThatIsNotServedYetIsAskedAgainAndAgainWithShortPauses() {
    var limits = limits(NEVER, 1, NEVER);
    var times = new AtomicInteger();
    afterTheSplit("n1", () -> new StorageReply.NoPartition());
    afterTheSplit("n3", () -> new StorageReply.NoPartition());
    afterTheSplit(
        "n2",
        () -> {
          int time = times.incrementAndGet();
          if (time < 5) {
            return new StorageReply.NoPartition();
          }
          return time < 21 ? new StorageReply.NotLeader(null) : WRITTEN;
        });
    assertEquals(
        APPLIED, client(limits).write(TABLE, KEY, _ -> COMMAND, RequestMemory.unlimited()));
    assertEquals(21, times.get());
    assertEquals(1, nodes.calls.stream().filter(call -> call.partitionId() == 7).count());
  }

  @Test
  void aChildWhoseFirstLeaderDiedIsFound() {
    afterTheSplit("n1", () -> new StorageReply.NotLeader("n3"));
    nodes.isDown("n2");
    afterTheSplit("n3", () -> WRITTEN);
    assertEquals(APPLIED, write());
  }

  @Test
  void aChildThatNamesNoLeaderForLongIsSoughtElsewhere() {
    afterTheSplit("n2", () -> new StorageReply.NotLeader(null));
    afterTheSplit("n1", () -> new StorageReply.NotLeader("n3"));
    afterTheSplit("n3", () -> WRITTEN);
    assertEquals(APPLIED, write());
  }

  @Test
  void aKeyThatIsOnItsWayIsAskedForAgainWhereItWas() {
    var times = new AtomicInteger();
    nodes.when(
        "n1",
        call ->
            CompletableFuture.completedFuture(
                times.incrementAndGet() < 5 ? new StorageReply.Moved(List.of()) : MOVED));
    nodes.answers("n2", WRITTEN);
    assertEquals(APPLIED, write());
    assertEquals(List.of("n1", "n1", "n1", "n1", "n1", "n2"), nodes.asked);
    assertEquals(5.0, moved());
  }

  @Test
  void whoWaitsForASilentParentLeavesWhenTheChildIsKnown() throws Exception {
    nodes.isSilent("n1");
    nodes.answers("n2", WRITTEN);
    var first = CompletableFuture.supplyAsync(this::write, Thread::startVirtualThread);
    Await.until("the first attempt", () -> !nodes.asked.isEmpty());
    client.locations.learn(List.of(CHILD));
    assertEquals(APPLIED, first.get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    assertEquals(List.of("n1", "n2"), nodes.asked);
  }

  @Test
  void aPreferredReplicaThatLagsBehindAJoinIsPassedOverWhileTheKnownLeaderIsDown() {
    var found = new StorageReply.Found(null, 0, 0);
    nodes.isDown("n1");
    nodes.answers("n2", new StorageReply.Moved(List.of()));
    nodes.answers("n3", found);
    nodes.relayed.add("n3");
    assertEquals(found, client.read(1, KEY, false, RequestMemory.unlimited()));
  }

  @Test
  void aReplicaThatLagsBehindAJoinIsPassedOver() {
    var found = new StorageReply.Found(null, 0, 0);
    nodes.answers("n1", found);
    nodes.answers("n2", new StorageReply.Moved(List.of()));
    nodes.answers("n3", new StorageReply.Moved(List.of()));
    for (int i = 0; i < 20; i++) {
      assertEquals(found, client.read(1, KEY, false, RequestMemory.unlimited()));
    }
  }
}
