package dev.stator.control;

import dev.stator.control.placement.events.FindingRecorder;
import dev.stator.control.placement.history.EventCollector;
import dev.stator.control.placement.history.LoadHistory;
import dev.stator.replication.Peer;
import dev.stator.rpc.control.HistoryClient;
import dev.stator.rpc.health.HealthMonitor;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.time.Duration;
import java.util.List;

/**
 * Adds health findings to the timeline. The leader does this for the cluster. A member without a
 * leader records its own view separately, because it may be the one that is cut off.
 */
final class TimelineSurveys implements BackgroundLoop.Task {
  static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final Duration QUIET_INTERVAL = Duration.ofSeconds(20);

  /** A survey reads the state of every replica, so large clusters are surveyed less often. */
  private static final long INTERVAL_MILLIS_PER_PARTITION = 5;

  private static final Duration INTERVAL_MAX = Duration.ofSeconds(30);

  private final MemberContext member;
  private final HealthMonitor monitor;
  private final EventCollector collector;
  private final FindingRecorder asLeader;
  private final FindingRecorder withoutLeader;
  private boolean wasWithoutLeader;

  TimelineSurveys(MemberContext member, LoadHistory history, HealthMonitor monitor) {
    this.member = member;
    this.monitor = monitor;
    this.collector =
        new EventCollector(
            history,
            (address, cursor) -> HistoryClient.copyEvents(member.fencedChannel(address), cursor));
    this.asLeader = new FindingRecorder("", history, member.clock());
    this.withoutLeader = new FindingRecorder(member.config().memberId(), history, member.clock());
  }

  @Override
  public Duration run() {
    if (member.folder().clusterId().isEmpty()) {
      return INTERVAL;
    }
    if (member.leadership().serving()) {
      recordAsLeader();
    }
    recordOwnView();
    boolean quiet = member.leadership().serving() && asLeader.isQuiet();
    return Duration.ofMillis(
        Math.clamp(
            member.image().partitions().size() * INTERVAL_MILLIS_PER_PARTITION,
            (quiet ? QUIET_INTERVAL : INTERVAL).toMillis(),
            INTERVAL_MAX.toMillis()));
  }

  private void recordAsLeader() {
    long term = member.leadership().status().term();
    collector.collectFrom(
        member.members().stream()
            .filter(peer -> !peer.id().equals(member.config().memberId()))
            .map(Peer::serviceAddress)
            .toList());
    var report = monitor.reportOnce();
    var status = member.leadership().status();
    if (report != null && status.serving() && status.term() == term) {
      asLeader.record(term, report.problems(), member.image());
    }
  }

  /** It takes two rounds without a leader, so that an election records nothing. */
  private void recordOwnView() {
    boolean hasLeader = member.leadership().inTouch();
    if (hasLeader) {
      withoutLeader.record(0, List.of(), member.image());
    } else if (wasWithoutLeader) {
      var report = monitor.reportOnce();
      if (report != null) {
        withoutLeader.record(0, report.problems(), member.image());
      }
    }
    wasWithoutLeader = !hasLeader;
  }
}
