package dev.stator.expression;

import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.AttributePath.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Rejects a path that extends another path of the same expression, or that uses as a map what
 * another uses as a list. The message names both. With more than two paths, DynamoDB sometimes
 * names a second path that does not conflict; Stator does not imitate that.
 */
final class PathOverlaps {
  private final Node root = new Node();

  private static final class Node {
    private final SequencedMap<Step, Node> children = new LinkedHashMap<>();
    private boolean byName;
    private boolean end;
  }

  /**
   * Rejects overlapping paths. It searches from the end, so that it names the same two paths as
   * DynamoDB.
   */
  static void refuse(List<AttributePath> paths) {
    var overlaps = new PathOverlaps();
    paths.reversed().forEach(overlaps::add);
  }

  private void add(AttributePath path) {
    var node = root;
    var steps = path.steps();
    for (int depth = 0; depth < steps.size(); depth++) {
      var step = steps.get(depth);
      boolean byName = step instanceof AttributePath.Name;
      if (!node.children.isEmpty() && node.byName != byName) {
        throw refusal("conflict", path, node, steps.subList(0, depth));
      }
      var child = node.children.get(step);
      boolean last = depth == steps.size() - 1;
      if (child != null && (child.end || last)) {
        throw refusal("overlap", path, child, steps.subList(0, depth + 1));
      }
      if (child == null) {
        child = new Node();
        child.end = last;
        node.byName = byName;
        node.children.put(step, child);
      }
      node = child;
    }
  }

  private static ExpressionException refusal(
      String how, AttributePath path, Node node, List<Step> toNode) {
    var other = new ArrayList<>(toNode);
    for (var at = node; !at.end; at = at.children.lastEntry().getValue()) {
      other.add(at.children.lastEntry().getKey());
    }
    return new ExpressionException(
        "Two document paths "
            + how
            + " with each other; must remove or rewrite one of these paths; path one: "
            + OperandChecks.show(path)
            + ", path two: "
            + OperandChecks.show(new AttributePath(other)));
  }
}
