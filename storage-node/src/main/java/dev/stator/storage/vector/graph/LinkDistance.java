package dev.stator.storage.vector.graph;

import dev.stator.storage.vector.distance.Similarity;
import java.io.IOException;
import java.util.function.DoubleUnaryOperator;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.hnsw.RandomVectorScorer;

/**
 * The metric by which links are chosen. A score is a negated distance. Used by one thread.
 *
 * <p>It is the Euclidean distance of the prepared vectors. A dot product is not a metric, so those
 * vectors are first inverted: x becomes x / |x|². The vectors whose product with q exceeds s are
 * then those in a ball with the radius |q| / 2s.
 */
final class LinkDistance implements RandomVectorScorer {
  private final Similarity similarity;
  private final Comparison comparison;
  private final float[] lengths;
  private int origin;

  LinkDistance(Similarity similarity, FloatVectorValues vectors, IORunnable abortCheck)
      throws IOException {
    this.similarity = similarity;
    var metric = similarity == Similarity.COSINE ? similarity : Similarity.EUCLIDEAN;
    this.comparison = new Comparison(metric, vectors.copy(), new float[vectors.dimension()]);
    this.lengths = new float[vectors.size()];
    for (int node = 0; node < lengths.length; node++) {
      abortCheck.run();
      lengths[node] = similarity.length(vectors.vectorValue(node));
    }
  }

  /** Returns the function from a similarity with a prepared vector to a distance in this metric. */
  static DoubleUnaryOperator ofScores(Similarity similarity, float[] target) {
    return switch (similarity) {
      case COSINE -> score -> Math.sqrt(-score);
      case EUCLIDEAN -> score -> -score;
      case DOT_PRODUCT -> {
        double length = similarity.length(target);
        yield score -> score > 0 ? length / (2 * score) : 0;
      }
    };
  }

  float length(int node) {
    return lengths[node];
  }

  /** Sets the node from which distances are measured. */
  void from(int node) throws IOException {
    origin = node;
    comparison.setScoringOrdinal(node);
  }

  float to(int node) throws IOException {
    return distance(node, comparison.score(node));
  }

  private float distance(int node, float score) {
    if (score == 0) {
      return 0;
    }
    double distance =
        switch (similarity) {
          case COSINE -> Math.sqrt(-score);
          case EUCLIDEAN -> -score;
          case DOT_PRODUCT -> -score / ((double) lengths[origin] * lengths[node]);
        };
    return Math.clamp((float) distance, Float.MIN_VALUE, Float.MAX_VALUE);
  }

  @Override
  public float score(int node) throws IOException {
    return -to(node);
  }

  @Override
  public float bulkScore(int[] nodes, float[] scores, int count) throws IOException {
    comparison.bulkScore(nodes, scores, count);
    float best = Float.NEGATIVE_INFINITY;
    for (int i = 0; i < count; i++) {
      scores[i] = -distance(nodes[i], scores[i]);
      best = Math.max(best, scores[i]);
    }
    return best;
  }

  @Override
  public int maxOrd() {
    return lengths.length;
  }
}
