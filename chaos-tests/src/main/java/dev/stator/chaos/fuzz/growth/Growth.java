package dev.stator.chaos.fuzz.growth;

import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A text that grows in one dimension.
 *
 * @param bytesMax the largest size that is worth sending
 */
record Growth(String name, int bytesMax, Function<Size, String> text) {
  Growth(String name, Function<Size, String> text) {
    this(name, GrowingRequest.BYTES_MAX, text);
  }

  String at(Size size) {
    return text.apply(size);
  }

  Growth map(UnaryOperator<String> wrapper) {
    return new Growth(name, bytesMax, text.andThen(wrapper));
  }

  Growth prefixed(String prefix) {
    return new Growth(prefix + name, bytesMax, text);
  }

  Growth upTo(int bytes) {
    return new Growth(name, Math.min(bytes, bytesMax), text);
  }

  /** Returns a request of an operation that carries this text. */
  GrowingRequest in(String operation, Function<String, Request> request) {
    return new GrowingRequest(operation, name, bytesMax, text.andThen(request));
  }
}
