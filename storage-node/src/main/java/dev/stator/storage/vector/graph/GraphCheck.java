package dev.stator.storage.vector.graph;

import dev.stator.storage.vector.distance.Similarity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.IORunnable;

/**
 * Finds how many candidates a search of a graph must keep, by searching for a sample of the graph's
 * own vectors and comparing with the exact results.
 *
 * <p>One search must find the sampled node. Another must find its neighbours without using its
 * links, as the search for a new vector must. Duplicates are not counted, because ten zero vectors
 * would be a right answer that hides a bad graph until they are deleted.
 */
final class GraphCheck {
  private static final int SAMPLES = 128;
  private static final int TOP_K = 10;

  /** The target of 0.95, with a margin for the sampling error. */
  private static final double RECALL_MIN = 0.97;

  /** If the usual width fails, the recall also varies more between kinds of queries. */
  private static final double WIDER_RECALL_MIN = 0.984;

  private static final int[] WIDTHS = {96, 128, 192, 256, 384, 512, 1024, 2048, 4096};

  @SuppressWarnings("ArrayRecordComponent")
  private record Sample(int node, float[] vector, Comparison scorer, BestNodes exact) {}

  private final Graph graph;
  private final Similarity similarity;
  private final IORunnable abortCheck;
  private final FixedBitSet originals;
  private final List<Sample> samples = new ArrayList<>();

  GraphCheck(Graph graph, Similarity similarity, FloatVectorValues vectors, IORunnable abortCheck)
      throws IOException {
    this.graph = graph;
    this.similarity = similarity;
    this.abortCheck = abortCheck;
    this.originals = new FixedBitSet(graph.size());
    for (int node = 0; node < graph.size(); node++) {
      if (graph.separation(node) > 0) {
        originals.set(node);
      }
    }
    drawSamples(vectors);
    searchExactly();
  }

  private void drawSamples(FloatVectorValues vectors) throws IOException {
    var random = new SplittableRandom(~graph.size());
    int remaining = originals.cardinality();
    for (int node = 0; node < graph.size(); node++) {
      if (originals.get(node)
          && random.nextInt(remaining--) < SAMPLES - samples.size()
          && node != graph.entryNode()) {
        float[] vector = vectors.vectorValue(node).clone();
        var scorer = new Comparison(similarity, vectors, vector);
        samples.add(new Sample(node, vector, scorer, new BestNodes(TOP_K)));
      }
    }
  }

  /** Reads each vector once, in the order of the file. */
  private void searchExactly() throws IOException {
    for (int node = 0; node < graph.size(); node++) {
      abortCheck.run();
      for (var sample : samples) {
        if (originals.get(node) && node != sample.node) {
          sample.exact.offer(node, sample.scorer.score(node));
        }
      }
    }
  }

  /** Returns the {@link CheckedGraph#width}. */
  int width() throws IOException {
    if (passes(GraphSearch.CANDIDATES_MIN, RECALL_MIN)) {
      return GraphSearch.CANDIDATES_MIN;
    }
    for (int width : WIDTHS) {
      boolean cheaperThanExact = width * GraphSearch.COMPARISONS_PER_CANDIDATE < graph.size();
      if (cheaperThanExact && passes(width, WIDER_RECALL_MIN)) {
        return width;
      }
    }
    return CheckedGraph.FAILED;
  }

  private boolean passes(int width, double recallMin) throws IOException {
    int expected = Math.min(TOP_K, originals.cardinality() - 1);
    int neighbours = 0;
    int found = 0;
    for (var sample : samples) {
      abortCheck.run();
      float worst = sample.exact.threshold();
      neighbours += Math.min(expected, count(sample, width, true, worst));
      // With dot products, a vector need not be among its own results.
      float own = sample.scorer.score(sample.node);
      if (own < worst || count(sample, width, false, own) > 0) {
        found++;
      }
    }
    return neighbours >= recallMin * expected * samples.size()
        && found >= recallMin * samples.size();
  }

  /** Searches for a sample, and counts the results that reach a score. */
  private int count(Sample sample, int width, boolean excluded, float scoreMin) throws IOException {
    var search = new GraphSearch(graph, sample.scorer, similarity, sample.vector);
    if (excluded) {
      search.exclude(sample.node);
    }
    var results = search.nearest(width, null, Integer.MAX_VALUE);
    return (int) results.stream().filter(result -> result.score() >= scoreMin).count();
  }
}
