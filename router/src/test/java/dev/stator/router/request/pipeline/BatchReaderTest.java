package dev.stator.router.request.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.operation.TestRouter;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which storage calls a BatchGetItem makes. */
class BatchReaderTest {
  private static final int KEYS = 100;

  private final TestRouter router = new TestRouter().withMusic();
  private final List<StorageCall> calls = new CopyOnWriteArrayList<>();
  private String expected = "";

  /** Also lets the router learn the size of the items, so that later batches take one round. */
  @BeforeEach
  void readEachKeySeparately() {
    for (int i = 0; i < KEYS; i += 2) {
      router.call("PutItem", "{'TableName':'Music','Item':" + key(i) + "}");
    }
    router.cluster.clusterVersion(3);
    expected = read(_ -> null);
    assertEquals(KEYS, count(StorageCall.Get.class));
    assertEquals(0, count(StorageCall.GetMany.class));
    router.cluster.clusterVersion(4);
  }

  private static String key(int i) {
    return "{'p':{'S':'a'},'s':{'N':'" + i + "'}}";
  }

  private String read(Function<StorageCall, @Nullable StorageReply> replies) {
    calls.clear();
    router.cluster.script(call -> {
      calls.add(call);
      return replies.apply(call);
    });
    var keys = IntStream.range(0, KEYS).mapToObj(BatchReaderTest::key).toList();
    var reply =
        router.call(
            "BatchGetItem",
            "{'ReturnConsumedCapacity':'TOTAL','RequestItems':{'Music':{'Keys':" + keys + "}}}");
    assertEquals(0, router.memory.usedBytes());
    return reply;
  }

  private long count(Class<?> type) {
    return calls.stream().filter(type::isInstance).count();
  }

  /** Splits the partition before key 50, during the next call. */
  private void splitDuringNextCall() {
    var border = router.cluster.rowKeys().get(KEYS / 4);
    router.cluster.beforeEachCall(partitions -> {
      if (partitions.held().size() == 1) {
        partitions.cut(border, 0);
        partitions.publish();
      }
    });
  }

  @Test
  void eachPartitionGetsOneCallAndMovedKeysAreReadSeparately() {
    assertEquals(expected, read(_ -> null));
    assertEquals(1, calls.size());
    splitDuringNextCall();
    assertEquals(expected, read(_ -> null));
    assertEquals(KEYS / 2, count(StorageCall.Get.class));
    assertEquals(expected, read(_ -> null));
    assertEquals(2, calls.size());
  }

  @Test
  void anOverloadedPartitionLeavesOnlyItsKeysUnprocessed() {
    splitDuringNextCall();
    assertEquals(expected, read(_ -> null));
    long first = calls.getFirst().partitionId();
    var reply = read(call -> call.partitionId() == first ? new StorageReply.Overloaded() : null);
    var keys = IntStream.range(0, KEYS / 2).mapToObj(BatchReaderTest::key).toList();
    assertTrue(
        reply.endsWith("'UnprocessedKeys':{'Music':{'Keys':[" + String.join(",", keys) + "]}}}"),
        reply);
    assertTrue(reply.contains("'CapacityUnits':25.0"), reply);
    assertEquals(0, count(StorageCall.Get.class));
    assertTrue(read(_ -> new StorageReply.Overloaded()).contains("ThrottlingException"));
  }

  @Test
  void aReplyThatDoesNotFitInMemoryIsReadSeparately() {
    var large =
        new StorageReply.FoundMany.Result(
            0, new StorageReply.Found(Bytes.wrap(new byte[2 << 20]), 1, 1));
    var reply = new StorageReply.FoundMany(Collections.nCopies(KEYS, large));
    assertEquals(expected, read(call -> call instanceof StorageCall.GetMany ? reply : null));
    assertEquals(KEYS, count(StorageCall.Get.class));
  }
}
