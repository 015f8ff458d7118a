package dev.stator.router.request.routing.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.Bytes;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.concurrent.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which calls share a stream. */
class NodeStreamsTest {
  private final List<String> used = new ArrayList<>();
  private final NodeStreams streams =
      new NodeStreams(List.of(stream("small")), List.of(stream("large")), Scheduler.SYSTEM);
  private int replyBytes;

  private ItemExchange stream(String name) {
    return _ -> {
      used.add(name);
      return CompletableFuture.completedFuture(
          new StorageReply.Found(Bytes.wrap(new byte[replyBytes]), replyBytes, 1));
    };
  }

  private String get(int tableId, int bytes) {
    replyBytes = bytes;
    streams.call(new StorageCall.Get(1, tableId, Bytes.EMPTY, true)).join();
    return used.getLast();
  }

  @Test
  void largeWritesHaveTheirOwnStream() {
    for (int bytes : List.of(20_000, 100)) {
      streams
          .call(new StorageCall.Limited(new StorageCall.Write(1, Bytes.wrap(new byte[bytes]))))
          .join();
    }
    assertEquals(List.of("large", "small"), used);
  }

  @Test
  void aTablesReadsFollowTheSizeOfItsRecentReplies() {
    get(1, 400_000);
    assertEquals("small", get(2, 100));
    for (int i = 0; i < 8; i++) {
      assertEquals("large", get(1, 100));
    }
    assertEquals("small", get(1, 100));
  }
}
