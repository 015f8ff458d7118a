package dev.stator.client.experiment.result;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * Latencies in microseconds, in a form that can be stored and added.
 *
 * @param hdrHistogram in HdrHistogram's compressed encoding and Base64
 */
public record Latencies(String hdrHistogram) {
  private static final long MICROS_MAX = TimeUnit.MINUTES.toMicros(10);

  static Histogram newHistogram() {
    return new Histogram(MICROS_MAX, 3);
  }

  static Latencies of(Histogram histogram) {
    var buffer = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
    int length = histogram.encodeIntoCompressedByteBuffer(buffer);
    return new Latencies(Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length)));
  }

  /**
   * @throws IllegalArgumentException if the encoding is damaged
   */
  public Histogram histogram() {
    try {
      return Histogram.decodeFromCompressedByteBuffer(
          ByteBuffer.wrap(Base64.getDecoder().decode(hdrHistogram)), MICROS_MAX);
    } catch (DataFormatException
        | java.nio.BufferUnderflowException
        | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("a latency histogram is damaged", e);
    }
  }

  Latencies plus(Latencies other) {
    var sum = histogram();
    sum.add(other.histogram());
    return of(sum);
  }
}
