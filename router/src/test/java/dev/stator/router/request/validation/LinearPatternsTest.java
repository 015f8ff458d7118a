package dev.stator.router.request.validation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Seeds;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class LinearPatternsTest {
  private static final int READS_PER_CHAR_MAX = 5;

  private final Map<String, Pattern> patterns = new TreeMap<>();
  private final Set<Shape.Structure> visited = new HashSet<>();

  /** Fails as soon as it has been read too often. */
  private static final class LimitedText implements CharSequence {
    private final String text;
    private int reads;

    LimitedText(String text) {
      this.text = text;
    }

    @Override
    public char charAt(int index) {
      assertTrue(++reads <= READS_PER_CHAR_MAX * text.length(), "a pattern backtracks");
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }

  LinearPatternsTest() {
    for (var model : List.of(ApiModel.load(), ApiModel.loadAutoScaling(), ApiModel.loadStator())) {
      model.operations().forEach(operation -> collect(model.input(operation)));
    }
  }

  @Test
  void everyPatternReadsEachCharacterOnlyAFewTimes() {
    assertTrue(patterns.size() >= 10, patterns::toString);
    for (var pattern : patterns.values()) {
      for (var unit : List.of("a", "0", "a.", " ", "-")) {
        for (var end : List.of("", "!", "\0", " ", "$")) {
          var text = unit.repeat(20_000) + end;
          var _ = LinearPatterns.matches(pattern, new LimitedText(text));
        }
      }
    }
  }

  @Test
  void everyPatternAcceptsTheSameTexts() {
    var random = new Random(Seeds.get());
    var alphabet = "aZ0._-!\n";
    for (int i = 0; i < 5_000; i++) {
      var text = new StringBuilder();
      random
          .ints(random.nextInt(6), 0, alphabet.length())
          .forEach(c -> text.append(alphabet.charAt(c)));
      for (var pattern : patterns.values()) {
        assertEquals(
            pattern.matcher(text).matches(), LinearPatterns.matches(pattern, text), text::toString);
      }
    }
  }

  private void collect(Shape shape) {
    switch (shape) {
      case Shape.Text text when text.pattern() != null ->
          patterns.put(text.pattern().pattern(), text.pattern());
      case Shape.Sequence list -> collect(list.element());
      case Shape.Dictionary map -> List.of(map.key(), map.value()).forEach(this::collect);
      case Shape.Structure structure when visited.add(structure) ->
          structure.members().forEach(member -> collect(member.shape()));
      default -> {}
    }
  }
}
