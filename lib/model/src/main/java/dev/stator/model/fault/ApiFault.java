package dev.stator.model.fault;

import dev.stator.model.item.BoundedNumbers;
import dev.stator.model.settings.Quantity;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The specification of one API fault. The constructor and {@link #parse} throw {@link
 * IllegalArgumentException} with a sentence for the user.
 *
 * @param table a table's name, or empty for all tables. The table does not have to exist yet.
 * @param operations empty for all of {@link FaultKind#operations}
 * @param probability for each request; in a batch, for each item if the kind affects single items
 * @param seed decides which requests are affected
 * @param delay zero unless the kind {@link FaultKind#hasDelay has one}
 * @param duration the time after which the fault expires
 * @param accessKeyId the only caller that is affected, or empty for all callers
 * @param count the number of affected requests after which the fault ends, or 0 for no limit
 */
public record ApiFault(
    FaultKind kind,
    String table,
    List<String> operations,
    double probability,
    long seed,
    Duration delay,
    Duration duration,
    String accessKeyId,
    long count) {
  public static final Duration DELAY_MAX = Duration.ofMinutes(1);
  public static final Duration DURATION_DEFAULT = Duration.ofMinutes(5);
  public static final Duration DURATION_MAX = Duration.ofHours(24);

  /** The names that {@link #parse} accepts. */
  public static final List<String> FIELDS =
      List.of(
          "kind",
          "table",
          "operations",
          "probability",
          "seed",
          "delay",
          "duration",
          "access-key",
          "count");

  private static final Pattern TABLE_NAME = Pattern.compile("[a-zA-Z0-9_.-]{3,255}");
  private static final Pattern ACCESS_KEY = Pattern.compile("[!-~&&[^/]]{0,128}");

  public ApiFault {
    operations = operations.stream().distinct().sorted().toList();
    require(
        table.isEmpty() || TABLE_NAME.matcher(table).matches(),
        "A table name has 3 to 255 letters, digits, underscores, dots and hyphens.");
    require(probability > 0 && probability <= 1, "The probability must be above 0 and at most 1.");
    require(
        kind != FaultKind.INDEX_DELAY || (operations.isEmpty() && probability == 1),
        "index-delay affects every write, so it takes no operations and no probability.");
    for (String operation : operations) {
      require(
          kind.operations().contains(operation),
          "%s does not apply to '%s'. It applies to %s."
              .formatted(kind.id(), operation, String.join(", ", kind.operations())));
    }
    require(
        kind.hasDelay() ? isWithin(delay, DELAY_MAX) : delay.isZero(),
        kind.id() + (kind.hasDelay() ? " needs a delay from 1ms to 1m." : " takes no delay."));
    require(isWithin(duration, DURATION_MAX), "The duration must be from 1ms to 24h.");
    require(
        ACCESS_KEY.matcher(accessKeyId).matches(),
        "An access key has up to 128 ASCII characters, without spaces or slashes.");
    require(count >= 0, "The count must not be negative.");
    require(
        kind != FaultKind.INDEX_DELAY || count == 0,
        "index-delay affects every write, so it takes no count.");
  }

  /** Creates a fault for all callers and any number of requests. */
  public ApiFault(
      FaultKind kind,
      String table,
      List<String> operations,
      double probability,
      long seed,
      Duration delay,
      Duration duration) {
    this(kind, table, operations, probability, seed, delay, duration, "", 0);
  }

  /**
   * Parses a fault as users write it, such as {@code kind=latency, delay=200ms, duration=30s}. Only
   * the kind is required. Operations are separated by commas.
   */
  public static ApiFault parse(Map<String, String> fields) {
    for (String name : fields.keySet()) {
      require(
          FIELDS.contains(name),
          "A fault has no field '%s'. Its fields are %s."
              .formatted(name, String.join(", ", FIELDS)));
    }
    require(!"".equals(fields.get("access-key")), "The access key must not be empty.");
    String operations = fields.getOrDefault("operations", "");
    return new ApiFault(
        FaultKind.of(fields.getOrDefault("kind", "")),
        fields.getOrDefault("table", ""),
        operations.isBlank()
            ? List.of()
            : Stream.of(operations.split(",", -1)).map(String::strip).toList(),
        parseProbability(fields.getOrDefault("probability", "1")),
        parseSeed(fields.getOrDefault("seed", "0")),
        parseTime(fields, "delay", Duration.ZERO),
        parseTime(fields, "duration", DURATION_DEFAULT),
        fields.getOrDefault("access-key", ""),
        fields.containsKey("count") ? parseCount(fields.get("count")) : 0);
  }

  /**
   * Identifies the kind, table, operations and caller. A fault replaces another with the same ID.
   */
  public String id() {
    return kind.id()
        + ":"
        + table
        + ":"
        + String.join(",", operations)
        + (accessKeyId.isEmpty() ? "" : ":" + accessKeyId);
  }

  /** Whether it is limited to a caller or to a number of requests. */
  public boolean isScoped() {
    return !accessKeyId.isEmpty() || count > 0;
  }

  public boolean appliesToTable(String name) {
    return table.isEmpty() || table.equals(name);
  }

  public boolean appliesToOperation(String name) {
    return (operations.isEmpty() ? kind.operations() : operations).contains(name);
  }

  /** Returns a summary such as "latency of 200ms on table orders (GetItem, probability 0.5)". */
  public String describe() {
    var details = new ArrayList<>(operations);
    if (probability != 1) {
      details.add("probability " + BigDecimal.valueOf(probability).toPlainString());
    }
    if (!accessKeyId.isEmpty()) {
      details.add("access key " + accessKeyId);
    }
    if (count > 0) {
      details.add(count == 1 ? "1 request" : count + " requests");
    }
    return kind.id()
        + (delay.isZero() ? "" : " of " + Quantity.formatMillis(delay.toMillis()))
        + (table.isEmpty() ? " on all tables" : " on table " + table)
        + (details.isEmpty() ? "" : " (" + String.join(", ", details) + ")");
  }

  private static double parseProbability(String text) {
    try {
      return BoundedNumbers.decimal(text.strip()).doubleValue();
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "The probability must be a number such as 0.25, not '" + text + "'.", e);
    }
  }

  private static long parseCount(String text) {
    require(
        text.strip().matches("0*[1-9][0-9]{0,17}"),
        "The count must be a whole number above 0, not '" + text + "'.");
    return Long.parseLong(text.strip());
  }

  private static long parseSeed(String text) {
    try {
      return Long.parseLong(text.strip());
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("The seed must be a whole number, not '" + text + "'.", e);
    }
  }

  /** Requires a unit, because a bare 30 could mean seconds or milliseconds. */
  private static Duration parseTime(Map<String, String> fields, String name, Duration otherwise) {
    String text = fields.get(name);
    if (text == null) {
      return otherwise;
    }
    return Quantity.millis(text.strip())
        .filter(_ -> text.chars().anyMatch(Character::isLetter))
        .map(Duration::ofMillis)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "The %s must be a time such as 200ms, 30s or 5m, not '%s'.".formatted(name, text)));
  }

  private static boolean isWithin(Duration value, Duration max) {
    return value.compareTo(Duration.ofMillis(1)) >= 0 && value.compareTo(max) <= 0;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
