package dev.stator.control.data.pitr;

import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.archive.store.ObjectStore;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.control.data.pitr.chain.ChainHead;
import dev.stator.control.data.pitr.chain.HeadIndex;
import dev.stator.control.data.pitr.chain.Locator;
import dev.stator.control.data.pitr.chain.ManifestChain;
import dev.stator.control.data.pitr.chain.StoredDamage;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.pitr.ArchiveSummary;
import dev.stator.model.pitr.Damage;
import dev.stator.model.pitr.Integrity;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.Window;
import dev.stator.proto.pitr.ListingPage;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads archives from the object store alone: those of other clusters, and those whose record has
 * left the map. An instance serves one request, because it caches head indexes. Thread-safe.
 */
final class StoredArchives {
  private static final int READS_PER_PAGE = 128;

  /** A page must fit in a cluster property. */
  private static final int PAGE_CHARS_MAX = 48 << 10;

  private static final int PARALLEL_READS = 16;

  private final ObjectStore store;
  private final ClusterImage image;
  private final long nowMillis;
  private final Map<String, HeadIndex> headsByCluster = new HashMap<>();

  StoredArchives(ObjectStore store, ClusterImage image, long nowMillis) {
    this.store = store;
    this.image = image;
    this.nowMillis = nowMillis;
  }

  /** Lists the archives that the map does not maintain a record of. */
  ListingPage list(ListingPage request) throws IOException, InterruptedException {
    var recorded =
        PitrProperties.all(image).stream()
            .filter(archive -> archive.state() != PitrArchive.State.EXTERNAL)
            .map(PitrArchive::id)
            .collect(Collectors.toSet());
    var listed = store.list(ArchiveLayout.LOCATORS, request.after(), ObjectStore.PAGE_SIZE);
    var names =
        listed.stream()
            .map(ListedObject::name)
            .filter(name -> !recorded.contains(ArchiveLayout.ofLocator(name).archiveId()))
            .limit(READS_PER_PAGE)
            .toList();
    var found = new ConcurrentSkipListMap<Integer, ArchiveSummary>();
    Parallel.run(
        names.size(),
        PARALLEL_READS,
        i -> {
          var summary = summarize(names.get(i), request.tableName());
          if (summary != null) {
            found.put(i, summary);
          }
        });
    String next =
        names.size() == READS_PER_PAGE
            ? names.getLast()
            : listed.size() == ObjectStore.PAGE_SIZE ? listed.getLast().name() : "";
    var page = request.answer(List.copyOf(found.values()), next);
    while (found.size() > 1 && page.encode().length() > PAGE_CHARS_MAX) {
      found.pollLastEntry();
      page = request.answer(List.copyOf(found.values()), names.get(found.lastKey()));
    }
    return page;
  }

  private @Nullable ArchiveSummary summarize(String name, String tableName) throws IOException {
    var layout = ArchiveLayout.ofLocator(name);
    try {
      var locator = Locator.find(store, name);
      if (locator == null) {
        return null;
      }
      layout = locator.layout();
      boolean wanted = tableName.isEmpty() || layout.tableKey().endsWith("/" + tableName);
      var archive = wanted ? read(locator) : null;
      if (archive == null) {
        return null;
      }
      var summary = ArchiveSummary.of(archive, 0, nowMillis);
      return locator.last() == null ? summary : summary.with(ArchiveSummary.Status.DELETED);
    } catch (MissingObjectException | CorruptObjectException e) {
      var damage = new Damage(new Window(0, Damage.OPEN), e.getMessage(), nowMillis, 0);
      return new ArchiveSummary(
          layout.archiveId(),
          layout.clusterId(),
          layout.tableKey(),
          "",
          ArchiveSummary.Status.UNREADABLE,
          List.of(),
          Integrity.UNKNOWN.plus(damage));
    }
  }

  /** Returns null if the archive has expired, has no window, or has a maintained record. */
  @Nullable PitrArchive read(Locator locator) throws IOException {
    var layout = locator.layout();
    var known = PitrProperties.find(image, layout.tableKey(), layout.archiveId());
    if (locator.isExpired(nowMillis)
        || (known != null && known.state() != PitrArchive.State.EXTERNAL)) {
      return null;
    }
    var tip = ManifestChain.findTip(store, layout, head(locator));
    if (tip == null || tip.windows().isEmpty()) {
      return null;
    }
    var integrity =
        StoredDamage.merge(
            store, layout, tip, known == null ? Integrity.UNKNOWN : known.integrity());
    return new PitrArchive(
            layout.archiveId(),
            layout.clusterId(),
            tip.state().table(),
            PitrArchive.State.EXTERNAL,
            tip.state().recoveryDays(),
            tip.windows(),
            false,
            nowMillis)
        .with(
            locator.last() == null
                ? integrity
                : integrity.endedAt(tip.windows().getLast().toMillis()));
  }

  private @Nullable ChainHead head(Locator locator) throws IOException {
    var indexed = heads(locator.layout().clusterId()).get(locator.layout().archiveId());
    var last = locator.last();
    if (last == null && indexed == null) {
      // The archive may have been sealed since its locator was read.
      var again = Locator.find(store, locator.layout().locator());
      return again == null ? null : again.last();
    }
    return last == null ? indexed : indexed == null ? last : last.max(indexed);
  }

  private synchronized HeadIndex heads(String clusterId) throws IOException {
    var heads = headsByCluster.get(clusterId);
    if (heads == null) {
      heads = HeadIndex.load(store, clusterId);
      headsByCluster.put(clusterId, heads);
    }
    return heads;
  }
}
