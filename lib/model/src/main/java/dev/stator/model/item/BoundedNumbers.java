package dev.stator.model.item;

import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * Limits the length of big numbers from outside the process. Parsing one takes quadratic time, and
 * printing one is also slower than linear. {@link NumberCodec} reads text of any length in linear
 * time.
 */
public final class BoundedNumbers {
  private static final int CHARS_MAX = 2_000;

  /** Allows 38 significant digits and many trailing zeros. */
  private static final int BITS_MAX = 4_096;

  private BoundedNumbers() {}

  /**
   * @throws NumberFormatException if the text is not a number, or is too long
   */
  public static BigDecimal decimal(String text) {
    return new BigDecimal(checked(text));
  }

  /**
   * @throws NumberFormatException if the text is not an integer, or is too long
   */
  public static BigInteger integer(String text) {
    return new BigInteger(checked(text));
  }

  /** Throws DynamoDB's validation error if the digits of an attribute value are far too many. */
  public static void checkDigits(BigInteger unscaled) {
    if (unscaled.bitLength() > BITS_MAX) {
      throw NumberCodec.tooManyDigits();
    }
  }

  private static String checked(String text) {
    if (text.length() > CHARS_MAX) {
      throw new NumberFormatException("A number has more than " + CHARS_MAX + " characters");
    }
    return text;
  }
}
