package dev.stator.storage.store.prefetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RowPrefetcherTest {
  private static final Executor FULL_POOL = _ -> {};

  private static List<Bytes> keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> Bytes.utf8("k" + i)).toList();
  }

  @Test
  void readsOverlapOnALimitedNumberOfThreads() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    var reads = new AtomicInteger();
    try (var pool = RowPrefetcher.newPool(2)) {
      ToIntFunction<Bytes> loader =
          _ -> {
            threads.add(Thread.currentThread());
            Await.until(
                "the reads overlap", () -> threads.size() >= RowPrefetcher.PARALLEL_READS_MAX);
            return reads.incrementAndGet();
          };
      new RowPrefetcher(pool, loader).prefetch(keys(200));
      assertEquals(200, reads.get());
      assertEquals(RowPrefetcher.PARALLEL_READS_MAX, threads.size());
    }
  }

  @Test
  void withAFullPoolTheCallerReadsUpToTheByteLimit() {
    var read = new ArrayList<Bytes>();
    ToIntFunction<Bytes> loader =
        key -> {
          read.add(key);
          return (int) (RowPrefetcher.BYTES_MAX / 4);
        };
    new RowPrefetcher(FULL_POOL, loader).prefetch(keys(100));
    assertEquals(keys(4), read);
  }

  @Test
  void onlySlowReadsDuringApplyStartPrefetching() {
    var prefetcher = new RowPrefetcher(FULL_POOL, _ -> 0);
    keys(50).forEach(key -> prefetcher.endRead(key, prefetcher.beginRead() - 1_000_000));
    assertFalse(prefetcher.isActive());
    prefetcher.beginEntry();
    keys(50).forEach(key -> prefetcher.endRead(key, prefetcher.beginRead() - 1_000_000));
    assertTrue(prefetcher.isActive());
  }

  @Test
  void rareLongReadsNeitherStartNorContinuePrefetching() {
    var policy = new SlowReadPolicy();
    for (int oneSlowIn : new int[] {100, 10, 100}) {
      for (int i = 0; i < 1_000; i++) {
        policy.recordRead(Bytes.EMPTY, i % oneSlowIn == 0 ? 50_000_000 : 10_000);
      }
      assertEquals(oneSlowIn == 10, policy.isActive());
    }
  }
}
