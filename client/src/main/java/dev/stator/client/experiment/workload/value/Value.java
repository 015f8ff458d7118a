package dev.stator.client.experiment.workload.value;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A named generator. Its distribution draws a position, and its format turns the position into
 * text. Values with the same population give the same meaning to a position, so one can read the
 * items that another has written. Immutable, and compared by identity.
 */
public final class Value {
  /** The ClientRequestToken of a transaction. It must differ between runs with the same seed. */
  public static final Value TOKEN =
      new Value("token", null, 0, new Distribution.Unseeded(), new Format.Uuid(0, 0), null);

  private final String name;
  private final @Nullable Value population;
  private final long size;
  private final Distribution distribution;
  private final Format format;
  private final @Nullable Value per;

  /**
   * @param population null if this value defines its own
   * @param size the number of positions; 0 if it is not fixed
   * @param per the value that determines this one, or null
   */
  Value(
      String name,
      @Nullable Value population,
      long size,
      Distribution distribution,
      Format format,
      @Nullable Value per) {
    this.name = name;
    this.population = population;
    this.size = size;
    this.distribution = distribution;
    this.format = format;
    this.per = per;
  }

  public String name() {
    return name;
  }

  /** Returns the value that defines the positions. */
  public Value population() {
    return population == null ? this : population;
  }

  /** Returns the number of positions, or 0 for a sequence or a time. */
  public long size() {
    return size;
  }

  public Format format() {
    return format;
  }

  /** Returns the value whose position determines this one's, or null. */
  public @Nullable Value per() {
    return per;
  }

  public boolean isSequence() {
    return distribution instanceof Distribution.Next;
  }

  /** Whether this is a CSV column, whose position is that of the row in {@link #per}. */
  public boolean isColumn() {
    return distribution instanceof Distribution.Column;
  }

  /**
   * Draws a position.
   *
   * @param perPosition the position of {@link #per}, if there is one
   */
  public long draw(
      DrawContext context, RandomGenerator random, long elapsedNanos, long perPosition) {
    if (isColumn()) {
      return perPosition;
    }
    var source =
        per == null
            ? random
            : new SplittableRandom(
                Format.mix(Format.mix(context.seed() + name.hashCode()) + perPosition));
    if (isSequence()) {
      return context.next(this);
    }
    if (!population().isSequence()) {
      return distribution.draw(source, size, elapsedNanos);
    }
    long count = Math.max(1, context.written(population()));
    long age = distribution.draw(source, count, elapsedNanos);
    return context.position(population(), count - 1 - age);
  }
}
