package dev.stator.storage.vector.distance;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.ByteOrder;

/**
 * The kernel that uses the JDK's Vector API. {@link Kernels} loads that module first.
 *
 * <p>The API is called through constant method handles, which the JIT compiler inlines. The build
 * therefore needs no incubator module, and a JDK with a changed API gets the scalar kernel.
 */
final class SimdKernel implements Kernel {
  static final int LANES;

  private static final ValueLayout.OfFloat STORED_FLOAT =
      ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final Object ZERO;
  private static final float[] ZEROS;
  private static final MethodHandle LOAD;
  private static final MethodHandle LOAD_STORED;
  private static final MethodHandle ADD;
  private static final MethodHandle SUBTRACT;
  private static final MethodHandle MULTIPLY;
  private static final MethodHandle SUM;

  static {
    try {
      var lookup = MethodHandles.lookup();
      var floats = api("FloatVector");
      var speciesType = api("VectorSpecies");
      var species = floats.getField("SPECIES_PREFERRED").get(null);
      LANES = (int) speciesType.getMethod("length").invoke(species);
      ZERO = floats.getMethod("zero", speciesType).invoke(null, species);
      ZEROS = new float[LANES];
      var load =
          lookup.findStatic(
              floats,
              "fromArray",
              MethodType.methodType(floats, speciesType, float[].class, int.class));
      LOAD =
          MethodHandles.insertArguments(load, 0, species)
              .asType(MethodType.methodType(Object.class, float[].class, int.class));
      var loadStored =
          lookup.findStatic(
              floats,
              "fromMemorySegment",
              MethodType.methodType(
                  floats, speciesType, MemorySegment.class, long.class, ByteOrder.class));
      LOAD_STORED =
          MethodHandles.insertArguments(
                  MethodHandles.insertArguments(loadStored, 3, STORED_FLOAT.order()), 0, species)
              .asType(MethodType.methodType(Object.class, MemorySegment.class, long.class));
      ADD = binary(lookup, "add");
      SUBTRACT = binary(lookup, "sub");
      MULTIPLY = binary(lookup, "mul");
      var reduce =
          lookup.findVirtual(
              floats,
              "reduceLanes",
              MethodType.methodType(float.class, api("VectorOperators$Associative")));
      SUM =
          MethodHandles.insertArguments(reduce, 1, api("VectorOperators").getField("ADD").get(null))
              .asType(MethodType.methodType(float.class, ZERO.getClass()))
              .asType(MethodType.methodType(float.class, Object.class));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the Vector API has changed", e);
    }
  }

  private static Class<?> api(String name) throws ClassNotFoundException {
    return Class.forName(Kernels.MODULE + "." + name);
  }

  /** The casts to the concrete class let the compiler keep the operands in registers. */
  private static MethodHandle binary(MethodHandles.Lookup lookup, String name)
      throws ReflectiveOperationException {
    var floats = api("FloatVector");
    return lookup
        .findVirtual(floats, name, MethodType.methodType(floats, api("Vector")))
        .asType(MethodType.methodType(floats, ZERO.getClass(), ZERO.getClass()))
        .asType(MethodType.genericMethodType(2));
  }

  @Override
  public float dotProduct(float[] left, float[] right) {
    int i = 0;
    float sum;
    try {
      Object sums = (Object) LOAD.invokeExact(ZEROS, 0);
      for (; i <= left.length - LANES; i += LANES) {
        Object product =
            (Object)
                MULTIPLY.invokeExact(
                    (Object) LOAD.invokeExact(left, i), (Object) LOAD.invokeExact(right, i));
        sums = (Object) ADD.invokeExact(product, sums);
      }
      sum = (float) SUM.invokeExact(sums);
    } catch (Throwable e) {
      throw unchecked(e);
    }
    for (; i < left.length; i++) {
      sum += left[i] * right[i];
    }
    return sum;
  }

  @Override
  public float squaredDistance(float[] left, float[] right) {
    int i = 0;
    float sum;
    try {
      Object sums = (Object) LOAD.invokeExact(ZEROS, 0);
      for (; i <= left.length - LANES; i += LANES) {
        Object difference =
            (Object)
                SUBTRACT.invokeExact(
                    (Object) LOAD.invokeExact(left, i), (Object) LOAD.invokeExact(right, i));
        Object square = (Object) MULTIPLY.invokeExact(difference, difference);
        sums = (Object) ADD.invokeExact(square, sums);
      }
      sum = (float) SUM.invokeExact(sums);
    } catch (Throwable e) {
      throw unchecked(e);
    }
    for (; i < left.length; i++) {
      float difference = left[i] - right[i];
      sum += difference * difference;
    }
    return sum;
  }

  static float dotProduct(float[] left, MemorySegment file, long offset) {
    int i = 0;
    float sum;
    try {
      Object sums = (Object) LOAD.invokeExact(ZEROS, 0);
      for (; i <= left.length - LANES; i += LANES) {
        Object product =
            (Object)
                MULTIPLY.invokeExact(
                    (Object) LOAD.invokeExact(left, i),
                    (Object) LOAD_STORED.invokeExact(file, offset + (long) i * Float.BYTES));
        sums = (Object) ADD.invokeExact(product, sums);
      }
      sum = (float) SUM.invokeExact(sums);
    } catch (Throwable e) {
      throw unchecked(e);
    }
    for (; i < left.length; i++) {
      sum += left[i] * file.get(STORED_FLOAT, offset + (long) i * Float.BYTES);
    }
    return sum;
  }

  static float squaredDistance(float[] left, MemorySegment file, long offset) {
    int i = 0;
    float sum;
    try {
      Object sums = (Object) LOAD.invokeExact(ZEROS, 0);
      for (; i <= left.length - LANES; i += LANES) {
        Object difference =
            (Object)
                SUBTRACT.invokeExact(
                    (Object) LOAD.invokeExact(left, i),
                    (Object) LOAD_STORED.invokeExact(file, offset + (long) i * Float.BYTES));
        Object square = (Object) MULTIPLY.invokeExact(difference, difference);
        sums = (Object) ADD.invokeExact(square, sums);
      }
      sum = (float) SUM.invokeExact(sums);
    } catch (Throwable e) {
      throw unchecked(e);
    }
    for (; i < left.length; i++) {
      float difference = left[i] - file.get(STORED_FLOAT, offset + (long) i * Float.BYTES);
      sum += difference * difference;
    }
    return sum;
  }

  private static RuntimeException unchecked(Throwable failure) {
    if (failure instanceof Error error) {
      throw error;
    }
    return new IllegalStateException(failure);
  }
}
