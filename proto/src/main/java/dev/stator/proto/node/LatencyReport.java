package dev.stator.proto.node;

import dev.stator.proto.wire.LatencyMessage;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Map;

/**
 * The latencies of a storage node or control plane member, in microseconds.
 *
 * <p>The first two describe its Raft logs, and depend on its load. Each is the mean of the last
 * second, or the age of the oldest operation in progress if that is greater, and 0 without
 * operations. The delays come from probes that run at any load. Each was reached in half of the
 * last ten seconds, and has not ended.
 *
 * @param commitMicros from appending an entry as the leader to applying it
 * @param diskStallMicros the age of the oldest fsync or disk probe in progress
 * @param pauseMicros how long the process did not run
 * @param linkDelayMicros by peer that answers: the round trip in excess of that link's shortest
 * @param probed whether the probes have run for long enough to compare the delays with other
 *     processes
 */
public record LatencyReport(
    long fsyncMicros,
    long commitMicros,
    long diskStallMicros,
    long writeDelayMicros,
    long readDelayMicros,
    long pauseMicros,
    Map<String, Long> linkDelayMicros,
    boolean probed) {
  /** The report of an earlier release, or of a process that has just started. */
  public static final LatencyReport NONE = new LatencyReport(0, 0, 0, 0, 0, 0, Map.of(), false);

  public LatencyReport {
    linkDelayMicros = Map.copyOf(linkDelayMicros);
  }

  /**
   * Returns the delay that all links share, or 0 with a single link, whose other end may be at
   * fault.
   */
  public long commonLinkDelayMicros() {
    return linkDelayMicros.size() < 2 ? 0 : Collections.min(linkDelayMicros.values());
  }

  public LatencyMessage encode() {
    return LatencyMessage.newBuilder()
        .setFsyncMicros(fsyncMicros)
        .setCommitMicros(commitMicros)
        .setDiskStallMicros(diskStallMicros)
        .setWriteDelayMicros(writeDelayMicros)
        .setReadDelayMicros(readDelayMicros)
        .setPauseMicros(pauseMicros)
        .putAllLinkDelayMicros(linkDelayMicros)
        .setProbed(probed)
        .build();
  }

  public static LatencyReport decode(LatencyMessage message) {
    return new LatencyReport(
        message.getFsyncMicros(),
        message.getCommitMicros(),
        message.getDiskStallMicros(),
        message.getWriteDelayMicros(),
        message.getReadDelayMicros(),
        message.getPauseMicros(),
        message.getLinkDelayMicrosMap(),
        message.getProbed());
  }

  /** Returns {@link #pauseMicros} as a duration. */
  public Duration pause() {
    return Duration.of(pauseMicros, ChronoUnit.MICROS);
  }
}
