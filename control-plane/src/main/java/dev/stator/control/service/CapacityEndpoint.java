package dev.stator.control.service;

import dev.stator.control.routers.capacity.CapacityCoordinator;
import dev.stator.model.throughput.ThrottledKey;
import dev.stator.proto.cluster.CapacityCodec;
import dev.stator.proto.wire.CapacityServiceGrpc;
import dev.stator.proto.wire.ReportUsageReply;
import dev.stator.proto.wire.ReportUsageRequest;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;

/** Receives routers' usage reports on the leader. */
public final class CapacityEndpoint extends CapacityServiceGrpc.CapacityServiceImplBase {
  private final Responder responder;
  private final RecentReplies<ReportUsageReply> reports = new RecentReplies<>();
  private final CapacityCoordinator coordinator;
  private final Consumer<ThrottledKey> throttledKeys;

  public CapacityEndpoint(
      Responder responder, CapacityCoordinator coordinator, Consumer<ThrottledKey> throttledKeys) {
    this.throttledKeys = throttledKeys;
    this.responder = responder;
    this.coordinator = coordinator;
  }

  @Override
  public void reportUsage(ReportUsageRequest request, StreamObserver<ReportUsageReply> observer) {
    responder.onUnconfirmedLeader(
        observer, () -> reports.once(request.getRequestId(), () -> accept(request)));
  }

  private ReportUsageReply accept(ReportUsageRequest request) {
    CapacityCodec.throttledKeys(request).forEach(throttledKeys);
    return CapacityCodec.encode(
        coordinator.report(request.getRouter(), CapacityCodec.decode(request)));
  }
}
