package dev.stator.model.table;

/** The function with which a vector index scores a stored vector against the search vector. */
public enum DistanceFunction {
  /** One minus the cosine of the angle, from 0 to 2. It is 1 if either vector is zero. */
  COSINE,
  /** The distance, not its square. */
  EUCLIDEAN,
  /** The only function for which a higher score is better. */
  DOT_PRODUCT;

  /**
   * Returns the score that a search reports. Sums have 64 bits, and the result saturates at the
   * largest finite float.
   */
  public float score(float[] left, float[] right) {
    if (left.length != right.length) {
      throw new IllegalArgumentException(
          "Vectors of " + left.length + " and " + right.length + " dimensions");
    }
    double score =
        switch (this) {
          case COSINE -> cosineDistance(left, right);
          case EUCLIDEAN -> euclideanDistance(left, right);
          case DOT_PRODUCT -> dotProduct(left, right);
        };
    // Adding zero turns -0.0 into 0.0.
    return (float) Math.clamp(score, -Float.MAX_VALUE, Float.MAX_VALUE) + 0.0f;
  }

  /** Compares two scores, so that the better one sorts first. */
  public int compare(float left, float right) {
    return this == DOT_PRODUCT ? Float.compare(right, left) : Float.compare(left, right);
  }

  private static double cosineDistance(float[] left, float[] right) {
    double product = 0;
    double leftSquares = 0;
    double rightSquares = 0;
    for (int i = 0; i < left.length; i++) {
      product += (double) left[i] * right[i];
      leftSquares += (double) left[i] * left[i];
      rightSquares += (double) right[i] * right[i];
    }
    if (leftSquares == 0 || rightSquares == 0) {
      return 1;
    }
    return Math.clamp(1 - product / Math.sqrt(leftSquares * rightSquares), 0.0, 2.0);
  }

  private static double euclideanDistance(float[] left, float[] right) {
    double squares = 0;
    for (int i = 0; i < left.length; i++) {
      double difference = (double) left[i] - right[i];
      squares += difference * difference;
    }
    return Math.sqrt(squares);
  }

  private static double dotProduct(float[] left, float[] right) {
    double product = 0;
    for (int i = 0; i < left.length; i++) {
      product += (double) left[i] * right[i];
    }
    return product;
  }
}
