package dev.stator.control.data.pitr.chain;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.file.RotatingDocument;
import dev.stator.archive.store.ObjectStore;
import dev.stator.model.pitr.Window;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heads of all growing archives of one cluster, in one object. Thread-safe.
 *
 * <p>It proves how long each chain is, so that the loss of its last manifests is noticed. It also
 * has the closed times of idle tables, which therefore write no manifests. Each leader writes its
 * own object and deletes those that it has merged, so a deposed leader cannot overwrite newer
 * heads.
 */
public final class HeadIndex {
  private static final Logger LOG = LoggerFactory.getLogger(HeadIndex.class);

  /** A manifest can have changes that are a little later than its closed time. */
  private static final long ROUND_SPREAD_MILLIS = 1_000;

  private final RotatingDocument object;
  private final Map<String, ChainHead> heads = new ConcurrentHashMap<>();

  private final Map<String, Window> unpublished = new ConcurrentHashMap<>();

  private Map<String, ChainHead> stored = Map.of();
  private Map<String, Window> storedUnpublished = Map.of();

  /**
   * A time after the last archived change. Every closed time is stored again when it passes this
   * one, so that a cluster restore finds a time with all changes that all tables have reached.
   */
  private long settledMillis;

  /**
   * @param heads by archive ID
   * @param unpublished by archive ID, see {@link #setUnpublished}
   */
  record Document(
      Map<String, ChainHead> heads,
      @JsonInclude(Include.NON_EMPTY) Map<String, Window> unpublished) {
    Document {
      unpublished = unpublished == null ? Map.of() : unpublished;
    }
  }

  private HeadIndex(RotatingDocument object) {
    this.object = object;
  }

  /**
   * Reads and merges the objects of a cluster. A corrupt one is skipped, because a listing can
   * replace it.
   */
  public static HeadIndex load(ObjectStore store, String clusterId) throws IOException {
    var index = new HeadIndex(RotatingDocument.open(store, ArchiveLayout.heads(clusterId)));
    for (String name : index.object.earlierNames()) {
      try {
        var document = ManifestFiles.find(store, name, Document.class);
        if (document == null) {
          throw new IOException("The control plane has just replaced " + store.describe(name));
        }
        document.heads().forEach(index::put);
        document
            .unpublished()
            .forEach((id, period) ->
                index.unpublished.merge(id, period, (a, b) -> a.toMillis() > b.toMillis() ? a : b));
      } catch (CorruptObjectException e) {
        LOG.error("Ignoring an index of PITR archives: {}", e.getMessage());
      }
    }
    return index;
  }

  public @Nullable ChainHead get(String archiveId) {
    return heads.get(archiveId);
  }

  public void put(String archiveId, ChainHead head) {
    heads.merge(archiveId, head, ChainHead::max);
  }

  public Set<String> archiveIds() {
    return Set.copyOf(heads.keySet());
  }

  public void remove(String archiveId) {
    heads.remove(archiveId);
    unpublished.remove(archiveId);
  }

  /**
   * Records that an archive's head is far ahead of the map only because the map has not published
   * the latest round.
   *
   * @param period from the map's watermark to the head's closed time, or null to remove the record
   */
  public void setUnpublished(String archiveId, @Nullable Window period) {
    unpublished.compute(archiveId, (_, _) -> period);
  }

  /** Whether a map with this watermark lacks only the round that produced the archive's head. */
  public boolean isUnpublished(String archiveId, long watermarkMillis) {
    var period = unpublished.get(archiveId);
    var head = heads.get(archiveId);
    return period != null
        && head != null
        && period.toMillis() == head.closedMillis()
        && period.fromMillis() <= watermarkMillis;
  }

  /** Writes the object if a chain has changed, or if the stored closed times are old. */
  public synchronized void flush() throws IOException {
    var current = Map.copyOf(heads);
    var periods = Map.copyOf(unpublished);
    if (isStored(current) && periods.equals(storedUnpublished)) {
      return;
    }
    object.write(new Document(current, periods));
    storedUnpublished = periods;
    settledMillis =
        current.entrySet().stream()
            .filter(each ->
                stored.getOrDefault(each.getKey(), ChainHead.NONE).sequence()
                    != each.getValue().sequence())
            .mapToLong(each -> each.getValue().closedMillis() + ROUND_SPREAD_MILLIS)
            .max()
            .orElse(settledMillis);
    stored = current;
  }

  /**
   * Deletes the objects that were merged. Call it after a flush, and only when this process has
   * been the leader since it loaded them; otherwise one of them may have newer heads.
   */
  public synchronized void deleteMerged() throws IOException {
    object.deleteEarlier();
  }

  private boolean isStored(Map<String, ChainHead> current) {
    return current.size() == stored.size()
        && current.entrySet().stream()
            .allMatch(each ->
                stored.containsKey(each.getKey())
                    && stored.get(each.getKey()).sequence() == each.getValue().sequence()
                    && stored.get(each.getKey()).accountsFor(each.getValue().closedMillis())
                    && (stored.get(each.getKey()).closedMillis() >= settledMillis
                        || each.getValue().closedMillis() < settledMillis));
  }
}
