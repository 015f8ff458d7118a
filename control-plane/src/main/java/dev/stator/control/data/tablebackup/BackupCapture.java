package dev.stator.control.data.tablebackup;

import dev.stator.archive.cut.Base;
import dev.stator.archive.cut.ChangeListBuilder;
import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.capture.BaseCopier;
import dev.stator.control.data.capture.Capture;
import dev.stator.control.data.capture.FeedRounds;
import dev.stator.control.data.capture.Round;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.feed.FeedLostException;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.settings.FeedSettings;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.retry.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to store a backup's base and changes.
 *
 * <p>The feed is read during the copy, so that its backlog stays small. Each round's list of files
 * is stored before the round is acknowledged. The lists are read back only after the last round,
 * and so include whatever a former leader has acknowledged.
 */
public final class BackupCapture {
  private static final Duration ROUND_INTERVAL = Duration.ofSeconds(10);

  /** The stored list of one round's files. */
  record RoundFiles(List<FileRef> files) {}

  private final DataServices services;
  private final TableDescriptor source;
  private final Capture capture;
  private final String prefix;
  private final Consumer<JobProgress> progress;
  private final FeedRounds rounds;
  private final ObjectStore store;
  private final String roundsPrefix;
  private @Nullable FileKey key;
  private volatile JobProgress copied = JobProgress.NONE;

  /**
   * @param prefix starts the names of all objects, and belongs to this subscription
   * @param progress also called before each retry. An exception from it ends the attempt.
   */
  public BackupCapture(
      DataServices services,
      TableDescriptor source,
      FeedSubscription subscription,
      ArchiveKey key,
      String prefix,
      Consumer<JobProgress> progress)
      throws IOException {
    this.services = services;
    this.source = source;
    this.capture = new Capture(subscription, key, prefix + "changes/");
    this.prefix = prefix;
    this.progress = progress;
    this.rounds = new FeedRounds(services);
    this.store = services.stores().archive();
    this.roundsPrefix = prefix + "rounds/";
  }

  /**
   * Stores the table's files, and returns their list.
   *
   * @param cut at least the subscription's version. The partitions' clocks must have reached it.
   */
  public Snapshot run(long cut) throws IOException, InterruptedException {
    var fileKey = key();
    var base = copyBase();
    boolean paged = services.image().clusterVersion() >= Base.PAGES_SINCE_VERSION;
    var changes =
        new ChangeListBuilder(
            store, fileKey, prefix, paged ? ChangeListBuilder.BUFFER_BYTES : Long.MAX_VALUE);
    changes.addAll(readUntil(Math.max(cut, base.latestAsOf())).files());
    store.forEach(
        roundsPrefix,
        object ->
            changes.addAll(
                ManifestFiles.read(store, object.name(), RoundFiles.class, fileKey).files()));
    return changes.finish(source, capture.key(), base, cut);
  }

  /** Returns the size of the base that {@link #run} has copied. */
  public BackupRecord.Size size() {
    return new BackupRecord.Size(copied.items(), copied.bytes());
  }

  /** Unwraps the key on first use, so that draining an idle table calls no key provider. */
  public synchronized FileKey key() throws IOException {
    if (key == null) {
      key = services.keys().open(capture.key());
    }
    return key;
  }

  /** Moves the feed's backlog to the object store, and returns whether there was any. */
  public boolean drain() throws IOException, InterruptedException {
    var round = round();
    save(round);
    return !round.files().isEmpty();
  }

  private Base copyBase() throws IOException, InterruptedException {
    var table = sourceTable(services.image(), source);
    var base = new AtomicReference<Base>();
    var done = new CountDownLatch(1);
    Parallel.run(
        2,
        2,
        worker -> {
          if (worker == 0) {
            base.set(
                new BaseCopier(services)
                    .copy(table, capture.key(), prefix + "base/", this::report));
            done.countDown();
          } else {
            long pauseMillis = ROUND_INTERVAL.toMillis();
            while (!done.await(pauseMillis, TimeUnit.MILLISECONDS)) {
              var round = round();
              save(round);
              pauseMillis =
                  Math.max(ROUND_INTERVAL.toMillis(), round.intervalMillis(services.image()));
            }
          }
        });
    return Objects.requireNonNull(base.get());
  }

  private void report(JobProgress current) {
    copied = current;
    progress.accept(current);
  }

  /** Returns the first round that has all changes up to a version. It is not acknowledged. */
  private Round readUntil(long version) throws IOException, InterruptedException {
    var backoff = Backoff.ofMillis(10, 5_000);
    while (true) {
      var round = round();
      var failure = round.failure();
      if (failure == null && round.closed() >= version) {
        progress.accept(copied);
        return round;
      }
      var _ = sourceTable(services.image(), source);
      progress.accept(
          copied.waitingFor(
              failure == null
                  ? "A transaction has not finished."
                  : TaskFailures.describe(failure)));
      save(round);
      Thread.sleep(backoff.next());
    }
  }

  /** Returns a round that may be incomplete, unless no later round can succeed. */
  private Round round() throws InterruptedException {
    var round = rounds.attempt(capture);
    var failure = round.failure();
    if (failure instanceof FeedLostException lost) {
      throw new DataJobException(
          "ChangesLost",
          "Changes during the backup were lost. %s Check the object store, the free disk space and the setting %s, and create the backup again."
              .formatted(lost.getMessage(), FeedSettings.BACKLOG_LIMIT.name()));
    }
    var permanent = failure == null ? null : TaskFailures.permanent(failure);
    if (permanent != null) {
      throw new DataJobException(permanent.code(), permanent.message());
    }
    return round;
  }

  private void save(Round round) throws IOException, InterruptedException {
    if (!round.files().isEmpty()) {
      ManifestFiles.write(
          store, roundsPrefix + UUID.randomUUID() + ".json", new RoundFiles(round.files()), key());
    }
    rounds.acknowledge(round);
  }

  /** Returns the table that is being backed up, or fails the job if it was deleted. */
  public static TableRecord sourceTable(ClusterImage image, TableDescriptor source) {
    var table = image.table(source.account(), source.region(), source.name());
    if (table == null
        || !table.tableUuid().equals(source.tableUuid())
        || table.status() == TableRecord.Status.DELETING) {
      throw new DataJobException(
          ErrorCode.TABLE_NOT_FOUND.wireName(),
          "The table " + source.name() + " was deleted before its backup was complete.");
    }
    return table;
  }
}
