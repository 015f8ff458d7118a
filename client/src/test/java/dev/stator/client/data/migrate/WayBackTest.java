package dev.stator.client.data.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.CommandFailure;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** In both directions, the field "source" is the old table, and "target" the new one. */
class WayBackTest extends FakeMigration {
  @BeforeEach
  void fill() {
    options.noCompare = false;
    options.keepWayBack = true;
    IntStream.range(0, 5).forEach(i -> source.put("k" + i, i));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void appliesOnlyTheChangesAfterTheCutOver(boolean scanOnly) throws Exception {
    options.scanOnly = scanOnly;
    source.ttlEnabled = true;
    cutOverAndReverse();
    target.put("k0", 10);
    target.stream.roll();
    target.delete("k1");
    target.put("new", 11);
    clock.sleep(Duration.ofHours(1));

    var summary = migrate();

    assertTrue(summary.state().complete());
    assertEquals(target.items, source.items);
    assertEquals(Set.of(10L, 11L), source.writtenValues);
    assertNull(summary.ttlAttribute(), "The old table already had TTL");
  }

  @Test
  void resumesAfterACrash() throws Exception {
    cutOverAndReverse();
    IntStream.range(0, 50).forEach(i -> target.put("k" + i, 100 + i));
    var writes = new AtomicInteger();
    source.beforeWrite =
        () -> {
          if (writes.incrementAndGet() == 5) {
            throw new Crash();
          }
        };
    assertThrows(Crash.class, this::migrate);
    assertEquals(0, migrate().exitCode());
    assertEquals(target.items, source.items);
  }

  @Test
  void aWriteToTheOldTableFailsTheReverseCutOver() throws Exception {
    cutOverAndReverse();
    source.put("extra", 1);
    assertEquals(3, migrate().exitCode());
    source.delete("extra");
    assertEquals(0, migrate().exitCode());
  }

  @Test
  void neitherDirectionWritesAfterTheReverseCutOver() throws Exception {
    cutOverAndReverse();
    migrate();
    source.put("old", 1);
    target.put("new", 1);
    assertEquals(0, migrate().exitCode());
    options.reverse = false;
    assertFails("was reversed");
    assertFalse(source.items.containsKey("new") || target.items.containsKey("old"));
  }

  @Test
  void repeatingTheCutOverKeepsThePositions() throws Exception {
    migrate();
    target.put("new", 1);
    cutOverAndReverse();
    assertEquals(0, migrate().exitCode());
    assertEquals(target.items, source.items);
  }

  @Test
  void failsIfChangesAreLostOrTheOldTableWasRecreated() throws Exception {
    cutOverAndReverse();
    target.put("new", 1);
    target.stream.trim();
    assertFails("trimmed unread records");
    target.streamArn = null;
    target.stream.disable();
    assertFails("disabled or replaced");
    source.id = "other";
    assertFails("is not the table that the state file belongs to");
  }

  @Test
  void needsACompleteMigration() throws Exception {
    options.reverse = true;
    assertFails("does not exist");
    options.reverse = false;
    target.beforeWrite = () -> target.put("extra", 1);
    assertEquals(3, migrate().exitCode());
    options.reverse = true;
    assertFails("is not complete");
  }

  @Test
  void cannotBeAddedAfterTheCutOver() throws Exception {
    options.keepWayBack = false;
    migrate();
    assertFalse(
        Files.readString(directory.resolve("state")).contains("reverse"),
        "Earlier releases reject unknown fields");
    options.keepWayBack = true;
    assertFails("without --keep-way-back");
    options.reverse = true;
    assertFails("without --keep-way-back");
  }

  @Test
  void anUnreadableStreamFailsBeforeTheComparison() {
    target.stream.beforeRead =
        () -> {
          throw new Crash();
        };
    assertThrows(Crash.class, this::migrate);
    assertFalse(log.toString().contains("Comparing"), log::toString);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--keep-way-back",
        "--cut-over --keep-way-back --reverse",
        "--scan-only --reverse"
      })
  void rejectsConflictingOptions(String arguments) {
    var parsed = CommandLine.populateCommand(new MigrationOptions(), arguments.split(" "));
    assertEquals(2, assertThrows(CommandFailure.class, parsed::validate).exitCode());
  }

  private void cutOverAndReverse() throws Exception {
    assertEquals(0, migrate().exitCode());
    options.keepWayBack = false;
    options.scanOnly = false;
    options.reverse = true;
  }

  private void assertFails(String expected) {
    String message = assertThrows(CommandFailure.class, this::migrate).getMessage();
    assertTrue(message.contains(expected), message);
    assertFalse(message.matches("(?i).*delete the.*"), "The application uses one of the tables");
  }
}
