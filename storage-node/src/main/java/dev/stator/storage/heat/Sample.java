package dev.stator.storage.heat;

import dev.stator.model.heat.HeatRates;

/**
 * One sampled access.
 *
 * @param weight the {@linkplain HeatRates#demand demand} that the sample stands for
 */
record Sample(Access access, Kind kind, double weight) {
  enum Kind {
    READ,
    /** A read of the kind that routers spread over all replicas. */
    ANY_REPLICA_READ,
    /** A vector search. It has no part in the choice of split keys or hot keys. */
    SEARCH,
    /** A write that created its item. */
    INSERT,
    WRITE,
    THROTTLED_READ,
    THROTTLED_WRITE;

    boolean throttled() {
      return this == THROTTLED_READ || this == THROTTLED_WRITE;
    }

    /** Returns the demand of one capacity unit or throttled request. */
    int weight() {
      return this == INSERT || this == WRITE || this == THROTTLED_WRITE
          ? HeatRates.WRITE_WEIGHT
          : 1;
    }
  }

  Sample withWeight(double other) {
    return new Sample(access, kind, other);
  }

  int heapBytes() {
    return 144 + access.key().length();
  }

  /** Returns the capacity units or throttled requests that the sample stands for. */
  HeatRates counts() {
    double count = weight / kind.weight();
    return switch (kind) {
      case READ, ANY_REPLICA_READ -> new HeatRates(count, 0, 0, 0);
      case SEARCH -> HeatRates.ofSearches(count);
      case INSERT, WRITE -> new HeatRates(0, count, 0, 0);
      case THROTTLED_READ -> new HeatRates(0, 0, count, 0);
      case THROTTLED_WRITE -> new HeatRates(0, 0, 0, count);
    };
  }
}
