package dev.stator.control.data.tablebackup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.coordination.tablebackup.BackupRequests;
import dev.stator.coordination.tablebackup.ScheduleChange;
import dev.stator.coordination.tablebackup.ScheduleChange.EarlyExpiry;
import dev.stator.coordination.tablebackup.ScheduleRetention;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.RequestException;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.BackupRecords;
import dev.stator.proto.tablebackup.BackupSchedules;
import dev.stator.proto.tablebackup.DeletedTables;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SchedulePlannerTest {
  private static final long HOUR = 3_600_000;
  private static final long YEAR = 365 * 24 * HOUR;

  private final FakeProperties cluster = new FakeProperties("cluster", "a", "b");

  @Test
  void twoLeadersStartARunOnce() {
    add(List.of(), 1, 0);
    assertEquals(List.of(), SchedulePlanner.plan(cluster.image(), ClusterTime.exact(HOUR - 1)));

    var stale = SchedulePlanner.plan(cluster.image(), ClusterTime.exact(HOUR));
    plan(HOUR + 5);
    stale.forEach(step -> assertFalse(cluster.change(step.changes())));
    plan(2 * HOUR - 1);
    cluster.endJobs(null);
    plan(2 * HOUR - 1);

    assertEquals(
        List.of("a", "b"),
        cluster.available().stream().map(each -> each.table().name()).sorted().toList());
    assertEquals(List.of(), DataJob.active(cluster.image()));
  }

  @Test
  void retentionByCountDeletesOnlyTheSchedulesOwnBackups() {
    add(List.of("a"), 2, 0);
    cluster.request("a", "", 1);
    cluster.request("a", "other", 2);
    var foreign =
        new FakeProperties("another-cluster", "a")
            .request("a", "hourly", 3)
            .with(BackupRecord.Status.AVAILABLE);
    assertTrue(cluster.change(List.of(BackupRecords.put(cluster.image(), foreign))));

    for (int hour = 1; hour <= 4; hour++) {
      run(hour * HOUR, null);
    }

    assertEquals(List.of(1L, 2L, 3L, 3 * HOUR, 4 * HOUR), times());
  }

  @Test
  void failuresAreReportedAndRetriedAndNeverCostTheLastBackup() {
    var schedule = add(List.of("a"), 0, HOUR);
    run(HOUR, null);
    run(9 * HOUR, new DataJob.Failure("Code", "The store is full."));

    assertEquals(List.of(HOUR), times());
    String table = FakeProperties.tableKey("a");
    assertEquals(
        new BackupSchedules.Health(
            new TreeMap<>(Map.of(table, "The store is full.")), List.of(table)),
        BackupSchedules.health(cluster.image(), schedule, 9 * HOUR));

    run(9 * HOUR + 1_000, null);
    assertEquals(List.of(HOUR), times());
    long retry = 9 * HOUR + 600_000;
    run(retry, null);
    assertEquals(List.of(retry), times());
    assertEquals(
        new BackupSchedules.Health(new TreeMap<>(), List.of()),
        BackupSchedules.health(cluster.image(), schedule, retry));
  }

  @Test
  void retentionLosesARaceWithTheDeletionOfTheNewestBackup() {
    add(List.of("a"), 1, 0);
    run(HOUR, null);
    plan(2 * HOUR);
    cluster.endJobs(null);

    var stale = SchedulePlanner.plan(cluster.image(), ClusterTime.exact(2 * HOUR));
    assertTrue(
        cluster.change(
            List.of(
                BackupRequests.delete(cluster.image(), cluster.available().getLast(), 2 * HOUR))));
    stale.forEach(step -> cluster.change(step.changes()));

    assertEquals(List.of(HOUR), times());
  }

  @Test
  void aDamagedBackupDisplacesNoneAndIsReplaced() {
    add(List.of("a"), 2, 2 * HOUR);
    run(HOUR, null);
    run(2 * HOUR, null);
    var damaged = cluster.available().getLast().damaged("X is missing.", 2 * HOUR);
    assertTrue(cluster.change(List.of(BackupRecords.put(cluster.image(), damaged))));

    run(2 * HOUR + 1, null);
    long retry = 2 * HOUR + 600_000;
    run(retry, null);
    assertEquals(List.of(HOUR, retry), times());

    var retention = new ScheduleRetention(BackupSchedules.all(cluster.image()).getFirst());
    var oldest = cluster.available().getFirst();
    assertEquals(List.of(), retention.expired(List.of(oldest, damaged), "cluster", Map.of(), YEAR));
    assertEquals(
        List.of(damaged, oldest),
        retention.expired(
            List.of(oldest, damaged, cluster.available().getLast()), "cluster", Map.of(), YEAR));
  }

  @Test
  void aRemovedScheduleStartsNothingAndLeavesNoRuns() {
    var schedule = add(List.of(), 1, 0);
    run(HOUR, null);
    assertEquals(List.of(), BackupSchedules.removeUnusedRuns(cluster.image()));
    var stale = SchedulePlanner.plan(cluster.image(), ClusterTime.exact(2 * HOUR));

    assertTrue(cluster.change(List.of(PropertyChange.remove(schedule.key()))));

    stale.forEach(step -> assertFalse(cluster.change(step.changes())));
    assertEquals(2, BackupSchedules.removeUnusedRuns(cluster.image()).size());
  }

  @Test
  void aDailyScheduleStartsAtTheNextTimeOfDay() {
    assertEquals(27 * HOUR, BackupSchedule.nextTimeOfDay(LocalTime.of(3, 0), 4 * HOUR));
    assertEquals(3 * HOUR, BackupSchedule.nextTimeOfDay(LocalTime.of(3, 0), HOUR));
  }

  @Test
  void aForwardJumpDeletesNothingAndTheScheduleContinuesAfterIt() {
    var schedule = add(List.of("a"), 2, 24 * HOUR);
    run(HOUR, null);
    run(2 * HOUR, null);
    run(new ClusterTime(YEAR, 2 * HOUR, YEAR));
    assertEquals(List.of(HOUR, 2 * HOUR, YEAR), times());
    assertEquals(1, BackupSchedules.health(cluster.image(), schedule, 2 * HOUR).overdue().size());

    run(3 * HOUR, null);
    assertEquals(List.of(2 * HOUR, 3 * HOUR, YEAR), times());
    assertEquals(List.of(), BackupSchedules.health(cluster.image(), schedule, 3 * HOUR).overdue());
  }

  @Test
  void aBackupFromABackwardJumpIsKeptForItsWholePeriod() {
    add(List.of("a"), 0, 2 * HOUR);
    run(new ClusterTime(HOUR, HOUR, YEAR));
    run(YEAR + HOUR, null);
    assertEquals(List.of(HOUR, YEAR + HOUR), times());
    run(YEAR + 3 * HOUR, null);
    assertEquals(List.of(YEAR + HOUR, YEAR + 3 * HOUR), times());
  }

  @Test
  void aScheduleThatWasAddedInTheFutureRuns() {
    assertTrue(
        cluster.change(
            List.of(
                BackupSchedules.add(new BackupSchedule("hourly", List.of(), YEAR, HOUR, 0, 0)))));
    run(HOUR, null);
    run(HOUR + 1, null);
    assertEquals(List.of(HOUR, HOUR), times());
  }

  @Test
  void aDeletedTableLosesOneBackupInEachPeriodAfterItsDeletion() {
    addExpiring(3, 0);
    for (int hour = 1; hour <= 3; hour++) {
      run(hour * HOUR, null);
    }
    deleteTable();

    var counts = new ArrayList<Integer>();
    for (long millis : new long[] {0, HOUR - 1, HOUR, 2 * HOUR, 3 * HOUR - 1, 3 * HOUR}) {
      run(YEAR + millis, null);
      counts.add(times().size());
    }

    assertEquals(List.of(3, 3, 2, 1, 1, 0), counts);
    assertEquals(Map.of(), DeletedTables.all(cluster.image()));
  }

  @Test
  void theLastBackupOfADeletedTableStaysForTheWholeRetentionHoweverOldItIs() {
    addExpiring(0, 5 * HOUR);
    run(HOUR, null);
    run(2 * HOUR, null);
    run(YEAR, new DataJob.Failure("Code", "The store is full."));
    deleteTable();

    run(YEAR + HOUR, null);
    run(YEAR + 6 * HOUR, null);
    assertEquals(List.of(2 * HOUR), times());
    run(YEAR + 6 * HOUR + 1, null);
    assertEquals(List.of(), times());
  }

  @Test
  void aScheduleOfAnEarlierReleaseKeepsTheBackupsThatAnotherOneExpires() {
    addExpiring(1, 0);
    var earlier =
        new BackupSchedule("earlier", List.of(FakeProperties.tableKey("a")), HOUR, HOUR, 1, HOUR);
    assertTrue(cluster.change(List.of(BackupSchedules.add(earlier))));
    run(HOUR, null);
    deleteTable();

    run(2 * HOUR, null);
    run(YEAR, null);

    assertEquals(
        List.of("earlier"), cluster.available().stream().map(BackupRecord::scheduleName).toList());
  }

  @Test
  void aScheduleKeepsTheLastBackupOfADeletedTableThatItNoLongerLists() {
    add(List.of("a"), 1, 0);
    run(HOUR, null);
    deleteTable();
    var reused =
        new BackupSchedule("hourly", List.of(FakeProperties.tableKey("b")), HOUR, HOUR, 1, 0)
            .withExpiresDeletedTables(true);
    assertTrue(cluster.change(List.of(BackupSchedules.replace(cluster.image(), reused))));

    run(2 * HOUR, null);
    run(YEAR, null);

    assertEquals(List.of(HOUR), times());
    assertEquals(Map.of(), DeletedTables.all(cluster.image()));
  }

  @Test
  void aScheduleWithAReusedNameDeletesNoBackupOfTheRemovedOne() {
    var removed = add(List.of("a"), 4, 0);
    for (int hour = 1; hour <= 3; hour++) {
      run(hour * HOUR, null);
    }
    assertTrue(cluster.change(List.of(PropertyChange.remove(removed.key()))));
    var reused =
        new BackupSchedule("hourly", List.of(FakeProperties.tableKey("a")), 4 * HOUR, HOUR, 1, 0);
    assertTrue(cluster.change(List.of(BackupSchedules.add(reused))));

    run(4 * HOUR, null);
    run(5 * HOUR, null);

    assertEquals(List.of(HOUR, 2 * HOUR, 3 * HOUR, 5 * HOUR), times());
  }

  /** A metadata restore brings back a schedule after a later one has used its name. */
  @Test
  void schedulesWithTheSameNameAndTimesDeleteOnlyTheirOwnBackups() {
    var first = addNew(1);
    run(HOUR, null);
    remove(first);
    var second = addNew(2);
    for (int hour = 2; hour <= 4; hour++) {
      run(hour * HOUR, null);
    }
    assertEquals(List.of(HOUR, 3 * HOUR, 4 * HOUR), times());

    remove(second);
    assertTrue(cluster.change(List.of(BackupSchedules.add(first))));
    run(5 * HOUR, null);
    assertEquals(List.of(3 * HOUR, 4 * HOUR, 5 * HOUR), times());
  }

  @Test
  void aScheduleOfAnEarlierReleaseKeepsExpiringItsBackupsAfterAChangeOfItsTimes() {
    cluster.setClusterVersion(5);
    cluster.request("a", "hourly", HOUR - 1);
    var schedule = add(List.of("a"), 2, 0);
    run(HOUR, null);
    run(2 * HOUR, null);
    assertEquals("hourly", cluster.available().getLast().schedule());

    cluster.setClusterVersion(6);
    apply(change(schedule, 3 * HOUR, 2 * HOUR, 2, 0, 3 * HOUR));
    run(3 * HOUR, null);
    run(5 * HOUR, null);
    run(7 * HOUR, null);
    assertEquals(List.of(HOUR - 1, 5 * HOUR, 7 * HOUR), times());
  }

  @Test
  void beforeFinalizationANameWithBackupsCannotBeReused() {
    cluster.setClusterVersion(5);
    var schedule = addNew(1);
    run(HOUR, null);
    run(2 * HOUR, null);
    assertEquals(List.of(2 * HOUR), times());
    remove(schedule);
    assertThrows(RequestException.class, () -> addNew(1));

    cluster.setClusterVersion(6);
    addNew(1);
    run(3 * HOUR, null);
    assertEquals(List.of(2 * HOUR, 3 * HOUR), times());
  }

  @Test
  void aLowerLimitNamesEachBackupWithTheTimeAtWhichItIsDeleted() {
    var schedule = addNew(3);
    for (int hour = 1; hour <= 3; hour++) {
      run(hour * HOUR, null);
    }
    long now = 3 * HOUR + 1;
    assertEquals(Map.of(), expiries(change(schedule, HOUR, HOUR, 4, 0, now)));
    assertEquals(Map.of(), expiries(change(schedule, HOUR, HOUR, 3, 9 * HOUR, now)));
    var lower = change(schedule, HOUR, HOUR, 2, 0, now);
    assertEquals(Map.of(HOUR, now, 2 * HOUR, 4 * HOUR, 3 * HOUR, 5 * HOUR), expiries(lower));
    assertThrows(RequestException.class, () -> lower.confirmedBy(null));
    String other = change(schedule, HOUR, HOUR, 1, 0, now).confirmation();
    assertThrows(RequestException.class, () -> lower.confirmedBy(other));

    apply(lower);
    run(now, null);
    run(4 * HOUR - 1, null);
    assertEquals(List.of(2 * HOUR, 3 * HOUR), times());
    run(4 * HOUR, null);
    assertEquals(List.of(3 * HOUR, 4 * HOUR), times());
  }

  @Test
  void aShorterIntervalNamesTheBackupsThatItsRunsDisplace() {
    var schedule = addNew(2);
    run(HOUR, null);
    run(2 * HOUR, null);
    long now = 2 * HOUR + 1;
    assertEquals(
        Map.of(HOUR, now, 2 * HOUR, now + 1_000),
        expiries(change(schedule, now, 1_000, 2, 0, now)));
  }

  @Test
  void aShorterIntervalNamesTheLastBackupOfADeletedTable() {
    var schedule = addNew(1);
    run(HOUR, null);
    long now = HOUR + 10;
    String whileItExisted = change(schedule, now, 1_000, 1, 0, now).confirmation();
    deleteTable();
    run(HOUR + 5, null);

    var shorter = change(schedule, now, 1_000, 1, 0, now);
    assertEquals(Map.of(HOUR, HOUR + 1_005), expiries(shorter));
    assertThrows(RequestException.class, () -> shorter.confirmedBy(whileItExisted));
    apply(shorter);
    run(HOUR + 1_004, null);
    assertEquals(List.of(HOUR), times());
    run(HOUR + 1_005, null);
    assertEquals(List.of(), times());
  }

  @Test
  void coveringADeletedTableAgainNamesItsLastBackup() {
    var schedule = addNew(1);
    run(HOUR, null);
    var other =
        new BackupSchedule("hourly", List.of(FakeProperties.tableKey("b")), HOUR, HOUR, 1, 0);
    var narrower =
        new ScheduleChange(cluster.image(), schedule, other.withExpiresDeletedTables(true), HOUR);
    assertEquals(Map.of(), expiries(narrower));
    apply(narrower);
    deleteTable();
    run(YEAR, null);

    var wider = new ScheduleChange(cluster.image(), narrower.schedule(), schedule, YEAR);
    assertEquals(Map.of(HOUR, YEAR + HOUR), expiries(wider));
  }

  @Test
  void aChangeDoesNotOverwriteOneThatItsAuthorHasNotSeen() {
    var seen = addNew(1);
    var late = change(seen, HOUR, HOUR, 2, 0, HOUR);
    apply(change(seen, HOUR, HOUR, 9, 0, HOUR));
    assertFalse(cluster.change(List.of(late.confirmedBy(null))));
    assertThrows(RequestException.class, () -> change(seen, HOUR, HOUR, 2, 0, HOUR));

    remove(seen);
    addNew(1);
    assertThrows(RequestException.class, () -> change(seen, HOUR, HOUR, 2, 0, HOUR));
  }

  @Test
  void beforeFinalizationADeletedTableKeepsItsBackups() {
    cluster.setClusterVersion(4);
    addExpiring(1, HOUR);
    run(HOUR, null);
    deleteTable();
    run(2 * HOUR, null);
    run(YEAR, null);
    assertEquals(List.of(HOUR), times());
    assertEquals(Map.of(), DeletedTables.all(cluster.image()));
  }

  @Test
  void wrongClocksNeitherShortenNorProlongTheRetentionOfADeletedTable() {
    addExpiring(1, 0);
    run(HOUR, null);
    deleteTable();
    run(new ClusterTime(HOUR, HOUR, YEAR));
    run(3 * HOUR, null);
    run(new ClusterTime(YEAR, 3 * HOUR, YEAR));
    assertEquals(List.of(HOUR), times());
    run(4 * HOUR, null);
    assertEquals(List.of(), times());
  }

  /** A metadata restore can bring a table back. */
  @Test
  void aTableThatExistsAgainKeepsItsLastBackup() {
    addExpiring(1, HOUR);
    run(HOUR, null);
    deleteTable();
    run(HOUR, null);
    cluster.setTables(new FakeProperties("cluster", "a"));
    run(YEAR, new DataJob.Failure("Code", "The store is full."));
    assertEquals(List.of(HOUR), times());
  }

  /** Adds a schedule of the table "a" as the command does. */
  private BackupSchedule addNew(int keepCount) {
    var tables = List.of(FakeProperties.tableKey("a"));
    var added =
        ScheduleChange.added(
            cluster.image(), new BackupSchedule("hourly", tables, HOUR, HOUR, keepCount, 0));
    assertTrue(cluster.change(List.of(BackupSchedules.add(added))));
    return added;
  }

  private void remove(BackupSchedule schedule) {
    assertTrue(cluster.change(List.of(PropertyChange.remove(schedule.key()))));
  }

  private ScheduleChange change(
      BackupSchedule before,
      long first,
      long period,
      int keepCount,
      long keepMillis,
      long nowMillis) {
    var after =
        new BackupSchedule(before.name(), before.tables(), first, period, keepCount, keepMillis)
            .withExpiresDeletedTables(before.expiresDeletedTables());
    return new ScheduleChange(cluster.image(), before, after, nowMillis);
  }

  private void apply(ScheduleChange change) {
    assertTrue(cluster.change(List.of(change.confirmedBy(change.confirmation()))));
  }

  /** Returns the times of the deletions by the times of the backups. */
  private static Map<Long, Long> expiries(ScheduleChange change) {
    return change.earlyExpiries().stream()
        .collect(Collectors.toMap(EarlyExpiry::createdMillis, EarlyExpiry::expiryMillis));
  }

  private void addExpiring(int keepCount, long keepMillis) {
    var schedule = add(List.of("a"), keepCount, keepMillis).withExpiresDeletedTables(true);
    assertTrue(cluster.change(List.of(BackupSchedules.replace(cluster.image(), schedule))));
  }

  private void deleteTable() {
    cluster.setTables(new FakeProperties("cluster"));
  }

  private BackupSchedule add(List<String> tables, int keepCount, long keepMillis) {
    var schedule =
        new BackupSchedule(
            "hourly",
            tables.stream().map(FakeProperties::tableKey).toList(),
            HOUR,
            HOUR,
            keepCount,
            keepMillis);
    assertTrue(cluster.change(List.of(BackupSchedules.add(schedule))));
    return schedule;
  }

  private void run(long nowMillis, DataJob.@Nullable Failure failure) {
    plan(nowMillis);
    cluster.endJobs(failure);
    plan(nowMillis);
  }

  private void run(ClusterTime time) {
    plan(time);
    cluster.endJobs(null);
    plan(time);
  }

  private void plan(long nowMillis) {
    plan(ClusterTime.exact(nowMillis));
  }

  private void plan(ClusterTime time) {
    SchedulePlanner.plan(cluster.image(), time)
        .forEach(step -> assertTrue(cluster.change(step.changes())));
  }

  private List<Long> times() {
    return cluster.available().stream().map(BackupRecord::createdMillis).toList();
  }
}
