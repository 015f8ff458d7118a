package dev.stator.proto.heat;

import dev.stator.model.heat.HeatOverview;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.HeatReport;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.IndexThrottle;
import dev.stator.model.heat.KeyBand;
import dev.stator.model.heat.KeyPattern;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.heat.NodeProcess;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.heat.TableHeat;
import dev.stator.proto.cluster.WireBytes;
import dev.stator.proto.wire.HeatOverviewMessage;
import dev.stator.proto.wire.HeatRatesMessage;
import dev.stator.proto.wire.HeatReportMessage;
import dev.stator.proto.wire.HotKeyMessage;
import dev.stator.proto.wire.IndexThrottleMessage;
import dev.stator.proto.wire.KeyBandMessage;
import dev.stator.proto.wire.NodeHeatMessage;
import dev.stator.proto.wire.NodeProcessMessage;
import dev.stator.proto.wire.PartitionHeatMessage;
import dev.stator.proto.wire.SplitAdviceMessage;
import dev.stator.proto.wire.TableHeatMessage;

/** Converts load measurements to and from messages. Decoded keys do not retain their message. */
public final class HeatCodec {
  private HeatCodec() {}

  public static HeatReportMessage encode(HeatReport report) {
    var message =
        HeatReportMessage.newBuilder()
            .setNode(encode(report.node()))
            .setWindowMillis(report.windowMillis());
    report.partitions().forEach(partition -> message.addPartitions(encode(partition)));
    report.hotKeys().forEach(key -> message.addHotKeys(encode(key)));
    report.bands().forEach(band -> message.addBands(encode(band)));
    return message.build();
  }

  public static HeatOverviewMessage encode(HeatOverview overview) {
    var message = HeatOverviewMessage.newBuilder();
    overview.nodes().forEach(node -> message.addNodes(encode(node)));
    overview.partitions().forEach(partition -> message.addPartitions(encode(partition)));
    for (var table : overview.tables()) {
      message.addTables(
          encode(
              new TableHeat(
                  table.tableId(),
                  table.indexId(),
                  table.rates(),
                  table.bytes(),
                  SplitAdvice.NONE)));
    }
    overview.hotKeys().forEach(key -> message.addHotKeys(encode(key)));
    return message.build();
  }

  public static HotKeyMessage encode(HotKey key) {
    return HotKeyMessage.newBuilder()
        .setTableId(key.tableId())
        .setIndexId(key.indexId())
        .setThrottled(key.kind().throttled())
        .setPartitionKeyOnly(key.kind().partitionKeyOnly())
        .setKey(WireBytes.out(key.key()))
        .setPerSecond(key.perSecond())
        .build();
  }

  public static KeyBandMessage encode(KeyBand band) {
    return KeyBandMessage.newBuilder()
        .setId(band.id())
        .setFrom(band.from())
        .setTo(band.to())
        .setReadUnits(band.readUnits())
        .setWriteUnits(band.writeUnits())
        .setThrottled(band.throttled())
        .build();
  }

  public static IndexThrottleMessage encode(IndexThrottle throttle) {
    return IndexThrottleMessage.newBuilder()
        .setTableId(throttle.tableId())
        .setIndexId(throttle.indexId())
        .setMillis(throttle.millis())
        .setRowKey(WireBytes.out(throttle.rowKey()))
        .build();
  }

  private static NodeHeatMessage encode(NodeHeat node) {
    var message =
        NodeHeatMessage.newBuilder()
            .setNodeId(node.nodeId())
            .setCpu(node.cpu())
            .setMachineCpu(node.machineCpu())
            .setDiskUsedBytes(node.diskUsedBytes())
            .setDiskTotalBytes(node.diskTotalBytes())
            .putAllReplicaBytes(node.replicaBytes());
    var process = node.process();
    return (process == null ? message : message.setProcess(encode(process))).build();
  }

  public static NodeProcessMessage encode(NodeProcess process) {
    return NodeProcessMessage.newBuilder()
        .setRelease(process.release())
        .setStartedMillis(process.startedMillis())
        .setUptimeMillis(process.uptimeMillis())
        .setCores(process.cores())
        .setHeapUsedBytes(process.heapUsedBytes())
        .setHeapMaxBytes(process.heapMaxBytes())
        .setResidentBytes(process.residentBytes())
        .build();
  }

  private static PartitionHeatMessage encode(PartitionHeat partition) {
    var message =
        PartitionHeatMessage.newBuilder()
            .setPartitionId(partition.partitionId())
            .setRangeEpoch(partition.rangeEpoch())
            .setLeader(partition.leader())
            .setRates(encode(partition.rates()))
            .setBytes(partition.bytes())
            .setItems(partition.items())
            .setDiskBytes(partition.diskBytes())
            .setApplyBusy(partition.applyBusy())
            .setSplit(encode(partition.split()));
    partition.tables().forEach(table -> message.addTables(encode(table)));
    return message.build();
  }

  private static TableHeatMessage encode(TableHeat table) {
    return TableHeatMessage.newBuilder()
        .setTableId(table.tableId())
        .setIndexId(table.indexId())
        .setRates(encode(table.rates()))
        .setBytes(table.bytes())
        .setSplit(encode(table.split()))
        .build();
  }

  private static HeatRatesMessage encode(HeatRates rates) {
    return HeatRatesMessage.newBuilder()
        .setReadUnits(rates.readUnits())
        .setWriteUnits(rates.writeUnits())
        .setThrottledReads(rates.throttledReads())
        .setThrottledWrites(rates.throttledWrites())
        .setSearchUnits(rates.searchUnits())
        .build();
  }

  private static SplitAdviceMessage encode(SplitAdvice advice) {
    var message =
        SplitAdviceMessage.newBuilder()
            .setPattern(SplitAdviceMessage.Pattern.valueOf(advice.pattern().name()))
            .setLeftShare(advice.leftShare())
            .setHotShare(advice.hotShare());
    var splitKey = advice.splitKey();
    if (splitKey != null) {
      message.setSplitKey(WireBytes.out(splitKey));
    }
    var hotKey = advice.hotKey();
    if (hotKey != null) {
      message.setHotKey(encode(hotKey));
    }
    return message.build();
  }

  public static HeatReport decode(HeatReportMessage message) {
    return new HeatReport(
        decode(message.getNode()),
        message.getWindowMillis(),
        message.getPartitionsList().stream().map(HeatCodec::decode).toList(),
        message.getHotKeysList().stream().map(HeatCodec::decode).toList(),
        message.getBandsList().stream().map(HeatCodec::decode).toList());
  }

  public static HeatOverview decode(HeatOverviewMessage message) {
    return new HeatOverview(
        message.getNodesList().stream().map(HeatCodec::decode).toList(),
        message.getPartitionsList().stream().map(HeatCodec::decode).toList(),
        message.getTablesList().stream()
            .map(table ->
                new HeatOverview.TableTotal(
                    table.getTableId(),
                    table.getIndexId(),
                    decode(table.getRates()),
                    table.getBytes()))
            .toList(),
        message.getHotKeysList().stream().map(HeatCodec::decode).toList());
  }

  public static HotKey decode(HotKeyMessage message) {
    return new HotKey(
        message.getTableId(),
        message.getIndexId(),
        HotKey.Kind.of(message.getThrottled(), message.getPartitionKeyOnly()),
        WireBytes.in(message.getKey()),
        message.getPerSecond());
  }

  public static KeyBand decode(KeyBandMessage message) {
    return new KeyBand(
        message.getId(),
        message.getFrom(),
        message.getTo(),
        message.getReadUnits(),
        message.getWriteUnits(),
        message.getThrottled());
  }

  public static IndexThrottle decode(IndexThrottleMessage message) {
    return new IndexThrottle(
        message.getTableId(),
        message.getIndexId(),
        message.getMillis(),
        WireBytes.in(message.getRowKey()));
  }

  private static NodeHeat decode(NodeHeatMessage message) {
    return new NodeHeat(
        message.getNodeId(),
        message.getCpu(),
        message.getMachineCpu(),
        message.getDiskUsedBytes(),
        message.getDiskTotalBytes(),
        message.getReplicaBytesMap(),
        message.hasProcess() ? decode(message.getProcess()) : null);
  }

  public static NodeProcess decode(NodeProcessMessage message) {
    return new NodeProcess(
        message.getRelease(),
        message.getStartedMillis(),
        message.getUptimeMillis(),
        message.getCores(),
        message.getHeapUsedBytes(),
        message.getHeapMaxBytes(),
        message.getResidentBytes());
  }

  private static PartitionHeat decode(PartitionHeatMessage message) {
    return new PartitionHeat(
        message.getPartitionId(),
        message.getRangeEpoch(),
        message.getLeader(),
        decode(message.getRates()),
        message.getBytes(),
        message.getItems(),
        message.getDiskBytes(),
        message.getApplyBusy(),
        decode(message.getSplit()),
        message.getTablesList().stream().map(HeatCodec::decode).toList());
  }

  private static TableHeat decode(TableHeatMessage message) {
    return new TableHeat(
        message.getTableId(),
        message.getIndexId(),
        decode(message.getRates()),
        message.getBytes(),
        decode(message.getSplit()));
  }

  private static HeatRates decode(HeatRatesMessage message) {
    return message.getSerializedSize() == 0
        ? HeatRates.ZERO
        : new HeatRates(
            message.getReadUnits(),
            message.getWriteUnits(),
            message.getThrottledReads(),
            message.getThrottledWrites(),
            message.getSearchUnits());
  }

  private static SplitAdvice decode(SplitAdviceMessage message) {
    if (message.getPattern() == SplitAdviceMessage.Pattern.UNRECOGNIZED
        || message.getSerializedSize() == 0) {
      return SplitAdvice.NONE;
    }
    return new SplitAdvice(
        KeyPattern.valueOf(message.getPattern().name()),
        message.hasSplitKey() ? WireBytes.in(message.getSplitKey()) : null,
        message.getLeftShare(),
        message.hasHotKey() ? decode(message.getHotKey()) : null,
        message.getHotShare());
  }
}
