package dev.stator.proto.history;

import dev.stator.model.heat.KeyLoad;
import dev.stator.model.history.HistoryPage;
import dev.stator.model.history.HistoryRecord;
import dev.stator.model.history.HistoryRecord.BoundaryChange;
import dev.stator.model.history.HistoryRecord.Event;
import dev.stator.model.history.HistoryRecord.HeatFrame;
import dev.stator.model.history.HistoryRecord.IndexAdded;
import dev.stator.model.history.HistoryRecord.KeyPeakStep;
import dev.stator.model.history.HistoryRecord.NodeStatus;
import dev.stator.model.history.HistoryRecord.NodeStep;
import dev.stator.model.history.HistoryRecord.RouterCursor;
import dev.stator.model.history.HistoryRecord.TableStep;
import dev.stator.model.history.HistoryRecord.TableStepsDropped;
import dev.stator.model.history.HistoryRecord.TrafficStep;
import dev.stator.model.history.HistoryRecord.UsagePeriod;
import dev.stator.model.history.HistoryRecord.UsageStep;
import dev.stator.proto.heat.HeatCodec;
import dev.stator.proto.wire.HistoryCursorMessage;
import dev.stator.proto.wire.HistoryPageMessage;
import dev.stator.proto.wire.HistoryRecordMessage;
import dev.stator.proto.wire.TimelineFileMessage;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts the records that control plane members copy to and from messages. */
public final class HistoryPageCodec {
  private HistoryPageCodec() {}

  public static HistoryPageMessage encode(HistoryPage page) {
    return HistoryPageMessage.newBuilder()
        .addAllRecords(page.records().stream().map(HistoryPageCodec::encode).toList())
        .setNext(encode(page.next()))
        .setMore(page.more())
        .setSinceMillis(page.sinceMillis())
        .setDroppedMillis(page.droppedMillis())
        .setMapVersion(page.mapVersion())
        .build();
  }

  /** Returns the content of a member's file {@code events}. */
  public static byte[] encodeFile(String clusterId, List<HistoryRecord> records) {
    return TimelineFileMessage.newBuilder()
        .setClusterId(clusterId)
        .addAllRecords(records.stream().map(HistoryPageCodec::encode).toList())
        .build()
        .toByteArray();
  }

  /** Returns no records if the file belongs to another cluster. */
  public static List<HistoryRecord> decodeFile(String clusterId, InputStream content)
      throws IOException {
    var file = TimelineFileMessage.parseFrom(content);
    return file.getClusterId().equals(clusterId)
        ? file.getRecordsList().stream()
            .map(HistoryPageCodec::decode)
            .filter(Objects::nonNull)
            .toList()
        : List.of();
  }

  public static HistoryCursorMessage encode(HistoryPage.Cursor cursor) {
    return HistoryCursorMessage.newBuilder()
        .setSource(cursor.source())
        .setRevision(cursor.revision())
        .build();
  }

  private static HistoryRecordMessage encode(HistoryRecord record) {
    var message = HistoryRecordMessage.newBuilder();
    var filled =
        switch (record) {
          case TrafficStep step ->
              message.setTrafficStep(
                  HistoryRecordMessage.TrafficStep.newBuilder()
                      .setStartMillis(step.startMillis())
                      .setTraffic(TrafficCodec.encode(step.traffic()))
                      .setProvisionedReadUnits(step.provisionedReadUnits())
                      .setProvisionedWriteUnits(step.provisionedWriteUnits()));
          case HeatFrame(var start, var length, var load) ->
              message.setHeatFrame(
                  HistoryRecordMessage.HeatFrame.newBuilder()
                      .setStartMillis(start)
                      .setLengthMillis(length)
                      .addAllBands(load.bands().stream().map(HeatCodec::encode).toList())
                      .addAllHotKeys(load.hotKeys().stream().map(HeatCodec::encode).toList()));
          case BoundaryChange change -> message.setBoundaryChange(HeatGridCodec.encode(change));
          case UsagePeriod(var key, var start, var usage) ->
              message.setUsagePeriod(UsageCodec.encode(key, start, usage));
          case UsageStep step -> message.setUsageStep(encode(step));
          case KeyPeakStep(var start, var keys) ->
              message.setKeyPeakStep(
                  HistoryRecordMessage.KeyPeakStep.newBuilder()
                      .setStartMillis(start)
                      .addAllKeys(keys.stream().map(HeatCodec::encode).toList()));
          case IndexAdded(var key, var millis) ->
              message.setIndexAdded(
                  HistoryRecordMessage.IndexAdded.newBuilder()
                      .setKey(UsageCodec.encode(key))
                      .setMillis(millis));
          case RouterCursor(var routerId, var sequence, var millis) ->
              message.setRouterCursor(
                  HistoryRecordMessage.RouterCursor.newBuilder()
                      .setRouterId(routerId)
                      .setSequence(sequence)
                      .setMillis(millis));
          case TableStep step -> message.setTableStep(encode(step));
          case TableStepsDropped(var millis) -> message.setTableStepsDroppedMillis(millis);
          case NodeStep step -> message.setNodeStep(encode(step));
          case NodeStatus status -> message.setNodeStatus(encode(status));
          case Event(var event) -> message.setEvent(EventCodec.encode(event));
        };
    return filled.build();
  }

  private static HistoryRecordMessage.UsageStep.Builder encode(UsageStep step) {
    var message = HistoryRecordMessage.UsageStep.newBuilder().setStartMillis(step.startMillis());
    step.byKey().forEach((key, usage) -> message.addUsage(UsageCodec.encode(key, 0, usage)));
    return message;
  }

  private static HistoryRecordMessage.TableStep.Builder encode(TableStep step) {
    return HistoryRecordMessage.TableStep.newBuilder()
        .setKey(UsageCodec.encode(step.key()))
        .setStartMillis(step.startMillis())
        .setLengthMillis(step.lengthMillis())
        .setTraffic(TrafficCodec.encode(step.traffic()));
  }

  private static HistoryRecordMessage.NodeStep.Builder encode(NodeStep step) {
    return HistoryRecordMessage.NodeStep.newBuilder()
        .setNodeId(step.nodeId())
        .setStartMillis(step.startMillis())
        .setSamples(step.samples())
        .putAllSums(step.sums());
  }

  private static HistoryRecordMessage.NodeStatus.Builder encode(NodeStatus status) {
    var message =
        HistoryRecordMessage.NodeStatus.newBuilder()
            .setNodeId(status.nodeId())
            .setDownSinceMillis(status.downSinceMillis());
    var process = status.process();
    return process == null ? message : message.setProcess(HeatCodec.encode(process));
  }

  /** Skips the kinds of records that a later release has added. */
  public static HistoryPage decode(HistoryPageMessage message) {
    return new HistoryPage(
        message.getRecordsList().stream()
            .map(HistoryPageCodec::decode)
            .filter(Objects::nonNull)
            .toList(),
        decode(message.getNext()),
        message.getMore(),
        message.getSinceMillis(),
        message.getDroppedMillis(),
        message.getMapVersion());
  }

  public static HistoryPage.Cursor decode(HistoryCursorMessage message) {
    return new HistoryPage.Cursor(message.getSource(), message.getRevision());
  }

  private static @Nullable HistoryRecord decode(HistoryRecordMessage message) {
    return switch (message.getKindCase()) {
      case TRAFFIC_STEP -> {
        var step = message.getTrafficStep();
        yield new TrafficStep(
            step.getStartMillis(),
            TrafficCodec.decode(step.getTraffic()),
            step.getProvisionedReadUnits(),
            step.getProvisionedWriteUnits());
      }
      case HEAT_FRAME -> {
        var frame = message.getHeatFrame();
        var load =
            new KeyLoad(
                frame.getBandsList().stream().map(HeatCodec::decode).toList(),
                frame.getHotKeysList().stream().map(HeatCodec::decode).toList());
        yield new HeatFrame(frame.getStartMillis(), frame.getLengthMillis(), load);
      }
      case BOUNDARY_CHANGE -> HeatGridCodec.decode(message.getBoundaryChange());
      case USAGE_PERIOD -> {
        var period = message.getUsagePeriod();
        yield new UsagePeriod(
            UsageCodec.decode(period.getKey()),
            period.getStartMillis(),
            UsageCodec.decode(period.getUsage()));
      }
      case USAGE_STEP -> decode(message.getUsageStep());
      case KEY_PEAK_STEP -> decode(message.getKeyPeakStep());
      case INDEX_ADDED -> {
        var added = message.getIndexAdded();
        yield new IndexAdded(UsageCodec.decode(added.getKey()), added.getMillis());
      }
      case ROUTER_CURSOR -> {
        var cursor = message.getRouterCursor();
        yield new RouterCursor(cursor.getRouterId(), cursor.getSequence(), cursor.getMillis());
      }
      case TABLE_STEP -> decode(message.getTableStep());
      case TABLE_STEPS_DROPPED_MILLIS ->
          new TableStepsDropped(message.getTableStepsDroppedMillis());
      case NODE_STEP -> decode(message.getNodeStep());
      case NODE_STATUS -> decode(message.getNodeStatus());
      case EVENT -> {
        var event = EventCodec.decode(message.getEvent());
        yield event == null ? null : new Event(event);
      }
      case KIND_NOT_SET -> null;
    };
  }

  private static UsageStep decode(HistoryRecordMessage.UsageStep step) {
    return new UsageStep(step.getStartMillis(), UsageCodec.decode(step.getUsageList()));
  }

  private static KeyPeakStep decode(HistoryRecordMessage.KeyPeakStep step) {
    return new KeyPeakStep(
        step.getStartMillis(), step.getKeysList().stream().map(HeatCodec::decode).toList());
  }

  private static TableStep decode(HistoryRecordMessage.TableStep step) {
    return new TableStep(
        UsageCodec.decode(step.getKey()),
        step.getStartMillis(),
        step.getLengthMillis(),
        TrafficCodec.decode(step.getTraffic()));
  }

  /** The names are interned, because every step repeats them. */
  private static NodeStep decode(HistoryRecordMessage.NodeStep step) {
    var sums = new HashMap<String, Double>();
    step.getSumsMap().forEach((name, sum) -> sums.put(name.intern(), sum));
    return new NodeStep(step.getNodeId(), step.getStartMillis(), step.getSamples(), sums);
  }

  private static NodeStatus decode(HistoryRecordMessage.NodeStatus status) {
    return new NodeStatus(
        status.getNodeId(),
        status.getDownSinceMillis(),
        status.hasProcess() ? HeatCodec.decode(status.getProcess()) : null);
  }
}
