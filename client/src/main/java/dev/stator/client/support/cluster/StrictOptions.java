package dev.stator.client.support.cluster;

import dev.stator.client.CommandFailure;
import dev.stator.model.fault.StrictRules;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that start servers in strict mode. */
public final class StrictOptions {
  @Option(
      names = "--strict",
      description = "Be as strict as DynamoDB: for example, retries apply again and reads lag.")
  private boolean strict;

  @Option(
      names = "--strict-rules",
      split = ",",
      paramLabel = "RULE",
      description =
          "Strict mode with some rules, such as retries,conflicts, no-stale-reads or 0.4.0.")
  private @Nullable List<String> names;

  /**
   * Returns the rules, or null if strict mode is off.
   *
   * @param configured the rules of a file, which only {@code --strict-rules} replaces
   */
  public @Nullable StrictRules rules(@Nullable StrictRules configured) {
    if (names == null) {
      return strict && configured == null ? StrictRules.ALL : configured;
    }
    try {
      return StrictRules.parse(names);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("--strict-rules " + e.getMessage() + ".", "Nothing was started.");
    }
  }
}
