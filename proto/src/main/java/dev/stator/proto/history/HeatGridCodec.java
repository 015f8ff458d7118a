package dev.stator.proto.history;

import dev.stator.model.history.HeatGrid;
import dev.stator.model.history.HistoryRecord.BoundaryChange;
import dev.stator.model.history.RangeLoad;
import dev.stator.proto.cluster.WireBytes;
import dev.stator.proto.heat.HeatCodec;
import dev.stator.proto.wire.BoundaryChangeMessage;
import dev.stator.proto.wire.HeatGridMessage;
import dev.stator.proto.wire.RangeLoadMessage;

/** Converts the heat map to and from messages. */
public final class HeatGridCodec {
  private HeatGridCodec() {}

  public static HeatGridMessage encode(HeatGrid grid) {
    var message =
        HeatGridMessage.newBuilder()
            .setStartMillis(grid.startMillis())
            .setStepMillis(grid.stepMillis());
    for (var section : grid.sections()) {
      message.addSections(
          HeatGridMessage.Section.newBuilder().setId(section.id()).setRows(section.rows()));
    }
    for (var column : grid.columns()) {
      message.addColumns(HeatGridMessage.Column.newBuilder().addAllValues(column));
    }
    grid.changes().forEach(change -> message.addChanges(encode(change)));
    grid.keyPeaks().forEach(key -> message.addKeyPeaks(HeatCodec.encode(key)));
    return message.build();
  }

  public static RangeLoadMessage encode(RangeLoad load) {
    var message =
        RangeLoadMessage.newBuilder()
            .setMeasured(load.measured())
            .setBand(HeatCodec.encode(load.band()));
    load.hotKeys().forEach(key -> message.addHotKeys(HeatCodec.encode(key)));
    load.laterChanges().forEach(change -> message.addLaterChanges(encode(change)));
    return message.build();
  }

  static BoundaryChangeMessage encode(BoundaryChange change) {
    return BoundaryChangeMessage.newBuilder()
        .setMillis(change.millis())
        .setSplit(change.split())
        .setLeftId(change.leftId())
        .setRightId(change.rightId())
        .setKey(WireBytes.out(change.key()))
        .build();
  }

  public static HeatGrid decode(HeatGridMessage message) {
    return new HeatGrid(
        message.getStartMillis(),
        message.getStepMillis(),
        message.getSectionsList().stream()
            .map(section -> new HeatGrid.Section(section.getId(), section.getRows()))
            .toList(),
        message.getColumnsList().stream().map(HeatGridMessage.Column::getValuesList).toList(),
        message.getChangesList().stream().map(HeatGridCodec::decode).toList(),
        message.getKeyPeaksList().stream().map(HeatCodec::decode).toList());
  }

  public static RangeLoad decode(RangeLoadMessage message) {
    return new RangeLoad(
        message.getMeasured(),
        HeatCodec.decode(message.getBand()),
        message.getHotKeysList().stream().map(HeatCodec::decode).toList(),
        message.getLaterChangesList().stream().map(HeatGridCodec::decode).toList());
  }

  static BoundaryChange decode(BoundaryChangeMessage message) {
    return new BoundaryChange(
        message.getMillis(),
        message.getSplit(),
        message.getLeftId(),
        message.getRightId(),
        WireBytes.in(message.getKey()));
  }
}
