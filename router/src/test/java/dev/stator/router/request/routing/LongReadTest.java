package dev.stator.router.request.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.support.admission.RequestPermit;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.router.support.timing.RequestTimeline;
import dev.stator.runtime.admission.AdmissionController;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.memory.MemoryAccount;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A page of ten steps on an idle router, whose client leaves or whose deadline passes. */
class LongReadTest extends StorageClientFixture {
  private static final int STEPS = 10;

  private final AtomicLong clock = new AtomicLong();

  private RangePage read(Duration eachStep, boolean clientHasLeft, int itemsPerStep) {
    nodes.when(
        "n1",
        _ -> {
          clock.addAndGet(eachStep.toNanos());
          var resume = nodes.asked.size() < STEPS ? key(nodes.asked.size()) : null;
          var lastKey = itemsPerStep == 0 ? null : KEY;
          var page =
              new RangePage(List.of(), 0, itemsPerStep, 1, 1, lastKey, resume, resume != null);
          return CompletableFuture.completedFuture(new StorageReply.Ranged(page));
        });
    var admission =
        new RouterAdmission(new AdmissionController(1, () -> 0, () -> 1, _ -> {}), clock::get);
    var permit = new RequestPermit(admission, () -> clientHasLeft, false, RequestTimeline.NONE);
    var memory =
        new RequestMemory(new MemoryAccount(1 << 20), Duration.ZERO, RequestTimeline.NONE, permit);
    var range = new KeyRange(key(0), key(STEPS));
    var read = new RangeRead(TABLE.tableId(), range, false, 100, 1 << 20, true, null, null, false);
    return new StorageClient(
            ScriptedNodes::onePartition, nodes, LIMITS, false, metrics, scheduler())
        .range(TABLE, read, memory);
  }

  private static Bytes key(int step) {
    return Bytes.wrap(new byte[] {2, 0, 0, 0, (byte) step});
  }

  private Scheduler scheduler() {
    return (Scheduler)
        Proxy.newProxyInstance(
            Scheduler.class.getClassLoader(),
            new Class<?>[] {Scheduler.class},
            (_, method, arguments) ->
                method.getName().equals("nanoTime")
                    ? clock.get()
                    : method.invoke(Scheduler.SYSTEM, arguments));
  }

  @Test
  void aLongReadStopsWhenItsClientHasLeft() {
    assertThrows(RequestException.class, () -> read(Duration.ofMillis(400), true, 1));
    assertEquals(3, nodes.asked.size());
  }

  @Test
  void aLongReadOfAConnectedClientIsCompleted() {
    assertEquals(STEPS, read(Duration.ofMillis(400), false, 1).scanned());
  }

  /** The client may only have closed its output. */
  @Test
  void aShortReadIsCompletedOnAClosedConnection() {
    clock.set(Duration.ofMinutes(1).toNanos());
    assertEquals(STEPS, read(Duration.ofMillis(50), true, 1).scanned());
  }

  @Test
  void aPageEndsAtItsDeadline() {
    var page = read(Duration.ofMillis(LIMITS.deadlineMillis() / 4), false, 1);
    assertEquals(4, page.scanned());
    assertTrue(page.more());
  }

  @Test
  void aPageWithoutAKeyToContinueFromDoesNotEndAtItsDeadline() {
    assertFalse(read(Duration.ofMillis(LIMITS.deadlineMillis() / 4), false, 0).more());
  }
}
