package dev.stator.storage.health;

import dev.stator.model.error.OverloadCause;
import dev.stator.proto.item.StorageReply;
import dev.stator.replication.DiskNotice;
import dev.stator.runtime.file.DiskSpace;
import dev.stator.storage.serving.WriteRefusal;
import dev.stator.storage.store.resources.StoreLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the free disk space, so that writes are refused while the stores can still be flushed.
 * Below the configured minimum, new data is refused. Deletions and index rows need a little space
 * too, so they stop when almost none is left. Restores and imports pause above the minimum, so that
 * they do not stop the writes to other tables, and so do tables with large streams. Followers
 * report all this to their leaders ({@link #notice}).
 */
public final class DiskGuard {
  private static final Logger LOG = LoggerFactory.getLogger(DiskGuard.class);
  private static final long MIB = 1 << 20;

  /** Deletions leave this much free, or an eighth of the minimum if that is less. */
  private static final long LAST_RESERVE_BYTES = 64 * MIB;

  private record Shortage(String message, boolean refusesDeletions) {}

  private final String nodeId;
  private final Path folder;
  private final StoreLimits limits;
  private volatile @Nullable Shortage shortage;
  private volatile @Nullable String loadRefusal;
  private volatile long spareBytes = Long.MAX_VALUE;
  private volatile long minimumBytes;
  private volatile DiskNotice notice = DiskNotice.NONE;

  public DiskGuard(String nodeId, Path folder, StoreLimits limits) {
    this.nodeId = nodeId;
    this.folder = folder.toAbsolutePath().normalize();
    this.limits = limits;
  }

  /** Measures the free space again. */
  public void measure() {
    try {
      var disk = DiskSpace.measure(folder);
      update(disk.usableBytes(), disk.totalBytes());
    } catch (IOException e) {
      LOG.warn("Cannot measure the free disk space at {}", folder, e);
    }
  }

  synchronized void update(long freeBytes, long totalBytes) {
    long minimum =
        Math.max(limits.freeDiskBytesMin(), (long) (totalBytes * limits.freeDiskFractionMin()));
    var now = freeBytes < minimum ? shortage(freeBytes, minimum) : null;
    if (now != null && shortage == null) {
      LOG.warn("{}", now.message);
    } else if (now == null && shortage != null) {
      LOG.info(
          "The disk at {} has {} MiB free; writes are accepted again", folder, freeBytes / MIB);
    }
    shortage = now;
    minimumBytes = minimum;
    var level =
        now == null
            ? DiskNotice.Level.ENOUGH
            : now.refusesDeletions ? DiskNotice.Level.EXHAUSTED : DiskNotice.Level.LOW;
    notice = new DiskNotice(level, notice.heldIds());
    spareBytes = Math.max(0, freeBytes - minimum);
    loadRefusal = loadRefusal(freeBytes, minimum);
  }

  private @Nullable String loadRefusal(long freeBytes, long minimum) {
    long margin = minimum / 4;
    return freeBytes - minimum >= margin
        ? null
        : "The disk of storage node %s has %s MiB free at %s, and restores and imports need %s MiB. Add disk space or a node, delete tables, or cancel the job."
            .formatted(nodeId, freeBytes / MIB, folder, (minimum + margin) / MIB);
  }

  private Shortage shortage(long freeBytes, long minimum) {
    boolean refusesDeletions = freeBytes < Math.min(LAST_RESERVE_BYTES, minimum / 8);
    // A paused follower applies no deletions.
    String remedy =
        refusesDeletions
            ? "Add disk space or drain the node. If all nodes are full, delete tables."
            : notice.heldIds().isEmpty()
                ? "Delete items or tables, or add disk space."
                : "Delete items or tables, trim large streams with 'stator stream trim', or add disk space.";
    return new Shortage(
        "The disk of storage node %s is nearly full: %s MiB are free at %s, and writes need %s MiB. %s"
            .formatted(nodeId, freeBytes / MIB, folder, minimum / MIB, remedy),
        refusesDeletions);
  }

  /** Returns how much more can be stored before writes are refused. */
  public long spareBytes() {
    return spareBytes;
  }

  /** Returns the free space below which writes are refused. */
  public long minimumBytes() {
    return minimumBytes;
  }

  /** Whether less than twice the minimum is free. */
  public boolean isUnderPressure() {
    return spareBytes < minimumBytes;
  }

  /** Whether even deletions are refused. */
  public boolean isExhausted() {
    return notice.level() == DiskNotice.Level.EXHAUSTED;
  }

  /** Sets the tables whose writes are refused because of the size of their streams. */
  public synchronized void holdTables(Set<Integer> tableIds) {
    notice = new DiskNotice(notice.level(), tableIds);
  }

  /** Returns the state of the disk. Its held IDs are table IDs. */
  public DiskNotice notice() {
    return notice;
  }

  String nodeId() {
    return nodeId;
  }

  public boolean full() {
    return shortage != null;
  }

  /** Returns the reply to a write, or null if the disk has room for it. */
  public @Nullable StorageReply refusal(WriteRefusal.Kind kind) {
    if (kind == WriteRefusal.Kind.LOAD) {
      String why = loadRefusal;
      return why == null ? null : new StorageReply.Overloaded(why);
    }
    var now = shortage;
    if (now == null) {
      return null;
    }
    boolean refused = kind == WriteRefusal.Kind.DATA || now.refusesDeletions;
    return refused ? new StorageReply.Overloaded(now.message, OverloadCause.DISK_FULL) : null;
  }
}
