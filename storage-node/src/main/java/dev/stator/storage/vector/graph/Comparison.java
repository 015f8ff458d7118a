package dev.stator.storage.vector.graph;

import dev.stator.storage.vector.distance.Similarity;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.apache.lucene.codecs.lucene95.HasIndexSlice;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.store.MemorySegmentAccessInput;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;
import org.jspecify.annotations.Nullable;

/** Compares one vector with those of a segment. Used by one thread. */
public final class Comparison
    extends UpdateableRandomVectorScorer.AbstractUpdateableRandomVectorScorer {
  private static final int CACHE_LINE_BYTES = 64;
  private static final int PREFETCH_BYTES_MAX = 4096;

  private final Similarity similarity;
  private final FloatVectorValues vectors;
  private final float[] target;
  private final long vectorBytes;

  /** The mapped vectors, or null if each must be copied, for example to decrypt it. */
  private final @Nullable MemorySegment file;

  @SuppressWarnings("UnusedVariable") // It keeps the compiler from removing the prefetching reads.
  private int prefetchedSum;

  public Comparison(Similarity similarity, FloatVectorValues vectors, float[] target)
      throws IOException {
    super(vectors);
    this.similarity = similarity;
    this.vectors = vectors;
    this.target = target;
    this.vectorBytes = (long) target.length * Float.BYTES;
    this.file =
        Similarity.comparesInPlace()
                && vectors instanceof HasIndexSlice stored
                && stored.getSlice() instanceof MemorySegmentAccessInput mapped
            ? mapped.segmentSliceOrNull(0, mapped.length())
            : null;
  }

  @Override
  public float score(int ordinal) throws IOException {
    float score =
        file == null ? Float.NaN : similarity.inPlace(target, file, ordinal * vectorBytes);
    return Float.isNaN(score) ? similarity.between(target, vectors.vectorValue(ordinal)) : score;
  }

  @Override
  public float bulkScore(int[] ordinals, float[] scores, int count) throws IOException {
    if (file != null) {
      prefetchedSum += prefetch(file, ordinals, count);
    }
    return super.bulkScore(ordinals, scores, count);
  }

  /**
   * Reads a byte of each cache line. The reads are independent, so their cache misses overlap,
   * which saves a third of a graph search's time.
   */
  private int prefetch(MemorySegment mapped, int[] ordinals, int count) {
    int sum = 0;
    long bytes = Math.min(vectorBytes, PREFETCH_BYTES_MAX);
    for (long line = 0; line < bytes; line += CACHE_LINE_BYTES) {
      for (int i = 0; i < count; i++) {
        sum += mapped.get(ValueLayout.JAVA_BYTE, ordinals[i] * vectorBytes + line);
      }
    }
    return sum;
  }

  @Override
  public void setScoringOrdinal(int ordinal) throws IOException {
    System.arraycopy(vectors.vectorValue(ordinal), 0, target, 0, target.length);
  }
}
