package dev.stator.api.aging;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.admin.tablebackup.BackupAdmin;
import dev.stator.api.kinesis.Kinesalite;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.proto.tablebackup.ClusterBackupRecords;
import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Repeats a {@link ScriptedDay} beside one permanent global table, and skips each night. It fails
 * if a {@link Census} exceeds the {@link GrowthBounds}, or one of the {@link PeriodicTasks} has not
 * run since the last census. At the end, it restarts the cluster and restores the oldest data.
 */
final class AgingRun {
  static final String TABLE = "Permanent";
  private static final Duration DAY = Duration.ofDays(1);

  /** Longer than all the skips of a morning together, so that no backup expires among them. */
  private static final Duration RETENTION_MARGIN = Duration.ofHours(18);

  private final AgingCluster cluster;
  private final int retentionDays;
  private final Destinations destinations;
  private final PeriodicTasks tasks;

  /** The run continues after these, so that one run shows all of them. */
  private final List<String> failures = new ArrayList<>();

  /** The day that the permanent table's item holds, by the time of its write. */
  private final NavigableMap<Instant, Integer> writes = new TreeMap<>();

  private AgingRun(AgingCluster cluster, int retentionDays, Destinations destinations) {
    this.cluster = cluster;
    this.retentionDays = retentionDays;
    this.destinations = destinations;
    this.tasks = new PeriodicTasks(cluster);
  }

  /**
   * @param retentionDays of point-in-time recovery and of the schedules
   */
  static void run(
      Path directory, int retentionDays, List<Integer> censusDays, boolean restartsDaily)
      throws IOException {
    try (var kinesis = new Kinesalite();
        var cluster = AgingCluster.twoRegions(directory, kinesis.flags(directory))) {
      new AgingRun(cluster, retentionDays, new Destinations(kinesis, directory.resolve("triggers")))
          .run(censusDays, restartsDaily);
    }
  }

  private void run(List<Integer> censusDays, boolean restartsDaily) throws IOException {
    var start = setUp();
    int partitions = cluster.admin.image().partitions().size();
    var censuses = new ArrayList<Census>();
    for (int day = 1; day <= censusDays.getLast(); day++) {
      System.out.println("Day " + day + " starts at " + Instant.now());
      write(day);
      new GlobalTable(cluster, TABLE).exchangeItems("day" + day);
      var script = new ScriptedDay(cluster, day, retentionDays, destinations);
      script.run();
      // Before the night, so that the new leader's delays have passed in the morning.
      if (restartsDaily) {
        tasks.observe();
        cluster.restart();
      } else {
        script.endTerms();
      }
      skipUntil(start.plus(DAY.multipliedBy(day)));
      awaitScheduledBackups();
      var storeAccesses = cluster.takeStoreAccesses();
      tasks.observe();
      script.delete();
      if (censusDays.contains(day)) {
        cluster.awaitWhileSkipping(
            "the partitions of deleted tables are merged",
            Duration.ofHours(1),
            () -> cluster.admin.image().partitions().size() == partitions);
        censuses.add(check(day, censuses, storeAccesses));
      }
    }
    assertAll(
        () -> assertTrue(failures.isEmpty(), "\n" + String.join("\n", failures)),
        this::restoreTheOldestData);
  }

  /** Returns the start of the first day. The schedules are due an hour before each day's end. */
  private Instant setUp() {
    cluster.call(
        "CreateTable", "{`TableName`:`%s`,%s,%s}", TABLE, ScriptedDay.KEY, ScriptedDay.STREAM);
    cluster.awaitActive(TABLE);
    ScriptedDay.enableTtlAndPitr(cluster, TABLE, retentionDays);
    new GlobalTable(cluster, TABLE).addReplica();
    var start = cluster.clock.instant();
    long firstMillis = start.plus(DAY.minusHours(1)).toEpochMilli();
    long keepMillis = DAY.multipliedBy(retentionDays).plus(RETENTION_MARGIN).toMillis();
    var backups = new BackupAdmin(cluster.admin, cluster.clock);
    for (String name : List.of("tables", "cluster")) {
      backups.add(
          new BackupSchedule(
              name, List.of(), firstMillis, DAY.toMillis(), 0, keepMillis, name.equals("cluster")));
    }
    return start;
  }

  private void write(int day) {
    cluster.call(
        "PutItem", "{`TableName`:`%s`,`Item`:{`k`:{`S`:`day`},`v`:{`N`:`%d`}}}", TABLE, day);
    writes.put(cluster.clock.instant(), day);
  }

  private void skipUntil(Instant time) {
    cluster.clock.skip(Duration.between(cluster.clock.instant(), time));
  }

  /** Waits for the cluster backup, and for the backups of the permanent table and today's two. */
  private void awaitScheduledBackups() {
    long sinceMillis = writes.lastKey().plus(Duration.ofHours(1)).toEpochMilli();
    // A run that fails during an election is repeated after 10 minutes.
    cluster.awaitWhileSkipping(
        "the schedules have run",
        Duration.ofMinutes(10),
        () ->
            ClusterBackupRecords.available(cluster.admin.image()).stream()
                    .anyMatch(each -> each.createdMillis() > sinceMillis)
                && scheduledBackups().stream()
                        .filter(each -> each.createdMillis() > sinceMillis)
                        .count()
                    == 3);
  }

  private List<BackupRecord> scheduledBackups() {
    return BackupAdmin.list(cluster.admin.image()).stream()
        .filter(each -> !each.schedule().isEmpty())
        .filter(each -> each.status() == BackupRecord.Status.AVAILABLE)
        .toList();
  }

  /** Cleanup is asynchronous, so the census is repeated until it passes. */
  private Census check(int day, List<Census> earlier, List<String> storeAccesses) {
    var bounds = new GrowthBounds(retentionDays);
    var attempts = new ArrayList<Census>();
    var problems = new ArrayList<String>();
    try {
      cluster.awaitWhileSkipping(
          "the cleanup of day " + day,
          Duration.ofHours(1),
          () -> {
            tasks.observe();
            attempts.add(Census.take(cluster, day, storeAccesses));
            problems.clear();
            problems.addAll(tasks.notRun());
            earlier.forEach(each -> problems.addAll(bounds.exceeded(each, attempts.getLast())));
            return problems.isEmpty();
          });
    } catch (ConditionTimeoutException e) {
      if (problems.isEmpty()) {
        throw e;
      }
      problems.forEach(problem -> failures.add("Day " + day + ": " + problem));
      System.out.println("Failed so far:\n" + String.join("\n", failures));
    }
    tasks.reset();
    System.out.println(attempts.getLast());
    return attempts.getLast();
  }

  private void restoreTheOldestData() {
    var table =
        scheduledBackups().stream()
            .filter(each -> each.table().name().equals(TABLE))
            .min(Comparator.comparingLong(BackupRecord::createdMillis))
            .orElseThrow();
    cluster.restart();
    cluster.call(
        "RestoreTableFromBackup", "{`TargetTableName`:`FromBackup`,`BackupArn`:`%s`}", table.arn());

    var whole = ClusterBackupRecords.available(cluster.admin.image()).getFirst();
    cluster.run(
        "cluster", "restore", "--backup=" + whole.id(), "--table=" + TABLE + "=FromCluster");

    // The earliest time advances, so it is no longer restorable when the request arrives.
    var earliest =
        Instant.ofEpochSecond(
                cluster
                    .call("DescribeContinuousBackups", "{`TableName`:`%s`}", TABLE)
                    .findPath("EarliestRestorableDateTime")
                    .asLong())
            .plus(Duration.ofMinutes(5));
    cluster.call(
        "RestoreTableToPointInTime",
        "{`SourceTableName`:`%s`,`TargetTableName`:`FromTime`,`RestoreDateTime`:%d}",
        TABLE,
        earliest.getEpochSecond());

    assertOldest("FromBackup", Instant.ofEpochMilli(table.createdMillis()));
    assertOldest("FromCluster", Instant.ofEpochMilli(whole.createdMillis()));
    assertOldest("FromTime", earliest);
  }

  /** Checks that a restored table is as old as the retention promises, and has that day's item. */
  private void assertOldest(String table, Instant time) {
    var age = Duration.between(time, cluster.clock.instant());
    var excess = age.minus(DAY.multipliedBy(retentionDays));
    assertTrue(
        excess.toHours() >= -2 && excess.compareTo(RETENTION_MARGIN) < 0,
        table + " has the age " + age);
    cluster.awaitActive(table);
    var item =
        cluster.call(
            "GetItem", "{`TableName`:`%s`,`Key`:{`k`:{`S`:`day`}},`ConsistentRead`:true}", table);
    // A write takes effect some time before its reply.
    int day = item.findPath("N").asInt();
    assertTrue(
        day == writes.floorEntry(time).getValue()
            || day == writes.floorEntry(time.plus(Await.TIMEOUT)).getValue(),
        table + " of " + time + " has day " + day + " of " + writes);
  }
}
