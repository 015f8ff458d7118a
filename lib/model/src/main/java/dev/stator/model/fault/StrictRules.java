package dev.stator.model.fault;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A set of strict mode's rules.
 *
 * @param bits one for each rule
 */
public record StrictRules(int bits) {
  public static final StrictRules NONE = of();
  public static final StrictRules ALL = of(StrictRule.values());
  public static final StrictRules OF_0_4_0 =
      of(
          StrictRule.RETRIES,
          StrictRule.STALE_READS,
          StrictRule.EXPIRY,
          StrictRule.CAPACITY,
          StrictRule.REFUSALS);

  private static final String OMIT_PREFIX = "no-";

  public static StrictRules of(StrictRule... rules) {
    int bits = 0;
    for (var rule : rules) {
      bits |= bit(rule);
    }
    return new StrictRules(bits);
  }

  @SuppressWarnings("EnumOrdinal") // The bits are never stored or sent.
  private static int bit(StrictRule rule) {
    return 1 << rule.ordinal();
  }

  /**
   * Reads a user's list. Each element is a rule or one of the groups {@code all}, {@code none} and
   * {@code 0.4.0}. The prefix {@code no-} leaves an element out, wherever it stands. A list that
   * only leaves rules out starts from all.
   *
   * @throws IllegalArgumentException with a message that completes the name of a setting
   */
  public static StrictRules parse(List<String> names) {
    if (names.isEmpty()) {
      throw invalid("");
    }
    StrictRules included = null;
    var omitted = NONE;
    for (String given : names) {
      String name = given.strip().toLowerCase(Locale.ROOT);
      boolean omits = name.startsWith(OMIT_PREFIX);
      var rules = named(omits ? name.substring(OMIT_PREFIX.length()) : name);
      if (rules == null) {
        throw invalid(given);
      }
      if (omits) {
        omitted = omitted.with(rules);
      } else {
        included = included == null ? rules : included.with(rules);
      }
    }
    return (included == null ? ALL : included).without(omitted);
  }

  /** Reads the result of {@link #toString}. It skips the rules of later releases. */
  static StrictRules decode(String text) {
    var rules = NONE;
    for (String name : text.split(",", -1)) {
      var known = named(name);
      rules = known == null ? rules : rules.with(known);
    }
    return rules;
  }

  private static @Nullable StrictRules named(String name) {
    return switch (name) {
      case "all" -> ALL;
      case "none" -> NONE;
      case "0.4.0" -> OF_0_4_0;
      default ->
          Stream.of(StrictRule.values())
              .filter(rule -> rule.id().equals(name))
              .map(StrictRules::of)
              .findFirst()
              .orElse(null);
    };
  }

  private static IllegalArgumentException invalid(String name) {
    return new IllegalArgumentException(
        "has no rule '%s'. Use all, 0.4.0 or some of %s. The prefix no- leaves a rule out"
            .formatted(name, ALL.ids(", ")));
  }

  public boolean has(StrictRule rule) {
    return (bits & bit(rule)) != 0;
  }

  public StrictRules with(StrictRules more) {
    return new StrictRules(bits | more.bits);
  }

  public StrictRules without(StrictRules omitted) {
    return new StrictRules(bits & ~omitted.bits);
  }

  private String ids(String separator) {
    return Stream.of(StrictRule.values())
        .filter(this::has)
        .map(StrictRule::id)
        .collect(joining(separator));
  }

  /** Returns a comma-separated list that {@link #parse} accepts. */
  @Override
  public String toString() {
    if (equals(ALL)) {
      return "all";
    }
    return bits == 0 ? "none" : ids(",");
  }
}
