package dev.stator.client.experiment.fault;

import dev.stator.model.settings.Quantity;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The faults of disks and links that the servers of a lab can simulate. */
public enum IoFaultKind {
  SLOW_DISK("slow disk"),
  STALL_DISK("stalled disk"),
  SLOW_LINK("slow link"),
  CUT_LINK("cut link");

  public static final Duration DELAY_DEFAULT = Duration.ofMillis(200);
  public static final Duration DELAY_MAX = Duration.ofMinutes(1);

  private final String label;

  IoFaultKind(String label) {
    this.label = label;
  }

  /** Returns the name in files and requests, such as slow-disk. */
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public boolean isDisk() {
    return this == SLOW_DISK || this == STALL_DISK;
  }

  public boolean hasDelay() {
    return this == SLOW_DISK || this == SLOW_LINK;
  }

  /**
   * Returns a summary such as "slow link (200ms) between n1 and r1".
   *
   * @param peers the other end of a link, or null for all other servers
   */
  public String describe(String targets, @Nullable String peers, Duration delay) {
    String name = label + (hasDelay() ? " (" + Quantity.formatMillis(delay.toMillis()) + ")" : "");
    return isDisk()
        ? name + " on " + targets
        : name
            + " between "
            + targets
            + " and "
            + Objects.requireNonNullElse(peers, "the other servers");
  }
}
