package dev.stator.api.aging;

import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An old cluster holds no more than a young one with the same live data. See {@link AgingRun}. */
@Slow
class AgingTest {
  @Test
  void aFewDaysWithShortRetention(@TempDir Path directory) throws IOException {
    AgingRun.run(directory, 1, List.of(3, 5), false);
  }
}
