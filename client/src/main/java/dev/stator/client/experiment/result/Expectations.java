package dev.stator.client.experiment.result;

import dev.stator.model.settings.Quantity;
import dev.stator.runtime.text.Figures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.HdrHistogram.Histogram;

/**
 * The limits under {@code expect}, for the whole load and for single patterns. Without enough
 * evidence, a limit is not met.
 *
 * @param overall the text of each limit, by key
 * @param patterns the same for each pattern, by its name
 */
public record Expectations(Map<String, String> overall, Map<String, Map<String, String>> patterns) {
  public static final List<String> PATTERN_KEYS = List.of("p50", "p99", "failed", "throttled");
  public static final List<String> KEYS = List.of("sent", "p50", "p99", "failed", "throttled");

  /** A paced load that sends less than this did not test its rate. */
  public static final int SENT_PERCENT_MIN = 90;

  public static final Expectations NONE = new Expectations(Map.of(), Map.of());
  public static final Expectations DEFAULT = NONE.with("sent", SENT_PERCENT_MIN + "%");

  private static final String NO_REQUESTS = "the load sent no request";

  /**
   * @throws IllegalArgumentException if a key or a limit is invalid; the message is for users
   */
  public Expectations {
    overall = Map.copyOf(overall);
    patterns = Collections.unmodifiableMap(new LinkedHashMap<>(patterns));
    overall.forEach((key, text) -> validate(KEYS, key, text));
    patterns
        .values()
        .forEach(limits -> limits.forEach((key, text) -> validate(PATTERN_KEYS, key, text)));
  }

  public Expectations with(String key, String text) {
    return new Expectations(put(overall, key, text), patterns);
  }

  public Expectations with(String pattern, String key, String text) {
    var limits = put(patterns.getOrDefault(pattern, Map.of()), key, text);
    return new Expectations(overall, put(patterns, pattern, limits));
  }

  private static <V> Map<String, V> put(Map<String, V> map, String key, V value) {
    var copy = new LinkedHashMap<>(map);
    copy.put(key, value);
    return copy;
  }

  private static void validate(List<String> keys, String key, String text) {
    if (!keys.contains(key)) {
      throw new IllegalArgumentException(
          "'%s' is not an expectation. Use %s.".formatted(key, String.join(", ", keys)));
    }
    String needed =
        switch (key) {
          case "sent" -> percent(text).isPresent() ? "" : "a percentage, such as 95%";
          case "p50", "p99" -> millis(text).isPresent() ? "" : "a time with a unit, such as 50ms";
          default ->
              percent(text).isPresent() || count(text).isPresent()
                  ? ""
                  : "a whole number or a percentage, such as 0 or 1%";
        };
    if (!needed.isEmpty()) {
      throw new IllegalArgumentException("'%s' must be %s, not '%s'.".formatted(key, needed, text));
    }
  }

  private static Optional<Double> percent(String text) {
    return Optional.of(text)
        .filter(each -> each.matches("\\d{1,3}(\\.\\d{1,6})?\\h?%"))
        .map(each -> Double.parseDouble(each.replaceAll("[\\h%]", "")))
        .filter(percent -> percent <= 100);
  }

  private static Optional<Long> count(String text) {
    return Quantity.parse(text, Map.of()).filter(count -> count >= 0);
  }

  private static Optional<Long> millis(String text) {
    return Quantity.millis(text)
        .filter(millis -> millis > 0 && text.chars().anyMatch(Character::isLetter));
  }

  public List<Check> check(LoadResult load) {
    var checks = new ArrayList<Check>();
    var total = load.total();
    String sent = overall.get("sent");
    if (sent != null && load.paced()) {
      checks.add(sent(sent, total));
    }
    check("", overall, total, checks);
    patterns.forEach((name, limits) ->
        check(
            name + " ",
            limits,
            load.pattern(name).orElseGet(() -> PatternResult.empty(name)),
            checks));
    return checks;
  }

  private static Check sent(String limit, PatternResult total) {
    long offered = total.offered().count();
    long sent = total.sent().count();
    return Check.of(
        "sent",
        "at least " + limit,
        Figures.count(sent) + " of " + Figures.count(offered, "offered operation"),
        sent * 100.0 >= percent(limit).orElseThrow() * offered);
  }

  private static void check(
      String prefix, Map<String, String> limits, PatternResult result, List<Check> checks) {
    for (String key : PATTERN_KEYS) {
      String limit = limits.get(key);
      if (limit == null) {
        continue;
      }
      String name = prefix + key;
      checks.add(
          switch (key) {
            case "failed" ->
                count(name, limit, result.failed(), result.sent().count(), "operation");
            case "throttled" ->
                count(name, limit, result.throttled().count(), result.attempts(), "attempt");
            default ->
                latency(
                    name,
                    Integer.parseInt(key.substring(1)),
                    Duration.ofMillis(millis(limit).orElseThrow()),
                    result.latencies().histogram(),
                    result.failed());
          });
    }
  }

  private static Check count(String name, String limit, long measured, long all, String noun) {
    String expected = limit.equals("0") ? limit : "at most " + limit;
    if (all == 0) {
      return Check.notMeasured(name, expected, NO_REQUESTS);
    }
    boolean met =
        percent(limit)
            .map(percent -> measured * 100.0 <= percent * all)
            .orElseGet(() -> measured <= count(limit).orElseThrow());
    return Check.of(
        name, expected, Figures.count(measured) + " of " + Figures.count(all, noun), met);
  }

  /** A failed operation counts as slower than any other, so that failures cannot improve it. */
  public static Check latency(
      String name, int percentile, Duration limit, Histogram succeeded, long failed) {
    String expected = "at most " + Quantity.formatMillis(limit.toMillis());
    long operations = succeeded.getTotalCount();
    if (operations == 0) {
      return Check.notMeasured(name, expected, "no operation succeeded");
    }
    long rank = Math.ceilDiv((operations + failed) * percentile, 100);
    if (rank > operations) {
      String measured = "more than " + (100 - percentile) + "% of the operations failed";
      return Check.of(name, expected, measured, false);
    }
    long micros = succeeded.getValueAtPercentile(100.0 * (rank - 0.5) / operations);
    return Check.of(name, expected, Figures.latency(micros), micros / 1e3 <= limit.toMillis());
  }
}
