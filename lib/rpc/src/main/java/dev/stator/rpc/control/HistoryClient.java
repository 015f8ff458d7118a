package dev.stator.rpc.control;

import dev.stator.model.history.ClusterEvent;
import dev.stator.model.history.ClusterUsage;
import dev.stator.model.history.HeatGrid;
import dev.stator.model.history.HistoryPage;
import dev.stator.model.history.LoadPeriod;
import dev.stator.model.history.NodeSeries;
import dev.stator.model.history.RangeLoad;
import dev.stator.model.history.RecentThrottles;
import dev.stator.model.history.TableSeries;
import dev.stator.model.history.TimeSeries;
import dev.stator.model.history.TimeSpan;
import dev.stator.model.history.TrafficReport;
import dev.stator.model.history.UsageKey;
import dev.stator.proto.history.EventCodec;
import dev.stator.proto.history.HeatGridCodec;
import dev.stator.proto.history.HistoryPageCodec;
import dev.stator.proto.history.TrafficCodec;
import dev.stator.proto.history.UsageCodec;
import dev.stator.proto.wire.EventsRequest;
import dev.stator.proto.wire.HeatGridRequest;
import dev.stator.proto.wire.HistoryServiceGrpc;
import dev.stator.proto.wire.HistoryServiceGrpc.HistoryServiceBlockingStub;
import dev.stator.proto.wire.LoadPeriodRequest;
import dev.stator.proto.wire.NodeSeriesRequest;
import dev.stator.proto.wire.RangeLoadRequest;
import dev.stator.proto.wire.RecentThrottlesRequest;
import dev.stator.proto.wire.SeriesRequest;
import dev.stator.proto.wire.TableSeriesRequest;
import dev.stator.proto.wire.UsagePageRequest;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports and reads the cluster's load history. Calls block, and throw {@link RefusedException} or
 * {@link ControlPlaneUnavailableException}. A control plane of an earlier release refuses them all.
 * Thread-safe.
 */
public final class HistoryClient {
  private static final Duration BACKGROUND_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
  private static final int USAGE_PAGE_SIZE = 4_000;

  private final LeaderCalls calls;

  public HistoryClient(ControlPlaneClient controlPlane) {
    this.calls = controlPlane.calls();
  }

  /** Returns the sequence number of the router's last report that the leader has, or 0. */
  public long report(TrafficReport.Batch batch) {
    var request = TrafficCodec.encode(batch);
    return call(BACKGROUND_TIMEOUT, stub -> stub.reportTraffic(request)).getSequence();
  }

  /** Returns the cluster-wide series of a recent period of at most an hour. */
  public TimeSeries series(Duration period) {
    var request = SeriesRequest.newBuilder().setPeriodMillis(period.toMillis()).build();
    var reply = call(READ_TIMEOUT, stub -> stub.readSeries(request));
    return TrafficCodec.decode(reply);
  }

  /** Returns the series of a table or index for a recent period of at most an hour. */
  public TableSeries tableSeries(UsageKey key, Duration period) {
    var request =
        TableSeriesRequest.newBuilder()
            .setKey(UsageCodec.encode(key))
            .setPeriodMillis(period.toMillis())
            .build();
    var reply = call(READ_TIMEOUT, stub -> stub.readTableSeries(request));
    return TrafficCodec.decode(reply);
  }

  public RecentThrottles recentThrottles() {
    var reply =
        call(READ_TIMEOUT, stub -> stub.readThrottles(RecentThrottlesRequest.getDefaultInstance()));
    return UsageCodec.decode(reply);
  }

  /** Returns the series of a storage node for a recent period of at most an hour. */
  public NodeSeries nodeSeries(String nodeId, Duration period) {
    var request =
        NodeSeriesRequest.newBuilder().setNodeId(nodeId).setPeriodMillis(period.toMillis()).build();
    var reply = call(READ_TIMEOUT, stub -> stub.readNodeSeries(request));
    return TrafficCodec.decode(reply);
  }

  /**
   * Returns the events of the timeline, newest first.
   *
   * @param nodeId the storage node that they must concern, or empty
   * @param tableId the table that they must concern, or 0
   */
  public List<ClusterEvent> events(String nodeId, int tableId) {
    return events(nodeId, tableId, READ_TIMEOUT);
  }

  public List<ClusterEvent> events(String nodeId, int tableId, Duration timeout) {
    var request = EventsRequest.newBuilder().setNodeId(nodeId).setTableId(tableId).build();
    var reply = call(timeout, stub -> stub.readEvents(request));
    return EventCodec.decode(reply);
  }

  public LoadPeriod loadPeriod(LoadPeriod.Query query) {
    var request =
        LoadPeriodRequest.newBuilder()
            .setFromMillis(query.fromMillis())
            .setToMillis(query.toMillis())
            .setTableId(query.tableId())
            .build();
    var reply = call(READ_TIMEOUT, stub -> stub.readLoadPeriod(request));
    return UsageCodec.decode(reply);
  }

  /** Returns the usage of all tables and indexes, with the last hour as the recent period. */
  public ClusterUsage usage() {
    return usage(UsagePageRequest.newBuilder());
  }

  /** Returns the usage of all tables and indexes, with a recent period from {@link #loadPeriod}. */
  public ClusterUsage usage(TimeSpan recent) {
    return usage(UsagePageRequest.newBuilder().setRecent(UsageCodec.encode(recent)));
  }

  private ClusterUsage usage(UsagePageRequest.Builder request) {
    var all = new HashMap<UsageKey, ClusterUsage.Periods>();
    request.setLimit(USAGE_PAGE_SIZE);
    while (true) {
      var reply = call(READ_TIMEOUT, stub -> stub.readUsage(request.build()));
      var page = UsageCodec.decode(reply);
      all.putAll(page.byKey());
      if (page.byKey().size() < USAGE_PAGE_SIZE) {
        return new ClusterUsage(
            page.sinceMillis(),
            page.recentSinceMillis(),
            page.untilMillis(),
            page.droppedMillis(),
            page.estimated(),
            all);
      }
      request.setAfter(UsageCodec.encode(Collections.max(page.byKey().keySet())));
    }
  }

  /**
   * Returns the heat map of a recent period of at most an hour.
   *
   * @param tableId the table to show with its global indexes, or 0 for the busiest ones
   * @param rows about how many rows the grid should have
   */
  public HeatGrid heatGrid(Duration period, HeatGrid.Metric metric, int tableId, int rows) {
    var request =
        HeatGridRequest.newBuilder()
            .setPeriodMillis(period.toMillis())
            .setMetric(HeatGridRequest.Metric.valueOf(metric.name()))
            .setTableId(tableId)
            .setRows(rows)
            .build();
    var reply = call(READ_TIMEOUT, stub -> stub.readHeatGrid(request));
    return HeatGridCodec.decode(reply);
  }

  /** Returns the load of a range of positions in a table or global index during a period. */
  public RangeLoad rangeLoad(int id, int from, int to, long startMillis, long endMillis) {
    var request =
        RangeLoadRequest.newBuilder()
            .setId(id)
            .setFrom(from)
            .setTo(to)
            .setStartMillis(startMillis)
            .setEndMillis(endMillis)
            .build();
    var reply = call(READ_TIMEOUT, stub -> stub.readRangeLoad(request));
    return HeatGridCodec.decode(reply);
  }

  /** Returns the records that changed after a cursor. Only control plane members may call this. */
  public HistoryPage copy(HistoryPage.Cursor after) {
    var request = HistoryPageCodec.encode(after);
    var reply = call(BACKGROUND_TIMEOUT, stub -> stub.copyHistory(request));
    return HistoryPageCodec.decode(reply);
  }

  /**
   * Returns one member's events after a cursor, or null if it does not answer. Only control plane
   * members may call this.
   */
  public static @Nullable HistoryPage copyEvents(Channel member, HistoryPage.Cursor after) {
    var request = HistoryPageCodec.encode(after).toBuilder().setEventsOnly(true).build();
    try {
      return HistoryPageCodec.decode(
          HistoryServiceGrpc.newBlockingStub(member)
              .withDeadlineAfter(BACKGROUND_TIMEOUT)
              .copyHistory(request));
    } catch (StatusRuntimeException e) {
      return null;
    }
  }

  private <T> T call(Duration timeout, Function<HistoryServiceBlockingStub, T> call) {
    return calls.leader(
        HistoryServiceGrpc::newBlockingStub,
        timeout,
        stub -> {
          try {
            return call.apply(stub);
          } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
              throw new RefusedException(
                  "The control plane runs a release that does not keep this history. Upgrade it.");
            }
            throw e;
          }
        });
  }
}
