package dev.stator.control.placement.history;

import dev.stator.proto.history.HistoryPageCodec;
import dev.stator.runtime.file.ChecksummedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a member's timeline in the file {@code events}. It is not in the Raft log, because events
 * are also recorded while nothing can commit. No failure of the file stops the member. Thread-safe.
 */
public final class TimelineFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TimelineFile.class);

  private final Path file;
  private final LoadHistory history;
  private final Supplier<String> clusterId;
  private long savedChanges;
  private boolean failing;
  private boolean closed;

  /**
   * @param clusterId empty until the directory belongs to a cluster
   */
  public TimelineFile(Path directory, LoadHistory history, Supplier<String> clusterId) {
    this.file = directory.resolve("events");
    this.history = history;
    this.clusterId = clusterId;
  }

  /** Call this before anything is recorded. */
  public synchronized void load() {
    try (var content = ChecksummedFile.open(file)) {
      if (content != null) {
        history.addTimelineRecords(HistoryPageCodec.decodeFile(clusterId.get(), content));
        savedChanges = history.timelineChanges();
      } else if (Files.exists(file)) {
        LOG.warn("{} is damaged, so only the other members have its events. Check the disk", file);
      }
    } catch (IOException e) {
      LOG.warn("Cannot read {}, so only the other members have its events: {}", file, e.toString());
    }
  }

  /** Writes the file if the timeline has changed. */
  public synchronized void save() {
    long changes = history.timelineChanges();
    if (closed || changes == savedChanges || clusterId.get().isEmpty()) {
      return;
    }
    try {
      ChecksummedFile.write(
          file, HistoryPageCodec.encodeFile(clusterId.get(), history.timelineRecords()));
      savedChanges = changes;
      failing = false;
    } catch (IOException e) {
      if (!failing && !Thread.currentThread().isInterrupted()) {
        LOG.warn("Cannot write {}, and will try again. Check the disk: {}", file, e.toString());
      }
      failing = true;
    }
  }

  /** Saves for the last time. Call this while the directory is still locked. */
  @Override
  public synchronized void close() {
    save();
    closed = true;
  }
}
