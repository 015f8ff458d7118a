package dev.stator.router.request.cache;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.Keyspace;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.request.pipeline.RequestContext;
import dev.stator.router.security.access.ItemAction;
import dev.stator.router.security.auth.Principal;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A router over a fake cluster, with the table Music (keys p and s), that counts its reads of
 * storage.
 */
final class CacheFixture implements AutoCloseable {
  static final Principal CALLER = new Principal("000000000000", "me", "us-east-1", "us-east-1");
  static final String ARN = "arn:aws:dynamodb:us-east-1:000000000000:table/Music";

  final TestRouter router = new TestRouter().withMusic();
  final AtomicInteger storageReads = new AtomicInteger();

  CacheFixture() {
    script(_ -> null);
  }

  /** Lets {@code replies} answer the calls for which it does not return null. */
  void script(Function<StorageCall, @Nullable StorageReply> replies) {
    router.cluster.script(call -> {
      var inner = call instanceof StorageCall.Limited(var limited) ? limited : call;
      if (inner instanceof StorageCall.Get
          || inner instanceof StorageCall.GetMany
          || inner instanceof StorageCall.Range) {
        storageReads.incrementAndGet();
      }
      return replies.apply(inner);
    });
  }

  String tag(String key, String value) {
    return router.call(
        "TagResource",
        "{'ResourceArn':'%s','Tags':[{'Key':'%s','Value':'%s'}]}".formatted(ARN, key, value));
  }

  /** Runs an operation on the table that must succeed. */
  String call(String operation, String members) {
    String reply =
        router.call(
            operation, "{'TableName':'Music'" + (members.isEmpty() ? "" : ",") + members + "}");
    assertTrue(reply.startsWith("{"), reply);
    return reply;
  }

  /** Returns whether an action ran without reading storage. */
  boolean hits(Runnable action) {
    int before = storageReads.get();
    action.run();
    return storageReads.get() == before;
  }

  TableRecord table() {
    return router.pipeline.resolve(
        "Music", ItemAction.GET_ITEM, null, RequestContext.background(CALLER));
  }

  Bytes rowKey(String partition, int sort) {
    return Keyspace.baseRow(table().schema(), key(partition, sort));
  }

  static Bytes key(String partition, int sort) {
    return keyWriter(partition, sort).endItem().take();
  }

  static ItemWriter keyWriter(String partition, int sort) {
    return new ItemWriter()
        .beginItem()
        .name("p")
        .string(partition)
        .name("s")
        .number(Integer.toString(sort));
  }

  double metric(String name) {
    return Objects.requireNonNull(router.registry.getSampleValue(name));
  }

  @Override
  public void close() {
    router.cache.close();
  }
}
