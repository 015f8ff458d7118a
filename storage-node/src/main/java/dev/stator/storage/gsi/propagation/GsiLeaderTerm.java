package dev.stator.storage.gsi.propagation;

import dev.stator.proto.fault.StoredFaults;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.replica.OpenReplica;
import io.prometheus.client.Histogram;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * What the senders of one partition share during one term of its leader. Thread-safe.
 *
 * @param sequences numbers the commands of all senders
 * @param lag receives the propagation time of each change, in seconds
 */
record GsiLeaderTerm(
    OpenReplica replica,
    long term,
    GsiTransport targets,
    AtomicLong sequences,
    Histogram.Child lag,
    StoredFaults.Cache faults,
    GsiLimits limits) {
  private static final double MILLIS_PER_SECOND = 1e3;

  boolean isCurrent() {
    var status = replica.partition().log().status();
    return status.role().equals("LEADER") && status.term() == term;
  }

  GsiBatchSender sender(SourceRanges sources, GsiBatch batch) {
    return new GsiBatchSender(
        targets,
        new GsiCommandBuilder(
            sources, term, sequences::incrementAndGet, batch.lastStamp(), limits.commandBytesMax()),
        scheduler());
  }

  Scheduler scheduler() {
    return replica.state().scheduler();
  }

  long ageMillis(long stamp) {
    return replica.state().physicalMillis() - HybridClock.physicalMillis(stamp);
  }

  /** Records the propagation time of the changes with these stamps. */
  void observe(LongStream stamps) {
    long now = replica.state().physicalMillis();
    stamps.forEach(stamp ->
        lag.observe(Math.max(0, now - HybridClock.physicalMillis(stamp)) / MILLIS_PER_SECOND));
  }
}
