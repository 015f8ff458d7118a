package dev.stator.replication.ratis.internals;

import dev.stator.replication.ReplicationConfig;
import dev.stator.replication.replica.ReplicaLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The settings in which Stator differs from Ratis's defaults, or that durability depends on. */
public final class RaftSettings {
  /** The largest serialized log entry. */
  public static final int ENTRY_BYTES_MAX = ReplicaLimits.FRAME_BYTES_MAX + (16 << 10);

  /** The Ratis property with the listen address, as host:port. */
  public static final String ADDRESS_KEY = "stator.peer.address";

  private static final TimeDuration NEVER =
      TimeDuration.valueOf(Long.MAX_VALUE, TimeUnit.NANOSECONDS);

  private RaftSettings() {}

  public static RaftProperties of(ReplicationConfig config, RpcType rpc, Path logs, Path trash) {
    var properties = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(properties, List.of(logs.toFile()));
    RaftServerConfigKeys.setRemovedGroupsDir(properties, trash.toFile());
    timing(properties, config.electionTimeout());
    if (config.sharedProcess() != null) {
      // Ratis steps down after a pause of this length, but here the followers were paused too.
      RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, NEVER);
    }
    log(properties);
    durability(properties);
    snapshots(properties, config.logLimits().replayEntries());
    transport(properties, config, rpc);
    return properties;
  }

  /**
   * An entry counts as logged only when it is on disk. {@code async-flush} counts entries that were
   * written after the flush began, and {@code unsafe-flush} does not wait at all: with either, an
   * acknowledged write can be lost.
   *
   * <p>{@code append-entries.compose} is off for the same reason: while entries 5 to 8 are being
   * written, a follower of Ratis 3.3 answers a request for 5 to 9 as if 9 were written with them.
   * The leader then counts entry 9 as replicated to a follower that lacks it, and never resends it.
   */
  private static void durability(RaftProperties properties) {
    Log.setAppendEntriesComposeEnabled(properties, false);
    Log.setAsyncFlushEnabled(properties, false);
    Log.setUnsafeFlushEnabled(properties, false);
    if (Log.asyncFlushEnabled(properties) || Log.unsafeFlushEnabled(properties)) {
      throw new IllegalStateException(
          "Ratis is configured to acknowledge entries before it fsyncs them");
    }
  }

  private static void timing(RaftProperties properties, Duration electionTimeout) {
    long timeout = electionTimeout.toMillis();
    Rpc.setTimeoutMin(properties, millis(timeout));
    Rpc.setTimeoutMax(properties, millis(2 * timeout));
    Rpc.setFirstElectionTimeoutMin(properties, millis(timeout * 3 / 10));
    Rpc.setFirstElectionTimeoutMax(properties, millis(timeout * 3 / 2));
    Rpc.setRequestTimeout(properties, millis(5_000));
    // A paused machine steps down, but its server must not close.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(5_000));
    RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
    RaftServerConfigKeys.setStagingTimeout(
        properties, millis(10 * timeout)); // how long a learner may be silent
    // The state machine deduplicates requests, so Ratis's retry cache only costs memory.
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(3_000));
  }

  private static void log(RaftProperties properties) {
    var entryMax = SizeInBytes.valueOf(ENTRY_BYTES_MAX);
    Log.Appender.setBufferByteLimit(properties, entryMax);
    Log.setWriteBufferSize(properties, SizeInBytes.valueOf(entryMax.getSize() + (8 << 10)));
    Log.setForceSyncNum(properties, 1024);
    Log.setPreallocatedSize(properties, SizeInBytes.valueOf("256KB"));
    Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("4MB"));
    // EntryCache bounds the cache. Ratis must not cache closed segments when it opens a log.
    Log.setSegmentCacheNumMax(properties, 0);
    Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("8MB"));
    Log.setQueueElementLimit(properties, 1024);
    Log.setQueueByteLimit(properties, SizeInBytes.valueOf("8MB"));
    // Followers learn the commit index from the next entry or heartbeat.
    Log.setLogMetadataEnabled(properties, false);
    RaftServerConfigKeys.Write.setElementLimit(properties, 1024);
    RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf("16MB"));
  }

  private static void snapshots(RaftProperties properties, long entriesPerSnapshot) {
    Log.Appender.setInstallSnapshotEnabled(properties, false);
    Log.setPurgeUptoSnapshotIndex(properties, true);
    // Ratis never purges after a snapshot; LogPurger does.
    Log.setPurgePreservationLogNum(properties, Long.MAX_VALUE);
    Snapshot.setAutoTriggerEnabled(properties, true);
    Snapshot.setAutoTriggerThreshold(properties, entriesPerSnapshot);
    Snapshot.setTriggerWhenStopEnabled(properties, true);
    Snapshot.setTriggerWhenRemoveEnabled(properties, false);
  }

  private static void transport(RaftProperties properties, ReplicationConfig config, RpcType rpc) {
    RaftConfigKeys.Rpc.setType(properties, rpc);
    properties.set(ADDRESS_KEY, config.host() + ":" + config.raftPort());
  }

  private static TimeDuration millis(long millis) {
    return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
  }
}
