package dev.stator.control.placement.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.placement.history.HistoryUpdater;
import dev.stator.control.placement.history.LoadHistory;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.heat.ClusterHeat;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.heat.NodeProcess;
import dev.stator.model.history.ClusterEvent;
import dev.stator.proto.history.HistoryPageCodec;
import dev.stator.proto.history.TrafficCodec;
import dev.stator.proto.node.LatencyReport;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeHistoryRecorderTest {
  private static final ClusterImage IMAGE =
      new ClusterImage(
          "test",
          1,
          Map.of("n1", new NodeRecord("n1", "r", "a", "h", "h:1", "h:2", "h:3", null, false)),
          new TreeMap<>(),
          Map.of());

  private long now = 1_800_000_000_000L;
  private final InstantSource clock = () -> Instant.ofEpochMilli(now);
  private LoadHistory history = new LoadHistory(() -> IMAGE, clock, 128 << 20);
  private NodeHistoryRecorder monitor = monitor("c1");
  private long term = 1;

  /** Null while the node is down. */
  private @Nullable NodeProcess process;

  private NodeHistoryRecorder monitor(String memberId) {
    var reports = new NodeReports(() -> now * 1_000_000, () -> now);
    return new NodeHistoryRecorder(
        memberId, history, _ -> process != null, clock, reports::listened);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i += 2) {
      var nodes =
          process == null
              ? Map.<String, NodeHeat>of()
              : Map.of("n1", new NodeHeat("n1", i % 10 / 10.0, 1, 5, 10, Map.of(1L, 7L), process));
      var latency = new LatencyReport(i * 1_000L, 0, 0, 0, 0, 0, Map.of(), false);
      monitor.runRound(term, IMAGE, new ClusterHeat(nodes, Map.of()), _ -> latency);
      now += 2_000;
    }
  }

  private void start(String release) {
    process = new NodeProcess(release, now, 0, 2, 100, 200, 300);
  }

  private void failOver(String memberId) {
    var leader = history;
    history = new LoadHistory(() -> IMAGE, clock, 128 << 20);
    new HistoryUpdater(
            history,
            () -> IMAGE,
            () -> null,
            cursor -> HistoryPageCodec.decode(HistoryPageCodec.encode(leader.changesAfter(cursor))),
            clock)
        .runRound(HistoryUpdater.Role.FOLLOWER);
    monitor = monitor(memberId);
    term++;
  }

  @Test
  void eachChangeIsReportedOnceAcrossFailovers() {
    pass(8); // A new leader has not heard from the node yet.
    start("0.2.0");
    pass(4);
    start("0.2.0");
    pass(4);
    process = null;
    pass(4);
    failOver("c2");
    pass(20);
    start("0.3.0");
    pass(4);

    assertEquals(
        List.of(
            "Member c1 became the leader of the control plane in term 1.",
            "Node n1 restarted.",
            "Node n1 is down. It has sent no heartbeat for 10 seconds.",
            "Member c2 became the leader of the control plane in term 2.",
            "Node n1 is up again.",
            "Node n1 changed from release 0.2.0 to 0.3.0."),
        history.events("", 0).reversed().stream().map(ClusterEvent::text).toList());
  }

  @Test
  void aDeadNodeKeepsItsMeanLoadAndItsRelease() {
    start("0.2.0");
    var last = process;
    pass(10);
    process = null;
    pass(12);
    failOver("c2");

    var node = TrafficCodec.decode(TrafficCodec.encode(history.nodeSeries("n1", 20_000)));
    assertEquals(last, node.process());
    assertEquals(List.of(0.4, Double.NaN), node.series().series().get("cpu"));
    assertEquals(List.of(300.0, Double.NaN), node.series().series().get("residentBytes"));
    // Samples without an operation do not lower the mean.
    assertEquals(List.of(5.0, Double.NaN), node.series().series().get("fsyncMillis"));
    assertEquals(List.of(Double.NaN, Double.NaN), node.series().series().get("commitMillis"));
  }
}
