package dev.stator.storage.vector.distance;

import dev.stator.model.table.DistanceFunction;
import java.lang.foreign.MemorySegment;

/** Ranks vectors in the same order as a {@link DistanceFunction}. Higher is better. */
public enum Similarity {
  /**
   * Compares unit vectors by their distance. Their dot product would round small angles to zero.
   */
  COSINE,
  EUCLIDEAN,
  DOT_PRODUCT;

  /** A smaller sum of squares may have lost terms to underflow. */
  private static final float SQUARES_MIN = 1e-30f;

  /** The squared distance of unit vectors at a right angle, whose cosine distance is 1. */
  private static final float ORTHOGONAL = 2;

  public static Similarity of(DistanceFunction function) {
    return switch (function) {
      case COSINE -> COSINE;
      case EUCLIDEAN -> EUCLIDEAN;
      case DOT_PRODUCT -> DOT_PRODUCT;
    };
  }

  /** Returns the form of a vector that is stored and compared. It may be the same array. */
  public float[] prepare(float[] vector) {
    if (this != COSINE) {
      return vector;
    }
    double squares = 0;
    for (float value : vector) {
      squares += (double) value * value;
    }
    var unit = new float[vector.length];
    if (squares == 0) {
      unit[0] = Float.MAX_VALUE; // Its distance to any unit vector overflows, which identifies it.
      return unit;
    }
    double scale = 1 / Math.sqrt(squares);
    for (int i = 0; i < unit.length; i++) {
      unit[i] = (float) (vector[i] * scale);
    }
    return unit;
  }

  /**
   * Compares two prepared vectors. The result is finite: a sum that overflows is redone in 64 bits.
   */
  public float between(float[] left, float[] right) {
    if (this == DOT_PRODUCT) {
      float product = Kernels.BEST.dotProduct(left, right);
      return Float.isFinite(product) ? product : DistanceFunction.DOT_PRODUCT.score(left, right);
    }
    float squares = Kernels.BEST.squaredDistance(left, right);
    if (this == COSINE) {
      return Float.isFinite(squares) ? -squares : -ORTHOGONAL;
    }
    return squares >= SQUARES_MIN && Float.isFinite(squares)
        ? (float) -Math.sqrt(squares)
        : -DistanceFunction.EUCLIDEAN.score(left, right);
  }

  /** Returns the length of a prepared vector. It is finite, and 0 for the zero vector. */
  public float length(float[] prepared) {
    if (this == COSINE) {
      return prepared[0] == Float.MAX_VALUE ? 0 : 1;
    }
    double squares = 0;
    for (float value : prepared) {
      squares += (double) value * value;
    }
    return (float) Math.min(Math.sqrt(squares), Float.MAX_VALUE);
  }

  /** Whether {@link #inPlace} can be used. Without SIMD, comparing a copy is faster. */
  public static boolean comparesInPlace() {
    return Kernels.BEST instanceof SimdKernel;
  }

  /**
   * Compares a prepared vector with one in a mapped file. Returns NaN if the sum overflows or
   * underflows, and the caller must use {@link #between}.
   */
  public float inPlace(float[] left, MemorySegment file, long offset) {
    if (this == DOT_PRODUCT) {
      float product = SimdKernel.dotProduct(left, file, offset);
      return Float.isFinite(product) ? product : Float.NaN;
    }
    float squares = SimdKernel.squaredDistance(left, file, offset);
    if (squares < SQUARES_MIN || !Float.isFinite(squares)) {
      return Float.NaN;
    }
    return this == COSINE ? -squares : (float) -Math.sqrt(squares);
  }
}
