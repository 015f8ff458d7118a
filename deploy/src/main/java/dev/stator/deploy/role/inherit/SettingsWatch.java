package dev.stator.deploy.role.inherit;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.health.ReplicaRules;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the cluster map for a running role. It saves the settings that the role inherits, and
 * reports those that differ. If the role has started before it could learn the cluster's account or
 * region, it restarts the server's roles.
 */
public final class SettingsWatch implements AutoCloseable {
  /** No log level hides this logger's warnings. */
  private static final Logger LOG = LoggerFactory.getLogger("settings");

  private static final Duration INTERVAL = Duration.ofMillis(500);

  /** Applies while the role's readiness waits for a round. */
  private static final Duration FIRST_INTERVAL = Duration.ofMillis(50);

  /** A new cluster usually has its partitions within this time after a node has registered. */
  private static final Duration FORMATION_TIME = Duration.ofSeconds(5);

  private final SettingsInheritance inheritance;
  private final Supplier<ClusterImage> map;
  private final Runnable restart;
  private final BackgroundLoop loop = new BackgroundLoop("settings-watch", this::runRound);

  private Supplier<Map<String, String>> routerValues = Map::of;
  private Predicate<ClusterImage> record = _ -> true;
  private @Nullable ClusterImage checked;
  private long checkedNanos;
  private String lastWarning = "";
  private volatile List<Finding> findings = List.of();
  private volatile @Nullable String notReadyBecause;

  /**
   * @param inheritance it must have been resolved
   * @param restart starts all roles of the process again
   */
  public SettingsWatch(
      SettingsInheritance inheritance, Supplier<ClusterImage> map, Runnable restart) {
    this.inheritance = inheritance;
    this.map = map;
    this.restart = restart;
    this.notReadyBecause = unknownScope();
  }

  /** Makes a router's watch record its settings. Call it before {@link #start}. */
  public void recordWith(RouterRecorder recorder, ControlPlaneClient controlPlane) {
    routerValues = recorder::values;
    record = image -> recorder.record(image, controlPlane);
  }

  public void start() {
    loop.start();
  }

  /** Returns the current differences. Thread-safe. */
  public List<Finding> findings() {
    return findings;
  }

  /** Returns why the role may not have its final account and region, or null. Thread-safe. */
  public @Nullable String notReadyBecause() {
    return notReadyBecause;
  }

  private @Nullable String unknownScope() {
    return inheritance.isFinal() ? null : "the cluster's account and region are not known yet";
  }

  Duration runRound() {
    var image = map.get();
    if (checked == null
        || image.version() != checked.version()
        || !image.clusterId().equals(checked.clusterId())) {
      if (!check(image)) {
        return INTERVAL;
      }
      checked = image;
      checkedNanos = System.nanoTime();
    } else if (inheritance.role() == ProcessRole.STORAGE_NODE
        && image.partitions().isEmpty()
        && !image.nodes().isEmpty()
        && System.nanoTime() - checkedNanos > FORMATION_TIME.toNanos()) {
      var finding = ReplicaRules.noPartitions(image);
      warnOnce(finding.message() + " " + finding.advice());
    }
    return notReadyBecause == null ? INTERVAL : FIRST_INTERVAL;
  }

  /** Returns false if the map must be checked again. */
  private boolean check(ClusterImage image) {
    inheritance.learn(image);
    var missed = inheritance.missed();
    notReadyBecause = missed.isEmpty() ? unknownScope() : "it must restart to inherit " + missed;
    boolean saved = save();
    if (!missed.isEmpty()) {
      // A router waits for the partitions, so that it does not interrupt the cluster's formation.
      if (saved && (inheritance.isFinal() || inheritance.role() != ProcessRole.ROUTER)) {
        warnOnce("Restarting to inherit " + missed + " from the cluster.");
        restart.run();
      }
      return saved;
    }
    boolean recorded = record.test(image);
    var before = findings;
    var after =
        SettingDifferences.of(inheritance.role(), inheritance.running(), routerValues.get(), image);
    // While a router's own values are on their way into the record, only a failure is certain.
    findings =
        after.stream().filter(each -> recorded || each.level() == Finding.Level.FAILURE).toList();
    for (var finding : findings) {
      if (!before.contains(finding)) {
        LOG.warn(
            "A setting of this {} differs. {} {}",
            new Shareable(inheritance.role().id()),
            finding.message(),
            finding.advice());
      }
    }
    return recorded && saved;
  }

  private boolean save() {
    try {
      inheritance.save();
      return true;
    } catch (IOException e) {
      warnOnce(
          "Cannot save the settings that this server inherits (%s). Make the data directory writable, or set them on this server."
              .formatted(e));
      return false;
    }
  }

  private void warnOnce(String warning) {
    if (!warning.equals(lastWarning)) {
      lastWarning = warning;
      LOG.warn("{}", warning);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
