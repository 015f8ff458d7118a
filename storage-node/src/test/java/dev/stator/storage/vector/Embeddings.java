package dev.stator.storage.vector;

import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * Seeded unit vectors with a common direction and overlapping topics. As with text embeddings, most
 * of a vector's neighbours are farther from it than the origin is.
 */
final class Embeddings {
  static final int DIMENSIONS = 64;

  /** Kinds of data sets: ordinary embeddings, special vectors, or a mix. */
  enum Shape {
    ORDINARY,
    ONE_ZERO,
    ZEROS,
    NEAR_ZEROS,
    CENTRAL_DUPLICATES,
    CENTRAL_NEAR_DUPLICATES,
    ONLY_DUPLICATES,
    NEAR_DUPLICATES,
    ONLY_NEAR_DUPLICATES,
    MIXED_LENGTHS,
    SOME_SHORT,
    SOME_LONG,
    /** Zeros, duplicates and near-duplicates together. */
    COMBINED
  }

  private final SplittableRandom random;
  private final float[] common;
  private final float[][] topics = new float[100][];
  private final float[][] repeated = new float[100][];

  Embeddings(long seed) {
    this.random = new SplittableRandom(seed);
    this.common = near(new float[DIMENSIONS], 1);
    Arrays.setAll(topics, _ -> near(common, 1.5));
    Arrays.setAll(repeated, _ -> next());
  }

  float[] next() {
    return near(topics[random.nextInt(topics.length)], 1.2);
  }

  /** Returns the vector of an item. If few items are special, their numbers are multiples of 5. */
  float[] next(Shape shape, int item) {
    boolean special = item % 20 == 0;
    return switch (shape) {
      case ORDINARY -> next();
      case ONE_ZERO -> scaled(item == 0 ? 0 : 1);
      case ZEROS -> scaled(special ? 0 : 1);
      case NEAR_ZEROS -> scaled(special ? 0.01 : 1);
      case CENTRAL_DUPLICATES -> special ? common : next();
      case CENTRAL_NEAR_DUPLICATES -> special ? near(common, 0.05) : next();
      case ONLY_DUPLICATES -> repeated[item % repeated.length];
      case NEAR_DUPLICATES -> item % 5 == 0 ? near(repeated[random.nextInt(10)], 0.01) : next();
      case ONLY_NEAR_DUPLICATES -> near(repeated[item % repeated.length], 0.05);
      case MIXED_LENGTHS -> scaled(Math.pow(10, random.nextDouble(-1, 1)));
      case SOME_SHORT -> scaled(special ? 0.4 : 1);
      case SOME_LONG -> scaled(special ? 20 : 1);
      case COMBINED ->
          switch (item % 20) {
            case 0 -> scaled(0);
            case 5 -> near(common, 0.05);
            case 10 -> repeated[random.nextInt(3)];
            default -> next();
          };
    };
  }

  private float[] scaled(double length) {
    return times(next(), length);
  }

  /** Adds noise of about a given length, and scales the sum to length 1. */
  private float[] near(float[] center, double noise) {
    var vector = new float[DIMENSIONS];
    double squares = 0;
    for (int i = 0; i < DIMENSIONS; i++) {
      vector[i] = (float) (center[i] + noise * random.nextGaussian() / Math.sqrt(DIMENSIONS));
      squares += vector[i] * vector[i];
    }
    return times(vector, 1 / Math.sqrt(squares));
  }

  private static float[] times(float[] vector, double factor) {
    for (int i = 0; i < vector.length; i++) {
      vector[i] *= (float) factor;
    }
    return vector;
  }
}
