package dev.stator.router.request.validation;

import java.util.Map;
import java.util.regex.Pattern;

/** Matches the patterns of the API models in linear time. Messages quote the original patterns. */
final class LinearPatterns {
  /** Each pattern that backtracks, and one that accepts the same texts. */
  private static final Map<String, Pattern> EQUIVALENTS =
      Map.of(
          "^[a-z0-9A-Z]+[\\.\\-\\w]*[a-z0-9A-Z]+$",
          Pattern.compile("[a-z0-9A-Z][.\\-\\w]*[a-z0-9A-Z]"));

  private LinearPatterns() {}

  static boolean matches(Pattern pattern, CharSequence text) {
    return EQUIVALENTS.getOrDefault(pattern.pattern(), pattern).matcher(text).matches();
  }
}
