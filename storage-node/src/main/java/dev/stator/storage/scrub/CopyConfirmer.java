package dev.stator.storage.scrub;

import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeUnreachableException;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.verify.Verifications;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Confirms the replicas of this node that are copies of other replicas. The running digest is
 * confirmed when a majority has it. The rows are confirmed when all voters had them at a Verify
 * entry, which the scrub commits soon after a copy.
 */
public final class CopyConfirmer implements FeatureService {
  private static final Logger LOG = LoggerFactory.getLogger(CopyConfirmer.class);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final Replicas replicas;
  private final DisputeResolver disputes;
  private final Function<String, Channel> channels;
  private final BackgroundLoop loop = new BackgroundLoop("copy-confirmer", this::confirmAll);

  public CopyConfirmer(
      Replicas replicas, DisputeResolver disputes, Function<String, Channel> channels) {
    this.replicas = replicas;
    this.disputes = disputes;
    this.channels = channels;
  }

  @Override
  public void start() {
    loop.start();
  }

  private Duration confirmAll() {
    for (var replica : replicas.all()) {
      if (replica.state().isUnconfirmedCopy() && replica.partition().log().status().alive()) {
        confirm(replica);
      }
    }
    return PERIOD;
  }

  private void confirm(OpenReplica replica) {
    var state = replica.state();
    try {
      if (state.copy().digestUnconfirmed() && disputes.agreesWithMajority(replica.partition())) {
        state.copy().confirmDigest();
      }
      var verifyId = state.verifications().latestId();
      if (verifyId.isPresent() && allVotersAgree(replica, verifyId.getAsLong())) {
        state.verifications().confirm(verifyId.getAsLong(), state.copy());
      }
    } catch (IOException e) {
      LOG.debug("Partition {} is not confirmed yet", replica.partition().partitionId(), e);
    }
  }

  private boolean allVotersAgree(OpenReplica replica, long verifyId) {
    var own = replica.state().verified(verifyId);
    var voters = replica.partition().log().status().voters();
    return own != null
        && own.broken().isEmpty()
        && voters.contains(replicas.nodeId())
        && voters.stream()
            .filter(voter -> !voter.equals(replicas.nodeId()))
            .allMatch(voter -> agrees(voter, replica.partition().partitionId(), verifyId, own));
  }

  private boolean agrees(
      String voter, long partitionId, long verifyId, Verifications.Verified own) {
    var address = replicas.address(voter, partitionId);
    if (address == null) {
      return false;
    }
    try {
      var other =
          new NodeClient(channels.apply(address.serviceAddress()), CALL_TIMEOUT)
              .digestAt(partitionId, verifyId);
      return other.ready() && other.broken().isEmpty() && other.digest() == own.digest();
    } catch (NodeUnreachableException e) {
      return false;
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
