package dev.stator.control.core.nodes;

import dev.stator.control.core.nodes.Slowness.Cause;
import dev.stator.proto.node.LatencyReport;
import dev.stator.runtime.cpu.Starvation;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the processes that are much slower than their peers, among storage nodes or among control
 * plane members. Thread-safe.
 *
 * <p>It compares only what the processes measured themselves, never when their reports arrived, so
 * a slow control plane leader blames nobody else. A process must be slower than most others, so a
 * delay that all share blames nobody. It must also be slower than some voter of each of its groups,
 * so a hot partition that saturates the disks of all its replicas blames nobody.
 */
public final class SlownessDetector {
  private static final int FACTOR = 3;
  private static final long STALL_MICROS = 1_000_000;

  /** An election takes several fsyncs in a row. With slower ones, a transfer is an outage. */
  private static final long ELECTION_FSYNC_MICROS_MAX = 250_000;

  /** A slow process must fall below this share of the threshold to recover. */
  private static final double RECOVERY_SHARE = 0.6;

  private final Verdicts<String> processes = new Verdicts<>();
  private final Verdicts<List<String>> links = new Verdicts<>();
  private final Map<String, LatencyReport> probed = new HashMap<>();
  private Map<String, LatencyReport> reports = Map.of();

  /**
   * Call this about once a second.
   *
   * @param recent the current reports, by process
   * @param groups returns the voters of each group of a process
   */
  public synchronized void update(
      Map<String, LatencyReport> recent,
      Function<String, List<List<String>>> groups,
      long nowNanos) {
    reports = Map.copyOf(recent);
    probed.clear();
    probed.putAll(recent);
    probed.values().removeIf(report -> !report.probed());
    var outliers = new HashMap<String, Slowness>();
    probed.forEach((id, report) -> {
      var evidence = evidence(id, report, groups);
      if (evidence != null) {
        outliers.put(id, evidence);
      }
    });
    processes.update(outliers, nowNanos);
    links.update(outlyingLinks(), nowNanos);
  }

  private @Nullable Slowness evidence(
      String id, LatencyReport report, Function<String, List<List<String>>> groups) {
    double share = processes.current().containsKey(id) ? RECOVERY_SHARE : 1;
    for (var cause : Cause.values()) {
      long micros = cause.micros(report);
      if (micros < share * cause.microsMin || !mostPeersHaveCpu(id)) {
        continue;
      }
      long[] all = otherDelays(id, probed.keySet(), cause);
      long reference = all[all.length / 2];
      for (var voters : groups.apply(id)) {
        long[] others = otherDelays(id, voters, cause);
        reference = others.length < 2 ? reference : Math.max(reference, others[0]);
      }
      if (micros >= share * FACTOR * reference) {
        return new Slowness(cause, micros, reference, false);
      }
    }
    return null;
  }

  /** The delays of starved processes vary too much to be compared. False without peers. */
  private boolean mostPeersHaveCpu(String id) {
    long peers = probed.size() - 1L;
    long starved =
        probed.entrySet().stream()
            .filter(
                peer -> !peer.getKey().equals(id) && Starvation.isStarved(peer.getValue().pause()))
            .count();
    return 2 * starved < peers;
  }

  /** Returns them in ascending order. */
  private long[] otherDelays(String id, Collection<String> ids, Cause cause) {
    return ids.stream()
        .filter(other -> !other.equals(id))
        .map(probed::get)
        .filter(Objects::nonNull)
        .mapToLong(report -> delayMicros(report, cause))
        .sorted()
        .toArray();
  }

  /** A peer that is as slow for another cause would be no better as a leader. */
  private static long delayMicros(LatencyReport report, Cause cause) {
    return Stream.of(Cause.values())
        .filter(each -> each == cause || each.micros(report) >= each.microsMin)
        .mapToLong(each -> each.micros(report))
        .max()
        .orElse(0);
  }

  /** Finds the links that are much slower than another link at each of their ends. */
  private Map<List<String>, Slowness> outlyingLinks() {
    var outliers = new HashMap<List<String>, Slowness>();
    probed.forEach((id, report) ->
        report
            .linkDelayMicros()
            .forEach((peer, forward) -> {
              var other = probed.get(peer);
              if (other != null && isHealthyEnd(id, report) && isHealthyEnd(peer, other)) {
                long micros = Math.min(forward, other.linkDelayMicros().getOrDefault(id, forward));
                long reference =
                    Math.max(delayMicros(report, Cause.LINK), delayMicros(other, Cause.LINK));
                if (micros >= Math.max(Cause.LINK.microsMin, FACTOR * reference)) {
                  outliers.put(
                      Stream.of(id, peer).sorted().toList(),
                      new Slowness(Cause.LINK, micros, reference, false));
                }
              }
            }));
    return outliers;
  }

  private boolean isHealthyEnd(String id, LatencyReport report) {
    return report.linkDelayMicros().size() >= 2 && !processes.isSuspectedOrSlow(id);
  }

  public synchronized Set<String> reporting() {
    return reports.keySet();
  }

  public synchronized boolean isSlow(String id) {
    return processes.current().containsKey(id);
  }

  /**
   * Whether a process should get no leaders. That starts before a verdict, because a leader with a
   * stalled disk resigns sooner.
   */
  public synchronized boolean isSuspected(String id) {
    var report = reports.getOrDefault(id, LatencyReport.NONE);
    return processes.isSuspectedOrSlow(id)
        || report.diskStallMicros() >= STALL_MICROS
        || report.writeDelayMicros() >= ELECTION_FSYNC_MICROS_MAX
        || Starvation.isStarved(report.pause());
  }

  /** Returns the slow processes that still report, by ID. */
  public synchronized Map<String, Slowness> slowProcesses() {
    var slow = new TreeMap<>(processes.current());
    slow.keySet().retainAll(reports.keySet());
    return slow;
  }

  /** Returns the slow links between healthy processes, by their ends. They move no leaders. */
  public synchronized Map<List<String>, Slowness> slowLinks() {
    var slow = new HashMap<>(links.current());
    slow.keySet()
        .removeIf(
            ends -> !reports.keySet().containsAll(ends) || ends.stream().anyMatch(this::isSlow));
    return slow;
  }
}
