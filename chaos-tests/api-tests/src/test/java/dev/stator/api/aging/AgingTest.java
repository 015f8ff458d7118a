package dev.stator.api.aging;

import dev.stator.api.kinesis.Kinesalite;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An old cluster holds no more than a young one with the same live data. See {@link AgingRun}. */
@Slow
class AgingTest {
  @TempDir Path directory;

  @Test
  void aFewDaysWithShortRetention() throws IOException {
    run(1, List.of(3, 5), false);
  }

  /** Without restarts, so that the heap, threads and descriptors age too. */
  @Test
  @Soak
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void fourMonthsWithoutRestarts() throws IOException {
    run(35, List.of(40, 80, 120), false);
  }

  @Test
  @Soak
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void fourMonthsWithDailyRestarts() throws IOException {
    run(35, List.of(40, 80, 120), true);
  }

  private void run(int retentionDays, List<Integer> censusDays, boolean restartsDaily)
      throws IOException {
    try (var kinesis = new Kinesalite();
        var cluster = AgingCluster.twoRegions(directory, kinesis.flags(directory))) {
      new AgingRun(cluster, retentionDays, new Destinations(kinesis, directory.resolve("triggers")))
          .run(censusDays, restartsDaily);
    }
  }
}
