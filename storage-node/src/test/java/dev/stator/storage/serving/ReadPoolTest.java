package dev.stator.storage.serving;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.node.CallContext;
import dev.stator.runtime.admission.AdmissionQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A pool with one thread, which the test runs, and a manual clock. */
class ReadPoolTest {
  private static final StorageReply FOUND = new StorageReply.Found(null, 0, 0);

  private final Queue<Runnable> thread = new ArrayDeque<>();
  private final List<String> ran = new ArrayList<>();
  private long nowNanos;
  private final ReadPool pool = new ReadPool(thread::add, 1, () -> nowNanos);

  private static ReadPool.Source source(String table) {
    return new ReadPool.Source(table, ReadPool.Kind.QUERY, CallContext.NONE);
  }

  private CompletableFuture<StorageReply> read(String table, long millis) {
    return pool.submit(
        source(table),
        () -> {
          ran.add(table);
          nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
          return CompletableFuture.completedFuture(FOUND);
        });
  }

  private void readRepeatedly(String table, long millis) {
    if (ran.size() < 3_300) {
      var _ = read(table, millis).thenRun(() -> readRepeatedly(table, millis));
    }
  }

  @Test
  void tablesShareTheThreadsByTime() {
    for (int i = 0; i < 4; i++) {
      readRepeatedly("slow", 20);
      readRepeatedly("fast", 2);
    }
    thread.remove().run();
    assertEquals(300, Collections.frequency(ran, "slow"), 30);
  }

  @Test
  void aBacklogIsRefusedWithoutRunningWhileAnotherTableIsServed() {
    var bulk = Stream.generate(() -> read("bulk", 100)).limit(1_000).toList();
    var other = read("other", 1);
    thread.remove().run();
    assertEquals(FOUND, other.getNow(null));
    assertEquals(1, ran.indexOf("other"));
    var replies = bulk.stream().map(reply -> reply.getNow(null)).toList();
    assertEquals(Set.of(FOUND, new StorageReply.Overloaded()), Set.copyOf(replies));
    assertEquals(Collections.frequency(ran, "bulk"), Collections.frequency(replies, FOUND));
    assertEquals(0, pool.readsPerThread(source("bulk")));
  }

  @Test
  void stalledThreadsAreAFaultAndNoOverload() {
    var first = read("table", 1);
    nowNanos += AdmissionQueue.SHORT_QUEUE_WAIT_NANOS_MAX;
    read("table", 1);
    assertInstanceOf(StorageReply.Unavailable.class, first.getNow(null));
  }

  @Test
  void aReadThatThrowsDoesNotEndItsThread() {
    var failed =
        pool.submit(
            source("table"),
            () -> {
              throw new InternalError("injected");
            });
    var next = read("table", 1);
    thread.remove().run();
    assertTrue(failed.isCompletedExceptionally());
    assertEquals(FOUND, next.getNow(null));
  }
}
