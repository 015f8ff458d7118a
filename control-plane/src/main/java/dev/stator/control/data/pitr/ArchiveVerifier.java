package dev.stator.control.data.pitr;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.tablebackup.FileBatches;
import dev.stator.archive.tablebackup.FileVerifier;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.control.data.pitr.chain.BasePeriod;
import dev.stator.control.data.pitr.chain.ChainHead;
import dev.stator.control.data.pitr.chain.HeadIndex;
import dev.stator.control.data.pitr.chain.Locator;
import dev.stator.control.data.pitr.chain.ManifestChain;
import dev.stator.control.data.pitr.chain.PeriodCursor;
import dev.stator.control.data.pitr.chain.StoredDamage;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.pitr.Damage;
import dev.stator.model.pitr.Integrity;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrArchive.State;
import dev.stator.model.pitr.Window;
import dev.stator.proto.pitr.PitrProperties;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads what the restores of an archive read, and records the periods that cannot be restored. Used
 * by one thread.
 *
 * <p>A damaged base affects the instants up to the next base. A damaged manifest or change file
 * affects those from its round to the next base. If there is no next base, the period stays open,
 * and {@link ArchiveWriter} copies one.
 *
 * <p>A verification does not stop the collector, so a file can be deleted while it is being read.
 * Damage therefore counts only if the archive still needs the object after the read has failed.
 */
public final class ArchiveVerifier {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveVerifier.class);
  private static final int ATTEMPTS_MAX = 3;

  /** The head index is large, so it is read this often and to confirm damage. */
  private static final long HEADS_LIFETIME_MILLIS = 60_000;

  private final PitrCluster cluster;
  private final Map<String, HeadIndex> headsByCluster = new HashMap<>();
  private long headsReadMillis;

  public ArchiveVerifier(DataServices services) {
    this(new LeaderPitrCluster(services));
  }

  ArchiveVerifier(PitrCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns an archive's record, after a search of the object store if it is another cluster's. */
  public @Nullable PitrArchive find(String tableKey, String archiveId)
      throws IOException, InterruptedException {
    var archive = PitrProperties.find(cluster.image(), tableKey, archiveId);
    if (archive != null && archive.state() != State.EXTERNAL) {
      return archive;
    }
    String error = new ArchiveLookups(cluster).lookUp(tableKey);
    archive = PitrProperties.find(cluster.image(), tableKey, archiveId);
    if (archive == null && error != null) {
      throw new DataJobException(ErrorCode.POINT_IN_TIME_RECOVERY_UNAVAILABLE.wireName(), error);
    }
    return archive;
  }

  /**
   * Verifies an archive, and returns its record, or null if that is gone. A failure that is not
   * damage is thrown, and clears nothing.
   *
   * @param complete whether {@code files} leaves none unverified, so that damage that is not found
   *     again has been repaired. Otherwise, a complete verification becomes due.
   */
  public @Nullable PitrArchive verify(PitrArchive archive, FileVerifier files, boolean complete)
      throws IOException, InterruptedException {
    var pass = new Pass(archive, files);
    var found = pass.run();
    long now = cluster.nowMillis();
    var result =
        ArchiveRecords.update(
            cluster,
            archive,
            current -> {
              var integrity = current.integrity();
              if (!complete) {
                return found.isEmpty() ? current : current.with(integrity.verifiedAt(0));
              }
              // A failed restore can have added damage during the pass.
              var remaining =
                  integrity.damage().stream()
                      .filter(each ->
                          each.isLost()
                              || pass.skipped
                              || contains(found, each)
                              || !contains(archive.integrity().damage(), each))
                      .toList();
              // The record can have joined periods, which match none that was found.
              var again = found.stream().filter(each -> !contains(remaining, each));
              var all = new Integrity(now, Stream.concat(remaining.stream(), again).toList());
              return current.with(
                  current.state() == State.DELETED
                      ? all.endedAt(current.windows().getLast().toMillis())
                      : all);
            });
    share(result);
    return result;
  }

  /** Lets other clusters see the damage of one of this cluster's archives. */
  private void share(@Nullable PitrArchive archive) throws IOException {
    if (archive != null && archive.state() != State.EXTERNAL) {
      StoredDamage.write(cluster.store(), ArchiveLayout.of(archive), archive.integrity().damage());
    }
  }

  private static boolean contains(List<Damage> all, Damage damage) {
    return all.stream().anyMatch(each -> isSame(each, damage));
  }

  private static boolean isSame(Damage one, Damage other) {
    return one.problem().equals(other.problem())
        && one.period().fromMillis() == other.period().fromMillis();
  }

  /** One reading of an archive. */
  private final class Pass {
    private final PitrArchive archive;
    private final FileVerifier files;
    private final ArchiveLayout layout;
    private final ObjectStore store;

    private final List<Damage> found = new ArrayList<>();
    private long endMillis = Damage.OPEN;
    private boolean hasStoredHead;

    /** Whether an earlier span was left out, because its key is unavailable. */
    private boolean skipped;

    private ChainHead head = ChainHead.NONE;
    private List<BasePeriod> periods = List.of();

    Pass(PitrArchive archive, FileVerifier files) throws IOException {
      this.archive = archive;
      this.files = files;
      this.layout = ArchiveLayout.of(archive);
      this.store = cluster.store();
    }

    List<Damage> run() throws IOException, InterruptedException {
      try {
        try {
          readTip(/* fresh= */ false);
        } catch (MissingObjectException | CorruptObjectException e) {
          readTip(/* fresh= */ true);
        }
        for (var period = after(null); period != null; period = after(period)) {
          try {
            check(period);
          } catch (ObjectStoreException | DataJobException e) {
            if (!FileVerifier.lacksKey(e) || period.key().equals(periods.getLast().key())) {
              throw e;
            }
            skipped = true;
          }
        }
        if (archive.state() == State.DELETED && !hasStoredHead && head.closedMillis() < endMillis) {
          // Only the locator proves that no manifest follows the last one.
          record(
              new Window(head.closedMillis() + 1, endMillis),
              new MissingObjectException(store.describe(layout.locator())).getMessage());
        }
      } catch (MissingObjectException | CorruptObjectException e) {
        // No restore can start without the locator and the state.
        record(new Window(0, endMillis), e.getMessage());
      }
      return found;
    }

    private @Nullable BasePeriod after(@Nullable BasePeriod previous) {
      return periods.stream()
          .filter(each -> previous == null || each.isAfter(previous))
          .findFirst()
          .orElse(null);
    }

    private void readTip(boolean fresh) throws IOException {
      var indexed = heads(fresh).get(archive.id());
      head = indexed == null ? head : head.max(indexed);
      if (archive.state() == State.DELETED) {
        endMillis = archive.windows().getLast().toMillis();
      }
      var locator = readLocator();
      var last = locator == null ? null : locator.last();
      hasStoredHead = indexed != null || last != null;
      if (last != null) {
        head = head.max(last);
        endMillis =
            archive.state() == State.ACTIVE ? endMillis : archive.windows().getLast().toMillis();
      }
      var tip = ManifestChain.findTip(store, layout, head);
      if (tip == null) {
        throw new MissingObjectException(store.describe(layout.manifest(1)));
      }
      head = tip.head();
      periods = BasePeriod.of(tip.state(), endMillis);
    }

    /** The locator of a growing archive has no data of its own, so it is written again. */
    private @Nullable Locator readLocator() throws IOException {
      var current = PitrProperties.find(cluster.image(), archive.tableKey(), archive.id());
      boolean grows =
          current != null && current.state() == State.ACTIVE && current.finalMillis() == 0;
      try {
        var locator = Locator.find(store, layout.locator());
        if (locator != null || !grows) {
          return locator;
        }
      } catch (CorruptObjectException e) {
        if (!grows) {
          throw e;
        }
      }
      LOG.warn("Replacing the missing or corrupt object {}", store.describe(layout.locator()));
      Locator.growing(layout).write(store);
      return null;
    }

    private HeadIndex heads(boolean fresh) throws IOException {
      long now = cluster.monotonicMillis();
      if (fresh || now - headsReadMillis > HEADS_LIFETIME_MILLIS) {
        headsByCluster.clear();
        headsReadMillis = now;
      }
      var heads = headsByCluster.get(archive.clusterId());
      if (heads == null) {
        heads = HeadIndex.load(store, archive.clusterId());
        headsByCluster.put(archive.clusterId(), heads);
      }
      return heads;
    }

    private void check(BasePeriod first) throws IOException, InterruptedException {
      var period = first;
      for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        var pages = new PeriodCursor(store, layout, cluster.keys(), period, head);
        FileVerifier.Damaged damaged = null;
        String problem = null;
        long earlierBatches = 0;
        while (damaged == null && pages.hasNext()) {
          var page = pages.next();
          var batches =
              new FileBatches(first.key(), page.base(), page.changeFiles(), store, cluster.keys());
          damaged = files.firstDamaged(first.base(), earlierBatches, batches);
          problem = page.problem();
          earlierBatches += batches.count();
        }
        if (damaged == null && problem == null) {
          return;
        }
        readTip(/* fresh= */ true);
        period =
            periods.stream()
                .filter(each -> !each.isAfter(first) && !first.isAfter(each))
                .findAny()
                .orElse(null);
        if (period == null) {
          return;
        }
        var contents = pageWith(period, damaged);
        var window = period.window();
        if (damaged != null && contents.needs(damaged)) {
          var file = damaged.changeFile();
          long from =
              file == null
                  ? window.fromMillis()
                  : contents.fromMillis().getOrDefault(file.name(), window.fromMillis());
          record(new Window(from, window.toMillis()), damaged.problem());
          return;
        }
        if (damaged == null && problem != null && problem.equals(contents.problem())) {
          record(new Window(contents.problemMillis(), window.toMillis()), problem);
          return;
        }
      }
      throw new IOException("The archive keeps changing while it is verified");
    }

    /** Reads a period again, and returns the page that needs the object, or else the last one. */
    private BasePeriod.Contents pageWith(BasePeriod period, FileVerifier.@Nullable Damaged damaged)
        throws IOException, InterruptedException {
      var pages = new PeriodCursor(store, layout, cluster.keys(), period, head);
      var page = pages.next();
      while (pages.hasNext() && (damaged == null || !page.needs(damaged))) {
        page = pages.next();
      }
      return page;
    }

    private void record(Window period, String problem) throws IOException, InterruptedException {
      var damage = new Damage(period, problem, cluster.nowMillis(), head.sequence());
      found.add(damage);
      LOG.error("The archive of table {} is damaged. {}", archive.table().name(), problem);
      var recorded =
          ArchiveRecords.update(
              cluster,
              archive,
              current -> {
                var integrity = current.integrity();
                if (current.state() == State.DISABLED || contains(integrity.damage(), damage)) {
                  return current;
                }
                integrity = integrity.plus(damage);
                return current.with(
                    current.state() == State.DELETED
                        ? integrity.endedAt(current.windows().getLast().toMillis())
                        : integrity);
              });
      share(recorded);
    }
  }
}
