package dev.stator.control.data.pitr;

import dev.stator.archive.cut.Snapshot;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.task.DataJobException;
import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.datajob.MapChanges;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.control.data.pitr.chain.ChainHead;
import dev.stator.control.data.pitr.chain.ChainReader;
import dev.stator.control.data.pitr.chain.Cuts;
import dev.stator.control.data.pitr.chain.HeadIndex;
import dev.stator.control.data.pitr.chain.Locator;
import dev.stator.control.data.pitr.chain.ManifestChain;
import dev.stator.control.data.pitr.chain.StoreClock;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.datajob.SnapshotSource;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.PitrArchive.State;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.pitr.Window;
import dev.stator.proto.pitr.PitrProperties;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files that restore a table to an instant. The job must name the table in its {@link
 * dev.stator.model.datajob.SnapshotSource}, which keeps the files from being collected.
 */
public final class PitrResolver {
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);

  private final MapChanges map;
  private final ObjectStore store;
  private final ArchiveKeys keys;
  private final Supplier<ClusterTime> time;
  private final String workPrefix;
  private final @Nullable String clusterId;

  /**
   * @param workPrefix where a long list of change files is stored. The caller deletes it.
   */
  public PitrResolver(DataServices services, String workPrefix) throws IOException {
    this(
        services.map(),
        services.stores().archive(),
        services.keys(),
        services.clock()::time,
        workPrefix,
        null);
  }

  PitrResolver(
      MapChanges map,
      ObjectStore store,
      ArchiveKeys keys,
      Supplier<ClusterTime> time,
      String workPrefix,
      @Nullable String clusterId) {
    this.workPrefix = workPrefix;
    this.clusterId = clusterId;
    this.time = time;
    this.map = map;
    this.store = store;
    this.keys = keys;
  }

  /**
   * Returns a resolver that reads only the archives of one cluster.
   *
   * @param id null to prefer this cluster's archives, and accept any other
   */
  public PitrResolver inCluster(@Nullable String id) {
    return new PitrResolver(map, store, keys, time, workPrefix, id);
  }

  /** Returns a resolver for the cluster that a job names as its source. */
  public static PitrResolver of(JobContext context) throws IOException {
    return new PitrResolver(context.services(), context.workPrefix())
        .inCluster(context.job().attributes().get(SnapshotSource.CLUSTER));
  }

  /**
   * Returns the highest commit version of the changes before an instant, if no partition clock was
   * ahead.
   */
  public static long cut(long millis) {
    return Cuts.versionAt(millis);
  }

  /** Returns the table at an instant. See {@link #resolve(String, long, long)}. */
  public Snapshot resolve(String tableUuid, long millis) throws IOException, InterruptedException {
    return resolve(tableUuid, millis, millis);
  }

  /**
   * Returns the table at {@code toMillis}, with change files that have every change from {@code
   * fromMillis} on. It waits for an archive that has not come that far yet.
   *
   * @throws DataJobException if the archive does not have the period
   * @throws ObjectStoreException names a manifest that is missing or corrupt
   */
  public Snapshot resolve(String tableUuid, long fromMillis, long toMillis)
      throws IOException, InterruptedException {
    if (!map.await(image -> !isExpected(image, tableUuid, fromMillis, toMillis), WAIT_TIMEOUT)) {
      throw notReached(toMillis);
    }
    var image = map.image();
    var period = new Window(fromMillis, toMillis);
    for (var archive : archives(image, tableUuid)) {
      var windows = archive.stored(PitrProperties.watermarkMillis(image));
      if (windows.stream()
          .anyMatch(window -> window.contains(fromMillis) && window.contains(toMillis))) {
        return read(ArchiveLayout.of(archive), windows.getLast().toMillis(), period);
      }
    }
    throw unavailable(period, "");
  }

  /**
   * Returns the first restorable time at or after {@code millis}, and waits for it while the table
   * has PITR enabled. If there will be none, it returns {@code millis}, which does not resolve.
   */
  public long awaitTimeFrom(String tableUuid, long millis)
      throws IOException, InterruptedException {
    if (!map.await(
        image -> timeFrom(image, tableUuid, millis).isPresent() || !isEnabled(image, tableUuid),
        WAIT_TIMEOUT)) {
      throw notReached(millis);
    }
    return timeFrom(map.image(), tableUuid, millis).orElse(millis);
  }

  private OptionalLong timeFrom(ClusterImage image, String tableUuid, long millis) {
    return archives(image, tableUuid).stream()
        .flatMap(archive ->
            archive
                .integrity()
                .intact(archive.stored(PitrProperties.watermarkMillis(image)))
                .stream())
        .filter(window -> window.toMillis() >= millis)
        .mapToLong(window -> Math.max(window.fromMillis(), millis))
        .min();
  }

  private static boolean isEnabled(ClusterImage image, String tableUuid) {
    return PitrSettings.tables(image).stream()
        .anyMatch(table -> table.tableUuid().equals(tableUuid));
  }

  private static IOException notReached(long millis) {
    return new IOException(
        "The table's continuous backups have not reached " + Instant.ofEpochMilli(millis) + " yet");
  }

  /** Whether a growing window has the start of the period, but not yet its end. */
  private boolean isExpected(ClusterImage image, String tableUuid, long fromMillis, long toMillis) {
    return archives(image, tableUuid).stream()
        .filter(archive -> archive.state() == State.ACTIVE && !archive.windows().isEmpty())
        .map(archive -> archive.stored(PitrProperties.watermarkMillis(image)).getLast())
        .anyMatch(window -> window.fromMillis() <= fromMillis && window.toMillis() < toMillis);
  }

  private List<PitrArchive> archives(ClusterImage image, String tableUuid) {
    return ClusterProperties.withPrefix(image, PitrProperties.ARCHIVE_PREFIX).values().stream()
        .filter(text -> text.contains(tableUuid))
        .map(PitrProperties::decode)
        .filter(archive -> archive.table().tableUuid().equals(tableUuid))
        .filter(archive -> clusterId == null || archive.clusterId().equals(clusterId))
        .sorted(Comparator.comparing(archive -> archive.state() == State.EXTERNAL))
        .toList();
  }

  /**
   * @param publishedMillis must have been read before the head, which then has all its manifests
   */
  private Snapshot read(ArchiveLayout layout, long publishedMillis, Window period)
      throws IOException, InterruptedException {
    var head = storedHead(store, layout);
    var tip = ManifestChain.findTip(store, layout, head);
    if (tip == null) {
      throw new MissingObjectException(store.describe(layout.manifest(1)));
    }
    // Without a recent head, manifests may be missing from the end, so only stored times count.
    boolean complete = head != null && tip.head().accountsFor(publishedMillis);
    var snapshot =
        new ChainReader(store, layout, keys, new StoreClock(store, map.image().clusterId(), time))
            .snapshot(
                complete && !tip.state().endsSpanAt(publishedMillis)
                    ? tip.closedAt(publishedMillis)
                    : tip,
                period.fromMillis(),
                period.toMillis(),
                workPrefix);
    if (snapshot == null) {
      throw unavailable(
          period,
          complete
              ? ""
              : " The index in "
                  + store.describe(ArchiveLayout.heads(layout.clusterId()))
                  + " is missing, corrupt or out of date.");
    }
    return snapshot;
  }

  /**
   * Returns the head that the index or the locator has, or null. Sealing moves it from the first to
   * the second.
   */
  static @Nullable ChainHead storedHead(ObjectStore store, ArchiveLayout layout)
      throws IOException {
    var indexed = HeadIndex.load(store, layout.clusterId()).get(layout.archiveId());
    var locator = Locator.find(store, layout.locator());
    var last = locator == null ? null : locator.last();
    return last == null ? indexed : indexed == null ? last : last.max(indexed);
  }

  private static DataJobException unavailable(Window period, String detail) {
    String times =
        period.fromMillis() == period.toMillis()
            ? Instant.ofEpochMilli(period.toMillis()).toString()
            : period.toString();
    return new DataJobException(
        ErrorCode.POINT_IN_TIME_RECOVERY_UNAVAILABLE.wireName(),
        "The table's continuous backups do not cover " + times + "." + detail);
  }
}
