package dev.stator.storage.vector.graph;

import dev.stator.storage.vector.distance.Similarity;
import java.io.IOException;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.BitSet;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.SparseFixedBitSet;
import org.apache.lucene.util.hnsw.NeighborQueue;
import org.apache.lucene.util.hnsw.RandomVectorScorer;
import org.jspecify.annotations.Nullable;

/**
 * One search of a graph, from its top level down.
 *
 * <p>A standard HNSW search keeps the best nodes that it has seen, and ends when it has followed
 * their links. A group of equal or nearly equal vectors can take all those places, and the search
 * then ends at that group. This search therefore also keeps the best <em>distinct</em> nodes: those
 * whose {@link Graph#separation} is not small compared with their distance from the target. Without
 * such groups, the second set is part of the first and costs no comparisons.
 */
public final class GraphSearch {
  /** The fewest candidates that a search of an index keeps. More raise the recall and the cost. */
  public static final int CANDIDATES_MIN = 64;

  /** The vectors that a search compares for each candidate that it keeps. An estimate. */
  public static final int COMPARISONS_PER_CANDIDATE = 20;

  /** Two vectors are near-duplicates if their distance is this share of that to a third one. */
  static final float NEAR_RATIO = 0.33f;

  /**
   * How much farther than the best nodes a distinct node may be. This matters in few dimensions.
   */
  private static final double DETOUR_RATIO = 1.5;

  /** Following only the nearest node of the upper levels sometimes ends in the wrong cluster. */
  private static final int ENTRY_POINTS = 4;

  private static final int DENSE_NODES_MAX = 1 << 17;

  private final Graph graph;
  private final RandomVectorScorer scorer;
  private final DoubleUnaryOperator distanceOfScore;
  private final BitSet visited;
  private final NeighborQueue pending = new NeighborQueue(CANDIDATES_MIN, true);
  private final int[] batch = new int[Graph.LINKS_MAX];
  private final float[] batchScores = new float[Graph.LINKS_MAX];

  /** The nodes that were compared on the upper levels. Each level starts from all of them. */
  private int[] seeds = new int[CANDIDATES_MIN];

  private float[] seedScores = new float[CANDIDATES_MIN];
  private int seedCount;
  private BestNodes best = new BestNodes(1);
  private BestNodes distinct = best;
  private @Nullable Bits accepted;
  private int comparisons;
  private int comparisonsMax = Integer.MAX_VALUE;

  /**
   * @param scorer compares with {@code target}, which is a prepared vector
   */
  public GraphSearch(Graph graph, Comparison scorer, Similarity similarity, float[] target) {
    this(graph, scorer, LinkDistance.ofScores(similarity, target));
  }

  GraphSearch(Graph graph, RandomVectorScorer scorer, DoubleUnaryOperator distanceOfScore) {
    this.graph = graph;
    this.scorer = scorer;
    this.distanceOfScore = distanceOfScore;
    int size = graph.size();
    this.visited = size <= DENSE_NODES_MAX ? new FixedBitSet(size) : new SparseFixedBitSet(size);
  }

  /**
   * Returns up to {@code count} nodes, best first, or none if that takes too many comparisons.
   *
   * @param eligible the nodes that may be returned, or null for all
   */
  public List<ScoredNode> nearest(int count, @Nullable Bits eligible, int comparisonsMax)
      throws IOException {
    this.comparisonsMax = comparisonsMax;
    descendTo(0);
    accepted = eligible;
    searchLevel(0, count, count - count / 4);
    return comparisons > comparisonsMax ? List.of() : best.drain();
  }

  public int comparisons() {
    return comparisons;
  }

  /** Makes the search ignore a node and its links. */
  void exclude(int node) {
    visited.set(node);
  }

  /** Searches the levels above one for the nodes to start from. */
  void descendTo(int level) throws IOException {
    seed(graph.entryNode());
    for (int upper = graph.levels() - 1; upper > level; upper--) {
      searchLevel(upper, ENTRY_POINTS, ENTRY_POINTS);
    }
  }

  /** Searches the next level. Its results are in {@link #best()} and {@link #distinct()}. */
  void searchLevel(int level, int count, int distinctCount) throws IOException {
    best = new BestNodes(count);
    distinct = new BestNodes(distinctCount);
    pending.clear();
    if (level == 0) {
      seed(graph.shortestNode());
    }
    for (int i = seedCount - 1; i >= 0; i--) {
      offer(seeds[i], seedScores[i]);
    }
    while (pending.size() > 0 && comparisons <= comparisonsMax) {
      float score = pending.topScore();
      int node = pending.pop();
      if (score < best.threshold() && score < distinct.threshold()) {
        break;
      }
      if (score >= best.threshold() || isDistinct(node, score)) {
        followLinks(level, node);
      }
    }
  }

  BestNodes best() {
    return best;
  }

  BestNodes distinct() {
    return distinct;
  }

  private void seed(int node) throws IOException {
    if (!visited.getAndSet(node)) {
      comparisons++;
      addSeed(node, scorer.score(node));
    }
  }

  private void addSeed(int node, float score) {
    seeds = ArrayUtil.grow(seeds, seedCount + 1);
    seedScores = ArrayUtil.grow(seedScores, seedCount + 1);
    seeds[seedCount] = node;
    seedScores[seedCount++] = score;
  }

  private void followLinks(int level, int node) throws IOException {
    int links = graph.links(level, node, batch);
    int count = 0;
    for (int i = 0; i < links; i++) {
      if (!visited.getAndSet(batch[i])) {
        batch[count++] = batch[i];
      }
    }
    scorer.bulkScore(batch, batchScores, count);
    comparisons += count;
    for (int i = 0; i < count; i++) {
      offer(batch[i], batchScores[i]);
      if (level > 0) {
        addSeed(batch[i], batchScores[i]);
      }
    }
  }

  private void offer(int node, float score) throws IOException {
    boolean amongDistinct = score > distinct.threshold() && isDistinct(node, score);
    if (amongDistinct || score > best.threshold()) {
      pending.add(node, score);
      if (accepted == null || accepted.get(node)) {
        best.offer(node, score);
        if (amongDistinct) {
          distinct.offer(node, score);
        }
      }
    }
  }

  private boolean isDistinct(int node, float score) throws IOException {
    double distance = distanceOfScore.applyAsDouble(score);
    if (score >= best.threshold()) {
      return graph.separation(node) > NEAR_RATIO * distance;
    }
    double radius = distanceOfScore.applyAsDouble(best.threshold());
    return distance <= DETOUR_RATIO * radius && graph.separation(node) > NEAR_RATIO * radius;
  }
}
