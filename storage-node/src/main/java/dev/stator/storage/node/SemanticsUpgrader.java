package dev.stator.storage.node;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.serving.Partition;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the semantics version of the partitions that this node leads to the cluster version in its
 * map. It needs no order from the control plane, so it also works while that is down.
 */
final class SemanticsUpgrader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SemanticsUpgrader.class);
  private static final Duration PERIOD = Duration.ofMillis(250);

  private final Replicas replicas;
  private final VersionFile versionFile;
  private final Set<Long> proposing = ConcurrentHashMap.newKeySet();
  private final BackgroundLoop loop = new BackgroundLoop("semantics-upgrader", this::upgradeAll);

  SemanticsUpgrader(Replicas replicas, VersionFile versionFile) {
    this.replicas = replicas;
    this.versionFile = versionFile;
  }

  void start() {
    loop.start();
  }

  private Duration upgradeAll() {
    int clusterVersion = replicas.map().clusterVersion();
    for (var replica : replicas.all()) {
      int version = replica.state().semanticsVersion();
      if (version > clusterVersion) {
        versionFile.raise(version); // The leader's map is newer than this node's.
      } else if (version < clusterVersion && replica.partition().log().status().serving()) {
        propose(replica.partition(), clusterVersion);
      }
    }
    return PERIOD;
  }

  /** A failed proposal is repeated in the next round. A duplicate has no effect. */
  private void propose(Partition partition, int version) {
    long id = partition.partitionId();
    if (proposing.add(id)) {
      LOG.debug("Raising partition {} to semantics version {}", id, version);
      var command =
          CommandCodec.encode(LogCommand.of(new LogCommand.RaiseSemanticsVersion(version)));
      var _ =
          partition
              .log()
              .propose(ANY_TERM, command.toArray())
              .whenComplete((_, _) -> proposing.remove(id));
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
