package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts items and lists shards in many partitions. Each key has one item and one shard. */
class PartitionCursorTest extends StorageClientFixture {
  private static final int ROUND_TRIPS = 10;
  private static final int COUNT = ROUND_TRIPS * PartitionCursor.CONCURRENCY;
  private static final List<Bytes> KEYS =
      IntStream.range(0, COUNT)
          .mapToObj(i -> Keyspace.segmentRanges(TABLE.rows(), i, COUNT).getFirst().start())
          .toList();

  private final ShiftingPartitions partitions = new ShiftingPartitions();
  private volatile ClusterImage map = partitions.map();

  /** The node replies only when a full set of calls is waiting. */
  @Test
  void eachPartitionIsAskedOnceAndManyShareARoundTrip() {
    start(COUNT, LIMITS);
    var waiting = new ArrayList<Runnable>();
    nodes.when(
        ShiftingPartitions.NODE,
        call -> {
          var reply = new CompletableFuture<StorageReply>();
          waiting.add(() -> reply.complete(answer(call)));
          if (waiting.size() == PartitionCursor.CONCURRENCY) {
            waiting.reversed().forEach(Runnable::run);
            waiting.clear();
          }
          return reply;
        });

    assertEquals(shardsIn(KeyRange.ALL), client.shards(TABLE, "label"));
    assertEquals(COUNT, nodes.calls.size());
    assertEquals(COUNT, client.count(TABLE).items());
    assertEquals(2 * COUNT, nodes.calls.size());
  }

  @Test
  void noShardIsMissedWhilePartitionsSplitAndMerge() {
    start(50, LIMITS);
    var random = new Random(Seeds.get());
    nodes.when(
        ShiftingPartitions.NODE,
        call -> {
          synchronized (partitions) {
            if (random.nextInt(8) == 0) {
              partitions.shift(random, KEYS.get(random.nextInt(100)));
              map = partitions.map();
            }
            return CompletableFuture.completedFuture(answer(call));
          }
        });
    for (int round = 0; round < 30; round++) {
      assertEquals(shardsIn(KeyRange.ALL), client.shards(TABLE, "label"));
    }
  }

  @Test
  void oneShardIsFoundWithOneCall() {
    start(COUNT, LIMITS);
    nodes.when(ShiftingPartitions.NODE, call -> CompletableFuture.completedFuture(answer(call)));
    var shard = shardsIn(KeyRange.ALL).get(200);
    assertEquals(Optional.of(shard), client.shard(TABLE, "label", shard.id()));
    assertEquals(1, nodes.calls.size());
    assertEquals(Optional.empty(), client.shard(TABLE, "label", new ShardId(COUNT, 7)));
  }

  @Test
  void aShardIsFoundIfTheMapLacksItsPartition() {
    start(5, LIMITS);
    partitions.cut(KEYS.get(5), 0);
    nodes.when(ShiftingPartitions.NODE, call -> CompletableFuture.completedFuture(answer(call)));
    var shard = shardsIn(KeyRange.ALL).get(5);
    assertEquals(Optional.of(shard), client.shard(TABLE, "label", shard.id()));
  }

  @Test
  void anUnavailablePartitionFailsTheCount() {
    start(5, SHORT_DEADLINE);
    nodes.when(
        ShiftingPartitions.NODE,
        call ->
            CompletableFuture.completedFuture(
                call.partitionId() == 4 ? new StorageReply.NoPartition() : answer(call)));
    assertEquals(
        ErrorCode.SERVICE_UNAVAILABLE,
        assertThrows(RequestException.class, () -> client.count(TABLE)).code());
  }

  private void start(int partitionCount, RoutingLimits limits) {
    KEYS.subList(1, partitionCount).forEach(key -> partitions.cut(key, 0));
    partitions.publish();
    map = partitions.map();
    client = new StorageClient(() -> map, nodes, limits, true, metrics, Scheduler.SYSTEM);
  }

  private StorageReply answer(StorageCall call) {
    var refusal = partitions.refusal(call);
    if (refusal != null) {
      return refusal;
    }
    var held = partitions.holding(call);
    return call instanceof StorageCall.Count
        ? new StorageReply.Counted(shardsIn(held).size(), 0, held)
        : new StorageReply.Shards(shardsIn(held), held);
  }

  private static List<Shard> shardsIn(KeyRange range) {
    return IntStream.range(0, COUNT)
        .filter(i -> range.contains(KEYS.get(i)))
        .mapToObj(i -> new Shard(new ShardId(i, i + 1L), null, SequenceNumber.FIRST, null))
        .toList();
  }
}
