package dev.stator.chaos.balancer;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.model.settings.CapacitySettings;
import dev.stator.model.settings.ClusterSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Keeps the balancer busy. A steady load would let it converge, so its thresholds alternate between
 * a phase in which every partition should be split and one in which all should be merged.
 */
public final class AggressiveBalancer implements AutoCloseable {
  private static final Duration PHASE = Duration.ofSeconds(20);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
  private static final String NEVER = "1000000000";

  /** The node timeout is so short that a restart or a long fault also starts rebuilds. */
  private static final Map<String, String> SETTINGS =
      Map.ofEntries(
          Map.entry(BalancerSettings.NODE_TIMEOUT.name(), "8s"),
          Map.entry(BalancerSettings.SPLIT_AFTER.name(), "1s"),
          Map.entry(BalancerSettings.SPLIT_REQUIRES_GAIN.name(), "false"),
          Map.entry(BalancerSettings.SPLIT_REPLICAS_MAX.name(), "12"),
          Map.entry(BalancerSettings.MERGE_AFTER.name(), "2s"),
          Map.entry(BalancerSettings.MERGE_LOAD_PERCENT.name(), "25"),
          Map.entry(BalancerSettings.SETTLE_TIME.name(), "0s"),
          Map.entry(BalancerSettings.COOLDOWN.name(), "2s"),
          Map.entry(BalancerSettings.LOAD_WINDOW.name(), "2s"),
          Map.entry(BalancerSettings.RETRY_DELAY.name(), "1s"),
          Map.entry(BalancerSettings.TOLERANCE_PERCENT.name(), "1"),
          Map.entry(BalancerSettings.TOLERANCE_UNITS.name(), "1"),
          // These limits are not enforced, but they would cap the load that counts as cold.
          Map.entry(CapacitySettings.PARTITION_READ_UNITS.name(), NEVER),
          Map.entry(CapacitySettings.PARTITION_WRITE_UNITS.name(), NEVER));

  private static final Map<String, String> SPLIT_PHASE = thresholds("1", "20kB", "60");
  private static final Map<String, String> MERGE_PHASE = thresholds(NEVER, "10GB", "100");

  private final AdminClient admin;
  private final Consumer<String> runLog;
  private final Thread thread = Thread.ofVirtual().name("balancer-phases").unstarted(this::run);

  public AggressiveBalancer(AdminClient admin, Consumer<String> runLog) {
    this.admin = admin;
    this.runLog = runLog;
  }

  private static Map<String, String> thresholds(String units, String bytes, String busyPercent) {
    return Map.of(
        BalancerSettings.SPLIT_WRITE_UNITS.name(), units,
        BalancerSettings.SPLIT_READ_UNITS.name(), units,
        BalancerSettings.SPLIT_BYTES.name(), bytes,
        BalancerSettings.SPLIT_BUSY_PERCENT.name(), busyPercent);
  }

  /** Returns the flags for the control plane's members. */
  public static List<String> flags() {
    return List.of("--balancer=true", "--set=" + ClusterSettings.format(SETTINGS));
  }

  /** Stops new jobs, so that the final checks see a stable cluster. */
  public static void pause(AdminClient admin) {
    admin.settings().set(BalancerSettings.PAUSED.name(), "true");
  }

  public void start() {
    thread.start();
  }

  private void run() {
    try {
      for (boolean split = true; ; split = !split) {
        apply(split ? SPLIT_PHASE : MERGE_PHASE);
        runLog.accept("balancer thresholds set to " + (split ? "split" : "merge"));
        Thread.sleep(PHASE);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Retries while a fault makes the control plane unavailable. */
  private void apply(Map<String, String> settings) throws InterruptedException {
    while (true) {
      try {
        settings.forEach(admin.settings()::set);
        return;
      } catch (AdminException e) {
        runLog.accept("balancer thresholds not set: " + e.getMessage());
        Thread.sleep(RETRY_INTERVAL);
      }
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
