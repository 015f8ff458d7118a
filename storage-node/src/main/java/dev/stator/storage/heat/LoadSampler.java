package dev.stator.storage.heat;

import dev.stator.model.heat.HeatRates;
import dev.stator.runtime.memory.MemoryAccount;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Counts one partition's load exactly, and samples its keys. Throttled requests and vector searches
 * are sampled separately, so that no kind displaces another. Thread-safe.
 */
final class LoadSampler {
  private final DoubleAdder readUnits = new DoubleAdder();
  private final DoubleAdder writeUnits = new DoubleAdder();
  private final DoubleAdder throttledReads = new DoubleAdder();
  private final DoubleAdder throttledWrites = new DoubleAdder();
  private final DoubleAdder searchUnits = new DoubleAdder();
  private final SampleBuffer accepted;
  private final SampleBuffer throttled;
  private final SampleBuffer searches;
  private HeatRates drainedTotals = HeatRates.ZERO;

  LoadSampler(MemoryAccount memory, Supplier<RandomGenerator> random) {
    this.accepted = new SampleBuffer(memory, random);
    this.throttled = new SampleBuffer(memory, random);
    this.searches = new SampleBuffer(memory, random);
  }

  /**
   * Counts capacity units or throttled requests.
   *
   * @return the weight with which the caller must {@link #add} the access, or 0
   */
  double count(Sample.Kind kind, double count) {
    var counter =
        switch (kind) {
          case READ, ANY_REPLICA_READ -> readUnits;
          case SEARCH -> searchUnits;
          case INSERT, WRITE -> writeUnits;
          case THROTTLED_READ -> throttledReads;
          case THROTTLED_WRITE -> throttledWrites;
        };
    counter.add(count);
    return buffer(kind).draw(count * kind.weight());
  }

  void add(Sample sample) {
    buffer(sample.kind()).add(sample);
  }

  /** Counts and samples an access that the caller already has. */
  void record(Access access, Sample.Kind kind, double count) {
    double weight = count(kind, count);
    if (weight > 0) {
      add(new Sample(access, kind, weight));
    }
  }

  private SampleBuffer buffer(Sample.Kind kind) {
    if (kind == Sample.Kind.SEARCH) {
      return searches;
    }
    return kind.throttled() ? throttled : accepted;
  }

  /** Returns the counts since the sampler was created. */
  HeatRates totals() {
    return new HeatRates(
            readUnits.sum(), writeUnits.sum(), throttledReads.sum(), throttledWrites.sum())
        .plus(HeatRates.ofSearches(searchUnits.sum()));
  }

  /** Ends a window of this length. */
  synchronized LoadWindow drain(double seconds) {
    var totals = totals();
    var counts = totals.plus(drainedTotals.times(-1));
    drainedTotals = totals;
    return new LoadWindow(
        counts,
        seconds,
        accepted.drain(counts.withoutSearches().load()),
        throttled.drain(counts.demand() - counts.load()),
        searches.drain(counts.searchUnits()));
  }

  void close() {
    accepted.close();
    throttled.close();
    searches.close();
  }
}
