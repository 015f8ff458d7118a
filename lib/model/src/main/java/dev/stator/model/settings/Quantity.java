package dev.stator.model.settings;

import static java.util.Map.entry;

import dev.stator.model.item.BoundedNumbers;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses a number with an optional, case-insensitive unit. */
public final class Quantity {
  private static final Pattern FORM =
      Pattern.compile("([+-]?\\p{Nd}[\\p{Nd}_]*(\\.\\d+)?)\\h*([a-z]*)");

  /** A single letter is a power of 1024, as in the options of the JVM and of Docker. */
  private static final Map<String, Long> SIZE_UNITS =
      Map.ofEntries(
          entry("b", 1L),
          entry("kb", 1_000L),
          entry("mb", 1_000_000L),
          entry("gb", 1_000_000_000L),
          entry("tb", 1_000_000_000_000L),
          entry("k", 1L << 10),
          entry("ki", 1L << 10),
          entry("kib", 1L << 10),
          entry("m", 1L << 20),
          entry("mi", 1L << 20),
          entry("mib", 1L << 20),
          entry("g", 1L << 30),
          entry("gi", 1L << 30),
          entry("gib", 1L << 30),
          entry("t", 1L << 40),
          entry("ti", 1L << 40),
          entry("tib", 1L << 40));

  private static final Map<String, Long> TIME_UNITS =
      Map.of(
          "ms", 1L, "s", 1_000L, "m", 60_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

  private Quantity() {}

  /** Returns a duration such as {@code 2s} in milliseconds, or empty if it is invalid. */
  public static Optional<Long> millis(String text) {
    return parse(text, TIME_UNITS);
  }

  /** Returns the meaning of a word such as {@code true} or {@code off}, or empty if it has none. */
  public static Optional<Boolean> flag(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on", "1" -> Optional.of(true);
      case "false", "no", "off", "0" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /** Formats a size in the largest unit that keeps it exact. */
  static String formatBytes(long bytes) {
    return format(
        bytes, List.of("TiB", "TB", "GiB", "GB", "MiB", "MB", "KiB", "kB", "B"), SIZE_UNITS);
  }

  /** Formats a duration in the largest unit that keeps it exact. */
  public static String formatMillis(long millis) {
    return format(millis, List.of("d", "h", "m", "s", "ms"), TIME_UNITS);
  }

  private static String format(long value, List<String> names, Map<String, Long> units) {
    for (String name : names) {
      long factor = units.getOrDefault(name.toLowerCase(Locale.ROOT), 1L);
      if (value != 0 && value % factor == 0) {
        return value / factor + name;
      }
    }
    return "0";
  }

  /** Returns a size such as {@code 500MB} or {@code 2g} in bytes, or empty if it is invalid. */
  public static Optional<Long> bytes(String text) {
    return parse(text, SIZE_UNITS);
  }

  /**
   * Returns the quantity in the base unit, or empty if it is invalid.
   *
   * @param units the factor of each lower-case unit
   */
  public static Optional<Long> parse(String text, Map<String, Long> units) {
    var match = FORM.matcher(text.toLowerCase(Locale.ROOT));
    if (!match.matches()) {
      return Optional.empty();
    }
    long factor = match.group(3).isEmpty() ? 1 : units.getOrDefault(match.group(3), 0L);
    // A fraction of the base unit is rejected because "1.000" may mean one thousand.
    if (factor == 0 || (factor == 1 && match.group(2) != null)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          BoundedNumbers.decimal(match.group(1).replace("_", ""))
              .multiply(BigDecimal.valueOf(factor))
              .toBigInteger()
              .longValueExact());
    } catch (ArithmeticException | NumberFormatException e) {
      return Optional.empty();
    }
  }
}
