package dev.stator.testing.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A task's name is a letter and its length in seconds. Tasks named f fail. */
class SoakRunTest {
  @TempDir Path directory;
  private Instant now = Instant.ofEpochSecond(1_000);

  @Test
  void aRunResumesWithTheOldestPass() throws Exception {
    String[] tasks = {"a40", "b40", "c40", "d40"};

    assertEquals("{a40=PASSED, b40=PASSED, c40=INTERRUPTED, d40=NOT_REACHED}", run(100, tasks));
    assertEquals(Instant.ofEpochSecond(1_100), now);
    assertEquals("{c40=PASSED, d40=PASSED, a40=PASSED, b40=DEFERRED}", run(130, tasks));
    assertEquals("{b40=PASSED, c40=DEFERRED, d40=DEFERRED, a40=DEFERRED}", run(50, tasks));
  }

  @Test
  void aTaskThatIsTooLongWaitsForALongerRun() throws Exception {
    assertEquals("{a500=INTERRUPTED, b10=NOT_REACHED}", run(100, "a500", "b10"));
    assertEquals("{a500=DEFERRED, b10=PASSED}", run(105, "a500", "b10"));
    assertEquals("{a500=PASSED, b10=PASSED}", run(600, "a500", "b10"));
  }

  @Test
  void aFailedTaskStartsTheNextRun() throws Exception {
    assertEquals("{a10=PASSED, f10=FAILED, b10=PASSED}", run(100, "a10", "f10", "b10"));
    assertEquals("{f10=FAILED, a10=PASSED, b10=PASSED}", run(100, "a10", "f10", "b10"));
  }

  @Test
  void theRunContinuesAfterATaskThatCannotStart() throws Exception {
    assertEquals("{x10=FAILED, b10=PASSED}", run(100, "x10", "b10"));
  }

  @Test
  void aHistoryWithoutResultsStillOrdersTheRun() throws Exception {
    var file = Files.createDirectory(directory.resolve("cache")).resolve("history");
    Files.writeString(file, "a10\t1970-01-01T00:01:00Z\tcommit\t10\n");
    assertEquals("{b10=PASSED, a10=PASSED}", run(100, "a10", "b10"));
  }

  private String run(int seconds, String... names) throws Exception {
    var jvm = new SoakTask.Jvm(directory, "", List.of(), false);
    var tasks =
        Stream.of(names)
            .map(name -> new SoakTask(name, jvm, List.of(), true, true, false))
            .toList();
    var history = new SoakHistory(directory.resolve("cache/history"));
    var run = new SoakRun(history, "1.0.0", "commit", () -> now, List.of(this::simulate));
    return run.run(run.oldestPassFirst(tasks), now.plusSeconds(seconds)).toString();
  }

  private SoakResult simulate(SoakTask task, BooleanSupplier timeIsUp) throws IOException {
    if (task.name().startsWith("x")) {
      throw new IOException("Broken pipe");
    }
    for (int left = Integer.parseInt(task.name().substring(1)); left > 0; left--) {
      if (timeIsUp.getAsBoolean()) {
        return SoakResult.INTERRUPTED;
      }
      now = now.plusSeconds(1);
    }
    return task.name().startsWith("f") ? SoakResult.FAILED : SoakResult.PASSED;
  }
}
