package dev.stator.chaos.availability;

import dev.stator.chaos.check.Verdict;
import dev.stator.runtime.health.Finding;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks that health names the cause of a fault.
 *
 * @param names the faulty process, or both ends of the faulty link, as findings name them
 * @param sharingDisk the roles whose disk a disk fault affects
 */
record FindingChecker(Effect effect, List<String> names, List<String> sharingDisk) {
  private static final Set<Finding.Check> SERVER_CHECKS =
      Set.of(
          Finding.Check.REACHABILITY,
          Finding.Check.MEMBERS,
          Finding.Check.REPLICAS,
          Finding.Check.DISKS,
          Finding.Check.LATENCY);

  FindingChecker(Effect effect, List<String> names) {
    this(effect, names, names);
  }

  boolean matches(Finding finding) {
    return (effect.affectsDisk() ? isAboutDisk(finding) : SERVER_CHECKS.contains(finding.check()))
        && !Collections.disjoint(names, finding.subjects())
        && names.stream()
            .allMatch(name ->
                Pattern.compile("\\b" + Pattern.quote(name) + "\\b")
                    .matcher(finding.text())
                    .find());
  }

  private static boolean isAboutDisk(Finding finding) {
    return finding.check() == Finding.Check.DISKS
        || (finding.check() == Finding.Check.LATENCY && finding.message().contains("disk"));
  }

  /** Requires a matching finding, and none about a healthy disk. */
  Verdict judge(List<Finding> problems) {
    for (var finding : problems) {
      if (isAboutDisk(finding)
          && !(effect.affectsDisk() && sharingDisk.containsAll(finding.subjects()))) {
        return new Verdict.Violation("a finding names a healthy disk: " + finding.text());
      }
    }
    return problems.stream()
        .filter(this::matches)
        .findFirst()
        .<Verdict>map(finding -> new Verdict.Pass(finding.text()))
        .orElseGet(() ->
            new Verdict.Violation(
                "no finding names the fault of "
                    + names
                    + ": "
                    + problems.stream().map(each -> each.check() + " " + each.text()).toList()));
  }
}
