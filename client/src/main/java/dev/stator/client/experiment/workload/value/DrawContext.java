package dev.stator.client.experiment.workload.value;

import dev.stator.client.experiment.bench.workload.InsertCounter;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * The seed and the sequences of one generator. A sequence continues after the numbers that the
 * initial data has used. Of n generators, each takes every nth number, so they need no
 * coordination. Thread-safe.
 */
public final class DrawContext {
  private final long seed;
  private final Share share;
  private final Map<Value, Long> loaded;
  private final Map<Value, InsertCounter> counters = new ConcurrentHashMap<>();

  /**
   * @param loaded how many numbers of each sequence the initial data has used
   */
  public DrawContext(long seed, Share share, Map<Value, Long> loaded) {
    this.seed = seed;
    this.share = share;
    this.loaded = loaded;
  }

  long seed() {
    return seed;
  }

  /** Returns the random numbers of an operation, which do not depend on timing or threads. */
  public RandomGenerator random(long operation) {
    return new SplittableRandom(
        Format.mix(Format.mix(seed) + operation * share.count() + share.index()));
  }

  private long loaded(Value sequence) {
    return loaded.getOrDefault(sequence, 0L);
  }

  private InsertCounter counter(Value sequence) {
    var counter = counters.get(sequence);
    return counter != null
        ? counter
        : counters.computeIfAbsent(sequence, _ -> new InsertCounter(loaded(sequence)));
  }

  /** Takes the next position. Pass it to {@link #release} when its request has ended. */
  long next(Value sequence) {
    return position(sequence, counter(sequence).begin());
  }

  public void release(Value sequence, long position) {
    long first = loaded(sequence);
    counter(sequence).end(first + (position - first) / share.count());
  }

  /** Counts the loaded numbers, and this generator's own before its oldest request in flight. */
  long written(Value sequence) {
    return counter(sequence).itemCount();
  }

  /** Returns the position of one of the numbers that {@link #written} counts. */
  long position(Value sequence, long ordinal) {
    long first = loaded(sequence);
    return ordinal < first ? ordinal : first + (ordinal - first) * share.count() + share.index();
  }
}
