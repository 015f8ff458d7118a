package dev.stator.chaos.fuzz.growth;

import java.util.List;
import java.util.function.Function;

/**
 * A request that can be built at any size.
 *
 * @param dimension the member that grows, and how
 * @param bytesMax the largest size that is worth sending
 * @param preparation requests that store the data which the request reads
 */
public record GrowingRequest(
    String operation,
    String dimension,
    int bytesMax,
    Function<Size, List<Request>> preparation,
    Function<Size, Request> request) {
  /** Leaves room for the rest of a request within the API's limit of 16 MiB. */
  public static final int BYTES_MAX = 15_000_000;

  GrowingRequest(
      String operation, String dimension, int bytesMax, Function<Size, Request> request) {
    this(operation, dimension, bytesMax, _ -> List.of(), request);
  }

  /** Returns the unique name, such as {@code PutItem/Item:wide}. */
  public String name() {
    return operation + "/" + dimension;
  }
}
