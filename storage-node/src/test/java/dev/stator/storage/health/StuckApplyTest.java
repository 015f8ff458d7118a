package dev.stator.storage.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.write.ItemWrite;
import dev.stator.proto.log.LogCommand;
import dev.stator.runtime.health.Finding;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.store.StoreResources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StuckApplyTest {
  private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

  private final StoreResources resources = StoreResources.open(16 << 20, 8 << 20);
  private final TestReplica replica;

  StuckApplyTest(@TempDir Path folder) throws IOException {
    replica = TestReplica.make(folder, resources);
    replica.apply(Commands.setTable());
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  private @Nullable StuckApply stuckAt(long nowNanos) {
    return StuckApply.find(TestReplica.ID, replica.current(), nowNanos);
  }

  @Test
  void anEntryIsStuckOnlyWhileItRunsForTooLong() {
    var seen = new ArrayList<@Nullable StuckApply>();
    long beforeNanos = System.nanoTime();
    replica
        .current()
        .meter()
        .reportRequests(_ -> {
          seen.add(stuckAt(beforeNanos + Duration.ofSeconds(9).toNanos()));
          seen.add(stuckAt(System.nanoTime() + MINUTE_NANOS));
        });

    replica.apply(Commands.command(Commands.put("a", 1)), Commands.command(Commands.put("b", 1)));

    assertNull(seen.getFirst());
    assertNull(stuckAt(System.nanoTime() + MINUTE_NANOS));
    var finding = seen.getLast().finding("n1");
    assertEquals(Finding.Level.FAILURE, finding.level());
    assertEquals(
        "partition 7: The replica on n1 has been applying one log entry of table %s for over 10 seconds. Later writes of all its tables wait."
            .formatted(Commands.TABLE.name()),
        finding.text());
  }

  @Test
  void onlyTheTableOfTheRunningCommandIsNamed() {
    var other = Commands.write(Commands.table(9, 1), "a", new ItemWrite.Operation.Delete(), null);
    var first = LogCommand.of(new LogCommand.WriteItem(other));
    var second = LogCommand.of(new LogCommand.WriteItem(Commands.put("a", 1)));
    var meter = replica.current().meter();
    meter.beginEntry(List.of(first, second), 0);

    meter.setCommand(second);
    assertEquals(List.of(Commands.TABLE.name()), stuckAt(MINUTE_NANOS).tables());
    meter.setCommand(null);
    assertEquals(List.of("with the ID 9", Commands.TABLE.name()), stuckAt(MINUTE_NANOS).tables());
  }

  @Test
  void allTablesOfAnEntryAreNamedAfterItsLastCommand() {
    var seen = new ArrayList<@Nullable StuckApply>();
    replica
        .current()
        .meter()
        .reportRequests(_ -> seen.add(stuckAt(System.nanoTime() + MINUTE_NANOS)));
    var other =
        Commands.write(Commands.table(0x03000000, 1), "a", new ItemWrite.Operation.Delete(), null);

    replica.apply(Commands.command(Commands.put("a", 1)), Commands.command(other));

    assertEquals(2, seen.getFirst().tables().size());
  }
}
