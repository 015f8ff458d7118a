package dev.stator.client.experiment.bench.check;

import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * The bounds of the counters that updates increment. A counter includes each acknowledged update
 * once and no rejected one. It may include updates with an unknown outcome. Thread-safe.
 */
final class UpdateCounts {
  private final AtomicIntegerArray acknowledged;
  private final Map<Integer, Integer> unknown = new ConcurrentHashMap<>();

  UpdateCounts(int keyCount) {
    this.acknowledged = new AtomicIntegerArray(keyCount);
  }

  void add(int key, WorkerOperation operation, Result result) {
    if (result == Result.OK) {
      acknowledged.incrementAndGet(key);
    } else if (!operation.wasRejected(result)) {
      unknown.merge(key, 1, Integer::sum);
    }
  }

  void check(int key, StoredItem item, AckViolations findings) {
    int least = acknowledged.get(key);
    int most = least + unknown.getOrDefault(key, 0);
    if (item.count() < least) {
      findings.lost("k" + key + " counts " + item.count() + ", updates acknowledged " + least);
    } else if (item.count() > most) {
      findings.doubled("k" + key + " counts " + item.count() + ", updates not rejected " + most);
    }
  }
}
