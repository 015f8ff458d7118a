package dev.stator.control.placement.history;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ScanInterval;
import dev.stator.model.heat.KeyLoad;
import dev.stator.model.history.HistoryPage;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.RefusedException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member's history current. The leader records heat and changes of the map every two
 * seconds, and the other members copy what has changed on the leader. Used by one thread.
 */
public final class HistoryUpdater {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryUpdater.class);
  private static final long EXPIRY_INTERVAL_MILLIS = 20_000;

  /** Followers copy after the leader has recorded the frame. */
  private static final long LEADER_OFFSET_MILLIS = 20;

  private static final long FOLLOWER_OFFSET_MILLIS = 300;

  /** The current role of this member. */
  public enum Role {
    LEADER,
    FOLLOWER,
    WITHOUT_LEADER
  }

  private final LoadHistory history;
  private final Supplier<ClusterImage> map;
  private final Supplier<@Nullable KeyLoad> heat;
  private final Function<HistoryPage.Cursor, HistoryPage> leader;
  private final InstantSource clock;
  private volatile ClusterImage seen = ClusterImage.EMPTY;
  private HistoryPage.Cursor cursor = HistoryPage.Cursor.START;
  private Role previousRole = Role.WITHOUT_LEADER;
  private long expiredMillis;

  /** The leader's map version at the last copy, or 0 if unknown. */
  private long copiedMapVersion;

  /**
   * @param heat returns the current load by key, or null if no node has reported
   * @param leader fetches the leader's changes; it may block
   */
  public HistoryUpdater(
      LoadHistory history,
      Supplier<ClusterImage> map,
      Supplier<@Nullable KeyLoad> heat,
      Function<HistoryPage.Cursor, HistoryPage> leader,
      InstantSource clock) {
    this.history = history;
    this.map = map;
    this.heat = heat;
    this.leader = leader;
    this.clock = clock;
  }

  /**
   * Whether a round should run now, so that a split gets its exact time. Large clusters wait for
   * the next round. Thread-safe.
   */
  public boolean partitionsChanged() {
    var image = map.get();
    return ScanInterval.CHECK.of(image).isZero() && MapDifference.partitionsChanged(seen, image);
  }

  /** Returns the delay until the next round. */
  public Duration runRound(Role role) {
    var before = seen;
    var image = map.get();
    seen = image;
    // A member without a leader may be replaying its log, whose changes are not new.
    boolean wasCurrent = previousRole != Role.WITHOUT_LEADER;
    previousRole = role;
    boolean expires = Math.abs(clock.millis() - expiredMillis) >= EXPIRY_INTERVAL_MILLIS;
    // A table that is missing from an older map can be new.
    boolean hasCopiedMap = copiedMapVersion > 0 && image.version() >= copiedMapVersion;
    if (expires && (role == Role.LEADER || hasCopiedMap)) {
      history.removeDeletedTables();
    }
    if (role == Role.LEADER) {
      history.recordChanges(wasCurrent ? before : image, image);
      history.recordHeat(heat);
    } else if (role == Role.FOLLOWER) {
      copy();
    }
    long now = clock.millis();
    if (expires) {
      expiredMillis = now;
      history.expire();
    }
    long offset = role == Role.LEADER ? LEADER_OFFSET_MILLIS : FOLLOWER_OFFSET_MILLIS;
    return Duration.ofMillis(
        HeatFrames.FINE_MILLIS - Math.floorMod(now - offset, HeatFrames.FINE_MILLIS));
  }

  private void copy() {
    try {
      HistoryPage page;
      do {
        page = leader.apply(cursor);
        if (!history.copy(page)) {
          return;
        }
        cursor = page.next();
        copiedMapVersion = page.mapVersion();
      } while (page.more());
    } catch (ControlPlaneUnavailableException | RefusedException e) {
      // A leader of an earlier release refuses the call.
      LOG.debug("The load history was not copied: {}", e.getMessage());
    }
  }
}
