package dev.stator.control.service;

import dev.stator.control.placement.heat.HeatStore;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.heat.HeatCodec;
import dev.stator.proto.wire.HeatOverviewMessage;
import dev.stator.proto.wire.HeatOverviewRequest;
import dev.stator.proto.wire.HeatReportMessage;
import dev.stator.proto.wire.HeatServiceGrpc;
import dev.stator.proto.wire.HotKeysReply;
import dev.stator.proto.wire.HotKeysRequest;
import dev.stator.proto.wire.ReportHeatReply;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.function.Supplier;

/** The gRPC service for load measurements. All calls need the leader. */
public final class HeatEndpoint extends HeatServiceGrpc.HeatServiceImplBase {
  private final Responder responder;
  private final RecentReplies<ReportHeatReply> reports = new RecentReplies<>();
  private final HeatStore store;
  private final Supplier<ClusterImage> image;

  public HeatEndpoint(Responder responder, HeatStore store, Supplier<ClusterImage> image) {
    this.responder = responder;
    this.store = store;
    this.image = image;
  }

  @Override
  public void reportHeat(HeatReportMessage request, StreamObserver<ReportHeatReply> observer) {
    responder.onUnconfirmedLeader(
        observer, () -> reports.once(request.getRequestId(), () -> accept(request)));
  }

  private ReportHeatReply accept(HeatReportMessage request) {
    store.accept(HeatCodec.decode(request), image.get());
    return ReportHeatReply.getDefaultInstance();
  }

  @Override
  public void overview(HeatOverviewRequest request, StreamObserver<HeatOverviewMessage> observer) {
    responder.onUnconfirmedLeader(
        observer, () -> HeatCodec.encode(store.overview(image.get(), request.getPartitionsMax())));
  }

  @Override
  public void hotKeys(HotKeysRequest request, StreamObserver<HotKeysReply> observer) {
    responder.onUnconfirmedLeader(
        observer,
        () -> {
          var reply = HotKeysReply.newBuilder();
          store
              .hotKeys(
                  request.getTableId(),
                  request.getIndexId(),
                  Duration.ofMillis(request.getPeriodMillis()))
              .forEach(key -> reply.addHotKeys(HeatCodec.encode(key)));
          return reply.build();
        });
  }
}
