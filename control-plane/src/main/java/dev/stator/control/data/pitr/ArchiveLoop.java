package dev.stator.control.data.pitr;

import dev.stator.control.data.pitr.chain.HeadIndex;
import dev.stator.control.data.pitr.chain.ManifestChain.Tip;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.Window;
import dev.stator.model.tablebackup.BackupRecord;
import dev.stator.proto.pitr.PitrProperties;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Moves the changes of all tables with point-in-time recovery (PITR) to their archives. It runs on
 * the control plane leader, where one thread calls {@link #step}.
 *
 * <p><b>The idea.</b> An archive holds bases, which are full copies of a table, and every change
 * from the table's change feed. Each change has a commit version from a partition clock, and all
 * writes of a transaction share one. The table at an instant is the cut with exactly the changes
 * whose commit versions are before that instant. A restore reads one base and applies the changes
 * up to the cut ({@link PitrResolver}).
 *
 * <p><b>Why not replay uploaded logs up to a time.</b> Partitions upload independently, so the
 * newest file does not show that all earlier changes have arrived. The partitions of a transaction
 * also apply it at different times, so a cut by apply time could hold half of it. Instead, each
 * partition reports a closed version, which all its later changes exceed. A lock holds it back
 * until the transaction finishes. The archive is complete up to the lowest closed version of the
 * table's partitions. Files are found through manifests, because a listing of the store would not
 * reveal a lost file.
 *
 * <p><b>The steps.</b> {@link ArchiveWriter} first registers a feed consumer, and only then copies
 * a base from the live table, so the feed has every change that the base lacks. The restorable
 * window opens after the base's last chunk was read. A round runs every five seconds, or less often
 * after one with thousands of files, and has five stages:
 *
 * <ol>
 *   <li>The partitions' leaders upload change files, and report their closed versions.
 *   <li>Each archive that has new files appends a manifest to its chain.
 *   <li>The head index records the end of each chain and its closed time.
 *   <li>The cluster map publishes the restorable windows.
 *   <li>At the start of the next round, the feed is acknowledged, and the partitions discard the
 *       changes.
 * </ol>
 *
 * <p><b>The invariants.</b> A time is published only after all changes before it are in the chain.
 * Changes are acknowledged only after the chain and the head index have them. A manifest is written
 * only if its number is free, so a deposed leader cannot fork the chain.
 *
 * <p><b>Crashes.</b> The next leader reopens each chain from the head index, and reads the feed
 * from the last acknowledged position.
 *
 * <ul>
 *   <li>A crash in stage 1 leaves files that no manifest lists. Their changes are uploaded again.
 *   <li>After a crash in stage 2 or 3, the next leader finds the manifests that follow the indexed
 *       head.
 *   <li>After a crash in stage 4, the published window lags until the next round.
 *   <li>After a crash in stages 2 to 5, some changes are archived twice, which readers tolerate.
 *   <li>The copy of a base resumes from its checkpoints in the store.
 *   <li>If the feed is lost, for example because its backlog grew too large while the store was
 *       down, the window ends. A new consumer and a new base start another window, and the gap
 *       cannot be restored.
 * </ul>
 *
 * <p>{@link ArchiveClock} handles partition clocks that differ from the cluster's time, {@link
 * TableDeletions} the last changes of a table, and {@link ArchiveVerifier} damaged objects.
 */
final class ArchiveLoop {

  static final long ROUND_INTERVAL_MILLIS = 5_000;

  private static final long SECOND = 1_000;
  private static final long IDLE_MILLIS = 60_000;
  private static final int PARALLEL_ROUNDS = 16;

  /** An archive whose round takes longer is published after a later round. */
  private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration URGENT_ROUND_TIMEOUT = Duration.ofSeconds(1);

  /** Limits the bases that replace an earlier one. A first base does not wait. */
  private static final int COPIES_MAX = 2;

  private final PitrCluster cluster;
  private final ArchiveRecords records;
  private final FailureLog failures;
  private final Semaphore slots = new Semaphore(PARALLEL_ROUNDS, /* fair= */ true);
  private final Map<String, ArchiveWorker> workers = new ConcurrentHashMap<>();
  private final Map<String, Tip> published = new ConcurrentHashMap<>();

  /** By table UUID, the start of the latest running export, which can ask for times up to then. */
  private Map<String, Long> exportMillis = Map.of();

  private final Set<String> attempted = new HashSet<>();
  private final Object headsLock = new Object();
  private @Nullable HeadIndex heads;
  private long roundStartedMillis;
  private long urgentStartedMillis;

  ArchiveLoop(PitrCluster cluster, ArchiveRecords records, FailureLog failures) {
    this.cluster = cluster;
    this.records = records;
    this.failures = failures;
  }

  /** Callable from any thread. */
  HeadIndex heads() throws IOException {
    synchronized (headsLock) {
      if (heads == null) {
        heads = HeadIndex.load(cluster.store(), cluster.image().clusterId());
      }
      return heads;
    }
  }

  /** Whether this leader may still write to the archive. Callable from any thread. */
  boolean isWriting(String archiveId) {
    return workers.containsKey(archiveId);
  }

  /** Returns the latest tip that the head index and the map have. Callable from any thread. */
  @Nullable Tip published(String archiveId) {
    return published.get(archiveId);
  }

  /**
   * Does what is due, and returns the milliseconds until more will be. A change of the map can end
   * the wait.
   */
  long step() throws IOException, InterruptedException {
    boolean reconciled = records.tryReconcile(failures);
    var active = records.active(cluster.image());
    dropWorkers(active);
    long now = cluster.nowMillis();
    exportMillis = ArchiveRecords.exports(cluster.image());
    if (active.isEmpty()) {
      return reconciled && workers.isEmpty() ? IDLE_MILLIS : SECOND;
    }
    if (Math.abs(now - roundStartedMillis) >= ROUND_INTERVAL_MILLIS) {
      roundStartedMillis = now;
      round(active, true);
    } else {
      boolean newSecond = now / SECOND != urgentStartedMillis / SECOND;
      var due =
          active.stream()
              .filter(
                  archive -> !attempted.contains(archive.id()) || (newSecond && isUrgent(archive)))
              .toList();
      if (!due.isEmpty()) {
        urgentStartedMillis =
            newSecond && due.stream().anyMatch(this::isUrgent) ? now : urgentStartedMillis;
        round(due, false);
      }
    }
    now = cluster.nowMillis();
    long wait =
        Math.clamp(roundStartedMillis + ROUND_INTERVAL_MILLIS - now, 0, ROUND_INTERVAL_MILLIS);
    boolean urgent =
        records.active(cluster.image()).stream()
            .anyMatch(archive -> isStarting(archive) || isUrgent(archive));
    return urgent ? Math.min(wait, SECOND - now % SECOND) : wait;
  }

  /**
   * Whether the archive gets a round each second: a request waits for it, or its last round was
   * incomplete.
   */
  private boolean isUrgent(PitrArchive archive) {
    var worker = workers.get(archive.id());
    boolean deleting =
        archive.finalMillis() != 0 && ArchiveRecords.tableOf(cluster.image(), archive) != null;
    if (deleting || (worker != null && worker.wantsEarlyRetry())) {
      return true;
    }
    var writer = writer(archive);
    var windows = archive.stored(PitrProperties.watermarkMillis(cluster.image()));
    return writer != null
        && writer.isContinuous()
        && (windows.isEmpty()
            || windows.getLast().wholeSeconds().isEmpty()
            || windows.getLast().toMillis()
                < exportMillis.getOrDefault(archive.table().tableUuid(), 0L));
  }

  private boolean isStarting(PitrArchive archive) {
    var worker = workers.get(archive.id());
    return archive.windows().isEmpty() && worker != null && worker.isCopying();
  }

  private @Nullable ArchiveWriter writer(PitrArchive archive) {
    var worker = workers.get(archive.id());
    return worker == null ? null : worker.writer();
  }

  private void dropWorkers(List<PitrArchive> active) {
    var ids = active.stream().map(PitrArchive::id).collect(Collectors.toSet());
    workers.entrySet().removeIf(each -> !ids.contains(each.getKey()) && each.getValue().stop());
    published.keySet().retainAll(ids);

    attempted.retainAll(ids);
  }

  /**
   * @param ofAll whether these are all active archives, so that the watermark can rise
   */
  private void round(List<PitrArchive> archives, boolean ofAll)
      throws IOException, InterruptedException {
    archives.forEach(archive -> attempted.add(archive.id()));
    var index = heads();
    long deadline = System.nanoTime() + (ofAll ? ROUND_TIMEOUT : URGENT_ROUND_TIMEOUT).toNanos();
    for (var worker : start(archives, index)) {
      worker.round().await(Duration.ofNanos(deadline - System.nanoTime()));
    }
    // A round that ends after this point may be missing from the tips, so it is not confirmed.
    var ended =
        archives.stream()
            .map(archive -> workers.get(archive.id()))
            .filter(Objects::nonNull)
            .filter(worker -> !worker.round().isRunning())
            .toList();
    var drained =
        workers.entrySet().stream()
            .filter(each -> each.getValue().isDrained())
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    var tips = new HashMap<String, Tip>();
    var progress = new HashMap<String, Publication.Progress>();
    for (var archive : archives) {
      var writer = writer(archive);
      if (writer != null) {
        boolean continuous = writer.isContinuous();
        var tip = writer.tip();
        tips.put(archive.id(), tip);
        progress.put(
            archive.id(),
            new Publication.Progress(tip.windows(), continuous && hasOpenWindow(tip)));
        index.put(archive.id(), tip.head());
      }
    }
    flush(index, tips);
    boolean leads = publish(progress, tips, drained, ofAll);
    published.putAll(tips);
    ended.forEach(ArchiveWorker::confirm);
    if (leads) {
      flush(index, tips);
      index.deleteMerged();
    }
  }

  /**
   * Stores the index, and marks the heads that are far ahead of the map. Otherwise the next leader
   * would take a round that follows an outage and was not published for an older copy of the map.
   * The marks are removed right after the publication, so that such a copy is still detected.
   */
  private void flush(HeadIndex index, Map<String, Tip> tips) throws IOException {
    var image = cluster.image();
    long watermark = PitrProperties.watermarkMillis(image);
    for (var archive : records.active(image)) {
      var tip = tips.get(archive.id());
      if (tip != null) {
        long closed = tip.head().closedMillis();
        boolean ahead =
            archive.current() && closed - watermark > ArchiveWriter.AHEAD_OF_MAP_MILLIS_MAX;
        index.setUnpublished(archive.id(), ahead ? new Window(watermark, closed) : null);
      }
    }
    index.flush();
  }

  private static boolean hasOpenWindow(Tip tip) {
    var span = tip.state().openSpan();
    return span != null && span.window(tip.head().closedMillis()) != null;
  }

  /** Returns the workers that have started a round. */
  private List<ArchiveWorker> start(List<PitrArchive> archives, HeadIndex index) {
    var image = cluster.image();
    var inUse = ArchiveRecords.inUse(image, cluster.time().earliestMillis());
    var copies = new AtomicLong(workers.values().stream().filter(ArchiveWorker::isCopying).count());
    var started = new ArrayList<ArchiveWorker>();
    for (var archive : archives) {
      var worker =
          workers.computeIfAbsent(
              archive.id(), _ -> new ArchiveWorker(cluster, index, slots, failures));
      if (worker.isPaced() && !isUrgent(archive)) {
        continue;
      }
      var table = ArchiveRecords.tableOf(image, archive);
      if (worker.start(
          table, archive, inUse.test(archive), () -> copies.incrementAndGet() <= COPIES_MAX)) {
        started.add(worker);
      }
    }
    return started;
  }

  /** Returns whether the map was changed, which proves that this member still leads. */
  private boolean publish(
      Map<String, Publication.Progress> progress,
      Map<String, Tip> tips,
      Set<String> drained,
      boolean ofAll)
      throws IOException, InterruptedException {
    var image = cluster.image();
    long previous = PitrProperties.watermarkMillis(image);
    long watermark =
        ofAll ? Publication.watermark(previous, roundStartedMillis, progress.values()) : previous;
    var changes = new ArrayList<PropertyChange>();
    for (var archive : records.active(image)) {
      var known = progress.get(archive.id());
      var tip = tips.get(archive.id());
      var updated = tip == null ? archive : withTip(image, archive, tip);
      if (known != null && tip != null && archive.finalMillis() != 0) {
        boolean complete = known.continuous() && known.latestMillis() >= archive.finalMillis();
        if (complete || drained.contains(archive.id())) {
          var base = tip.state().latestBase();
          changes.addAll(
              ArchiveRecords.deletion(
                  image,
                  updated.with(known.windows(), false),
                  base == null
                      ? BackupRecord.Size.NONE
                      : new BackupRecord.Size(base.items(), base.bytes()),
                  complete,
                  cluster.time().latestMillis()));
          continue;
        }
      }
      var next = Publication.next(updated, known, previous, watermark, /* urgent= */ !ofAll);
      if (!next.equals(archive)) {
        changes.add(PitrProperties.put(image, next));
      }
    }
    if (changes.isEmpty() && watermark == previous) {
      return false;
    }
    changes.add(
        PropertyChange.replace(
            PitrProperties.WATERMARK,
            image.properties().get(PitrProperties.WATERMARK),
            Long.toString(watermark)));
    if (!cluster.change(changes)) {
      throw new IOException("The records of PITR archives were changed concurrently");
    }
    return true;
  }

  /** Returns the record with the tip's consumer, and without the damage that a new base ends. */
  private static PitrArchive withTip(ClusterImage image, PitrArchive archive, Tip tip) {
    var table = ArchiveRecords.tableOf(image, archive);
    var consumer = tip.state().consumer();
    var updated = archive.with(tip.state().withLaterBases(archive.integrity()));
    return table == null || consumer == null || tip.state().latestBase() == null
        ? updated
        : updated.withFeed(
            new PitrArchive.Feed(consumer.tableId(), table.schema().slices(), consumer.name()));
  }

  /** Interrupts all background work. */
  void stop() {
    workers.values().forEach(ArchiveWorker::stop);
  }
}
