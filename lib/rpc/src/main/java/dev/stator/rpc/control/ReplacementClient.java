package dev.stator.rpc.control;

import dev.stator.proto.wire.CheckReplacedRequest;
import dev.stator.proto.wire.ReinstateClusterRequest;
import dev.stator.proto.wire.ReplacementServiceGrpc;
import java.time.Duration;

/** Detects and reinstates a cluster that a restore has replaced. Blocks; thread-safe. */
public final class ReplacementClient {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The leader watches the replacement's heartbeat, and the object store can be slow. */
  private static final long ATTEMPT_MILLIS = 60_000;

  private final LeaderCalls calls;

  public ReplacementClient(ControlPlaneClient controlPlane) {
    this.calls = controlPlane.calls();
  }

  /**
   * Makes the leader read the cluster's marker, and returns whether the cluster is replaced.
   *
   * @throws RefusedException if the leader runs an earlier release
   * @throws ControlPlaneUnavailableException if no leader responds
   */
  public boolean isReplaced(Duration timeout) {
    return calls
        .leader(
            ReplacementServiceGrpc::newBlockingStub,
            timeout,
            stub -> stub.checkReplaced(CheckReplacedRequest.getDefaultInstance()))
        .getReplaced();
  }

  /**
   * Makes the cluster accept writes again. Can be repeated.
   *
   * @throws RefusedException if the object store fails, or if the replacement still runs and {@code
   *     force} is false
   * @throws ControlPlaneUnavailableException if no leader responds
   */
  public void reinstate(boolean force) {
    var request = ReinstateClusterRequest.newBuilder().setForce(force).build();
    var _ =
        calls.leader(
            ReplacementServiceGrpc::newBlockingStub,
            TIMEOUT,
            ATTEMPT_MILLIS,
            stub -> stub.reinstateCluster(request));
  }
}
