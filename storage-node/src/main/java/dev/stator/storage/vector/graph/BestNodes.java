package dev.stator.storage.vector.graph;

import java.util.List;
import org.apache.lucene.util.hnsw.NeighborQueue;

/** Keeps the nodes with the highest scores. Of equal scores, it keeps the first. */
final class BestNodes {
  private final int capacity;
  private final NeighborQueue worstFirst;
  private float threshold = Float.NEGATIVE_INFINITY;

  BestNodes(int capacity) {
    this.capacity = capacity;
    this.worstFirst = new NeighborQueue(capacity, false);
  }

  /** Returns the score that a node must exceed to be kept. */
  float threshold() {
    return threshold;
  }

  void offer(int node, float score) {
    if (score > threshold) {
      worstFirst.insertWithOverflow(node, score);
      if (worstFirst.size() == capacity) {
        threshold = worstFirst.topScore();
      }
    }
  }

  /** Removes the nodes, and returns them best first. */
  List<ScoredNode> drain() {
    var nodes = new ScoredNode[worstFirst.size()];
    for (int i = nodes.length - 1; i >= 0; i--) {
      float score = worstFirst.topScore();
      nodes[i] = new ScoredNode(worstFirst.pop(), score);
    }
    return List.of(nodes);
  }
}
