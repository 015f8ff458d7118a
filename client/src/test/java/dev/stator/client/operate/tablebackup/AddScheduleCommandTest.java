package dev.stator.client.operate.tablebackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.CommandFailure;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.tablebackup.BackupSchedule;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class AddScheduleCommandTest {
  private static final long HOUR = 3_600_000;

  @Test
  void anIntervalStartsNowAndADailyTimeStartsLater() {
    assertEquals(
        new BackupSchedule("s", List.of(), HOUR, 6 * HOUR, 8, 0), parse("s --every 6h --keep 8"));
    assertEquals(
        new BackupSchedule("s", List.of(), 3 * HOUR, 24 * HOUR, 0, 48 * HOUR),
        parse("s --daily 3:00 --keep-for 2d"));
  }

  @Test
  void aScheduleThatCannotFitPointsToClusterBackups() {
    var daily = parse("s --daily 3:00 --keep-for 30d");
    assertNull(AddScheduleCommand.capacityWarning(daily, 150));
    assertTrue(
        String.valueOf(AddScheduleCommand.capacityWarning(daily, 200)).contains("--cluster"));
    assertNull(
        AddScheduleCommand.capacityWarning(
            parse("s --cluster --daily 3:00 --keep-for 30d"), 10_000));
    assertTrue(
        String.valueOf(
                AddScheduleCommand.capacityWarning(
                    parse("s --cluster --every 1h --keep-for 60d"), 1))
            .contains("Keep fewer"));
  }

  @Test
  void unclearSchedulesAreUsageErrors() {
    for (String line :
        List.of(
            "s --keep 1",
            "s --every 1h",
            "s --every 1h --keep 1 --cluster --table t",
            "s --every 1h --daily 03:00 --keep 1",
            "s --every 1h --keep 0",
            "s --every 1h --keep-for 3600",
            "s --every 0s --keep 1",
            "s --daily 25:00 --keep 1",
            "a/b --every 1h --keep 1")) {
      assertEquals(2, assertThrows(CommandFailure.class, () -> parse(line), line).exitCode());
    }
  }

  @Test
  void aChangeKeepsTheSettingsThatItDoesNotGive() {
    var tables = List.of("0/r/Orders");
    var before = new BackupSchedule("s", tables, 3 * HOUR, 24 * HOUR, 8, HOUR);
    assertEquals(before, change(before, "s --daily 03:00"));
    assertEquals(before, change(before, "s --every 24h"));
    assertEquals(
        new BackupSchedule("s", tables, 99 * HOUR + 1, HOUR, 8, 0),
        change(before, "s --every 1h --keep-for none"));
    assertEquals(
        new BackupSchedule("s", List.of(), 3 * HOUR, 24 * HOUR, 0, HOUR)
            .withExpiresDeletedTables(true),
        change(before, "s --keep none --all-tables --expire-deleted-tables"));
    assertThrows(CommandFailure.class, () -> change(before, "s --keep none --keep-for none"));
  }

  private static BackupSchedule change(BackupSchedule before, String line) {
    return CommandLine.populateCommand(new ChangeScheduleCommand(), line.split(" "))
        .changed(ClusterImage.EMPTY, before, 99 * HOUR + 1);
  }

  private static BackupSchedule parse(String line) {
    return CommandLine.populateCommand(new AddScheduleCommand(), line.split(" "))
        .schedule(List.of(), HOUR);
  }
}
