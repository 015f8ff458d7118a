package dev.stator.client.experiment.bench.transact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.bench.transact.TransactionSettings.Placement;
import dev.stator.client.experiment.bench.transact.TransactionSettings.TokenPlacement;
import dev.stator.testing.Seeds;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionKeysTest {
  private static final int WORKERS = 4;
  private static final int SHARED_KEY = 0;

  /** Returns 500 transactions of a worker. A key's partition is its remainder by 3. */
  private static List<List<Long>> transactions(
      int items, Placement placement, double contention, int worker) {
    var keys =
        new TransactionKeys(
            new TransactionSettings(items, placement, contention, TokenPlacement.ANY),
            100,
            WORKERS,
            key -> key % 3);
    var random = new SplittableRandom(Seeds.get());
    return Stream.generate(
            () -> {
              var chosen = new long[items];
              keys.choose(worker, random, chosen);
              return Arrays.stream(chosen).boxed().toList();
            })
        .limit(500)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 8})
  void itemsAreDistinctAndPlacedAsRequested(int items) {
    for (var placement : List.of(Placement.SPREAD, Placement.SINGLE)) {
      for (var keys : transactions(items, placement, 50, WORKERS - 1)) {
        assertEquals(items, Set.copyOf(keys).size(), keys.toString());
        assertEquals(
            placement == Placement.SINGLE ? 1 : Math.min(3, items),
            keys.stream().map(key -> key % 3).distinct().count());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void workersShareAKeyOnlyUnderContention(int contention) {
    var workerOfKey = new HashMap<Long, Integer>();
    for (int worker = 0; worker < WORKERS; worker++) {
      for (var keys : transactions(3, Placement.SPREAD, contention, worker)) {
        assertEquals(contention == 100, keys.contains((long) SHARED_KEY));
        for (long key : keys) {
          workerOfKey.putIfAbsent(key, worker);
          assertTrue(key == SHARED_KEY || workerOfKey.get(key) == worker, "key " + key);
        }
      }
    }
  }

  @Test
  void impossiblePlacementsAreRejected() {
    assertThrows(CommandFailure.class, () -> transactions(9, Placement.SINGLE, 0, 0));
    var spread = new TransactionSettings(3, Placement.SPREAD, 0, TokenPlacement.ANY);
    assertThrows(CommandFailure.class, () -> new TransactionKeys(spread, 100, WORKERS, key -> 7));
  }
}
