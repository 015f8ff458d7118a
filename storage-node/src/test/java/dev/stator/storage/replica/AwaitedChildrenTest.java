package dev.stator.storage.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.testing.Await;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@NullMarked
@Execution(ExecutionMode.CONCURRENT)
class AwaitedChildrenTest {
  private static final long PARENT = 1;
  private static final long CHILD = 2;
  private static final StorageReply FOUND = new StorageReply.Found(null, 0, 0);
  private static final StorageReply MOVED_TO_CHILD =
      new StorageReply.Moved(
          List.of(new PartitionRecord(CHILD, Bytes.EMPTY, null, 2, List.of("na"), "na", true)));

  private AwaitedChildren awaited = new AwaitedChildren(Scheduler.SYSTEM, Integer.MAX_VALUE);

  /** What the node's replicas say at the moment. */
  private final Map<Long, StorageReply> replicas = new HashMap<>();

  private CompletableFuture<StorageReply> read(long partitionId) {
    return awaited.call(
        new StorageCall.Get(partitionId, 7, Bytes.EMPTY, true),
        call -> CompletableFuture.completedFuture(replicas.get(call.partitionId())));
  }

  @Test
  void whoAsksTheChildIsAnsweredWhenItLives() {
    awaited.expect(PARENT, CHILD);
    replicas.put(CHILD, new StorageReply.NoPartition());
    var early = read(CHILD);
    replicas.put(CHILD, new StorageReply.NotLeader(null));
    var late = read(CHILD);
    assertFalse(early.isDone() || late.isDone());

    replicas.put(CHILD, FOUND);
    awaited.release(CHILD);
    assertEquals(FOUND, early.join());
    assertEquals(FOUND, late.join());
    replicas.put(CHILD, new StorageReply.NoPartition());
    assertTrue(read(CHILD).isDone());
  }

  @Test
  void whoAsksTheParentIsToldWhereToGo() {
    awaited.expect(PARENT, CHILD);
    replicas.put(PARENT, new StorageReply.Moved(List.of()));
    var fenced = read(PARENT);
    replicas.put(PARENT, MOVED_TO_CHILD);
    var moved = read(PARENT);
    assertFalse(fenced.isDone());
    assertTrue(moved.isDone());

    awaited.release(CHILD);
    assertEquals(MOVED_TO_CHILD, fenced.join());
    assertEquals(MOVED_TO_CHILD, moved.join());
  }

  @Test
  void answersAndBetterAdviceAreNotHeldBack() {
    awaited.expect(PARENT, CHILD);
    replicas.put(PARENT, FOUND);
    assertTrue(read(PARENT).isDone());
    replicas.put(CHILD, new StorageReply.NotLeader("nb"));
    assertTrue(read(CHILD).isDone());
    replicas.put(3L, new StorageReply.NoPartition());
    assertTrue(read(3).isDone());
  }

  @Test
  void aChildThatDoesNotComeIsAwaitedNoMore() {
    awaited = new AwaitedChildren(Scheduler.SYSTEM);
    awaited.expect(PARENT, CHILD);
    replicas.put(CHILD, new StorageReply.NoPartition());
    assertEquals(
        new StorageReply.NoPartition(),
        read(CHILD).orTimeout(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join());
    assertTrue(read(CHILD).isDone());
  }
}
