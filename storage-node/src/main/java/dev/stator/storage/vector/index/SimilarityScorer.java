package dev.stator.storage.vector.index;

import dev.stator.storage.vector.distance.Similarity;
import dev.stator.storage.vector.graph.Comparison;
import java.io.IOException;
import org.apache.lucene.codecs.hnsw.FlatVectorsScorer;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.util.hnsw.RandomVectorScorer;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;

/**
 * Makes Lucene compare vectors with {@link Similarity}. Lucene's own functions use SIMD only if its
 * module was added at start-up, and they reject zero vectors and overflow on large values.
 */
final class SimilarityScorer implements FlatVectorsScorer {
  /** Returns the value that stands for a similarity in a segment's metadata. */
  static VectorSimilarityFunction tag(Similarity similarity) {
    return switch (similarity) {
      case COSINE -> VectorSimilarityFunction.COSINE;
      case EUCLIDEAN -> VectorSimilarityFunction.EUCLIDEAN;
      case DOT_PRODUCT -> VectorSimilarityFunction.MAXIMUM_INNER_PRODUCT;
    };
  }

  static Similarity similarity(VectorSimilarityFunction tag) {
    return switch (tag) {
      case COSINE -> Similarity.COSINE;
      case EUCLIDEAN -> Similarity.EUCLIDEAN;
      case DOT_PRODUCT, MAXIMUM_INNER_PRODUCT -> Similarity.DOT_PRODUCT;
    };
  }

  @Override
  public RandomVectorScorerSupplier getRandomVectorScorerSupplier(
      VectorSimilarityFunction tag, KnnVectorValues values) {
    var floats = (FloatVectorValues) values;
    return new RandomVectorScorerSupplier() {
      @Override
      public UpdateableRandomVectorScorer scorer() throws IOException {
        return new Comparison(similarity(tag), floats.copy(), new float[floats.dimension()]);
      }

      @Override
      public RandomVectorScorerSupplier copy() {
        return this;
      }
    };
  }

  @Override
  public RandomVectorScorer getRandomVectorScorer(
      VectorSimilarityFunction tag, KnnVectorValues values, float[] target) throws IOException {
    return new Comparison(similarity(tag), ((FloatVectorValues) values).copy(), target);
  }

  @Override
  public RandomVectorScorer getRandomVectorScorer(
      VectorSimilarityFunction tag, KnnVectorValues values, byte[] target) {
    throw new UnsupportedOperationException("a vector index holds only floats");
  }
}
