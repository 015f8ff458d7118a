package dev.stator.storage.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.storage.feature.ControlPlaneContact;
import dev.stator.storage.fixture.TestLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The node leads 300 partitions, and every transfer fails. */
class LeaderEvictionTest {
  private final List<TestLog> logs = Stream.generate(() -> new TestLog(null)).limit(300).toList();
  private long nanos;
  private Duration readLatency = Duration.ZERO;
  private Duration writeLatency = Duration.ZERO;
  private final ControlPlaneContact contact = new ControlPlaneContact(() -> nanos);
  private final LeaderEviction eviction =
      new LeaderEviction(
          contact::isSlow, () -> readLatency, () -> writeLatency, () -> logs, () -> nanos);

  @Test
  void aSlowNodeTriesEveryPartitionAndRetriesUntilTheVerdictExpires() {
    assertEquals(0, attemptsAfter(3));
    contact.learnSlow(true);
    assertTrue(eviction.isUnfitToLead());
    assertEquals(300, attemptsAfter(3));
    assertTrue(logs.stream().allMatch(log -> log.handOvers() == 1));
    int attempts = attemptsAfter(3);
    assertTrue(attempts > 300);
    assertEquals(attempts, attemptsAfter(60));
    assertFalse(eviction.isUnfitToLead());
  }

  @Test
  void furtherTransfersWaitForThoseThatRun() {
    var result = new CompletableFuture<Boolean>();
    logs.forEach(log -> log.endHandOversWith(result));
    readLatency = Duration.ofSeconds(2);
    assertEquals(8, attemptsAfter(1));
    result.complete(true);
    assertEquals(300, attemptsAfter(2));
  }

  @Test
  void transfersThatHangKeepNoPartitionFromItsFirstAttempt() {
    logs.forEach(log -> log.endHandOversWith(new CompletableFuture<>()));
    readLatency = Duration.ofSeconds(2);
    attemptsAfter(300);
    assertTrue(logs.stream().allMatch(log -> log.handOvers() > 0));
  }

  @Test
  void aStalledReadNeedsNoVerdict() {
    readLatency = Duration.ofSeconds(1);
    assertTrue(eviction.isUnfitToLead());
    assertEquals(0, attemptsAfter(3));
    readLatency = Duration.ofSeconds(2);
    assertEquals(300, attemptsAfter(3));
  }

  /** A stall that all disks share blocks some probes in a read, and the others in a write. */
  @Test
  void aNodeWithAStalledWriteTakesNoLeaders() {
    writeLatency = Duration.ofSeconds(2);
    assertTrue(eviction.isUnfitToLead());
    assertEquals(0, attemptsAfter(3));
  }

  private int attemptsAfter(long seconds) {
    long end = nanos + seconds * 1_000_000_000;
    while (nanos < end) {
      nanos += eviction.run().toNanos();
    }
    return logs.stream().mapToInt(TestLog::handOvers).sum();
  }
}
