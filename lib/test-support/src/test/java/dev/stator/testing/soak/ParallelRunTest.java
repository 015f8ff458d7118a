package dev.stator.testing.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A run with two runners. A task runs until the test ends it, or until the time is up. */
class ParallelRunTest {
  private static final Instant DEADLINE = Instant.ofEpochSecond(100);

  @TempDir Path directory;
  private final Set<String> running = ConcurrentHashMap.newKeySet();
  private final List<String> events = new CopyOnWriteArrayList<>();
  private volatile Instant now = Instant.EPOCH;

  @Test
  void aFreeRunnerTakesTheNextTaskAndEachResultIsRecordedAtOnce() throws Exception {
    var run = start("a", "b", "c");
    awaitRunning("a", "b");
    running.remove("b");
    awaitRunning("a", "c");
    assertEquals(SoakResult.PASSED, history().of(task("b")).latest().result());

    running.clear();
    assertEquals("{a=PASSED, b=PASSED, c=PASSED}", results(run));
  }

  @Test
  void anIsolatedTaskRunsAloneAfterAllProcessesHaveStopped() throws Exception {
    var run = start("a", "isolated", "b");
    for (var name : List.of("a", "isolated", "b")) {
      awaitRunning(name);
      running.remove(name);
    }
    assertEquals("{a=PASSED, isolated=PASSED, b=PASSED}", results(run));
    assertEquals(
        "[start a, end a, stop, stop, start isolated, end isolated, start b, end b]",
        events.toString());
  }

  @Test
  void theTimeLimitInterruptsEveryRunningTask() throws Exception {
    var run = start("a", "b", "isolated", "c");
    awaitRunning("a", "b");
    now = DEADLINE;
    assertEquals(
        "{a=INTERRUPTED, b=INTERRUPTED, isolated=NOT_REACHED, c=NOT_REACHED}", results(run));
  }

  @Test
  void aDeferredIsolatedTaskDelaysNoOtherTask() throws Exception {
    history()
        .put(
            task("isolated"),
            new SoakHistory.Entry(now, "-", Duration.ofHours(1), SoakHistory.Latest.NONE));
    var run = start("a", "isolated", "b");
    awaitRunning("a", "b");
    running.clear();
    assertEquals("{a=PASSED, isolated=DEFERRED, b=PASSED}", results(run));
  }

  private final class FakeRunner implements SoakRun.Runner {
    @Override
    public SoakResult run(SoakTask task, BooleanSupplier timeIsUp) {
      events.add("start " + task.name());
      running.add(task.name());
      Await.until("the task ends", () -> !running.contains(task.name()) || timeIsUp.getAsBoolean());
      events.add("end " + task.name());
      return running.remove(task.name()) ? SoakResult.INTERRUPTED : SoakResult.PASSED;
    }

    @Override
    public void stopProcesses() {
      events.add("stop");
    }
  }

  private FutureTask<Map<String, SoakResult>> start(String... names) throws IOException {
    var run =
        new SoakRun(
            history(), "1.0.0", "commit", () -> now, List.of(new FakeRunner(), new FakeRunner()));
    var results =
        new FutureTask<>(() -> run.run(Stream.of(names).map(this::task).toList(), DEADLINE));
    Thread.ofPlatform().daemon().start(results);
    return results;
  }

  private static String results(FutureTask<Map<String, SoakResult>> run) throws Exception {
    return run.get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS).toString();
  }

  private void awaitRunning(String... names) {
    Await.until(List.of(names) + " run", () -> running.equals(Set.of(names)));
  }

  private SoakHistory history() throws IOException {
    return new SoakHistory(directory.resolve("history"));
  }

  private SoakTask task(String name) {
    var jvm = new SoakTask.Jvm(directory, "", List.of(), false);
    return new SoakTask(name, jvm, List.of(), true, true, name.equals("isolated"));
  }
}
