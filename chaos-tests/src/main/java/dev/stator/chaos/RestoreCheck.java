package dev.stator.chaos;

import dev.stator.admin.AdminException;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.check.restore.ClockSkews;
import dev.stator.chaos.check.restore.RestoreChecker;
import dev.stator.chaos.check.restore.RestoreChecker.Restore;
import dev.stator.chaos.check.restore.RestorePoint;
import dev.stator.chaos.fault.FaultKind;
import dev.stator.chaos.fault.schedule.Fault;
import dev.stator.chaos.workload.DynamoStore;
import dev.stator.chaos.workload.restore.BackupClient;
import dev.stator.chaos.workload.restore.TransferWorkload;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.settings.BackupSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The part of a run that {@code --restores} adds. During the faults it makes transfers, splits
 * their table, takes backups and restores. Afterwards it restores to random seconds.
 */
final class RestoreCheck implements AutoCloseable {
  static final String CHECKER = "restores";

  private static final int CLIENTS = 3;
  private static final int SECONDS_RESTORED = 20;
  private static final int BACKUPS_RESTORED_MAX = 20;
  private static final int PARALLEL_RESTORES = 5;
  private static final int TRANSFERS_MIN = 100;
  private static final int PARTITIONS_MAX = 20;
  private static final Duration BACKUP_INTERVAL = Duration.ofSeconds(10);
  private static final Duration RESTORE_INTERVAL = Duration.ofSeconds(3);
  private static final Duration SPLIT_INTERVAL = Duration.ofSeconds(8);

  /** libfaketime caches the offset, so a process sees the end of a skew late. */
  private static final Duration SKEW_END_DELAY = Duration.ofSeconds(2);

  private final ClusterUnderTest cluster;
  private final Options options;
  private final RunLog runLog;
  private final DynamoStore store;
  private final BackupClient client;
  private final Random random;
  private final TransferWorkload workload = new TransferWorkload();
  private final List<ClockSkews.Skew> skews = new CopyOnWriteArrayList<>();
  private final List<RestorePoint.Backup> backups = new CopyOnWriteArrayList<>();
  private final List<Restore> restores = new CopyOnWriteArrayList<>();
  private final List<Future<?>> loops = new ArrayList<>();
  private final ExecutorService threads =
      Executors.newFixedThreadPool(PARALLEL_RESTORES, Thread.ofVirtual().factory());
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicInteger splits = new AtomicInteger();
  private long firstSecond;
  private long lastSecond;

  RestoreCheck(ClusterUnderTest cluster, Options options, RunLog runLog) {
    this.cluster = cluster;
    this.options = options;
    this.runLog = runLog;
    this.store = cluster.store(0);
    this.client = new BackupClient(store.client(), runLog::say);
    this.random = new Random(options.seed());
  }

  /** Waits until the table is restorable, then starts the transfers, backups and restores. */
  void start(ClientThreads clients, DynamoStore first, DynamoStore second) {
    cluster.admin().settings().set(BackupSettings.MERGE_ROUNDS.name(), "3");
    try {
      client.prepare();
    } catch (BackupClient.StepFailedException e) {
      throw new ClusterUnderTest.UnhealthyException(String.valueOf(e.getMessage()));
    }
    firstSecond = Instant.now().getEpochSecond();
    clients.add(
        CLIENTS,
        (number, choices) -> workload.call((number % 2 == 0 ? first : second).client(), choices));
    repeat(BACKUP_INTERVAL, () -> backups.add(client.createBackup()));
    repeat(RESTORE_INTERVAL, this::restoreDuringFaults);
    if (options.reshapings().contains(Reshaping.SPLIT)) {
      repeat(SPLIT_INTERVAL, this::split);
    }
  }

  private void repeat(Duration interval, Runnable step) {
    loops.add(
        threads.submit(() -> {
          while (!stopped.await(interval.toMillis(), TimeUnit.MILLISECONDS)) {
            step.run();
          }
          return null;
        }));
  }

  /**
   * Alternates between the newest backup and the latest restorable second, which is the most likely
   * to be incomplete.
   */
  private void restoreDuringFaults() {
    boolean fromBackup = restores.size() % 2 == 1 && !backups.isEmpty();
    restores.add(
        client.restore(
            fromBackup
                ? backups.getLast()
                : new RestorePoint.Second(client.awaitWindow(firstSecond).lastSecond())));
  }

  /** Splits between accounts, which the random jobs rarely do. */
  private void split() {
    try {
      var image = cluster.admin().image();
      var at = cluster.rowOf(TransferWorkload.TABLE, TransferWorkload.randomAccount(random));
      var holder = image.partitionOf(at);
      if (holder != null && image.partitions().size() < PARTITIONS_MAX) {
        var job = cluster.carryOut(new JobSpec.Split(holder.partitionId(), at, 0));
        runLog.say(TransferWorkload.TABLE + ": " + job.text());
        splits.incrementAndGet();
      }
    } catch (AdminException | ClusterUnderTest.UnhealthyException e) {
      // A job may be rejected, fail or be slow during a fault.
    }
  }

  /** Records a fault that has just been undone. */
  void faultEnded(Fault fault, Instant start) {
    if (fault.kind() == FaultKind.KILL_ALL) {
      // On two cores, restarting every node can take until the next such fault.
      client.resetTimeouts();
    }
    if (fault instanceof Fault.WrongClock clock) {
      skews.add(
          new ClockSkews.Skew(
              start.toEpochMilli(),
              Instant.now().plus(SKEW_END_DELAY).toEpochMilli(),
              clock.offset().toMillis()));
    } else if (fault instanceof Fault.HiddenPause) {
      long endMillis = System.currentTimeMillis();
      skews.add(
          new ClockSkews.Skew(start.toEpochMilli(), endMillis, start.toEpochMilli() - endMillis));
    }
  }

  boolean hasCoverage() {
    return workload.acknowledged() >= TRANSFERS_MIN
        && Instant.now().getEpochSecond() - firstSecond >= SECONDS_RESTORED
        && !backups.isEmpty()
        && !restores.isEmpty()
        && (splits.get() > 0 || !options.reshapings().contains(Reshaping.SPLIT));
  }

  /** Starts no further backup, restore or split. */
  void stop() {
    lastSecond = Instant.now().getEpochSecond();
    stopped.countDown();
  }

  /** Restores in the recovered cluster, and checks all restores of the run. */
  Verdict judge() throws InterruptedException {
    try {
      awaitAll(loops);
      runLog.say(
          "%s: %d splits, %d backups and %d restores during the run"
              .formatted(CHECKER, splits.get(), backups.size(), restores.size()));
      var window = client.awaitWindow(lastSecond);
      if (window.firstSecond() > firstSecond) {
        return new Verdict.Violation(
            "second " + firstSecond + " is no longer restorable: " + window);
      }
      awaitAll(
          finalPoints()
              .map(point -> threads.submit(() -> restores.add(client.restore(point))))
              .toList());
      var verdict =
          new RestoreChecker(
                  workload.transfers(), client.read(TransferWorkload.TABLE), new ClockSkews(skews))
              .check(restores);
      return verdict.passed() && !hasCoverage()
          ? new Verdict.Undecided("too few transfers, backups, restores or splits")
          : verdict;
    } catch (BackupClient.StepFailedException e) {
      return new Verdict.Violation(String.valueOf(e.getMessage()));
    }
  }

  private Stream<RestorePoint> finalPoints() {
    var seconds =
        LongStream.rangeClosed(firstSecond, lastSecond).mapToObj(RestorePoint.Second::new).toList();
    return Stream.concat(sample(seconds, SECONDS_RESTORED), sample(backups, BACKUPS_RESTORED_MAX));
  }

  private Stream<RestorePoint> sample(List<? extends RestorePoint> points, int count) {
    var shuffled = new ArrayList<RestorePoint>(points);
    Collections.shuffle(shuffled, random);
    return shuffled.stream().limit(count);
  }

  private static void awaitAll(List<? extends Future<?>> tasks) throws InterruptedException {
    for (var task : tasks) {
      try {
        task.get();
      } catch (ExecutionException e) {
        throw e.getCause() instanceof RuntimeException failure
            ? failure
            : new IllegalStateException(e);
      }
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    store.close();
  }
}
