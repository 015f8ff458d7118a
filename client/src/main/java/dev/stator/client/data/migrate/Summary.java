package dev.stator.client.data.migrate;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.stator.client.TerminalText;
import dev.stator.client.data.migrate.compare.ComparisonResult;
import dev.stator.client.data.migrate.state.MigrationState;
import dev.stator.client.data.migrate.table.ItemKeys;
import dev.stator.client.data.migrate.table.RemoteTable;
import dev.stator.client.data.migrate.table.TableReader;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run of {@code stator migrate}.
 *
 * @param state null if the run only compared
 * @param comparison null if the run did not compare
 * @param ttlAttribute the attribute for which this run enabled TTL, or null
 */
record Summary(
    TableReader source,
    RemoteTable target,
    @Nullable MigrationState state,
    @Nullable ComparisonResult comparison,
    @Nullable String ttlAttribute) {
  private static final int EXIT_DIFFERENT = 3;

  int exitCode() {
    return comparison == null || comparison.equal() ? 0 : EXIT_DIFFERENT;
  }

  List<String> lines() {
    var lines = new ArrayList<String>();
    if (state != null) {
      lines.add(
          Figures.format(
              "Copied %,d items and applied %,d changes.",
              state.copiedItems(), state.appliedChanges()));
    }
    if (comparison != null) {
      addComparison(lines, comparison);
    }
    if (ttlAttribute != null) {
      lines.add("Enabled TTL on the attribute " + TerminalText.escape(ttlAttribute) + ".");
    }
    if (state != null) {
      lines.add(
          state.complete()
              ? "The migration is complete. Point the application at "
                  + target.endpoints().url()
                  + "."
              : "The migration is not complete. Correct these items in the %s and repeat the command, or start again with a new table."
                  .formatted(target));
      if (state.reverse() != null) {
        lines.add(
            "To keep the old table current, repeat the command now with --reverse instead of %s --keep-way-back."
                .formatted(state.streamArn() == null ? "--scan-only" : "--cut-over"));
      }
      if (!state.complete() && state.streamArn() != null) {
        lines.add(
            "The stream may have unread changes after empty pages, so first try a longer --quiet-period.");
      }
    }
    return lines;
  }

  private static void addComparison(List<String> lines, ComparisonResult result) {
    lines.add(
        Figures.format(
            "The tables %s: %,d items in the source, %,d in the target.",
            result.equal() ? "are equal" : "differ", result.sourceItems(), result.targetItems()));
    if (result.expiredItems() > 0) {
      lines.add(
          Figures.format(
              "Ignored %,d expired items that only one table has.", result.expiredItems()));
    }
    for (var difference : result.differences()) {
      lines.add(
          Figures.format("  %-9s %s", name(difference.kind()), ItemKeys.text(difference.key())));
    }
    if (result.truncated()) {
      lines.add("More keys differ than the " + result.differences().size() + " listed.");
    }
  }

  String json() {
    var json = JsonNodeFactory.instance.objectNode();
    json.putObject("source")
        .put("endpoint", source.table().endpoints().url())
        .put("table", source.table().name());
    json.putObject("target").put("endpoint", target.endpoints().url()).put("table", target.name());
    if (state != null) {
      json.put("complete", state.complete());
      json.put("wayBack", state.reverse() != null);
      json.put("copiedItems", state.copiedItems());
      json.put("appliedChanges", state.appliedChanges());
      json.put("ttlAttribute", ttlAttribute);
    }
    json.put("sourceReadUnits", source.limiter().consumedUnits());
    json.put("throttledReads", source.limiter().throttles());
    if (comparison != null) {
      var result = json.putObject("comparison");
      result.put("equal", comparison.equal());
      result.put("sourceItems", comparison.sourceItems());
      result.put("targetItems", comparison.targetItems());
      result.put("expiredItems", comparison.expiredItems());
      result.put("truncated", comparison.truncated());
      var differences = result.putArray("differences");
      for (var difference : comparison.differences()) {
        differences
            .addObject()
            .put("kind", name(difference.kind()))
            .set("key", ItemKeys.toJson(difference.key()));
      }
    }
    return json.toPrettyString();
  }

  private static String name(ComparisonResult.Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }
}
