package dev.stator.client.operate.admin;

import dev.stator.client.Columns;
import dev.stator.proto.cluster.IndexBuild;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats index backfill progress as a table. */
final class IndexBuildText {
  private IndexBuildText() {}

  static String columns(List<IndexBuild> builds) {
    var rows = new ArrayList<List<String>>();
    rows.add(List.of("INDEX", "TABLE", "ITEMS", "EST. TOTAL", "DONE", "TIME LEFT", "WAITING FOR"));
    for (var build : builds) {
      rows.add(
          List.of(
              build.index(),
              build.table(),
              Long.toString(build.itemsDone()),
              build.itemsAbout() == 0 && build.itemsDone() > 0
                  ? "-"
                  : Long.toString(build.itemsAbout()),
              share(build),
              left(build.millisLeft()),
              build.waitsFor().isEmpty() ? "-" : build.waitsFor()));
    }
    return Columns.align(rows);
  }

  private static String share(IndexBuild build) {
    return build.itemsAbout() == 0
        ? "-"
        : String.format(Locale.ROOT, "%.1f %%", 100.0 * build.itemsDone() / build.itemsAbout());
  }

  private static String left(long millis) {
    if (millis == IndexBuild.UNKNOWN) {
      return "unknown";
    }
    var left = Duration.ofMillis(millis).plusMillis(999);
    if (left.toHours() > 0) {
      return left.toHours() + " h " + left.toMinutesPart() + " min";
    }
    return left.toMinutes() > 0
        ? left.toMinutes() + " min " + left.toSecondsPart() + " s"
        : left.toSeconds() + " s";
  }
}
