package dev.stator.expression;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * DynamoDB's reserved words, which an expression may not use as attribute names in any letter case.
 * SIZE is documented as reserved, but is accepted as a name if no parenthesis follows.
 */
final class ReservedWords {
  private static final Set<String> WORDS = read();

  private ReservedWords() {}

  static boolean contains(String word) {
    return WORDS.contains(word.toUpperCase(Locale.ROOT));
  }

  private static Set<String> read() {
    try (var stream = ReservedWords.class.getResourceAsStream("reserved-words.txt")) {
      if (stream == null) {
        throw new IllegalStateException("The list of reserved words is missing");
      }
      return new String(stream.readAllBytes(), StandardCharsets.US_ASCII)
          .lines()
          .collect(Collectors.toUnmodifiableSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
