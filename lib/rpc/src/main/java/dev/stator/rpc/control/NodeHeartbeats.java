package dev.stator.rpc.control;

import dev.stator.proto.node.NodeCodec;
import dev.stator.proto.node.NodeReport;
import dev.stator.proto.node.ReportChangesCodec;
import dev.stator.proto.wire.ControlPlaneServiceGrpc.ControlPlaneServiceBlockingStub;
import dev.stator.proto.wire.HeartbeatReply;
import dev.stator.proto.wire.HeartbeatRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Sends a node's reports to the leader. After a reply with a report ID, the next heartbeat has only
 * the changes. After any failure it is complete. Thread-safe.
 */
final class NodeHeartbeats {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final LeaderCalls calls;
  private final AtomicReference<@Nullable Accepted> accepted = new AtomicReference<>();

  private record Accepted(NodeReport report, long reportId) {}

  NodeHeartbeats(LeaderCalls calls) {
    this.calls = calls;
  }

  HeartbeatReply send(NodeReport report, long fencingTerm) {
    long startNanos = System.nanoTime();
    var reply = calls.leader(TIMEOUT, stub -> attempt(stub, report, fencingTerm, startNanos));
    if (reply.getReportId() != 0) {
      accepted.set(new Accepted(report, reply.getReportId()));
    }
    return reply;
  }

  private HeartbeatReply attempt(
      ControlPlaneServiceBlockingStub stub, NodeReport report, long fencingTerm, long startNanos) {
    var base = accepted.getAndSet(null);
    if (base != null) {
      try {
        var changes = ReportChangesCodec.encode(report, base.report(), base.reportId());
        return stub.heartbeat(withTermAndTime(changes, fencingTerm, startNanos));
      } catch (StatusRuntimeException e) {
        // A leader refuses changes to a report that it does not have.
        if (e.getStatus().getCode() != Status.Code.FAILED_PRECONDITION) {
          throw e;
        }
      }
    }
    return stub.heartbeat(withTermAndTime(NodeCodec.encode(report), fencingTerm, startNanos));
  }

  /**
   * A retry with the first attempt's time would skew the median, and nodes with correct clocks
   * would reject writes.
   */
  private static HeartbeatRequest withTermAndTime(
      HeartbeatRequest request, long fencingTerm, long startNanos) {
    long elapsedMillis = (System.nanoTime() - startNanos) / 1_000_000;
    return request.toBuilder()
        .setFencingTerm(fencingTerm)
        .setPhysicalMillis(request.getPhysicalMillis() + elapsedMillis)
        .build();
  }
}
