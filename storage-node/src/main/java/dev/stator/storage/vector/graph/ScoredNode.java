package dev.stator.storage.vector.graph;

/** A node and its similarity to some vector. Higher is better. */
public record ScoredNode(int node, float score) {
  /** Applies only to a score of {@link LinkDistance}. */
  float distance() {
    return -score;
  }
}
