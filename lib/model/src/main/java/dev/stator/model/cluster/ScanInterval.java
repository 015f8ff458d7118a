package dev.stator.model.cluster;

import java.time.Duration;

/** The least time between two runs of periodic work that visits every partition. */
public enum ScanInterval {
  /** Balancer rounds and views of the load: 5 seconds at 100,000 partitions. */
  LOAD(50, Duration.ofSeconds(10)),
  /** Health surveys, scrub planning and leader spreading: 30 seconds at 100,000 partitions. */
  CHECK(300, Duration.ofSeconds(30));

  private static final long MILLIS_MIN = 1_000;

  private final long microsPerPartition;
  private final Duration max;

  ScanInterval(long microsPerPartition, Duration max) {
    this.microsPerPartition = microsPerPartition;
    this.max = max;
  }

  /** Returns zero if the cluster is small enough to be scanned at any time. */
  public Duration of(ClusterImage image) {
    long millis = image.partitions().size() * microsPerPartition / 1_000;
    return Duration.ofMillis(millis < MILLIS_MIN ? 0 : Math.min(millis, max.toMillis()));
  }
}
