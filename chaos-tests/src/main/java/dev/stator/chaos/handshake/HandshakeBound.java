package dev.stator.chaos.handshake;

import dev.stator.chaos.check.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Limits the handshakes of each Raft and gRPC port between two readings of its counters, to 20 and
 * one a second for each role that calls the port. Thread-safe.
 *
 * <p>A caller keeps fewer than 20 connections to a port, and all its timeouts together repeat fewer
 * than one a second. The limit grows with the elapsed time, so a slow machine does not exceed it.
 * It does not grow with the number of partitions or requests.
 */
final class HandshakeBound {
  private static final int BURST = 20;
  private static final Pattern COUNTER =
      Pattern.compile(
          "(?m)^stator_tls_handshakes_total\\{role=\"([\\w-]+)\",port=\"(raft|grpc)\",result=\"(\\w+)\",?} (\\S+)");

  private record Port(String member, String role, String name) {}

  private record Reading(long count, long startNanos) {}

  private final int members;
  private final int nodes;
  private final int routers;
  private final boolean ignoresFailures;
  private final Map<Port, Reading> last = new HashMap<>();
  private final Map<String, Long> totals = new TreeMap<>();
  private final List<String> violations = new ArrayList<>();
  private double highestShare;

  HandshakeBound(int members, int nodes, int routers, boolean ignoresFailures) {
    this.members = members;
    this.nodes = nodes;
    this.routers = routers;
    this.ignoresFailures = ignoresFailures;
  }

  /** Adds a page of metrics that was read between two times. */
  synchronized void add(String member, String metrics, long startNanos, long endNanos) {
    var counts = new HashMap<Port, Long>();
    COUNTER
        .matcher(metrics)
        .results()
        .filter(row -> !(ignoresFailures && row.group(3).equals("failed")))
        .forEach(row ->
            counts.merge(
                new Port(member, row.group(1), row.group(2)),
                (long) Double.parseDouble(row.group(4)),
                Long::sum));
    counts.forEach((port, count) -> {
      var before = last.put(port, new Reading(count, startNanos));
      if (before != null) {
        // A restart resets the counters.
        long added = count < before.count ? count : count - before.count;
        check(port, added, (endNanos - before.startNanos) / 1e9);
      }
    });
  }

  private void check(Port port, long added, double seconds) {
    double limit = callers(port) * (BURST + seconds);
    totals.merge(port.name, added, Long::sum);
    highestShare = Math.max(highestShare, added / limit);
    if (added > limit) {
      violations.add(
          String.format(
              Locale.ROOT,
              "the %s port of %s (%s) had %d handshakes in %.0f s, but the limit is %.0f",
              port.name,
              port.member,
              port.role,
              added,
              seconds,
              limit));
    }
  }

  /** The run's own commands count as a caller of gRPC ports. */
  private int callers(Port port) {
    return port.name.equals("grpc")
        ? members + nodes + routers + 1
        : Math.max(1, (port.role.equals("control-plane") ? members : nodes) - 1);
  }

  synchronized Verdict judge() {
    if (!violations.isEmpty()) {
      return new Verdict.Violation(String.join("; ", violations));
    }
    return last.isEmpty()
        ? new Verdict.Undecided("no process exports its handshakes")
        : new Verdict.Pass(
            totals + ", at most " + Math.round(100 * highestShare) + "% of a port's limit");
  }
}
