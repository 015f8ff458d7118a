package dev.stator.storage.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.runtime.memory.MemoryAccount;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.serving.LagBackpressure;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** No change is lost during an update, and a long queue causes backpressure. */
class BacklogTest {
  private static final Bytes KEY = VectorNode.key("a");

  private static final int LONG = Backlog.BACKPRESSURE_KEYS_MIN;

  private final MemoryAccount memory = new MemoryAccount(1L << 40);
  private long nowMillis;
  private int nextKey;
  private final Backlog backlog =
      new Backlog(
          Commands.TABLE, KeyRange.ALL, memory, () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));

  private void add(int keys) {
    for (int i = 0; i < keys; i++) {
      assertTrue(backlog.add(VectorNode.key("k" + nextKey++)));
    }
  }

  private void index(int keys, long millis, boolean full) {
    for (int i = 0; i < keys; i++) {
      backlog.take();
    }
    nowMillis += millis;
    backlog.indexed(full);
  }

  @Test
  void onlyALongQueueSlowsWrites() {
    index(0, 60_000, false);
    nowMillis += 60_000;
    add(LONG - 1);
    nowMillis += 12_000;
    assertEquals(0, backlog.backpressureMillis());
    add(1);
    assertEquals(12_000, backlog.backpressureMillis());
    index(1, 0, false);
    assertEquals(0, backlog.backpressureMillis());
  }

  @Test
  void aChildInheritsTheAgeOfItsKeys() {
    add(2);
    backlog.take();
    nowMillis += 60_000;
    var child =
        new Backlog(
            Commands.TABLE, KeyRange.ALL, memory, () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));
    child.inherit(backlog.within(KeyRange.ALL));
    assertEquals(2, child.keys());
    assertEquals(TimeUnit.MINUTES.toNanos(1), child.lagNanos());
  }

  @Test
  void aBurstCountsWithTheTimeThatItWillTake() {
    nowMillis += 60_000;
    add(3000);
    index(100, 500, true);
    assertEquals(2900 * 5, backlog.backpressureMillis());
    index(100, 100, true);
    assertEquals(2800, backlog.backpressureMillis());
  }

  @Test
  void aBatchThatWaitedForMoreKeysSaysNothingAboutTheRate() {
    add(1);
    index(1, 200, false);
    add(3000);
    assertEquals(0, backlog.backpressureMillis());
  }

  @Test
  void writesAreRejectedBeforeTheQueueOverflows() {
    index(0, 0, false);
    memory.charge(memory.limitBytes() - 100_000);
    while (backlog.backpressureMillis() <= LagBackpressure.LAG_MAX_MILLIS) {
      add(1);
    }
    assertEquals(50_000.0, (double) (memory.limitBytes() - memory.usedBytes()), 200.0);
  }

  @Test
  void anIndexThatIsOpeningOrHasFailedDoesNotSlowWrites() {
    for (int failures = 0; failures < 2; failures++) {
      add(LONG + 1);
      nowMillis += 12_000;
      assertEquals(0, backlog.backpressureMillis());
      index(1, 0, false);
      assertEquals(12_000, backlog.backpressureMillis());
      backlog.reset();
    }
  }

  @Test
  void anIndexWithoutProgressStopsSlowingWrites() {
    index(0, 0, false);
    add(LONG + 1);
    nowMillis += 30_001;
    assertEquals(0, backlog.backpressureMillis());
    index(1, 0, false);
    assertEquals(30_001, backlog.backpressureMillis());
  }

  @Test
  void theQueueOfARestoreDoesNotSlowWrites() {
    index(0, 0, false);
    add(1);
    backlog.markLoaded();
    nowMillis += 1;
    add(LONG);
    nowMillis += 12_000;
    assertEquals(0, backlog.backpressureMillis());
    index(1, 0, false);
    assertEquals(12_000, backlog.backpressureMillis());
  }

  @Test
  void aKeyThatChangesWhileItIsIndexedWaitsForTheNextBatch() {
    backlog.add(KEY);
    assertEquals(KEY, backlog.take());
    backlog.add(KEY);
    assertNull(backlog.take());
    backlog.indexed(false);
    assertEquals(KEY, backlog.take());
  }

  @Test
  void aChildInheritsTheKeysThatAreBeingIndexed() {
    backlog.add(KEY);
    assertEquals(KEY, backlog.take());
    assertEquals(List.of(KEY), List.copyOf(backlog.within(KeyRange.ALL).keys().keySet()));
  }

  @Test
  void aComparisonThatBeganBeforeAnOverflowVerifiesNothing() {
    var all = backlog.unverified();
    var compared = backlog.nextUnverified();
    backlog.invalidate();
    backlog.verified(compared.range(), compared.generation());
    assertEquals(all, backlog.unverified());
  }
}
