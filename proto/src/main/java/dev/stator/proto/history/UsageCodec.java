package dev.stator.proto.history;

import dev.stator.model.history.CacheLookups;
import dev.stator.model.history.ClusterUsage;
import dev.stator.model.history.LoadPeriod;
import dev.stator.model.history.RecentThrottles;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.TimeSpan;
import dev.stator.model.history.Usage;
import dev.stator.model.history.UsageKey;
import dev.stator.proto.heat.HeatCodec;
import dev.stator.proto.wire.LoadPeriodMessage;
import dev.stator.proto.wire.RecentThrottlesMessage;
import dev.stator.proto.wire.ThrottlesMessage;
import dev.stator.proto.wire.TimeSpanMessage;
import dev.stator.proto.wire.UsageCountsMessage;
import dev.stator.proto.wire.UsageKeyMessage;
import dev.stator.proto.wire.UsagePageMessage;
import dev.stator.proto.wire.UsagePeriodMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts the usage of tables and indexes to and from messages. */
public final class UsageCodec {
  private UsageCodec() {}

  public static UsagePageMessage encode(ClusterUsage usage) {
    var message =
        UsagePageMessage.newBuilder()
            .setSinceMillis(usage.sinceMillis())
            .setRecentSinceMillis(usage.recentSinceMillis())
            .setUntilMillis(usage.untilMillis())
            .setDroppedMillis(usage.droppedMillis())
            .setEstimated(usage.estimated());
    usage
        .byKey()
        .forEach((key, periods) ->
            message.addEntries(
                UsagePageMessage.Entry.newBuilder()
                    .setKey(encode(key))
                    .setRecent(encode(periods.recent()))
                    .setTotal(encode(periods.total()))
                    .setAddedMillis(periods.addedMillis())));
    return message.build();
  }

  public static RecentThrottlesMessage encode(RecentThrottles recent) {
    var message = RecentThrottlesMessage.newBuilder().setPeriodMillis(recent.periodMillis());
    recent
        .byKey()
        .forEach((key, throttles) ->
            message.addEntriesBuilder().setKey(encode(key)).setThrottles(encode(throttles)));
    return message.build();
  }

  public static LoadPeriodMessage encode(LoadPeriod period) {
    return LoadPeriodMessage.newBuilder()
        .setSpan(encode(period.span()))
        .setKept(encode(period.kept()))
        .setPendingMillis(period.pendingMillis())
        .setOtherLoadShare(period.otherLoadShare())
        .setRouterStopped(period.routerStopped())
        .addAllKeyPeaks(period.keyPeaks().stream().map(HeatCodec::encode).toList())
        .build();
  }

  public static TimeSpanMessage encode(TimeSpan span) {
    return TimeSpanMessage.newBuilder()
        .setStartMillis(span.startMillis())
        .setEndMillis(span.endMillis())
        .build();
  }

  public static UsageKeyMessage encode(UsageKey key) {
    return UsageKeyMessage.newBuilder().setTableId(key.tableId()).setIndex(key.index()).build();
  }

  static UsagePeriodMessage encode(UsageKey key, long startMillis, Usage usage) {
    return UsagePeriodMessage.newBuilder()
        .setKey(encode(key))
        .setStartMillis(startMillis)
        .setUsage(encode(usage))
        .build();
  }

  static ThrottlesMessage encode(Throttles throttles) {
    return ThrottlesMessage.newBuilder()
        .setProvisioned(throttles.provisioned())
        .setOnDemandMaximum(throttles.onDemandMaximum())
        .setKeyRange(throttles.keyRange())
        .setNodeBusy(throttles.nodeBusy())
        .setIndexLag(throttles.indexLag())
        .setDiskFull(throttles.diskFull())
        .setRouterMemory(throttles.routerMemory())
        .setRouterBusy(throttles.routerBusy())
        .build();
  }

  private static UsageCountsMessage encode(Usage usage) {
    return UsageCountsMessage.newBuilder()
        .setGet(encode(usage.get()))
        .setQuery(encode(usage.query()))
        .setScan(encode(usage.scan()))
        .setWrite(encode(usage.write()))
        .setThrottledReads(encode(usage.throttledReads()))
        .setThrottledWrites(encode(usage.throttledWrites()))
        .setPeakReadUnits(usage.peakReadUnits())
        .setPeakWriteUnits(usage.peakWriteUnits())
        .setLargestItemBytes(usage.largestItemBytes())
        .setCacheHits(usage.cache().hits())
        .setCacheMisses(usage.cache().misses())
        .setActive(encode(usage.active()))
        .build();
  }

  private static UsageCountsMessage.Requests encode(Usage.Requests requests) {
    return UsageCountsMessage.Requests.newBuilder()
        .setCount(requests.count())
        .setUnits(requests.units())
        .setScanned(requests.scanned())
        .setReturned(requests.returned())
        .build();
  }

  public static ClusterUsage decode(UsagePageMessage message) {
    var byKey = new HashMap<UsageKey, ClusterUsage.Periods>();
    for (var entry : message.getEntriesList()) {
      byKey.put(
          decode(entry.getKey()),
          new ClusterUsage.Periods(
              decode(entry.getRecent()), decode(entry.getTotal()), entry.getAddedMillis()));
    }
    return new ClusterUsage(
        message.getSinceMillis(),
        message.getRecentSinceMillis(),
        message.getUntilMillis(),
        message.getDroppedMillis(),
        message.getEstimated(),
        byKey);
  }

  public static LoadPeriod decode(LoadPeriodMessage message) {
    return new LoadPeriod(
        decode(message.getSpan()),
        decode(message.getKept()),
        message.getPendingMillis(),
        message.getOtherLoadShare(),
        message.getRouterStopped(),
        message.getKeyPeaksList().stream().map(HeatCodec::decode).toList());
  }

  public static TimeSpan decode(TimeSpanMessage message) {
    return new TimeSpan(message.getStartMillis(), message.getEndMillis());
  }

  static Map<UsageKey, Usage> decode(List<UsagePeriodMessage> messages) {
    var usage = new HashMap<UsageKey, Usage>();
    messages.forEach(each -> usage.put(decode(each.getKey()), decode(each.getUsage())));
    return usage;
  }

  public static UsageKey decode(UsageKeyMessage message) {
    return new UsageKey(message.getTableId(), message.getIndex());
  }

  public static RecentThrottles decode(RecentThrottlesMessage message) {
    var byKey = new HashMap<UsageKey, Throttles>();
    for (var entry : message.getEntriesList()) {
      byKey.put(decode(entry.getKey()), decode(entry.getThrottles()));
    }
    return new RecentThrottles(message.getPeriodMillis(), byKey);
  }

  static Throttles decode(ThrottlesMessage message) {
    return Throttles.NONE.plus(
        new Throttles(
            message.getProvisioned(),
            message.getOnDemandMaximum(),
            message.getKeyRange(),
            message.getNodeBusy(),
            message.getIndexLag(),
            message.getDiskFull(),
            message.getRouterMemory(),
            message.getRouterBusy()));
  }

  static Usage decode(UsageCountsMessage message) {
    return new Usage(
        decode(message.getGet()),
        decode(message.getQuery()),
        decode(message.getScan()),
        decode(message.getWrite()),
        decode(message.getThrottledReads()),
        decode(message.getThrottledWrites()),
        message.getPeakReadUnits(),
        message.getPeakWriteUnits(),
        message.getLargestItemBytes(),
        CacheLookups.of(message.getCacheHits(), message.getCacheMisses()),
        decode(message.getActive()));
  }

  private static Usage.Requests decode(UsageCountsMessage.Requests message) {
    return Usage.Requests.NONE.plus(
        new Usage.Requests(
            message.getCount(), message.getUnits(), message.getScanned(), message.getReturned()));
  }
}
