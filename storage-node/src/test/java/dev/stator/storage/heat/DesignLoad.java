package dev.stator.storage.heat;

import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.definition.BillingMode;
import dev.stator.model.definition.ReadWriteUnits;
import dev.stator.model.definition.Throughput;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/** A table design and its load, at full scale. Keys are functions of the request's number. */
final class DesignLoad {
  static final LongFunction<String> ONE = _ -> "hot";
  static final LongFunction<String> RANDOM = n -> Long.toHexString(n * 0x9E3779B97F4A7C15L);
  static final LongFunction<String> RISING = n -> Long.toString(1_000_000_000 + n);

  enum Kind {
    PUT,
    TRANSACTIONAL_PUT,
    CONSISTENT_GET,
    EVENTUAL_GET
  }

  final Kind kind;
  final int perSecond;
  BillingMode billing = BillingMode.PAY_PER_REQUEST;
  Throughput throughput = Throughput.of(billing, ReadWriteUnits.NONE);
  Throughput indexThroughput = throughput;
  final List<PropertyChange> settings = new ArrayList<>();
  long previousPeak;
  boolean localIndex;
  boolean afterSplits;
  int idleSeconds;
  int itemKb = 1;
  LongFunction<String> partitionKey = RANDOM;
  LongFunction<String> sortKey = ONE;

  /** Null if the table has no global index. */
  LongFunction<String> indexKey;

  private DesignLoad(Kind kind, int perSecond) {
    this.kind = kind;
    this.perSecond = perSecond;
  }

  /** Starts with unique keys in a new on-demand table. */
  static DesignLoad of(Kind kind, int perSecond) {
    return new DesignLoad(kind, perSecond);
  }

  static DesignLoad puts(int perSecond) {
    return of(Kind.PUT, perSecond);
  }

  DesignLoad keys(LongFunction<String> partition, LongFunction<String> sort) {
    partitionKey = partition;
    sortKey = sort;
    return this;
  }

  /** Adds a global index whose sort key is the time of the write. */
  DesignLoad indexedBy(LongFunction<String> key) {
    indexKey = key;
    return this;
  }

  DesignLoad with(PropertyChange setting) {
    settings.add(setting);
    return this;
  }

  DesignLoad withLocalIndex() {
    localIndex = true;
    return this;
  }

  DesignLoad itemKb(int kilobytes) {
    itemKb = kilobytes;
    return this;
  }

  DesignLoad provisioned(int tableWrites, int indexWrites) {
    billing = BillingMode.PROVISIONED;
    throughput = Throughput.of(billing, new ReadWriteUnits(1, tableWrites));
    indexThroughput = Throughput.of(billing, new ReadWriteUnits(1, indexWrites));
    return this;
  }

  DesignLoad warm(int writes) {
    throughput = throughput.withWarm(new ReadWriteUnits(12_000, writes));
    return this;
  }

  DesignLoad maximum(int writes) {
    throughput = throughput.withCaps(new ReadWriteUnits(0, writes));
    return this;
  }

  DesignLoad previousPeak(int writes) {
    previousPeak = writes;
    return this;
  }

  DesignLoad afterIdleSeconds(int seconds) {
    idleSeconds = seconds;
    return this;
  }

  /** Counts only the requests after the load has lasted long enough for splits. */
  DesignLoad afterSplits() {
    afterSplits = true;
    return this;
  }
}
