package dev.stator.runtime.health;

import dev.stator.runtime.text.FreeText;

/** Removes quoted errors, which may contain item data, from findings that are stored or shared. */
public final class FindingFilter {
  private FindingFilter() {}

  public static Finding apply(Finding finding) {
    boolean quotesCauses =
        switch (finding.check()) {
          case REPLICAS, KEYS, OBJECT_STORE, BACKUPS -> true;
          case REACHABILITY,
              MEMBERS,
              CLOCKS,
              DISKS,
              FILES,
              CERTIFICATES,
              POLICIES,
              ZONES,
              VERSIONS,
              SETTINGS,
              QUOTAS,
              TABLES,
              REGIONS,
              CONSUMERS,
              LOAD,
              LATENCY,
              EXCEPTIONS ->
              finding.message().startsWith(FindingSources.CHECK_FAILED);
        };
    return new Finding(
        finding.check(),
        finding.level(),
        finding.subjects(),
        quotesCauses ? FreeText.firstClause(finding.message()) : finding.message(),
        finding.advice());
  }
}
