package dev.stator.api.aging;

import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The long forms of {@link AgingTest}. */
@Slow
@Timeout(value = 2, unit = TimeUnit.HOURS)
@Isolated("its server needs all cores")
@ProductionJvm
class LongAgingTest {
  @TempDir Path directory;

  /** Without restarts, so that the heap, threads and descriptors age too. */
  @Test
  @Soak
  void fourMonthsWithoutRestarts() throws IOException {
    AgingRun.run(directory, 35, List.of(40, 80, 120), false);
  }

  /** Finds what each start leaves behind, and periodic work that each start postpones. */
  @Test
  @Soak
  void aMonthWithDailyRestarts() throws IOException {
    AgingRun.run(directory, 7, List.of(10, 20, 30), true);
  }
}
