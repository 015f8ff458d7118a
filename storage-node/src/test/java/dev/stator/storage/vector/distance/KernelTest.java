package dev.stator.storage.vector.distance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.table.DistanceFunction;
import dev.stator.testing.Seeds;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

class KernelTest {
  private static final int OFFSET = 3;

  private final Random random = new Random(Seeds.get());

  @Test
  void theScalarKernelAgreesWithTheScores() {
    check(new ScalarKernel());
  }

  @Test
  void theSimdKernelLoadsAndAgreesWithTheScores() throws ReflectiveOperationException {
    Assumptions.assumeTrue(
        Object.class.getModule().isExported("jdk.internal.module", getClass().getModule()),
        "needs the --add-exports option that Maven passes");
    check(Kernels.simd());
    check(
        new Kernel() {
          @Override
          public float dotProduct(float[] left, float[] right) {
            return SimdKernel.dotProduct(left, stored(right), OFFSET);
          }

          @Override
          public float squaredDistance(float[] left, float[] right) {
            return SimdKernel.squaredDistance(left, stored(right), OFFSET);
          }
        });
    float[] huge = {3e38f, -3e38f};
    float[] tiny = {1e-30f, 0};
    assertEquals(-5, Similarity.EUCLIDEAN.inPlace(new float[2], stored(3, 4), OFFSET));
    assertEquals(-2, Similarity.COSINE.inPlace(new float[] {1, 0}, stored(0, 1), OFFSET));
    assertEquals(11, Similarity.DOT_PRODUCT.inPlace(new float[] {1, 2}, stored(3, 4), OFFSET));
    assertEquals(Float.NaN, Similarity.DOT_PRODUCT.inPlace(huge, stored(huge), OFFSET));
    assertEquals(Float.NaN, Similarity.EUCLIDEAN.inPlace(tiny, stored(huge), OFFSET));
    assertEquals(Float.NaN, Similarity.EUCLIDEAN.inPlace(new float[2], stored(tiny), OFFSET));
  }

  private static MemorySegment stored(float... vector) {
    var file = ByteBuffer.allocateDirect(OFFSET + vector.length * Float.BYTES);
    file.position(OFFSET).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(vector);
    return MemorySegment.ofBuffer(file.position(0));
  }

  private void check(Kernel kernel) {
    for (int length = 1; length < 70; length++) {
      var left = new float[length];
      var right = new float[length];
      for (int i = 0; i < length; i++) {
        left[i] = random.nextFloat(-1, 1);
        right[i] = random.nextFloat(-1, 1);
      }
      float distance = DistanceFunction.EUCLIDEAN.score(left, right);
      assertEquals(distance * distance, kernel.squaredDistance(left, right), 1e-3);
      assertEquals(
          DistanceFunction.DOT_PRODUCT.score(left, right), kernel.dotProduct(left, right), 1e-3);
    }
  }
}
