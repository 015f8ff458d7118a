package dev.stator.runtime.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs tasks on two simulated cores. */
class BackgroundPacerTest {
  private static final long MILLI = 1_000_000;

  private long now;
  private boolean loaded;
  private boolean saturated;
  private final BackgroundPacer pacer =
      new BackgroundPacer(2, () -> saturated, () -> now, this::advance);

  private void advance(long nanos) {
    now += nanos;
    pacer.countRequests(loaded ? 3 : 0);
  }

  /** Returns how long a task takes for one second of work. */
  private long elapsedMillis(BackgroundPacer.Work work) {
    long start = now;
    for (int i = 0; i < 1_000; i++) {
      advance(MILLI);
      work.pace();
    }
    return (now - start) / MILLI;
  }

  @Test
  void aTaskSlowsDownWithTheLoadAndRecovers() {
    var work = pacer.start();
    assertEquals(1_000, elapsedMillis(work));
    loaded = true;
    assertEquals(4_000, elapsedMillis(work));
    saturated = true;
    assertEquals(10_000, elapsedMillis(work));
    assertEquals(12_000 * MILLI, pacer.pauseNanos());
    loaded = false;
    assertTrue(elapsedMillis(work) < 2_000);
    assertEquals(1_000, elapsedMillis(work));
  }

  @Test
  void rareRequestsSlowNothingDown() {
    var work = pacer.start();
    for (int i = 0; i < 10; i++) {
      pacer.countRequests(1);
      assertEquals(1_000, elapsedMillis(work));
    }
  }

  @Test
  void anUrgentTaskKeepsHalfOfItsSpeed() {
    loaded = true;
    saturated = true;
    assertEquals(2_000, elapsedMillis(pacer.startUrgent()));
  }

  @Test
  void aFixedShareIgnoresTheLoad() {
    var work = pacer.startWithShare(0.25);
    assertEquals(2_000, elapsedMillis(work));
    loaded = true;
    saturated = true;
    assertEquals(2_000, elapsedMillis(work));
  }

  @Test
  void tasksDivideTheShareWhileTheyRunAndNonePausesForLong() {
    loaded = true;
    var tasks = Stream.generate(pacer::start).limit(1_000).toList();
    advance(MILLI);
    var pauses = tasks.stream().map(work -> work.endStep() / MILLI).toList();
    assertEquals(7, pauses.get(1));
    assertEquals(1_000, pauses.getLast());
    advance(2_000 * MILLI);
    assertEquals(4_000, elapsedMillis(pacer.start()));
  }

  @Test
  void waitingIsNotChargedAsWork() {
    loaded = true;
    var work = pacer.start();
    advance(10_000 * MILLI);
    assertEquals(60 * MILLI, work.endStep());
  }

  @Test
  void stepsAreSmallUnderLightLoad() {
    var work = pacer.start();
    assertEquals(512, work.nextStepItems(512));
    pacer.countRequests(10);
    assertEquals(64, work.nextStepItems(512));
    pacer.countRequests(1_600);
    assertEquals(200, work.nextStepItems(512));
    pacer.countRequests(100_000);
    assertEquals(512, work.nextStepItems(512));
  }

  @Test
  void anInterruptEndsAPause() {
    loaded = true;
    var work = pacer.start();
    advance(MILLI);
    Thread.currentThread().interrupt();
    work.paceStep();
    assertTrue(Thread.interrupted());
    assertFalse(work.isDue());
  }
}
