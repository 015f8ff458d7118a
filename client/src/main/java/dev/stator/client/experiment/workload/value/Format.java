package dev.stator.client.experiment.workload.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the text of a position as the content of a JSON string. Implementations are immutable. */
public sealed interface Format {
  Pattern NUMBER = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?");

  int bytesMax();

  /** Returns the offset after the text. */
  int write(long position, byte[] out, int at);

  /** Returns an example of a text that is not a number, or null if all are numbers. */
  @Nullable String nonNumber();

  /** Returns the same number for positions that have the same text. */
  default long identity(long position) {
    return position;
  }

  default String text(long position) {
    byte[] bytes = new byte[bytesMax()];
    return new String(bytes, 0, write(position, bytes, 0), UTF_8);
  }

  /** The finalizer of SplitMix64. Different inputs give different results. */
  static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }

  private static int decimal(long number, int digitsMin, byte[] out, int at) {
    int digits = 1;
    for (long rest = number / 10; rest > 0; rest /= 10) {
      digits++;
    }
    int end = at + Math.max(digits, digitsMin);
    long rest = number;
    for (int i = end - 1; i >= at; i--, rest /= 10) {
      out[i] = (byte) ('0' + rest % 10);
    }
    return end;
  }

  /**
   * @param digits shorter numbers get leading zeros
   */
  record Decimal(long first, int digits) implements Format {
    @Override
    public int bytesMax() {
      return Math.max(digits, 19);
    }

    @Override
    public int write(long position, byte[] out, int at) {
      return decimal(first + position, digits, out, at);
    }

    @Override
    public @Nullable String nonNumber() {
      return null;
    }
  }

  /** A hash of the number, so that the same number always gives the same UUID. */
  record Uuid(long first, long salt) implements Format {
    @Override
    public int bytesMax() {
      return 36;
    }

    @Override
    public int write(long position, byte[] out, int at) {
      long high = mix(mix(salt + 1) + first + position);
      var uuid = new UUID((high & ~0xF000L) | 0x4000L, (mix(high) >>> 2) | Long.MIN_VALUE);
      System.arraycopy(uuid.toString().getBytes(UTF_8), 0, out, at, 36);
      return at + 36;
    }

    @Override
    public String nonNumber() {
      return text(0);
    }
  }

  /** Letters, as many as {@code bytesMin} plus the position. */
  record Filler(int bytesMin, int bytesMax) implements Format {
    static final int BYTES_MAX = 400 << 10;
    private static final byte[] LETTERS = letters();

    private static byte[] letters() {
      byte[] letters = new byte[BYTES_MAX];
      for (int i = 0; i < letters.length; i++) {
        letters[i] = (byte) ('a' + Long.remainderUnsigned(mix(i), 26));
      }
      return letters;
    }

    @Override
    public int write(long position, byte[] out, int at) {
      int length = bytesMin + (int) position;
      System.arraycopy(LETTERS, 0, out, at, length);
      return at + length;
    }

    @Override
    public String nonNumber() {
      return "letters";
    }
  }

  /** A time in UTC. The ISO forms are prefixes of one another, so all of them sort by time. */
  enum Time implements Format {
    ISO(24),
    MINUTE(16),
    HOUR(13),
    DATE(10),
    SECONDS(19),
    MILLIS(19);

    private final int length;

    Time(int length) {
      this.length = length;
    }

    /** Every form is written in full before it is cut. */
    @Override
    public int bytesMax() {
      return 24;
    }

    @Override
    public int write(long millis, byte[] out, int at) {
      if (this == SECONDS || this == MILLIS) {
        return decimal(identity(millis), 1, out, at);
      }
      var date = LocalDate.ofEpochDay(millis / 86_400_000);
      out[decimal(date.getYear(), 4, out, at)] = '-';
      out[decimal(date.getMonthValue(), 2, out, at + 5)] = '-';
      out[decimal(date.getDayOfMonth(), 2, out, at + 8)] = 'T';
      out[decimal(millis / 3_600_000 % 24, 2, out, at + 11)] = ':';
      out[decimal(millis / 60_000 % 60, 2, out, at + 14)] = ':';
      out[decimal(millis / 1_000 % 60, 2, out, at + 17)] = '.';
      out[decimal(millis % 1_000, 3, out, at + 20)] = 'Z';
      return at + length;
    }

    @Override
    public long identity(long millis) {
      return switch (this) {
        case ISO, MILLIS -> millis;
        case SECONDS -> millis / 1_000;
        case MINUTE -> millis / 60_000;
        case HOUR -> millis / 3_600_000;
        case DATE -> millis / 86_400_000;
      };
    }

    @Override
    public @Nullable String nonNumber() {
      return this == SECONDS || this == MILLIS ? null : text(System.currentTimeMillis());
    }
  }

  /** The entries of a list. */
  final class Texts implements Format {
    private final byte[][] escaped;
    private final int[] firstEqual;
    private final int bytesMax;
    private final @Nullable String nonNumber;

    Texts(List<String> texts) {
      escaped = new byte[texts.size()][];
      firstEqual = new int[texts.size()];
      var positions = new HashMap<String, Integer>();
      for (int i = 0; i < escaped.length; i++) {
        firstEqual[i] = Objects.requireNonNullElse(positions.putIfAbsent(texts.get(i), i), i);
        escaped[i] = JsonStringEncoder.getInstance().quoteAsUTF8(texts.get(i));
      }
      bytesMax = Stream.of(escaped).mapToInt(text -> text.length).max().orElse(0);
      nonNumber =
          texts.stream().filter(text -> !NUMBER.matcher(text).matches()).findFirst().orElse(null);
    }

    @Override
    public int bytesMax() {
      return bytesMax;
    }

    @Override
    public int write(long position, byte[] out, int at) {
      byte[] text = escaped[(int) position];
      System.arraycopy(text, 0, out, at, text.length);
      return at + text.length;
    }

    @Override
    public long identity(long position) {
      return firstEqual[(int) position];
    }

    @Override
    public @Nullable String nonNumber() {
      return nonNumber;
    }
  }
}
