package dev.stator.storage.scrub;

import dev.stator.model.recovery.PartitionRecovery;
import dev.stator.model.settings.ScrubSettings;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.rpc.node.NodeClient;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.replica.ReplicaStoppedException;
import dev.stator.storage.replica.Replicas;
import io.grpc.Channel;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in a partition's log that this node's replica was outvoted, if the node cannot write the
 * marker file. The other replicas then remember it (INV-7): after a restart, the replica stops
 * again at that entry, which it must apply before it can lead or catch up. A rebuilt replica starts
 * from a later snapshot.
 */
public final class OutvotedRecorder implements FeatureService {
  private static final Logger LOG = LoggerFactory.getLogger(OutvotedRecorder.class);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PERIOD = Duration.ofMillis(250);

  private final Replicas replicas;
  private final Function<String, Channel> channels;
  private final BackgroundLoop loop = new BackgroundLoop("outvoted-recorder", this::recordAll);

  /** The partitions whose log has the entry. Used by the loop only. */
  private final Set<Long> recorded = new HashSet<>();

  public OutvotedRecorder(Replicas replicas, Function<String, Channel> channels) {
    this.replicas = replicas;
    this.channels = channels;
  }

  /** Call this before the replica applies its first entry. */
  public void attach(long partitionId, PartitionStateMachine state) {
    state.verifications().onOutvoted(nodeId -> stopIfOwn(partitionId, nodeId));
  }

  /** An operator can still choose the replica in a recovery. */
  private void stopIfOwn(long partitionId, String nodeId) {
    var recovery = PartitionRecovery.of(replicas.map().propertySet(), partitionId);
    boolean chosen =
        recovery != null
            && recovery.survivor().equals(nodeId)
            && recovery.phase() != PartitionRecovery.Phase.DONE;
    if (nodeId.equals(replicas.nodeId()) && !chosen) {
      throw new ReplicaStoppedException("its rows differ from the majority's");
    }
  }

  @Override
  public void start() {
    loop.start();
  }

  private Duration recordAll() {
    var unmarked = replicas.unmarkedOutvoted();
    recorded.retainAll(unmarked);
    for (long partitionId : unmarked) {
      if (!recorded.contains(partitionId) && record(partitionId)) {
        LOG.info("Partition {}: the log now records that this replica was outvoted", partitionId);
        recorded.add(partitionId);
      }
    }
    return PERIOD;
  }

  /** Asks each peer, because a stopped replica does not know the leader. */
  private boolean record(long partitionId) {
    var replica = replicas.get(partitionId);
    var entry = replicas.catalog().get(partitionId);
    if (replica == null
        || entry == null
        || replica.state().semanticsVersion() < ScrubSettings.COPIES_SINCE_VERSION) {
      return false;
    }
    var command =
        CommandCodec.encode(LogCommand.of(new LogCommand.StopOutvoted(replicas.nodeId())));
    for (var peer : entry.peers()) {
      var client = new NodeClient(channels.apply(peer.serviceAddress()), CALL_TIMEOUT);
      if (!peer.nodeId().equals(replicas.nodeId())
          && client.proposeCommand(FencingToken.NONE, partitionId, command)
              instanceof OrderResult.Done) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    loop.close();
  }
}
