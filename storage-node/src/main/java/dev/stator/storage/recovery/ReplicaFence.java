package dev.stator.storage.recovery;

import dev.stator.model.recovery.AbandonedReplicas;
import dev.stator.proto.node.NodeIdentity;
import dev.stator.replication.GroupRecovery;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RecoveryClient;
import dev.stator.rpc.control.RefusedException;
import dev.stator.rpc.node.ReplicaRecoveryClient;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.storage.replica.ReplicaFaults.BlockedException;
import dev.stator.storage.replica.Replicas;
import io.grpc.Channel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's abandoned replicas from running, and rejects Raft requests from those of other
 * nodes. It deletes nothing, so outdated information only delays a replica. Thread-safe.
 */
public final class ReplicaFence {
  static final String FAULT = "abandoned by a recovery of the partition";

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaFence.class);
  private static final Duration CONTROL_PLANE_TIMEOUT = Duration.ofSeconds(2);

  /**
   * Allows for the first TLS handshake of a starting node on a busy machine. It delays a start only
   * if the control plane does not answer and a node neither answers nor refuses the connection.
   */
  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final NodeIdentity node;
  private final Replicas replicas;
  private final GroupRecovery groups;
  private final CompletableFuture<Void> checked = new CompletableFuture<>();
  private volatile AbandonedReplicas known = AbandonedReplicas.UNKNOWN;

  public ReplicaFence(NodeIdentity node, Replicas replicas, GroupRecovery groups) {
    this.node = node;
    this.replicas = replicas;
    this.groups = groups;
  }

  public AbandonedReplicas known() {
    return known;
  }

  /** Applies the information if it is newer than what is known. */
  public synchronized void learn(AbandonedReplicas latest) {
    if (!latest.clusterId().equals(node.clusterId()) || latest.mapVersion() <= known.mapVersion()) {
      return;
    }
    if (latest.nodesByPartition().equals(known.nodesByPartition())) {
      known = latest;
      return;
    }
    var peers = new HashMap<UUID, List<String>>();
    var own = new HashMap<Long, String>();
    latest
        .nodesByPartition()
        .forEach((partitionId, nodeIds) -> {
          peers.put(replicas.groupId(partitionId), nodeIds);
          if (nodeIds.contains(node.nodeId())) {
            own.put(partitionId, FAULT);
          }
        });
    groups.rejectPeers(peers);
    replicas.block(own);
    known = latest;
    stopAbandoned();
    Thread.ofVirtual().name("fence-replicas").start(this::reconcile);
  }

  private void stopAbandoned() {
    for (var replica : replicas.all()) {
      if (known.contains(replica.partition().partitionId(), node.nodeId())) {
        replica.partition().log().stop(new BlockedException(FAULT));
      }
    }
  }

  /**
   * Stops a replica that was being opened meanwhile, and reopens those that are valid after all.
   */
  private void reconcile() {
    synchronized (replicas) {
      stopAbandoned();
      if (checked.isDone()) {
        replicas.revive(BlockedException.class::isInstance);
      }
    }
  }

  /**
   * Starts asking the control plane and the nodes of the saved map which replicas are abandoned.
   * The check ends when the control plane or every node has answered, or else when all calls have
   * ended: a node must be able to start while the control plane is down.
   */
  public void check(RecoveryClient controlPlane, Function<String, Channel> channels) {
    var fromControlPlane = ask(() -> askControlPlane(controlPlane));
    var fromPeers =
        replicas.map().nodes().values().stream()
            .filter(peer -> !peer.nodeId().equals(node.nodeId()) && peer.replacedBy() == null)
            .map(
                peer -> ask(() -> askPeer(channels.apply(peer.serviceAddress()), fromControlPlane)))
            .toList();
    fromControlPlane.thenAccept(answered -> {
      if (answered) {
        checked.complete(null);
      }
    });
    CompletableFuture.allOf(fromPeers.toArray(CompletableFuture<?>[]::new))
        .thenRun(() -> {
          if (known.mapVersion() > 0 && fromPeers.stream().allMatch(CompletableFuture::join)) {
            checked.complete(null);
          } else {
            fromControlPlane.thenRun(() -> checked.complete(null));
          }
        });
  }

  /** Waits for the end of {@link #check}. No stored replica may be opened before that. */
  public void awaitCheck() {
    checked.join();
  }

  private static @Nullable AbandonedReplicas askControlPlane(RecoveryClient controlPlane) {
    try {
      return controlPlane.abandonedReplicas(CONTROL_PLANE_TIMEOUT);
    } catch (RefusedException earlierRelease) {
      return AbandonedReplicas.UNKNOWN;
    } catch (ControlPlaneUnavailableException e) {
      return null;
    }
  }

  /**
   * Retries for as long as the control plane is being asked, because the peer may be starting too.
   */
  private static @Nullable AbandonedReplicas askPeer(Channel channel, Future<?> fromControlPlane) {
    var peer = new ReplicaRecoveryClient(channel, PEER_TIMEOUT);
    var answer = peer.abandonedReplicas();
    while (answer == null && !fromControlPlane.isDone()) {
      LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      answer = peer.abandonedReplicas();
    }
    return answer;
  }

  /** Learns the answer. The result is whether there was one. */
  private CompletableFuture<Boolean> ask(Supplier<@Nullable AbandonedReplicas> source) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            var answer = source.get();
            if (answer != null) {
              learn(answer);
            }
            return answer != null;
          } catch (RuntimeException e) {
            UnexpectedExceptions.check("replica-fence", e);
            LOG.warn("Asking for abandoned replicas failed", e);
            return false;
          }
        },
        Thread::startVirtualThread);
  }
}
