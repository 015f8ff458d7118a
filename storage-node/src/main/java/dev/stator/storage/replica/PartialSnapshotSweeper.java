package dev.stator.storage.replica;

import dev.stator.rpc.health.ReplicaCondition;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.snapshot.SnapshotFetcher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Periodically deletes the files of incoming snapshot transfers that were never resumed. */
public final class PartialSnapshotSweeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PartialSnapshotSweeper.class);
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private final Replicas replicas;
  private final SnapshotFetcher fetcher;
  private final BackgroundLoop loop = new BackgroundLoop("snapshot-sweeper", this::run);

  public PartialSnapshotSweeper(Replicas replicas, SnapshotFetcher fetcher) {
    this.replicas = replicas;
    this.fetcher = fetcher;
  }

  public void start() {
    loop.start();
  }

  private Duration run() {
    try {
      sweep();
    } catch (IOException e) {
      LOG.warn("An abandoned snapshot could not be removed", e);
    }
    return PERIOD;
  }

  private void sweep() throws IOException {
    var folders = new HashMap<Long, Path>();
    for (var entry : replicas.catalog().entries()) {
      if (!entry.isTombstone()) {
        folders.put(entry.partitionId(), replicas.folderOf(entry.partitionId()).incoming());
      }
    }
    fetcher.removeAbandoned(folders, this::hearsLeader);
  }

  private boolean hearsLeader(long partitionId) {
    var replica = replicas.get(partitionId);
    if (replica == null) {
      return false;
    }
    var status = replica.partition().log().status();
    return status.alive()
        && status.leaderContactMillis() <= ReplicaCondition.HEARTBEAT_GAP_MILLIS_MAX;
  }

  @Override
  public void close() {
    loop.close();
  }
}
