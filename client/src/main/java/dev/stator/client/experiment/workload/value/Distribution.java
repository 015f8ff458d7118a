package dev.stator.client.experiment.workload.value;

import dev.stator.client.experiment.bench.keys.Zipfian;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Draws a position from 0 to {@code size - 1}. Skewed distributions favour position 0. */
sealed interface Distribution {
  long draw(RandomGenerator random, long size, long elapsedNanos);

  record Uniform() implements Distribution {
    @Override
    public long draw(RandomGenerator random, long size, long elapsedNanos) {
      return random.nextLong(size);
    }
  }

  /**
   * @param fixed the ranks of a population whose size does not change, or null
   */
  record Zipf(@Nullable Zipfian fixed) implements Distribution {
    @Override
    public long draw(RandomGenerator random, long size, long elapsedNanos) {
      return (fixed == null ? new Zipfian(size) : fixed).rank(random.nextDouble());
    }
  }

  /** One position gets exactly the share. The next one replaces it after each period. */
  record Hot(double share, long periodNanos) implements Distribution {
    @Override
    public long draw(RandomGenerator random, long size, long elapsedNanos) {
      long hot = elapsedNanos / periodNanos % size;
      return size == 1 || random.nextDouble() < share
          ? hot
          : (hot + 1 + random.nextLong(size - 1)) % size;
    }
  }

  record Weighted(Weights weights) implements Distribution {
    @Override
    public long draw(RandomGenerator random, long size, long elapsedNanos) {
      return weights.pick(random.nextDouble());
    }
  }

  /** The position is a time in milliseconds since 1970. */
  record Clock(long offsetMillis) implements Distribution {
    @Override
    public long draw(RandomGenerator random, long size, long elapsedNanos) {
      return System.currentTimeMillis() + offsetMillis;
    }
  }

  record Unseeded() implements Distribution {
    @Override
    public long draw(RandomGenerator random, long size, long elapsedNanos) {
      return ThreadLocalRandom.current().nextLong();
    }
  }

  /** A distribution whose position {@link Value#draw} takes from elsewhere. */
  sealed interface Given extends Distribution {
    @Override
    default long draw(RandomGenerator random, long size, long elapsedNanos) {
      throw new IllegalStateException(this + " draws nothing");
    }
  }

  /** The next number of a sequence. */
  record Next() implements Given {}

  /** The row that the request has drawn from a CSV file. */
  record Column() implements Given {}
}
