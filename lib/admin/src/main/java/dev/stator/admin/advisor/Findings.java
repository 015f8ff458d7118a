package dev.stator.admin.advisor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The result of all rules.
 *
 * @param listed the most important findings, most important first
 * @param counts the number of findings of each severity, including those that are not listed
 */
public record Findings(List<Finding> listed, Map<Finding.Severity, Integer> counts) {
  private static final Comparator<Finding> MOST_IMPORTANT_FIRST =
      Comparator.comparing(Finding::severity)
          .thenComparing(Finding::kind)
          .thenComparingDouble(finding -> -finding.weight())
          .thenComparing(finding -> finding.table().name());

  public Findings {
    listed = List.copyOf(listed);
    counts = Map.copyOf(counts);
  }

  /** Applies the rules to every table and index, and lists at most {@code limit} findings. */
  public static Findings of(Measurements measurements, int limit) {
    var listed = new ArrayList<Finding>();
    var counts = new EnumMap<Finding.Severity, Integer>(Finding.Severity.class);
    for (var table : measurements.tables()) {
      for (var subject : measurements.subjects(table)) {
        for (var finding : check(subject)) {
          counts.merge(finding.severity(), 1, Integer::sum);
          listed.add(finding);
        }
      }
      if (listed.size() > 2 * limit) {
        keepMostImportant(listed, limit);
      }
    }
    keepMostImportant(listed, limit);
    return new Findings(listed, counts);
  }

  public int count(Finding.Severity severity) {
    return counts.getOrDefault(severity, 0);
  }

  public int omitted() {
    return counts.values().stream().mapToInt(Integer::intValue).sum() - listed.size();
  }

  private static List<Finding> check(Subject subject) {
    var findings = new ArrayList<>(ThrottlingRule.check(subject));
    CapacityRule.check(subject).ifPresent(findings::add);
    HotKeyRule.check(subject).ifPresent(findings::add);
    LargeItemRule.check(subject).ifPresent(findings::add);
    ScanRule.check(subject).ifPresent(findings::add);
    UnusedIndexRule.check(subject).ifPresent(findings::add);
    return findings;
  }

  private static void keepMostImportant(List<Finding> findings, int limit) {
    findings.sort(MOST_IMPORTANT_FIRST);
    findings.subList(Math.min(limit, findings.size()), findings.size()).clear();
  }
}
