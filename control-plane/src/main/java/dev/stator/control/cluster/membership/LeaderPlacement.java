package dev.stator.control.cluster.membership;

import dev.stator.control.core.nodes.SlownessDetector;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.settings.BalancerSettings;
import dev.stator.proto.node.LatencyReport;
import dev.stator.rpc.membership.MemberDescription;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the control plane's leadership off a slow member, and to the preferred zone. */
public final class LeaderPlacement {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderPlacement.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
  private static final long LAG_ENTRIES_MAX = 100;

  private final String memberId;
  private final Supplier<Collection<MemberDescription>> members;
  private final Supplier<ClusterImage> image;
  private final LongSupplier nanoTime;
  private final SlownessDetector slowness = new SlownessDetector();

  /** Since when each other member has been fit to take over. */
  private final Map<String, Long> fitSinceNanos = new HashMap<>();

  /**
   * @param members describes the members that respond, including this one; none unless it leads
   */
  public LeaderPlacement(
      String memberId,
      Supplier<Collection<MemberDescription>> members,
      Supplier<ClusterImage> image,
      LongSupplier nanoTime) {
    this.memberId = memberId;
    this.members = members;
    this.image = image;
    this.nanoTime = nanoTime;
  }

  public SlownessDetector slowness() {
    return slowness;
  }

  /**
   * Returns the delay until the next round.
   *
   * @param transfer starts a transfer to a member, in the term in which the round began
   */
  public Duration runRound(Consumer<String> transfer) {
    var all = members.get();
    long now = nanoTime.getAsLong();
    var latencies = new HashMap<String, LatencyReport>();
    all.forEach(member -> latencies.put(member.memberId(), member.latency()));
    slowness.update(latencies, _ -> List.of(), now);
    var self = all.stream().filter(member -> member.memberId().equals(memberId)).findAny();
    if (self.isEmpty()) {
      fitSinceNanos.clear();
      return INTERVAL;
    }
    var fit = all.stream().filter(member -> mayTakeOver(member, self.get())).toList();
    fitSinceNanos.keySet().retainAll(fit.stream().map(MemberDescription::memberId).toList());
    fit.forEach(member -> fitSinceNanos.putIfAbsent(member.memberId(), now));
    var target = successor(self.get(), fit, now);
    if (target == null) {
      return INTERVAL;
    }
    fitSinceNanos.clear();
    transfer.accept(target); // before logging, which may need the slow disk
    if (slowness.isSlow(memberId)) {
      LOG.warn(
          "Transferring the control plane's leadership to {}, because this member is slow", target);
    } else {
      LOG.info("Transferring the control plane's leadership to {} in the preferred zone", target);
    }
    return RETRY_DELAY;
  }

  private boolean mayTakeOver(MemberDescription other, MemberDescription self) {
    String id = other.memberId();
    return !id.equals(memberId)
        && self.voters().contains(id)
        && other.inTouch()
        && other.latency().probed()
        && self.latency().linkDelayMicros().containsKey(id)
        && self.appliedIndex() - other.appliedIndex() <= LAG_ENTRIES_MAX
        && !slowness.isSuspected(id);
  }

  private @Nullable String successor(
      MemberDescription self, List<MemberDescription> fit, long now) {
    String zone = BalancerSettings.LEADER_ZONE.get(image.get());
    long settleNanos = BalancerSettings.SETTLE_TIME.get(image.get()).toNanos();
    boolean misplaced = !zone.isEmpty() && !zone.equals(self.az());
    return fit.stream()
        .filter(member ->
            slowness.isSlow(memberId)
                || (misplaced
                    && zone.equals(member.az())
                    && now - fitSinceNanos.getOrDefault(member.memberId(), now) >= settleNanos))
        .max(
            Comparator.comparing((MemberDescription member) -> zone.equals(member.az()))
                .thenComparingLong(MemberDescription::appliedIndex))
        .map(MemberDescription::memberId)
        .orElse(null);
  }
}
