package dev.stator.model.item;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorMessage;
import dev.stator.model.error.RequestException;

/**
 * An order-preserving, prefix-free encoding of numbers, which can therefore be part of a key.
 *
 * <p>A number other than zero is {@code 0.d1 d2 d3... * 100^e} with digits of base 100, the first
 * and the last of them not zero, and e from -64 to 63: together at most 38 decimal digits and
 * DynamoDB's range of magnitudes.
 *
 * <pre>
 * positive   81 | e + 64 | d1 + 1 | d2 + 1 ... | 00
 * zero       80
 * negative   7F | the complement of every byte after the sign of its absolute value
 * </pre>
 *
 * The terminator 00 sorts before every digit, so a number is smaller than one that extends its
 * digits. The complement reverses this for negative numbers. DynamoDB's size of a number follows
 * from the length of these bytes.
 */
public final class NumberCodec {
  /**
   * The most bytes that an encoded number takes: sign, exponent, 20 digits (38 decimals not
   * aligned) and terminator.
   */
  public static final int ENCODED_BYTES_MAX = 23;

  /** The most characters that the text of a number takes: sign, "0.", 129 zeros and 38 digits. */
  public static final int TEXT_CHARS_MAX = 172;

  static final int DIGITS_MAX = 38;
  static final int EXPONENT_MAX = 125;
  static final int EXPONENT_MIN = -130;

  static final byte NEGATIVE = 0x7f;
  static final byte ZERO = (byte) 0x80;
  static final byte POSITIVE = (byte) 0x81;
  static final int EXPONENT_BIAS = 64;

  /** The powers of 100 that {@link #toFloat} scales by. */
  private static final double[] POWERS = new double[EXPONENT_BIAS + 10];

  static {
    for (int i = 0; i < POWERS.length; i++) {
      POWERS[i] = Double.parseDouble("1e" + 2 * i);
    }
  }

  private NumberCodec() {}

  /**
   * Encodes the number in {@code text} at {@code out[at]}, where {@link #ENCODED_BYTES_MAX} bytes
   * must be free, and returns the position after it.
   *
   * @throws RequestException with DynamoDB's message if the text is not a number, is out of range
   *     or has more than 38 significant digits
   */
  public static int encode(CharSequence text, byte[] out, int at) {
    int length = text.length();
    if (length == 0) {
      throw notNumeric(text);
    }
    boolean negative = text.charAt(0) == '-';
    int position = negative || text.charAt(0) == '+' ? 1 : 0;
    int digits = 0; // digits seen, including leading zeros
    int point = -1; // digits before the decimal point
    int first = -1; // the first non-zero digit: its text position and digit index
    int firstDigit = 0;
    int last = -1; // the same for the last non-zero digit
    int lastDigit = 0;
    for (; position < length; position++) {
      char c = text.charAt(position);
      int digit = digit(c);
      if (digit >= 0) {
        if (digit > 0) {
          last = position;
          lastDigit = digits;
          if (first < 0) {
            first = position;
            firstDigit = digits;
          }
        }
        digits++;
      } else if (c == '.' && point < 0) {
        point = digits;
      } else {
        break;
      }
    }
    if (digits == 0) {
      throw notNumeric(text);
    }
    if (first < 0) {
      firstDigit = digits - 1; // zero has a magnitude too: that of its last digit
    }
    long exponent = (point < 0 ? digits : point) - firstDigit - 1L;
    if (position < length) {
      exponent += exponentPart(text, position);
    }
    if (first >= 0 && lastDigit - firstDigit >= DIGITS_MAX) {
      throw tooManyDigits();
    }
    checkRange(exponent);
    if (first < 0) {
      out[at] = ZERO;
      return at + 1;
    }
    return write(text, first, last, (int) exponent, negative, out, at);
  }

  /**
   * Rejects a number that is out of range, given that its first significant digit has the weight
   * 10^exponent.
   */
  static void checkRange(long exponent) {
    if (exponent > EXPONENT_MAX) {
      throw overflow();
    }
    if (exponent < EXPONENT_MIN) {
      throw RequestException.validation(
          "Number underflow. Attempting to store a number with magnitude smaller than supported range");
    }
  }

  public static RequestException tooManyDigits() {
    return RequestException.validation(
        "Attempting to store more than 38 significant digits in a Number");
  }

  static RequestException overflow() {
    return RequestException.validation(
        "Number overflow. Attempting to store a number with magnitude larger than supported range");
  }

  private static RequestException notNumeric(CharSequence text) {
    return RequestException.validation(
        "The parameter cannot be converted to a numeric value: " + ErrorMessage.quote(text));
  }

  /** Returns the value of a decimal digit of any script, or -1 for another character. */
  private static int digit(char c) {
    return c < 128 ? (c >= '0' && c <= '9' ? c - '0' : -1) : Character.digit(c, 10);
  }

  /**
   * Parses an exponent such as "e+12", which must end the text. A value that overflows an int is
   * clamped, because it is far out of range anyway.
   */
  private static int exponentPart(CharSequence text, int from) {
    if ((text.charAt(from) | 0x20) != 'e') {
      throw notNumeric(text);
    }
    try {
      long value = Long.parseLong(text, from + 1, text.length(), 10);
      return Math.clamp(value, Integer.MIN_VALUE, Integer.MAX_VALUE);
    } catch (NumberFormatException e) {
      throw notNumeric(text);
    }
  }

  /**
   * Writes the digits from {@code first} to {@code last}, the first of which has the weight
   * 10^exponent.
   */
  private static int write(
      CharSequence text, int first, int last, int exponent, boolean negative, byte[] out, int at) {
    int flip = negative ? 0xff : 0;
    int pairs = Math.floorDiv(exponent, 2) + 1;
    int position = at;
    out[position++] = negative ? NEGATIVE : POSITIVE;
    out[position++] = (byte) ((pairs + EXPONENT_BIAS) ^ flip);
    int pending = (exponent & 1) == 0 ? 0 : -1; // the tens digit of an incomplete pair, if any
    for (int i = first; i <= last; i++) {
      int digit = digit(text.charAt(i));
      if (digit < 0) {
        continue; // the point
      }
      if (pending < 0) {
        pending = digit;
      } else {
        out[position++] = (byte) ((pending * 10 + digit + 1) ^ flip);
        pending = -1;
      }
    }
    if (pending >= 0) {
      out[position++] = (byte) ((pending * 10 + 1) ^ flip);
    }
    out[position++] = (byte) flip;
    return position;
  }

  /** The length of the number that begins at {@code array[at]}. */
  public static int length(byte[] array, int at) {
    if (array[at] == ZERO) {
      return 1;
    }
    byte end = (byte) (array[at] == NEGATIVE ? 0xff : 0);
    int position = at + 2;
    while (array[position] != end) {
      position++;
    }
    return position + 1 - at;
  }

  /**
   * DynamoDB's size of a number that takes {@code length} encoded bytes and begins with {@code
   * sign}.
   */
  static int size(byte sign, int length) {
    if (sign == ZERO) {
      return 1;
    }
    return Math.min(21, length - 2 + (sign == NEGATIVE ? 1 : 0));
  }

  /**
   * Writes a number as DynamoDB prints it, in plain notation and ASCII, at {@code out[at]}, where
   * {@link #TEXT_CHARS_MAX} bytes must be free, and returns the position after it.
   */
  public static int writeText(byte[] array, int offset, int length, byte[] out, int at) {
    if (array[offset] == POSITIVE) {
      int whole = (array[offset + 1] & 0xff) - EXPONENT_BIAS;
      if (whole >= 0 && whole <= length - 3) {
        return writePlainText(array, offset + 2, whole, out, at);
      }
    }
    return writeAnyText(array, offset, length, out, at);
  }

  /**
   * Writes a positive number whose digits are all stored, as those of prices and counts usually
   * are. The loop ends at the terminator, because a counted one would be unrolled.
   *
   * @param whole the number of pairs before the point
   */
  private static int writePlainText(byte[] array, int firstPair, int whole, byte[] out, int at) {
    int from = firstPair;
    int point = firstPair + whole;
    int to = at;
    if (whole == 0) {
      out[to++] = '0';
    } else if (array[from] <= 10) {
      out[to++] = (byte) ('0' + array[from++] - 1);
    }
    for (int stored = array[from]; stored != 0; stored = array[++from]) {
      if (from == point) {
        out[to++] = '.';
      }
      int tens = ((stored - 1) * 103) >> 10; // divides 0 to 99 by 10
      out[to++] = (byte) ('0' + tens);
      out[to++] = (byte) ('0' + stored - 1 - 10 * tens);
    }
    return from > point && out[to - 1] == '0' ? to - 1 : to;
  }

  private static int writeAnyText(byte[] array, int offset, int length, byte[] out, int at) {
    int position = at;
    if (array[offset] == ZERO) {
      out[position++] = '0';
      return position;
    }
    int flip = array[offset] == NEGATIVE ? 0xff : 0;
    if (flip != 0) {
      out[position++] = '-';
    }
    int pairs = length - 3;
    int whole = ((array[offset + 1] ^ flip) & 0xff) - EXPONENT_BIAS; // pairs before the point
    if (whole <= 0) {
      out[position++] = '0';
      out[position++] = '.';
      for (int i = whole; i < 0; i++) {
        out[position++] = '0';
        out[position++] = '0';
      }
    }
    for (int i = 0; i < pairs; i++) {
      int pair = ((array[offset + 2 + i] ^ flip) & 0xff) - 1;
      if (i == whole && i > 0) {
        out[position++] = '.';
      }
      if (i > 0 || whole <= 0 || pair >= 10) {
        out[position++] = (byte) ('0' + pair / 10);
      }
      if (i < pairs - 1 || i < whole || pair % 10 != 0) {
        out[position++] = (byte) ('0' + pair % 10);
      }
    }
    for (int i = pairs; i < whole; i++) {
      out[position++] = '0';
      out[position++] = '0';
    }
    return position;
  }

  /**
   * Rounds the first 17 or 18 digits of an encoded number to a float, by way of a double. Returns
   * an infinity if the number is too large.
   */
  public static float toFloat(byte[] array, int offset, int length) {
    if (array[offset] == ZERO) {
      return 0;
    }
    int flip = flip(array[offset]);
    int pairs = Math.min(length - 3, 9);
    long digits = 0;
    for (int i = 0; i < pairs; i++) {
      digits = digits * 100 + ((array[offset + 2 + i] ^ flip) & 0xff) - 1;
    }
    int scale = ((array[offset + 1] ^ flip) & 0xff) - EXPONENT_BIAS - pairs;
    double magnitude =
        scale < 0 ? (double) digits / POWERS[-scale] : (double) digits * POWERS[scale];
    return Float.intBitsToFloat(Float.floatToRawIntBits((float) magnitude) | flip << 31);
  }

  /** Returns 0xff for NEGATIVE, otherwise 0. A branch on a vector's signs would be mispredicted. */
  private static int flip(byte sign) {
    return (~sign >> 7) & 0xff;
  }

  /** Whether {@link #toFloat} is finite. Numbers below 10^38 need no conversion. */
  public static boolean fitsFloat(byte[] array, int offset, int length) {
    int flip = flip(array[offset]);
    return array[offset] == ZERO
        || ((array[offset + 1] ^ flip) & 0xff) - EXPONENT_BIAS <= 19
        || Float.isFinite(toFloat(array, offset, length));
  }

  /**
   * Returns the ceiling of an encoded attribute value of type N. Returns {@code most + 1} if that
   * is above {@code most}, and -1 if the number is negative.
   *
   * @param most at most 10^16
   */
  public static long ceiling(Bytes value, long most) {
    var reader = new ItemReader(value);
    reader.readScalar();
    byte[] array = reader.array();
    int at = reader.contentOffset();
    if (array[at] != POSITIVE) {
      return array[at] == ZERO ? 0 : -1;
    }
    int pairs = reader.contentLength() - 3;
    int whole = (array[at + 1] & 0xff) - EXPONENT_BIAS;
    long ceiling = 0;
    for (int i = 0; i < whole && ceiling <= most; i++) {
      ceiling = ceiling * 100 + (i < pairs ? (array[at + 2 + i] & 0xff) - 1 : 0);
    }
    if (pairs > Math.max(whole, 0)) {
      ceiling++;
    }
    return Math.min(ceiling, most + 1);
  }
}
