package dev.stator.model.clusterbackup;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a cluster restore would do or has done. It is an attribute of the job, so it is bounded.
 *
 * @param backupId empty for a point in time
 * @param millis the time of the restored state
 * @param locations each ACCOUNT/REGION that has tables
 * @param counts how many things of each kind are restored
 * @param problemCount the number of problems, of which {@code problems} has the first
 * @param problems what differs from the source at that time, one table or subject each
 * @param notes what is left out on purpose, and what the operator must do next
 */
public record RestoreReport(
    String clusterId,
    String backupId,
    long millis,
    List<String> locations,
    Counts counts,
    int problemCount,
    List<String> problems,
    List<String> notes) {
  private static final int LINES_MAX = 30;
  private static final int LINE_CHARS_MAX = 600;

  /** The numbers of restored things. */
  public record Counts(
      int tables,
      int users,
      int roles,
      int accessKeys,
      int triggers,
      int schedules,
      int settings) {}

  public RestoreReport {
    locations = bounded(locations);
    problems = bounded(problems);
    notes = bounded(notes);
  }

  /** Adds problems that were found while tables were loaded, of which some tables were left out. */
  public RestoreReport with(Collection<String> more, int tablesLeftOut) {
    var fewer =
        new Counts(
            counts.tables - tablesLeftOut,
            counts.users,
            counts.roles,
            counts.accessKeys,
            counts.triggers,
            counts.schedules,
            counts.settings);
    return new RestoreReport(
        clusterId,
        backupId,
        millis,
        locations,
        fewer,
        problemCount + more.size(),
        Stream.concat(more.stream(), problems.stream()).toList(),
        notes);
  }

  private static List<String> bounded(List<String> lines) {
    return lines.stream()
        .limit(LINES_MAX)
        .map(line -> line.substring(0, Math.min(line.length(), LINE_CHARS_MAX)))
        .toList();
  }
}
