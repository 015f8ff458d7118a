package dev.stator.control.core.nodes;

import dev.stator.proto.node.LatencyReport;

/**
 * Why a process or link counts as slow.
 *
 * @param peerDelayMicros the delay that it was compared with
 * @param recovering the delay has ended, but too recently
 */
public record Slowness(Cause cause, long delayMicros, long peerDelayMicros, boolean recovering) {
  /** Pauses come first, because they also delay the other probes. */
  public enum Cause {
    PAUSES(100_000),
    DISK_WRITES(50_000),
    DISK_READS(50_000),
    LINK(100_000);

    /** Shorter delays occur on healthy machines under load. */
    final long microsMin;

    Cause(long microsMin) {
      this.microsMin = microsMin;
    }

    long micros(LatencyReport report) {
      return switch (this) {
        case PAUSES -> report.pauseMicros();
        case DISK_WRITES -> report.writeDelayMicros();
        case DISK_READS -> report.readDelayMicros();
        case LINK -> report.commonLinkDelayMicros();
      };
    }
  }
}
