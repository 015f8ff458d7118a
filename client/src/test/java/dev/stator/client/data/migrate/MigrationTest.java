package dev.stator.client.data.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.CommandFailure;
import dev.stator.client.data.migrate.state.StateFile;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughputExceededException;

/** Interleavings and stream losses that real servers cannot be made to produce on demand. */
class MigrationTest extends FakeMigration {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void convergesUnderWritesShardChangesAndCrashes(boolean newImages) throws Exception {
    source = new FakeTable(newImages, clock);
    var random = new Random(Seeds.get());
    IntStream.range(0, 100).forEach(i -> source.put("k" + i, 0));
    var changes = new AtomicInteger();
    source.afterRead =
        () -> {
          for (int i = 0; i < 20 && changes.get() < 400; i++) {
            String key = "k" + random.nextInt(120);
            if (changes.incrementAndGet() % 70 == 0) {
              source.stream.roll();
            } else if (random.nextInt(3) == 0) {
              source.delete(key);
            } else {
              source.put(key, random.nextLong());
            }
          }
        };
    var writes = new AtomicInteger();
    var crashAt = Set.of(5, 35, 70);
    target.beforeWrite =
        () -> {
          if (crashAt.contains(writes.incrementAndGet())) {
            throw new Crash();
          }
        };
    for (boolean complete = false; !complete; ) {
      try {
        complete = migrate().state().complete();
      } catch (Crash e) {
        source.stream.expireIterators();
      }
    }
    assertEquals(source.items, target.items);
  }

  @Test
  void resumesAfterARejectedItemIsCorrectedInTheSource() throws Exception {
    target.rejectedValue = AttributeValue.fromN("2");
    source.stream.pageRecords = 1;
    crashInScan();
    clock.sleep(Duration.ofMinutes(1));
    source.put("a", 2);
    assertFails("The target rejected the item");

    source.put("a", 3);
    assertEquals(0, migrate().exitCode());
    assertEquals(source.items, target.items);
  }

  @Test
  void emptyPagesOfAClosedShardDelayTheCutOver() throws Exception {
    assertCopiesAChangeAfterTheScan(() -> {
      source.put("a", 2);
      source.stream.roll();
      source.stream.returnEmptyPages(1);
    });
  }

  @Test
  void aChildThatIsNotYetListedDelaysTheCutOver() throws Exception {
    assertCopiesAChangeAfterTheScan(() -> {
      source.stream.roll();
      source.put("a", 2);
      source.stream.hide(1, 3);
    });
  }

  @Test
  void anOutdatedTableDescriptionIsNotADisabledStream() throws Exception {
    assertCopiesAChangeAfterTheScan(() -> {
      source.put("a", 2);
      source.streamArn = null;
    });
  }

  private void assertCopiesAChangeAfterTheScan(Runnable change) throws Exception {
    source.put("a", 1);
    target.beforeWrite =
        () -> {
          target.beforeWrite = () -> {};
          change.run();
        };
    assertEquals(0, migrate().exitCode());
    assertEquals(source.items, target.items);
  }

  @Test
  void anAncestorThatTheFirstListingMissedIsNotApplied() throws Exception {
    source.put("a", 1);
    source.stream.roll();
    source.put("a", 2);
    source.stream.hide(0, 2);
    migrate();
    assertEquals(source.items, target.items);
  }

  @Test
  void aPermissionThatTheCutOverNeedsIsCheckedBeforeTheCopy() {
    source.put("a", 1);
    source.ttlDenied = true;
    assertThrows(DynamoDbException.class, this::migrate);
    assertEquals(Set.of(), target.items.keySet());
  }

  @Test
  void failsIfUnreadRecordsWereTrimmed() {
    crashInScan();
    source.put("b", 1);
    source.stream.trim();
    assertFails("trimmed unread records");
  }

  @Test
  void failsIfAnUnreadShardWasRemoved() {
    crashInScan();
    source.stream.roll();
    source.put("b", 1);
    source.stream.roll();
    source.stream.trim();
    assertFails("trimmed unread records of the stream shard " + source.stream.shardId(1));
  }

  @Test
  void resumesIfOnlyAppliedRecordsWereTrimmed() throws Exception {
    source.put("a", 1);
    source.afterRead = source.stream::trim;
    options.noCompare = false;
    target.afterRead =
        () -> {
          if (!target.items.isEmpty()) {
            throw new Crash(); // in the comparison
          }
        };
    assertThrows(Crash.class, this::migrate);
    source.afterRead = () -> {};
    target.afterRead = () -> {};
    source.put("b", 1);
    assertEquals(0, migrate().exitCode());
    assertEquals(source.items, target.items);
  }

  @Test
  void failsIfTheStreamWasReplaced() {
    crashInScan();
    source.streamArn = "stream-2";
    source.stream.disable();
    assertFails("stream-1 was disabled or replaced");
  }

  @ParameterizedTest
  @ValueSource(strings = {"source", "target"})
  void failsIfATableWasRecreated(String role) {
    crashInScan();
    (role.equals("source") ? source : target).id = "other";
    assertFails("The " + role + " table table at http://127.0.0.1:1 is not the table");
  }

  @Test
  void rejectsADamagedStateFileAndOneInUse() throws IOException {
    try (var _ = StateFile.open(directory.resolve("state"))) {
      assertFails("Another 'stator migrate' is using");
    }
    for (String content : List.of("", "{\"format\": 1}", "{\"format\": 1, \"sou", "[]")) {
      Files.writeString(directory.resolve("state"), content);
      assertFails("is damaged");
    }
  }

  @Test
  void aWriteDuringTheComparisonIsAppliedBeforeTheCutOver() throws Exception {
    source.put("a", 1);
    options.noCompare = false;
    target.afterRead =
        () -> {
          if (!target.items.isEmpty() && !source.items.containsKey("late")) {
            source.stream.expireIterators();
            source.put("late", 1);
          }
        };
    assertEquals(2, migrate().comparison().targetItems());
    assertEquals(source.items, target.items);
  }

  @Test
  void aThrottledScanIsRetriedAtALowerRate() throws Exception {
    source.put("a", 1);
    source.afterRead =
        () -> {
          source.afterRead = () -> {};
          throw ProvisionedThroughputExceededException.builder()
              .statusCode(400)
              .awsErrorDetails(
                  AwsErrorDetails.builder()
                      .errorCode("ProvisionedThroughputExceededException")
                      .build())
              .build();
        };
    assertTrue(migrate().source().limiter().throttles() > 0);
    assertEquals(source.items, target.items);
  }

  @Test
  void theComparisonListsAtMost100Keys() throws Exception {
    IntStream.range(0, 150).forEach(i -> source.put("k" + i, 0));
    var result = compareOnly().comparison();
    assertEquals(150, result.sourceItems());
    assertEquals(100, result.differences().size());
    assertTrue(result.truncated());
  }

  private void crashInScan() {
    source.put("a", 1);
    target.beforeWrite =
        () -> {
          throw new Crash();
        };
    assertThrows(Crash.class, this::migrate);
    target.beforeWrite = () -> {};
  }

  private void assertFails(String message) {
    var failure = assertThrows(CommandFailure.class, this::migrate);
    assertTrue(failure.getMessage().contains(message), failure.getMessage());
  }
}
