package dev.stator.runtime.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AdmissionQueueTest {
  private static final long SECOND = 1_000_000_000;
  private static final long PAGE = 1 << 20;

  private final Map<Work, Refusal> refused = new LinkedHashMap<>();
  private final AdmissionQueue<Work> queue = new AdmissionQueue<>(refused::put);
  private long now;

  private static final class Work extends AdmissionQueue.Entry {
    boolean abandoned;

    Work(String tenant, Priority priority, long cost) {
      super(tenant, priority, cost);
    }

    Work(String tenant, long cost, boolean retry) {
      super(tenant, Priority.REQUEST, cost, retry);
    }

    @Override
    public boolean isAbandoned(long nowNanos) {
      return abandoned;
    }
  }

  private List<Work> add(int count, String tenant, Priority priority, long cost) {
    var added = new ArrayList<Work>();
    for (int i = 0; i < count; i++) {
      added.add(new Work(tenant, priority, cost));
      queue.add(added.getLast(), now);
    }
    return added;
  }

  private List<Work> requests(int count, String tenant, long cost) {
    return add(count, tenant, Priority.REQUEST, cost);
  }

  private List<Work> poll(int count) {
    var polled = new ArrayList<Work>();
    for (int i = 0; i < count; i++) {
      polled.add(queue.poll(now));
    }
    return polled;
  }

  @Test
  void excessRetriesAreRefusedAtOnceOnlyWhileFirstAttemptsHaveNoBacklog() {
    var firstAttempts = requests(50, "queries", PAGE);
    for (int i = 0; i < 2 * AdmissionQueue.LARGE_RETRIES_MAX; i++) {
      queue.add(new Work("queries", PAGE, /* retry= */ true), now);
    }
    assertEquals(Map.of(), refused);

    firstAttempts.forEach(queue::remove);
    var excess = new Work("queries", PAGE, /* retry= */ true);
    queue.add(excess, now);
    queue.add(new Work("another table", PAGE, /* retry= */ true), now);
    assertEquals(Map.of(excess, Refusal.QUEUE_DELAY), refused);
  }

  @Test
  void anOldAbandonedEntryLeavesAShortQueueThatDoesNotMove() {
    var first = requests(2, "puts", Cost.CALL).getFirst();
    first.abandoned = true;
    queue.expire(SECOND);

    assertEquals(Map.of(first, Refusal.ABANDONED), refused);
    assertEquals(1, queue.size());
  }

  @Test
  void tenantsGetEqualCostAndBackgroundWorkGetsANinth() {
    requests(500, "gets", Cost.CALL);
    requests(2, "puts", 5 * Cost.CALL);
    requests(50, "queries", PAGE / 10);
    requests(2, "scans", PAGE);
    add(2, "backfill", Priority.BACKGROUND, PAGE / 4);
    var served = new HashMap<Object, Long>();
    for (long total = 0; total < 450 * PAGE; ) {
      var work = queue.poll(now);
      served.merge(work.tenant, work.cost, Long::sum);
      total += work.cost;
      queue.add(work, now);
    }

    assertEquals(5, served.size());
    served.forEach((tenant, cost) ->
        assertEquals(
            tenant.equals("backfill") ? 50 : 100, (double) cost / PAGE, 2, served::toString));
  }

  @Test
  void aSmallRequestPassesLargeOnesOfAllTenants() {
    for (int i = 0; i < 20; i++) {
      requests(3, "table" + i, PAGE);
    }
    assertNull(queue.pollSmall(now));
    for (int i = 0; i < 30; i++) {
      poll(1);
      var small = requests(1, "table0", Cost.CALL);
      assertEquals(small, poll(1));
    }
  }

  @Test
  void controlWorkIsFirstAndOnlyRequestsExpire() {
    var background = add(1, "a", Priority.BACKGROUND, PAGE);
    var requests = requests(1, "a", Cost.CALL);
    var control = add(300, "a", Priority.CONTROL, PAGE);
    control.getFirst().abandoned = true;
    now = 60 * SECOND;

    assertEquals(control, poll(300));
    assertEquals(background, poll(1));
    assertEquals(Map.of(requests.getFirst(), Refusal.QUEUE_DELAY), refused);
  }

  @Test
  void aLongQueueWaitsOneSecondAndAShortOneFive() {
    var all = requests(200, "a", Cost.CALL);
    queue.expire(SECOND - 1);
    assertEquals(Map.of(), refused);
    queue.expire(SECOND);
    assertEquals(all.subList(0, 72), List.copyOf(refused.keySet()));
    queue.expire(5 * SECOND - 1);
    assertEquals(128, queue.size());
    queue.expire(5 * SECOND);
    assertTrue(queue.isEmpty());
  }

  @Test
  void anOverloadedTenantRunsNewestFirstUntilItsBacklogIsSmall() {
    var all = requests(10, "a", Cost.CALL);
    poll(2);
    queue.recordLate(all.get(1), Refusal.ABANDONED, now);

    assertEquals(List.of(all.get(9)), poll(1));
    now += SECOND / 2;
    assertEquals(all.subList(5, 9).reversed(), poll(4));
    now += SECOND / 2;
    assertEquals(all.subList(2, 5), poll(3));
  }

  @Test
  void onlyManyAbandonedRequestsChangeTheOrder() {
    var all = requests(200, "a", Cost.CALL);
    all.getFirst().abandoned = true;
    assertEquals(List.of(all.get(1)), poll(1));
    assertEquals(Map.of(all.getFirst(), Refusal.ABANDONED), refused);

    all.subList(2, 10).forEach(work -> work.abandoned = true);
    assertEquals(List.of(all.getLast()), poll(1));
  }

  @Test
  void removedAndDrainedEntriesAreNotRefused() {
    var all = new ArrayList<Work>();
    for (var priority : Priority.values()) {
      all.addAll(add(3, "a", priority, PAGE));
      var removed = all.remove(all.size() - 2);
      assertTrue(queue.remove(removed));
      assertFalse(queue.remove(removed));
    }

    assertEquals(all, queue.drain());
    assertEquals(0, queue.queuedCost());
    assertNull(queue.poll(60 * SECOND));
    assertEquals(Map.of(), refused);
  }
}
