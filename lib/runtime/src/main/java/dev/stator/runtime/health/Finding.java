package dev.stator.runtime.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * One result of a health check. Create it with a method of {@link Check}.
 *
 * @param subjects the processes, tables or files that it applies to; empty for the whole cluster
 * @param message what is wrong and what that causes, in whole sentences
 * @param advice the remedy; empty only if the level is OK
 */
public record Finding(
    Check check, Level level, List<String> subjects, String message, String advice) {
  /** The categories, in the order of a report. The names are a public interface. */
  public enum Check {
    /** Processes that do not respond, and blocked ports. */
    REACHABILITY,
    /**
     * Control plane members that run but do not take part in the group, or whose cluster was
     * replaced.
     */
    MEMBERS,
    /** Partitions without a leader, and replicas that are stopped, missing or behind. */
    REPLICAS,
    CLOCKS,
    DISKS,
    /** The open file limit. */
    FILES,
    CERTIFICATES,
    /** Encryption keys and Vault tokens. */
    KEYS,
    /** Stored trust and resource-based policies that are unsafe. */
    POLICIES,
    ZONES,
    VERSIONS,
    /** Settings that differ between servers. */
    SETTINGS,
    /** The limits on cluster properties and other metadata. */
    QUOTAS,
    /** Streams and indexes of single tables. */
    TABLES,
    OBJECT_STORE,
    /** The age and integrity of backups and point-in-time archives. */
    BACKUPS,
    /** Paired regions, and the replication of global tables. */
    REGIONS,
    /** The change feed, triggers and Kinesis destinations. */
    CONSUMERS,
    /** Storage nodes that have no capacity for more load or replicas. */
    LOAD,
    /** Processes and links that are much slower than their peers. */
    LATENCY,
    /** See {@link UnexpectedExceptions}. */
    EXCEPTIONS;

    public Finding ok(String message) {
      return new Finding(this, Level.OK, List.of(), message, "");
    }

    public Finding warning(List<String> subjects, String message, String advice) {
      return new Finding(this, Level.WARNING, subjects, message, advice);
    }

    public Finding failure(List<String> subjects, String message, String advice) {
      return new Finding(this, Level.FAILURE, subjects, message, advice);
    }

    /** Returns the problems, or an OK finding with the summary if there are none. */
    public List<Finding> orOk(List<Finding> problems, String summary) {
      return problems.isEmpty() ? List.of(ok(summary)) : problems;
    }
  }

  /** The names are a public interface. */
  public enum Level {
    /** Something has stopped working, or data is no longer protected. */
    FAILURE,
    /** Everything works, but needs attention. */
    WARNING,
    OK
  }

  public Finding {
    subjects = List.copyOf(subjects);
    if (level != Level.OK && advice.isBlank()) {
      throw new IllegalArgumentException("A problem needs a remedy: " + message);
    }
  }

  public Finding withSubjects(List<String> others) {
    return new Finding(check, level, others, message, advice);
  }

  /** Returns the subjects and the message, as in "n1, n2: The disk is full." */
  public String text() {
    return subjects.isEmpty() ? message : String.join(", ", subjects) + ": " + message;
  }

  /** Sorts by check and then by level, and merges findings that differ only in their subjects. */
  public static List<Finding> merge(List<Finding> findings) {
    var subjects = new LinkedHashMap<Finding, Set<String>>();
    for (var finding : findings) {
      subjects
          .computeIfAbsent(finding.withSubjects(List.of()), _ -> new LinkedHashSet<>())
          .addAll(finding.subjects());
    }
    var merged = new ArrayList<Finding>();
    subjects.forEach((finding, all) -> merged.add(finding.withSubjects(List.copyOf(all))));
    merged.sort(Comparator.comparing(Finding::check).thenComparing(Finding::level));
    return List.copyOf(merged);
  }
}
