package dev.stator.control.placement.balance.policy;

import dev.stator.control.placement.balance.policy.model.PolicySettings;
import dev.stator.control.placement.balance.policy.state.Amounts;
import dev.stator.control.placement.balance.policy.state.Dimension;
import dev.stator.control.placement.balance.policy.state.JobKind;
import dev.stator.control.placement.balance.policy.state.NodeView;
import dev.stator.control.placement.balance.policy.state.Round;
import dev.stator.control.placement.balance.policy.state.Shift;
import dev.stator.runtime.text.Figures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/**
 * Scores moves and transfers against one cost for the whole cluster: the sum, over all nodes and
 * dimensions, of the squared usage in units of that dimension's tolerance.
 *
 * <p>A rebalancing action must lower this cost. So the rules for load, counts and bytes cannot undo
 * each other's work, and under a steady load they run out of actions. Against noise, rebalancing
 * starts only when a node is outside the tolerance, and then continues to half of the tolerance.
 */
final class Imbalance {
  private static final Dimension[] DIMENSIONS = Dimension.values();

  /** Smaller reductions of the cost are not worth a job. */
  private static final double GAIN_MIN = 0.01;

  /** An action must shift at least this share of the tolerance. */
  private static final double AMOUNT_MIN = 0.05;

  /** The target must stay below the source's old usage by this share of the amount. */
  private static final double MARGIN = 0.25;

  /** A node with a dominant replica only gives away loads of at least this share of the gap. */
  private static final double DOMINATED_AMOUNT_MIN = 0.1;

  /** A load average may be off by this share of the node's largest replica. */
  private static final double LOAD_UNCERTAINTY = 0.2;

  /** Differences of less than this share of the split size are never worth a move. */
  private static final double BYTES_TOLERANCE_MIN = 0.1;

  private final Amounts clusterMeans;
  private final Map<String, Amounts> zoneMeans = new HashMap<>();
  private final Amounts tolerances;

  /** Scales the thresholds: 1 to start rebalancing, less to continue it. */
  private final double hysteresis;

  Imbalance(Round round) {
    var settings = round.settings();
    var nodes = round.nodes().stream().filter(NodeView::isInService).toList();
    clusterMeans = means(nodes);
    nodes.stream()
        .collect(Collectors.groupingBy(NodeView::zone))
        .forEach((zone, members) -> zoneMeans.put(zone, means(members)));
    tolerances =
        Amounts.from(dimension ->
            Math.max(toleranceMin(dimension, settings), settings.tolerance() * mean(dimension)));
    var history = round.history();
    boolean rebalancing = history.millisSinceRebalancing() < settings.cooldownMillis();
    if (rebalancing && round.jobs(JobKind.MOVE) > 0) {
      history.markRebalancing();
    }
    hysteresis = rebalancing ? 0.5 : 1;
  }

  private static double toleranceMin(Dimension dimension, PolicySettings settings) {
    return switch (dimension) {
      case LOAD -> (double) settings.toleranceUnits();
      case BYTES -> settings.splitBytes() * BYTES_TOLERANCE_MIN;
      case REPLICAS, LEADERS -> 1;
    };
  }

  private static Amounts means(List<NodeView> nodes) {
    return Amounts.from(
        dimension -> nodes.stream().mapToDouble(node -> node.usage(dimension)).average().orElse(0));
  }

  private double mean(Dimension dimension) {
    return clusterMeans.get(dimension);
  }

  /** Zones differ in size, so two nodes of one zone are compared with that zone's mean. */
  private double mean(Dimension dimension, NodeView source, NodeView target) {
    var means = source.zone().equals(target.zone()) ? zoneMeans.get(source.zone()) : null;
    return means == null ? mean(dimension) : means.get(dimension);
  }

  /** Returns whether the source is too far above the mean, or the target too far below it. */
  boolean isUneven(Dimension dimension, NodeView source, NodeView target) {
    double mean = mean(dimension, source, target);
    double band = tolerances.get(dimension) * hysteresis;
    return source.usage(dimension) > target.usage(dimension)
        && (source.usage(dimension) >= mean + band || target.usage(dimension) <= mean - band);
  }

  /**
   * Returns whether the node is far from its zone's or the cluster's mean. One node of each uneven
   * pair is.
   */
  boolean isOutlier(Dimension dimension, NodeView node) {
    double usage = node.usage(dimension);
    double band = tolerances.get(dimension) * hysteresis;
    return DoubleStream.of(mean(dimension), mean(dimension, node, node))
        .anyMatch(mean -> usage >= mean + band || usage <= mean - band);
  }

  List<NodeView> outliers(Dimension dimension, List<NodeView> nodes) {
    return nodes.stream().filter(node -> isOutlier(dimension, node)).toList();
  }

  /** Returns how much a shift lowers the cost, or 0 if it is not worth a job for this dimension. */
  double benefit(Dimension dimension, Shift shift, NodeView source, NodeView target) {
    double tolerance = tolerances.get(dimension);
    double amount = shift.amount(dimension);
    double gap = gap(dimension, source, target);
    if (amount < tolerance * AMOUNT_MIN
        || gap - amount < Math.max(tolerance, amount) * MARGIN
        || isFutile(dimension, source, amount, gap)) {
      return 0;
    }
    double gain = gain(shift, source, target);
    return gain < GAIN_MIN ? 0 : gain;
  }

  /**
   * Returns how much more the source certainly has than the target. Without the allowance, small
   * replicas would move back and forth as the load of one large replica fluctuates.
   */
  private double gap(Dimension dimension, NodeView source, NodeView target) {
    double gap = source.usage(dimension) - target.usage(dimension);
    double largest = source.largestReplicaLoad() + target.largestReplicaLoad();
    return dimension == Dimension.LOAD ? gap - LOAD_UNCERTAINTY * hysteresis * largest : gap;
  }

  /** Moving all the small replicas away from one that alone exceeds the mean achieves little. */
  private boolean isFutile(Dimension dimension, NodeView source, double amount, double gap) {
    return dimension == Dimension.LOAD
        && source.largestReplicaLoad() > mean(dimension)
        && amount < gap * DOMINATED_AMOUNT_MIN;
  }

  /** Returns how much a shift lowers the cost; negative if it raises it. */
  double gain(Shift shift, NodeView source, NodeView target) {
    double gain = 0;
    for (var dimension : DIMENSIONS) {
      double amount = shift.amount(dimension);
      double gap = gap(dimension, source, target);
      double tolerance = tolerances.get(dimension);
      gain += 2 * amount * (gap - amount) / (tolerance * tolerance);
    }
    return gain;
  }

  /** Returns the reason for an action that evens out a dimension. */
  String describe(Dimension dimension, NodeView source, NodeView target) {
    return "%s has %s and %s has %s; the mean is %s."
        .formatted(
            source.id(),
            format(dimension, source.usage(dimension)),
            target.id(),
            format(dimension, target.usage(dimension)),
            format(dimension, mean(dimension, source, target)));
  }

  private static String format(Dimension dimension, double value) {
    var plural = Math.round(value) == 1 ? "" : "s";
    return switch (dimension) {
      case LOAD -> "a load of " + Figures.rounded(value) + " units/s";
      case REPLICAS -> Figures.rounded(value) + " replica" + plural;
      case LEADERS -> Figures.rounded(value) + " leader" + plural;
      case BYTES -> Figures.size(Math.round(value));
    };
  }
}
