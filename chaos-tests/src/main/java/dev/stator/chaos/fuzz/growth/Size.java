package dev.stator.chaos.fuzz.growth;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The approximate length of the part of a request that grows.
 *
 * @param seed selects among the variants of a request; the same for all sizes that are compared
 * @param serial differs for each request, so that no cache has seen its names
 */
public record Size(int bytes, long seed, int serial) {
  Size divide(int parts) {
    return new Size(Math.max(1, bytes / parts), seed, serial);
  }

  /** Returns how many units of this length fit, at least one. */
  int count(int unitBytes) {
    return Math.max(1, bytes / unitBytes);
  }

  /** Returns a name that no other request has. */
  String name(int index) {
    return "n" + Integer.toString(serial, 36) + "_" + Integer.toString(index, 36);
  }

  String letters() {
    return name(0) + repeat("a");
  }

  String repeat(String unit) {
    return unit.repeat(count(unit.length()));
  }

  /** Joins as many elements as fit. */
  String join(String separator, IntFunction<String> element) {
    var text = new StringBuilder(element.apply(0));
    for (int i = 1; ; i++) {
      var next = element.apply(i);
      if (text.length() + separator.length() + next.length() > bytes) {
        return text.toString();
      }
      text.append(separator).append(next);
    }
  }

  /** Joins one element for each unit, whatever the elements' length. */
  String join(int unitBytes, String separator, IntFunction<String> element) {
    return IntStream.range(0, count(unitBytes))
        .mapToObj(element)
        .collect(Collectors.joining(separator));
  }

  String nest(String open, String core, String close) {
    int depth = count(open.length() + close.length());
    return open.repeat(depth) + core + close.repeat(depth);
  }

  <T> T choose(List<T> variants) {
    return variants.get(Math.floorMod(seed, variants.size()));
  }
}
