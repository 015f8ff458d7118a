package dev.stator.proto.history;

import dev.stator.model.history.CacheLookups;
import dev.stator.model.history.LatencyHistogram;
import dev.stator.model.history.NodeSeries;
import dev.stator.model.history.TableSeries;
import dev.stator.model.history.TableTraffic;
import dev.stator.model.history.TimeSeries;
import dev.stator.model.history.Traffic;
import dev.stator.model.history.TrafficReport;
import dev.stator.proto.heat.HeatCodec;
import dev.stator.proto.wire.NodeSeriesMessage;
import dev.stator.proto.wire.TableSeriesMessage;
import dev.stator.proto.wire.TimeSeriesMessage;
import dev.stator.proto.wire.TrafficBatchMessage;
import dev.stator.proto.wire.TrafficMessage;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts routers' reports and time series to and from messages. */
public final class TrafficCodec {
  private TrafficCodec() {}

  public static TrafficBatchMessage encode(TrafficReport.Batch batch) {
    var message =
        TrafficBatchMessage.newBuilder()
            .setRouterId(batch.routerId())
            .setAfter(batch.after())
            .setSentMillis(batch.sentMillis());
    for (var report : batch.reports()) {
      var encoded =
          TrafficBatchMessage.Report.newBuilder()
              .setSequence(report.sequence())
              .setStartMillis(report.startMillis())
              .setTraffic(encode(report.traffic()))
              .setUsageDropped(report.usageDropped())
              .setTablesComplete(report.tables().complete());
      report.tables().byTableId().forEach((id, traffic) -> encoded.putTables(id, encode(traffic)));
      report.usage().forEach((key, usage) -> encoded.addUsage(UsageCodec.encode(key, 0, usage)));
      message.addReports(encoded);
    }
    return message.build();
  }

  public static TimeSeriesMessage encode(TimeSeries series) {
    var message =
        TimeSeriesMessage.newBuilder()
            .setStartMillis(series.startMillis())
            .setStepMillis(series.stepMillis());
    series
        .series()
        .forEach((name, values) ->
            message.addSeries(
                TimeSeriesMessage.Series.newBuilder().setName(name).addAllValues(values)));
    return message.build();
  }

  public static TableSeriesMessage encode(TableSeries table) {
    var message =
        TableSeriesMessage.newBuilder()
            .setSeries(encode(table.series()))
            .setComplete(table.complete());
    table.totals().forEach((index, traffic) -> message.putTotals(index, encode(traffic)));
    return message.build();
  }

  public static NodeSeriesMessage encode(NodeSeries node) {
    var message = NodeSeriesMessage.newBuilder().setSeries(encode(node.series()));
    var process = node.process();
    return (process == null ? message : message.setProcess(HeatCodec.encode(process))).build();
  }

  static TrafficMessage encode(Traffic traffic) {
    return TrafficMessage.newBuilder()
        .setRequests(traffic.requests())
        .setReads(encode(traffic.reads()))
        .setWrites(encode(traffic.writes()))
        .setUserErrors(traffic.userErrors())
        .setSystemErrors(traffic.systemErrors())
        .setThrottled(traffic.throttled())
        .setThrottles(UsageCodec.encode(traffic.throttles()))
        .setCacheHits(traffic.cache().hits())
        .setCacheMisses(traffic.cache().misses())
        .setCacheLagMillis(traffic.cacheLagMillis())
        .build();
  }

  private static TrafficMessage.Items encode(Traffic.Items items) {
    var message =
        TrafficMessage.Items.newBuilder().setRequests(items.requests()).setUnits(items.units());
    Arrays.stream(items.latency().counts()).forEach(message::addLatency);
    return message.build();
  }

  public static TrafficReport.Batch decode(TrafficBatchMessage message) {
    return new TrafficReport.Batch(
        message.getRouterId(),
        message.getAfter(),
        message.getSentMillis(),
        message.getReportsList().stream().map(TrafficCodec::decode).toList());
  }

  public static TimeSeries decode(TimeSeriesMessage message) {
    var series = new HashMap<String, List<Double>>();
    message.getSeriesList().forEach(each -> series.put(each.getName(), each.getValuesList()));
    return new TimeSeries(message.getStartMillis(), message.getStepMillis(), series);
  }

  public static TableSeries decode(TableSeriesMessage message) {
    return new TableSeries(
        decode(message.getSeries()), decodeValues(message.getTotalsMap()), message.getComplete());
  }

  public static NodeSeries decode(NodeSeriesMessage message) {
    return new NodeSeries(
        decode(message.getSeries()),
        message.hasProcess() ? HeatCodec.decode(message.getProcess()) : null);
  }

  private static TrafficReport decode(TrafficBatchMessage.Report message) {
    return new TrafficReport(
        message.getSequence(),
        message.getStartMillis(),
        decode(message.getTraffic()),
        UsageCodec.decode(message.getUsageList()),
        message.getUsageDropped(),
        new TableTraffic(decodeValues(message.getTablesMap()), message.getTablesComplete()));
  }

  static Traffic decode(TrafficMessage message) {
    return new Traffic(
        message.getRequests(),
        decode(message.getReads()),
        decode(message.getWrites()),
        message.getUserErrors(),
        message.getSystemErrors(),
        message.getThrottled(),
        UsageCodec.decode(message.getThrottles()),
        CacheLookups.of(message.getCacheHits(), message.getCacheMisses()),
        message.getCacheLagMillis());
  }

  private static Traffic.Items decode(TrafficMessage.Items message) {
    var latency = message.getLatencyList().stream().mapToLong(Long::longValue).toArray();
    return new Traffic.Items(
        message.getRequests(), message.getUnits(), LatencyHistogram.of(latency));
  }

  private static <K> Map<K, Traffic> decodeValues(Map<K, TrafficMessage> messages) {
    var decoded = new HashMap<K, Traffic>();
    messages.forEach((key, message) -> decoded.put(key, decode(message)));
    return decoded;
  }
}
