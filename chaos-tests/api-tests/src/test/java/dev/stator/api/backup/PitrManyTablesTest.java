package dev.stator.api.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import dev.stator.testing.LocalStator;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Hundreds of tables with PITR, all of which are written. */
@Soak
@ProductionJvm
class PitrManyTablesTest {
  private static final int TABLES = 300;

  @Test
  void theLatestRestorableTimeTrailsByAtMostThirtySeconds() throws Exception {
    try (var stator = LocalStator.inMemory();
        var pitr = PitrClient.connect(stator.endpoint());
        var threads = Executors.newFixedThreadPool(60, Thread.ofVirtual().factory())) {
      var tables = IntStream.range(0, TABLES).mapToObj(i -> "Table" + i).toList();
      var started = Instant.now();
      forAll(threads, tables, pitr::create);
      System.out.println("Created after " + Duration.between(started, Instant.now()));
      forAll(threads, tables, table -> pitr.update(table, true, null));
      tables.forEach(table -> pitr.awaitLatest(table, Instant.EPOCH));
      System.out.println("Restorable after " + Duration.between(started, Instant.now()));
      var lags = new TreeSet<Duration>();
      for (int pass = 0; pass < 2; pass++) {
        tables.forEach(table -> pitr.put(table, "item", ""));
        var written = Instant.now();
        for (String table : tables) {
          Await.until(
              table + " has caught up",
              () -> {
                var latest = pitr.describe(table).latestRestorableDateTime();
                lags.add(Duration.between(latest, Instant.now()));
                return latest.isAfter(written);
              });
        }
        System.out.println("The largest lag so far is " + lags.last());
      }

      assertTrue(lags.last().toSeconds() < 30, lags.last()::toString);
    }
  }

  private static void forAll(ExecutorService threads, List<String> tables, Consumer<String> step)
      throws Exception {
    for (var each :
        tables.stream().map(table -> threads.submit(() -> step.accept(table))).toList()) {
      each.get();
    }
  }
}
