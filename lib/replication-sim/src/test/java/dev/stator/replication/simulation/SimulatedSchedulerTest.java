package dev.stator.replication.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class SimulatedSchedulerTest {
  private static final Duration DELAY = Duration.ofMillis(5);
  private static final int STEPS = 20_000;

  private final List<String> events = new ArrayList<>();
  private Simulation simulation;
  private Scheduler scheduler;
  private long realWaitNanos;

  private void start(long seed, Executable task) {
    events.clear();
    simulation = new Simulation(seed, SimulationOptions.rough());
    simulation.start("a");
    scheduler = SimulatedScheduler.of(simulation, "a");
    scheduler.start("test", () -> Assertions.assertDoesNotThrow(task));
  }

  private List<String> compete(long seed) {
    var permit = new Semaphore(1);
    start(
        seed,
        () ->
            Parallel.run(
                40,
                4,
                index -> {
                  boolean acquired = scheduler.tryAcquire(permit, DELAY);
                  scheduler.sleep(DELAY);
                  scheduler
                      .start("waiting", () -> Scheduler.SYSTEM.parkNanos(realWaitNanos))
                      .join();
                  events.add(index + " " + acquired + " " + scheduler.nanoTime());
                  permit.release(acquired ? 1 : 0);
                }));
    simulation.run(STEPS);
    assertEquals(40, events.size());
    return List.copyOf(events);
  }

  @Test
  void theSeedDeterminesTheSchedule() {
    assertEquals(compete(1), compete(1));
    assertNotEquals(compete(1), compete(2));
  }

  @Test
  void timedWaitsEndWithAResultOrATimeout() {
    start(
        1,
        () -> {
          var future = new CompletableFuture<String>();
          assertFalse(scheduler.tryAcquire(new Semaphore(0), DELAY));
          assertThrows(TimeoutException.class, () -> scheduler.get(future, DELAY));
          scheduler.schedule(DELAY, () -> future.complete("done"));
          events.add(scheduler.get(future, Duration.ofDays(1)));
        });
    simulation.run(STEPS);
    assertEquals(List.of("done"), events);
  }

  @Test
  void aThreadWaitsWhileItsProcessIsPaused() {
    start(1, () -> events.add("ran"));
    simulation.pause("a", true);
    simulation.run(STEPS);
    assertEquals(List.of(), events);
    simulation.pause("a", false);
    simulation.run(STEPS);
    assertEquals(List.of("ran"), events);
  }

  @Test
  void aThreadDoesNotSurviveACrash() {
    start(1, () -> events.add("ran"));
    simulation.crash("a");
    simulation.start("a");
    simulation.run(STEPS);
    assertEquals(List.of(), events);
  }

  @Test
  void anUncaughtExceptionFailsTheSimulation() {
    start(1, () -> Assertions.fail("expected"));
    assertThrows(IllegalStateException.class, () -> simulation.run(STEPS));
  }

  @Test
  void aRealWaitDoesNotChangeTheSchedule() {
    var expected = compete(1);
    realWaitNanos = 20_000;
    assertEquals(expected, compete(1));
  }
}
