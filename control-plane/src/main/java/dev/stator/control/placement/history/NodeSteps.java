package dev.stator.control.placement.history;

import dev.stator.model.heat.ClusterHeat;
import dev.stator.model.heat.HeatRates;
import dev.stator.model.heat.NodeHeat;
import dev.stator.model.heat.PartitionHeat;
import dev.stator.model.history.HistoryRecord.NodeStep;
import dev.stator.model.history.TimeSeries;
import dev.stator.proto.node.LatencyReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the mean load of each storage node in steps of ten seconds. Not thread-safe. */
final class NodeSteps {
  private static final long STEP_MILLIS = 10_000;

  private static final Map<String, ToDoubleFunction<NodeStep>> SERIES =
      Stream.of(
              "fsyncMillis",
              "commitMillis",
              "cpu",
              "machineCpu",
              "heapBytes",
              "residentBytes",
              "diskUsedBytes",
              "replicaBytes",
              "replicas",
              "leaders",
              "readUnits",
              "writeUnits")
          .collect(Collectors.toUnmodifiableMap(name -> name, NodeSteps::mean));

  /** The suffix of the count of samples, for a series that has no value while the node is idle. */
  private static final String SAMPLES = "Samples";

  private final RecordLog log;
  private final long bytesMax;

  NodeSteps(RecordLog log, long bytesMax) {
    this.log = log;
    this.bytesMax = bytesMax;
  }

  private static ToDoubleFunction<NodeStep> mean(String name) {
    return step ->
        step.sums().getOrDefault(name, Double.NaN)
            / step.sums().getOrDefault(name + SAMPLES, (double) step.samples());
  }

  /** Adds one measurement of each node that has reported. */
  void add(ClusterHeat heat, Function<String, LatencyReport> latencies, long nowMillis) {
    var led =
        heat.partitions().values().stream().collect(Collectors.groupingBy(PartitionHeat::leader));
    long start = nowMillis / STEP_MILLIS * STEP_MILLIS;
    heat.nodes()
        .forEach((nodeId, node) ->
            log.put(
                sum(
                    log.nodeStep(nodeId, start),
                    new NodeStep(
                        nodeId,
                        start,
                        1,
                        withLatency(
                            sample(node, led.getOrDefault(nodeId, List.of())),
                            latencies.apply(nodeId))))));
  }

  private static Map<String, Double> withLatency(Map<String, Double> load, LatencyReport latency) {
    var sample = new HashMap<>(load);
    if (latency.fsyncMicros() > 0) {
      sample.put("fsyncMillis", latency.fsyncMicros() / 1e3);
      sample.put("fsyncMillis" + SAMPLES, 1.0);
    }
    if (latency.commitMicros() > 0) {
      sample.put("commitMillis", latency.commitMicros() / 1e3);
      sample.put("commitMillis" + SAMPLES, 1.0);
    }
    return sample;
  }

  /** A value that the node does not report is NaN. */
  private static Map<String, Double> sample(NodeHeat node, List<PartitionHeat> led) {
    var process = node.process();
    var load = led.stream().map(PartitionHeat::rates).reduce(HeatRates.ZERO, HeatRates::plus);
    return Map.of(
        "cpu",
        node.cpu(),
        "machineCpu",
        node.machineCpu(),
        "heapBytes",
        process == null ? Double.NaN : (double) process.heapUsedBytes(),
        "residentBytes",
        process == null || process.residentBytes() == 0
            ? Double.NaN
            : (double) process.residentBytes(),
        "diskUsedBytes",
        node.diskTotalBytes() == 0 ? Double.NaN : (double) node.diskUsedBytes(),
        "replicaBytes",
        (double) node.replicaBytes().values().stream().mapToLong(Long::longValue).sum(),
        "replicas",
        (double) node.replicaBytes().size(),
        "leaders",
        (double) led.size(),
        "readUnits",
        load.readUnits(),
        "writeUnits",
        load.writeUnits());
  }

  private static NodeStep sum(@Nullable NodeStep first, NodeStep second) {
    if (first == null) {
      return second;
    }
    var sums = new HashMap<>(first.sums());
    second.sums().forEach((name, value) -> sums.merge(name, value, Double::sum));
    return new NodeStep(
        first.nodeId(), first.startMillis(), first.samples() + second.samples(), sums);
  }

  /** Drops the oldest steps. */
  void limit() {
    log.limit(NodeStep.class, bytesMax);
  }

  TimeSeries series(String nodeId, long periodMillis, long nowMillis) {
    var window = SeriesWindow.of(periodMillis, STEP_MILLIS, nowMillis);
    return window.series(
        SERIES,
        start -> {
          NodeStep point = null;
          for (long at = start; at < start + window.stepMillis(); at += STEP_MILLIS) {
            var step = log.nodeStep(nodeId, at);
            point = step == null ? point : sum(point, step);
          }
          return point;
        });
  }
}
