package dev.stator.storage.heat;

import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.HotKey;
import dev.stator.model.heat.SplitAdvice;
import dev.stator.model.heat.TableHeat;
import dev.stator.model.key.KeyFields;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.datasketches.frequencies.ErrorType;
import org.apache.datasketches.frequencies.FrequentItemsSketch;

/**
 * One partition's load during one window, and the estimates that follow from its samples.
 *
 * @param counts the exact capacity units and throttled requests
 */
record LoadWindow(
    HeatRates counts,
    double seconds,
    SampleBuffer.Drained accepted,
    SampleBuffer.Drained throttled,
    SampleBuffer.Drained searches) {
  /** A key that was sampled only once or twice says nothing about its rate. */
  private static final double HOT_KEY_SAMPLES_MIN = 2.5;

  /** The sketch counts in whole numbers. */
  private static final double SKETCH_COUNTS_PER_UNIT = 1_000;

  HeatRates rates() {
    return counts.times(1 / seconds);
  }

  /** Returns the samples. Accepted and throttled ones are each in their order of arrival. */
  List<Sample> samples() {
    var all = new ArrayList<>(accepted.samples());
    all.addAll(throttled.samples());
    all.addAll(searches.samples());
    return all;
  }

  /** Divides the exact rates among the sampled tables and indexes. The sizes are 0. */
  List<TableHeat> tables(Function<List<Sample>, SplitAdvice> advisor) {
    var samples = samples();
    var all = sum(samples);
    var rates = rates();
    var tables = new ArrayList<TableHeat>();
    for (var own :
        samples.stream().collect(Collectors.groupingBy(sample -> sample.access().id())).values()) {
      var part = sum(own);
      var share =
          new HeatRates(
              rates.withoutSearches().readUnits()
                  * ratio(part.withoutSearches().readUnits(), all.withoutSearches().readUnits()),
              rates.writeUnits() * ratio(part.writeUnits(), all.writeUnits()),
              rates.throttledReads() * ratio(part.throttledReads(), all.throttledReads()),
              rates.throttledWrites() * ratio(part.throttledWrites(), all.throttledWrites()));
      var searched =
          HeatRates.ofSearches(rates.searchUnits() * ratio(part.searchUnits(), all.searchUnits()));
      var access = own.getFirst().access();
      tables.add(
          new TableHeat(
              access.tableId(), access.indexId(), share.plus(searched), 0, advisor.apply(own)));
    }
    return tables;
  }

  private static HeatRates sum(List<Sample> samples) {
    return samples.stream().map(Sample::counts).reduce(HeatRates.ZERO, HeatRates::plus);
  }

  private static double ratio(double part, double whole) {
    return whole == 0 ? 0 : part / whole;
  }

  /** Returns the keys of all four kinds that were sampled often enough. */
  List<HotKey> hotKeys() {
    var keys = new ArrayList<HotKey>();
    addHotKeys(accepted, keys);
    addHotKeys(throttled, keys);
    return keys;
  }

  private void addHotKeys(SampleBuffer.Drained drained, List<HotKey> keys) {
    if (drained.samples().isEmpty()) {
      return;
    }
    var sketch = new FrequentItemsSketch<HotKey>(4 * SampleBuffer.SAMPLES_MAX);
    for (var sample : drained.samples()) {
      var access = sample.access();
      boolean isThrottled = sample.kind().throttled();
      long count =
          Math.round(
              SKETCH_COUNTS_PER_UNIT
                  * sample.weight()
                  / (isThrottled ? sample.kind().weight() : 1));
      var collection = access.collection();
      if (collection != null) {
        sketch.update(
            new HotKey(
                access.tableId(),
                access.indexId(),
                HotKey.Kind.of(isThrottled, true),
                collection,
                0),
            count);
      }
      var item =
          access.shape() == Access.Shape.ITEM ? KeyFields.item(access.order(), access.key()) : null;
      if (item != null) {
        sketch.update(
            new HotKey(
                access.tableId(), access.indexId(), HotKey.Kind.of(isThrottled, false), item, 0),
            count);
      }
    }
    long least = Math.round(SKETCH_COUNTS_PER_UNIT * hotKeyCountMin(drained));
    for (var row : sketch.getFrequentItems(least, ErrorType.NO_FALSE_POSITIVES)) {
      keys.add(row.getItem().withRate(row.getEstimate() / SKETCH_COUNTS_PER_UNIT / seconds));
    }
  }

  /** Returns 0 if every access was kept, because the counts are then exact. */
  private static double hotKeyCountMin(SampleBuffer.Drained drained) {
    double least = 0;
    for (var sample : drained.samples()) {
      if (drained.threshold() > SampleBuffer.THRESHOLD_MIN
          && sample.weight() <= drained.threshold()) {
        least =
            Math.max(
                least,
                HOT_KEY_SAMPLES_MIN
                    * sample.weight()
                    / (sample.kind().throttled() ? sample.kind().weight() : 1));
      }
    }
    return least;
  }
}
