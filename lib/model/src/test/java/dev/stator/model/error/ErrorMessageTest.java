package dev.stator.model.error;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ErrorMessageTest {
  private static final String LONGEST_VALUE = "v".repeat(ErrorMessage.VALUE_CHARS_MAX);

  @Test
  void textWithinTheLimitsIsUnchanged() {
    var longest = "m".repeat(ErrorMessage.CHARS_MAX);
    assertEquals(longest, ErrorMessage.of(longest));
    assertEquals(LONGEST_VALUE, ErrorMessage.quote(LONGEST_VALUE));
    assertEquals(LONGEST_VALUE, new ErrorMessage().append(LONGEST_VALUE).append("").toString());
    assertEquals(", a, ", ErrorMessage.join(", ", List.of("", "a", "")));
  }

  @Test
  void aLongMessageKeepsItsStartAndEnd() {
    var text = RequestException.validation("Value " + "x".repeat(100_000) + " is wrong").text();
    assertTrue(text.matches("Value x+\\.\\.\\.x+ is wrong"));
    assertTrue(text.length() <= ErrorMessage.CHARS_MAX);
  }

  @Test
  void controlCharactersCountWithTheirEscapes() {
    var text = ErrorMessage.of("Value " + "\0".repeat(4_000) + " is wrong");
    assertTrue(text.matches("Value \0+\\.\\.\\.\0+ is wrong"));
    assertTrue(text.replace("\0", "escape").length() <= ErrorMessage.CHARS_MAX);
    assertEquals(text, ErrorMessage.of(text));
  }

  @Test
  void aLongValueKeepsItsStart() {
    assertEquals(LONGEST_VALUE + "...", ErrorMessage.quote(LONGEST_VALUE + "v"));
    var euros = "€".repeat(ErrorMessage.VALUE_CHARS_MAX);
    assertEquals(euros + "...", new ErrorMessage().append(Bytes.utf8(euros + euros)).toString());
  }

  @Test
  void joiningStopsAtTheLimit() {
    Iterable<String> endless = () -> Stream.generate(() -> "v").iterator();
    assertEquals(LONGEST_VALUE + "...", ErrorMessage.join("", endless));
  }

  @Test
  void noSurrogatePairIsDivided() {
    for (var before : List.of("", "x")) {
      for (var after : List.of("", "x")) {
        var text = before + "😀".repeat(10_000) + after;
        for (var shortened : List.of(ErrorMessage.of(text), ErrorMessage.quote(text))) {
          assertEquals(shortened, Bytes.utf8(shortened).utf8());
          assertEquals(shortened, ErrorMessage.of(shortened));
        }
      }
    }
  }
}
