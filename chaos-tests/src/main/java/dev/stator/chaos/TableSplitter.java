package dev.stator.chaos;

import dev.stator.admin.AdminException;
import dev.stator.model.cluster.JobSpec;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Splits a table between its items, which the random jobs rarely do. */
final class TableSplitter {
  private static final Duration INTERVAL = Duration.ofSeconds(8);
  private static final int PARTITIONS_MAX = 20;

  private final ClusterUnderTest cluster;
  private final RunLog runLog;
  private final String table;
  private final Function<Random, String> randomKey;
  private final AtomicInteger splits = new AtomicInteger();
  private volatile long nextSplitNanos;

  TableSplitter(
      ClusterUnderTest cluster, RunLog runLog, String table, Function<Random, String> randomKey) {
    this.cluster = cluster;
    this.runLog = runLog;
    this.table = table;
    this.randomKey = randomKey;
    this.nextSplitNanos = System.nanoTime() + INTERVAL.toNanos();
  }

  void splitIfDue(Random random) {
    if (System.nanoTime() - nextSplitNanos < 0) {
      return;
    }
    nextSplitNanos = System.nanoTime() + INTERVAL.toNanos();
    try {
      var image = cluster.admin().image();
      var at = cluster.rowOf(table, randomKey.apply(random));
      var holder = image.partitionOf(at);
      if (holder != null && image.partitions().size() < PARTITIONS_MAX) {
        var job = cluster.carryOut(new JobSpec.Split(holder.partitionId(), at, 0));
        runLog.say(table + ": " + job.text());
        splits.incrementAndGet();
      }
    } catch (AdminException | ClusterUnderTest.UnhealthyException e) {
      // A job may be rejected, fail or be slow during a fault.
    }
  }

  int splits() {
    return splits.get();
  }
}
