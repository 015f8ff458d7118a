package dev.stator.model.clusterbackup;

import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A table to restore from a cluster backup. It keeps its account and region.
 *
 * @param source its name in the backup, or ACCOUNT/REGION/NAME
 * @param newName the name of the table to create
 */
public record ChosenTable(String source, String newName) {
  private static final Pattern SYNTAX =
      Pattern.compile("((?:[\\w-]+/[\\w-]+/)?([\\w.-]{3,255}))(?:=([\\w.-]{3,255}))?");

  /** Parses SOURCE or SOURCE=NEW. Returns null if a name is not valid. */
  public static @Nullable ChosenTable parse(String text) {
    var match = SYNTAX.matcher(text);
    return match.matches()
        ? new ChosenTable(
            match.group(1), Objects.requireNonNullElse(match.group(3), match.group(2)))
        : null;
  }

  public boolean matches(String tableKey) {
    return tableKey.equals(source) || tableKey.endsWith("/" + source);
  }
}
