package dev.stator.router.request.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.model.error.RequestException;
import dev.stator.model.item.DecimalNumber;
import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.Test;

class LegacyErrorMessagesTest {
  @Test
  void aNumberOutOfRangeIsJudgedAsBigDecimalWould() {
    for (var digits : List.of("1", "-10", "+001.50", "0", "0.00", ".001", "٠١٠", "12.", "0.0100")) {
      for (long bound : List.of(1L << 31, -(1L << 31), Long.MAX_VALUE - 6, Long.MIN_VALUE + 6)) {
        for (int offset = -6; offset <= 6; offset++) {
          var text = digits + (offset % 2 == 0 ? "e" : "E") + (bound + offset);
          var error = assertThrows(RequestException.class, () -> DecimalNumber.parse(text)).text();
          assertEquals(expected(text, error), LegacyErrorMessages.number(text, error), text);
        }
      }
    }
  }

  private static String expected(String text, String error) {
    try {
      var number = new BigDecimal(text);
      return (long) number.precision() - number.scale() == 1L << 31
          ? "Number underflow. Attempting to store a number with magnitude smaller than supported range"
          : error;
    } catch (NumberFormatException e) {
      return "The parameter cannot be converted to a numeric value: " + text;
    }
  }
}
