package dev.stator.client.experiment.result;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Combines the results that describe the same thing. */
final class Sums {
  private Sums() {}

  /** Keeps the order in which the keys first appear. */
  static <T> List<T> byKey(Stream<T> all, Function<T, Object> key, BinaryOperator<T> plus) {
    return List.copyOf(
        all.collect(Collectors.toMap(key, Function.identity(), plus, LinkedHashMap::new)).values());
  }
}
