package dev.stator.runtime.clock;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.runtime.clock.RetentionClock.Hold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetentionClockTest {
  private static final long YEAR = ofDays(365).toMillis();

  private final Path file;
  private long now = 1_800_000_000_000L;
  private long uptimeMillis;
  private long bootId = 1;

  RetentionClockTest(@TempDir Path directory) {
    file = directory.resolve(RetentionClock.FILE);
  }

  @Test
  void holdsAForwardJumpUntilItIsCorrected() {
    var clock = start(now);
    for (long jump : new long[] {60_000, YEAR}) {
      assertEquals(now, clock.deletionMillis(now + jump));
      pass(ofMinutes(9));
      assertEquals(now, clock.deletionMillis(now + jump));
      assertEquals(jump, clock.hold().jumpMillis());
      assertEquals(now, clock.deletionMillis(now));
      assertEquals(Hold.NONE, clock.hold());
    }
  }

  @Test
  void aHoldCanBeEndedButABackwardJumpIsNotAccepted() {
    start(now);
    reboot(ofDays(30));
    var clock = start(now);
    clock.endHold(0);
    assertEquals(ofDays(30).toMillis(), clock.hold().jumpMillis());

    clock.endHold(now);
    assertEquals(now, clock.deletionMillis(now));

    clock.endHold(now - YEAR);
    assertEquals(now, clock.deletionMillis(now));
  }

  @Test
  void doesNotHoldTheCorrectionOfABackwardJump() {
    var clock = start(now);
    assertEquals(now - YEAR, clock.deletionMillis(now - YEAR));
    assertEquals(0, clock.deletionMillis(0));
    pass(ofHours(2));
    assertEquals(now, clock.deletionMillis(now));
  }

  @Test
  void resumesAfterAWeekOffEvenIfItRestartsDuringTheHold() {
    start(now);
    reboot(ofDays(7));
    var clock = start(now);
    assertEquals(new Hold(ofDays(7).toMillis(), ofHours(1).toMillis()), clock.hold());
    pass(ofMinutes(40));
    clock.update(now);

    clock = start(now);
    assertEquals(ofMinutes(20).toMillis(), clock.hold().remainingMillis());
    pass(ofMinutes(20));
    assertEquals(now, clock.deletionMillis(now));
  }

  @Test
  void distinguishesDowntimeFromAJumpWithinOneBoot() {
    start(now);
    pass(ofDays(3));
    assertEquals(now, start(now).deletionMillis(now));
    assertEquals(now, start(now + 60_000).deletionMillis(now + 60_000));
  }

  @Test
  void holdsAJumpAcrossARebootButNotTheRebootItself() {
    long stopped = now;
    start(now);
    reboot(ofMinutes(10));
    assertEquals(stopped, start(now + YEAR).deletionMillis(now + YEAR));
    assertEquals(now, start(now).deletionMillis(now));
  }

  @Test
  void replacesADamagedFile() throws IOException {
    start(now);
    var intact = Files.readAllBytes(file);
    for (int i = 0; i < intact.length; i++) {
      var damaged = intact.clone();
      damaged[i] ^= 1;
      Files.write(file, damaged);
      assertEquals(now, start(now).deletionMillis(now + YEAR));
      assertArrayEquals(intact, Files.readAllBytes(file));
    }
  }

  private RetentionClock start(long wallMillis) {
    var clock =
        new RetentionClock(
            new RetentionClockFile(file, false, () -> new Uptime(bootId, uptimeMillis)),
            () -> uptimeMillis * 1_000_000);
    clock.update(wallMillis);
    return clock;
  }

  private void pass(Duration time) {
    now += time.toMillis();
    uptimeMillis += time.toMillis();
  }

  private void reboot(Duration downtime) {
    now += downtime.toMillis();
    uptimeMillis = 0;
    bootId++;
  }
}
