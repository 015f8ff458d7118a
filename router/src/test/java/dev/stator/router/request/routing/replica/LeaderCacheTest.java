package dev.stator.router.request.routing.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.concurrent.Scheduler;
import java.util.HashSet;
import org.junit.jupiter.api.Test;

class LeaderCacheTest {
  @Test
  void forgetsMergedPartitionsAndKeepsTheOthers() {
    var existing = new HashSet<Long>();
    var cache = new LeaderCache(Scheduler.SYSTEM, existing::contains);
    for (long id = 1; id <= 1_000; id++) {
      existing.add(id);
      cache.learn(id, "n" + id);
      if (id % 100 != 0) {
        existing.remove(id);
      }
    }

    var leaders = cache.all();
    existing.forEach(id -> assertEquals("n" + id, leaders.get(id)));
    assertTrue(leaders.size() < 50, leaders::toString);
  }
}
