package dev.stator.control.data.pitr;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.control.data.pitr.chain.ChainHead;
import dev.stator.control.data.pitr.chain.ChainPruner;
import dev.stator.control.data.pitr.chain.Locator;
import dev.stator.control.data.pitr.chain.ManifestChain;
import dev.stator.control.data.pitr.chain.ManifestChain.Tip;
import dev.stator.control.data.pitr.chain.StoredDamage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.pitr.Integrity;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrArchive.State;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.tablebackup.BackupRecords;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes what no restore can need. It touches only this cluster's objects, and leaves an archive
 * alone while a job reads it. One thread calls {@link #step}.
 *
 * <p>An archive that has ended is first <i>sealed</i>: its locator gets the final head and the
 * expiry. From then on, the object store alone says when to delete it, so its record can leave the
 * map.
 */
final class ArchiveCollector {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveCollector.class);

  /** A request that passed its check just before an archive ended has submitted its job by then. */
  private static final long GRACE_MILLIS = Duration.ofMinutes(1).toMillis();

  private static final long SWEEP_INTERVAL_MILLIS = Duration.ofHours(1).toMillis();
  private static final long EXTERNAL_LIFETIME_MILLIS = Duration.ofMinutes(10).toMillis();

  /** The size of the deleted tables' records. Older tables can still be restored by ARN. */
  private static final long DELETED_BYTES_MAX = 2 << 20;

  private static final int RECORD_BYTES = 1_000;
  private static final int PARALLEL_PASSES = 8;

  private final PitrCluster cluster;
  private final ArchiveRecords records;
  private final ArchiveLoop loop;
  private final FailureLog failures;
  private final Set<String> sealed = new HashSet<>();
  private final Map<String, RetentionWorker> workers = new HashMap<>();
  private final Semaphore slots = new Semaphore(PARALLEL_PASSES, /* fair= */ true);
  private final CleanupLag lag;
  private long sweepAtMillis;

  ArchiveCollector(
      PitrCluster cluster, ArchiveRecords records, ArchiveLoop loop, FailureLog failures) {
    this.cluster = cluster;
    this.records = records;
    this.loop = loop;
    this.failures = failures;
    this.lag = new CleanupLag(cluster::monotonicMillis);
  }

  /** Callable from any thread. */
  CleanupLag lag() {
    return lag;
  }

  /** Interrupts all passes. Call it after the last step. */
  void stop() {
    workers.values().forEach(RetentionWorker::stop);
  }

  void step() throws IOException, InterruptedException {
    var archives = new ArrayList<>(records.all(cluster.image()));
    archives.sort(Comparator.comparingLong(PitrArchive::endedMillis).reversed());
    var ids = archives.stream().map(PitrArchive::id).collect(Collectors.toSet());
    sealed.retainAll(ids);
    workers.entrySet().removeIf(each -> !ids.contains(each.getKey()) && each.getValue().stop());
    long deletedBytes = 0;
    for (var archive : archives) {
      if (archive.state() == State.DELETED) {
        deletedBytes += 2L * (RECORD_BYTES + archive.table().definition().length());
      }
      try {
        collect(archive, deletedBytes > DELETED_BYTES_MAX);
      } catch (IOException e) {
        failures.add("Cannot collect old data of table " + archive.table().name(), e);
      }
    }
    // A cluster that has never published a window has never left an archive without a record.
    boolean used =
        cluster.image().properties().containsKey(PitrProperties.WATERMARK) || sweepAtMillis != 0;
    if (used && cluster.time().isConfirmed() && cluster.monotonicMillis() >= sweepAtMillis) {
      sweepAtMillis = cluster.monotonicMillis() + GRACE_MILLIS;
      sweep();
      // The sweep has deleted the expired archives that have no record.
      lag.retain(ids);
      sweepAtMillis = cluster.monotonicMillis() + SWEEP_INTERVAL_MILLIS;
    }
  }

  private void collect(PitrArchive archive, boolean evict)
      throws IOException, InterruptedException {
    long now = cluster.time().earliestMillis();
    switch (archive.state()) {
      case ACTIVE ->
          workers
              .computeIfAbsent(
                  archive.id(),
                  _ ->
                      new RetentionWorker(
                          cluster, loop, ArchiveLayout.of(archive), slots, lag, failures))
              .step(archive);
      case EXTERNAL -> {
        // The record is the only place for what this cluster has found in another's archive.
        long lifetime =
            archive.integrity().equals(Integrity.UNKNOWN)
                ? EXTERNAL_LIFETIME_MILLIS
                : archive.recoveryMillis();
        if (now - archive.endedMillis() > lifetime) {
          removeRecord(archive);
        }
      }
      case DISABLED, DELETED -> {
        if (loop.isWriting(archive.id())) {
          return;
        }
        lag.begin(archive.id(), archive.table().name());
        long expiry =
            archive.state() == State.DELETED ? archive.expiryMillis() : archive.endedMillis();
        if (!sealed.contains(archive.id())) {
          if (archive.state() == State.DELETED && !archive.integrity().damage().isEmpty()) {
            StoredDamage.write(
                cluster.store(), ArchiveLayout.of(archive), archive.integrity().damage());
          }
          seal(
              ArchiveLayout.of(archive),
              archive.windows().isEmpty() ? 0 : archive.windows().getLast().toMillis(),
              _ -> expiry);
          sealed.add(archive.id());
        }
        boolean expired = now >= expiry + GRACE_MILLIS;
        if ((expired || (evict && archive.state() == State.DELETED))
            && removeRecord(archive)
            && expired) {
          purge(ArchiveLayout.of(archive));
        }
        lag.end(archive.id());
      }
    }
  }

  /** Returns false if a job reads the archive, or the record has changed. */
  private boolean removeRecord(PitrArchive archive) throws IOException, InterruptedException {
    var image = cluster.image();
    if (ArchiveRecords.inUse(image, cluster.time().earliestMillis()).test(archive)
        || !records.all(image).contains(archive)) {
      return false;
    }
    String key = PitrProperties.key(archive);
    var changes =
        new ArrayList<>(List.of(PropertyChange.replace(key, image.properties().get(key), null)));
    if (archive.state() == State.DELETED) {
      changes.add(
          BackupRecords.remove(
              image, ArchiveRecords.systemBackup(archive, BackupRecord.Size.NONE)));
    }
    return cluster.change(changes);
  }

  /**
   * Removes the archive's consumer, and moves its head from the index to its locator.
   *
   * @param closedMillis a time that the map has published
   */
  private void seal(ArchiveLayout layout, long closedMillis, ToLongFunction<@Nullable Tip> expiry)
      throws IOException, InterruptedException {
    var heads = loop.heads();
    var known = heads.get(layout.archiveId());
    var locator = Locator.find(cluster.store(), layout.locator());
    if (locator != null && locator.last() == null) {
      var tip = readTip(layout, known);
      if (tip == null) {
        new Locator(layout, known == null ? ChainHead.NONE : known, expiry.applyAsLong(null))
            .write(cluster.store());
      } else {
        var consumer = tip.state().consumer();
        if (consumer != null) {
          cluster.unregister(consumer.tableId(), consumer.name());
        }
        new Locator(
                layout,
                tip.head()
                    .closedAt(
                        known != null && tip.head().accountsFor(closedMillis) ? closedMillis : 0),
                expiry.applyAsLong(tip))
            .write(cluster.store());
      }
    }
    heads.remove(layout.archiveId());
    heads.flush();
  }

  /** A damaged archive must expire like any other. */
  private @Nullable Tip readTip(ArchiveLayout layout, @Nullable ChainHead known)
      throws IOException {
    try {
      return ManifestChain.findTip(cluster.store(), layout, known);
    } catch (MissingObjectException | CorruptObjectException e) {
      LOG.error("The archive of table {} is damaged: {}", layout.tableKey(), e.getMessage());
      return null;
    }
  }

  private void purge(ArchiveLayout layout) throws IOException {
    long planned = sweepAtMillis;
    // If this fails, the next sweep finds the locator.
    sweepAtMillis = cluster.monotonicMillis() + GRACE_MILLIS;
    String tableKey = layout.tableKey();
    lag.begin(layout.archiveId(), tableKey.substring(tableKey.lastIndexOf('/') + 1));
    ChainPruner.purge(cluster.store(), layout);
    lag.end(layout.archiveId());
    sweepAtMillis = planned;
    LOG.info("Deleted the expired archive {} of table {}", layout.archiveId(), layout.tableKey());
  }

  /**
   * Handles this cluster's archives that have no record. One that is not sealed was lost from the
   * map by a metadata restore, and is kept like the archive of a deleted table.
   */
  private void sweep() throws IOException, InterruptedException {
    String own = "/" + cluster.image().clusterId() + "/";
    // A former leader's index can still have archives that were sealed since.
    var unrecorded = new HashSet<>(loop.heads().archiveIds());
    records.all(cluster.image()).forEach(archive -> unrecorded.remove(archive.id()));
    String after = "";
    List<ListedObject> page;
    do {
      page = cluster.store().list(ArchiveLayout.LOCATORS, after, ObjectStore.PAGE_SIZE);
      var recorded =
          records.all(cluster.image()).stream()
              .map(archive -> ArchiveLayout.of(archive).locator())
              .collect(Collectors.toSet());
      for (var object : page) {
        after = object.name();
        if (after.contains(own) && !recorded.contains(after)) {
          sweep(after);
        }
      }
    } while (page.size() == ObjectStore.PAGE_SIZE);
    unrecorded.forEach(loop.heads()::remove);
  }

  private void sweep(String name) throws IOException, InterruptedException {
    try {
      var locator = Locator.find(cluster.store(), name);
      long now = cluster.time().earliestMillis();
      if (locator != null && locator.last() == null) {
        // This fails on a deposed leader, whose map lacks the archives that its successor has
        // begun.
        var _ = cluster.change(List.of());
        seal(
            locator.layout(),
            0,
            tip ->
                cluster.time().latestMillis()
                    + Duration.ofDays(
                            tip == null
                                ? PitrSettings.RECOVERY_DAYS_MAX
                                : tip.state().recoveryDays())
                        .toMillis());
      } else if (locator != null && locator.isExpired(now - GRACE_MILLIS)) {
        purge(locator.layout());
      }
    } catch (CorruptObjectException e) {
      failures.add("Cannot collect an archive", e);
    }
  }
}
