package dev.stator.storage.vector.graph;

/**
 * A graph with the result of its {@link GraphCheck}.
 *
 * @param width the candidates that a search must keep in place of {@link
 *     GraphSearch#CANDIDATES_MIN}, or {@link #FAILED}
 * @param removedNodes the nodes that merges have removed since the graph was built from scratch
 */
public record CheckedGraph(Graph graph, int width, int removedNodes) {
  /** The width of a graph whose recall is always too low. Its vectors are searched exactly. */
  public static final int FAILED = Integer.MAX_VALUE;
}
