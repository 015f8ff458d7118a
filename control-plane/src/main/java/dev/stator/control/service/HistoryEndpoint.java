package dev.stator.control.service;

import dev.stator.control.placement.history.LoadHistory;
import dev.stator.model.history.HeatGrid;
import dev.stator.model.history.LoadPeriod;
import dev.stator.proto.history.EventCodec;
import dev.stator.proto.history.HeatGridCodec;
import dev.stator.proto.history.HistoryPageCodec;
import dev.stator.proto.history.TrafficCodec;
import dev.stator.proto.history.UsageCodec;
import dev.stator.proto.wire.EventsReply;
import dev.stator.proto.wire.EventsRequest;
import dev.stator.proto.wire.HeatGridMessage;
import dev.stator.proto.wire.HeatGridRequest;
import dev.stator.proto.wire.HistoryCursorMessage;
import dev.stator.proto.wire.HistoryPageMessage;
import dev.stator.proto.wire.HistoryServiceGrpc;
import dev.stator.proto.wire.LoadPeriodMessage;
import dev.stator.proto.wire.LoadPeriodRequest;
import dev.stator.proto.wire.NodeSeriesMessage;
import dev.stator.proto.wire.NodeSeriesRequest;
import dev.stator.proto.wire.RangeLoadMessage;
import dev.stator.proto.wire.RangeLoadRequest;
import dev.stator.proto.wire.RecentThrottlesMessage;
import dev.stator.proto.wire.RecentThrottlesRequest;
import dev.stator.proto.wire.ReportTrafficReply;
import dev.stator.proto.wire.SeriesRequest;
import dev.stator.proto.wire.TableSeriesMessage;
import dev.stator.proto.wire.TableSeriesRequest;
import dev.stator.proto.wire.TimeSeriesMessage;
import dev.stator.proto.wire.TrafficBatchMessage;
import dev.stator.proto.wire.UsagePageMessage;
import dev.stator.proto.wire.UsagePageRequest;
import io.grpc.stub.StreamObserver;

/** The gRPC service for the load history. All calls need the leader, except for copying events. */
public final class HistoryEndpoint extends HistoryServiceGrpc.HistoryServiceImplBase {
  private final Responder responder;
  private final LoadHistory history;

  public HistoryEndpoint(Responder responder, LoadHistory history) {
    this.responder = responder;
    this.history = history;
  }

  @Override
  public void reportTraffic(
      TrafficBatchMessage request, StreamObserver<ReportTrafficReply> observer) {
    responder.onUnconfirmedLeader(
        observer,
        () ->
            ReportTrafficReply.newBuilder()
                .setSequence(history.accept(TrafficCodec.decode(request)))
                .build());
  }

  @Override
  public void readSeries(SeriesRequest request, StreamObserver<TimeSeriesMessage> observer) {
    responder.onUnconfirmedLeader(
        observer, () -> TrafficCodec.encode(history.series(request.getPeriodMillis())));
  }

  @Override
  public void readTableSeries(
      TableSeriesRequest request, StreamObserver<TableSeriesMessage> observer) {
    var key = UsageCodec.decode(request.getKey());
    responder.onUnconfirmedLeader(
        observer, () -> TrafficCodec.encode(history.tableSeries(key, request.getPeriodMillis())));
  }

  @Override
  public void readThrottles(
      RecentThrottlesRequest request, StreamObserver<RecentThrottlesMessage> observer) {
    responder.onUnconfirmedLeader(observer, () -> UsageCodec.encode(history.recentThrottles()));
  }

  @Override
  public void readNodeSeries(
      NodeSeriesRequest request, StreamObserver<NodeSeriesMessage> observer) {
    responder.onUnconfirmedLeader(
        observer,
        () ->
            TrafficCodec.encode(
                history.nodeSeries(request.getNodeId(), request.getPeriodMillis())));
  }

  @Override
  public void readEvents(EventsRequest request, StreamObserver<EventsReply> observer) {
    responder.onUnconfirmedLeader(
        observer,
        () -> EventCodec.encode(history.events(request.getNodeId(), request.getTableId())));
  }

  @Override
  public void readUsage(UsagePageRequest request, StreamObserver<UsagePageMessage> observer) {
    var after = request.hasAfter() ? UsageCodec.decode(request.getAfter()) : null;
    var recent = request.hasRecent() ? UsageCodec.decode(request.getRecent()) : null;
    responder.onUnconfirmedLeader(
        observer, () -> UsageCodec.encode(history.usage(recent, after, request.getLimit())));
  }

  @Override
  public void readLoadPeriod(
      LoadPeriodRequest request, StreamObserver<LoadPeriodMessage> observer) {
    var query =
        new LoadPeriod.Query(request.getFromMillis(), request.getToMillis(), request.getTableId());
    responder.onUnconfirmedLeader(observer, () -> UsageCodec.encode(history.loadPeriod(query)));
  }

  @Override
  public void readHeatGrid(HeatGridRequest request, StreamObserver<HeatGridMessage> observer) {
    responder.onUnconfirmedLeader(
        observer,
        () -> {
          var metric = HeatGrid.Metric.valueOf(request.getMetric().name());
          return HeatGridCodec.encode(
              history.heatGrid(
                  request.getPeriodMillis(), metric, request.getTableId(), request.getRows()));
        });
  }

  @Override
  public void readRangeLoad(RangeLoadRequest request, StreamObserver<RangeLoadMessage> observer) {
    responder.onUnconfirmedLeader(
        observer,
        () ->
            HeatGridCodec.encode(
                history.rangeLoad(
                    request.getId(),
                    request.getFrom(),
                    request.getTo(),
                    request.getStartMillis(),
                    request.getEndMillis())));
  }

  @Override
  public void copyHistory(
      HistoryCursorMessage request, StreamObserver<HistoryPageMessage> observer) {
    if (request.getEventsOnly()) {
      observer.onNext(
          HistoryPageCodec.encode(history.eventsAfter(HistoryPageCodec.decode(request))));
      observer.onCompleted();
      return;
    }
    responder.onUnconfirmedLeader(
        observer,
        () -> HistoryPageCodec.encode(history.changesAfter(HistoryPageCodec.decode(request))));
  }
}
