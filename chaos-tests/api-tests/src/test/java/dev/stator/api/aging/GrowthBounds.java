package dev.stator.api.aging;

import java.util.ArrayList;
import java.util.List;

/**
 * Declares what may differ between two censuses, and why. Any other count may grow by at most 1, so
 * a new kind of file, object or property is checked without a change here.
 */
final class GrowthBounds {
  /** Between closer censuses, the instances of requests in flight would hide a leak. */
  private static final int INSTANCES_DAYS_MIN = 30;

  private static final double NOISE = 1.2;
  private static final long KIB = 1 << 10;
  private static final long MIB = 1 << 20;

  /**
   * @param measures a regular expression
   * @param days how long they may grow in proportion to the cluster's age
   * @param factor and {@code slack} are allowed in addition
   */
  private record Bound(String measures, int days, double factor, long slack) {
    long limit(Census earlier, int laterDay, String measure) {
      double aging = (double) Math.min(laterDay, days) / Math.min(earlier.day(), days);
      return Math.round(earlier.count(measure) * aging * factor) + slack;
    }
  }

  /** The first match applies. */
  private final List<Bound> bounds = new ArrayList<>();

  GrowthBounds(int retentionDays) {
    // An archive gets a new base after its recovery period, and so holds up to two periods.
    growsFor(2 * retentionDays + 1, "objects /pitr/clusters/#/#/(bases|changes|log)/.*", 20);
    growsFor(retentionDays + 2, "objects /cluster-backups/clusters/.*", 40);
    // Exports, imports and bulk puts are listed for 90 days.
    growsFor(91, "properties data-job/.*", 10);
    growsFor(91, "bytes of properties data-job/.*", 8 * KIB);
    growsFor(91, "bytes of files /[\\w-]+/(metadata|map)(\\.copy)?", 512 * KIB);
    growsFor(91, "bytes of objects /cluster-backups/.*", MIB);
    growsFor(91, "objects /cluster-backups/data/#/#/#/#\\.json", retentionDays); // their pages
    growsFor(30, "bytes of files /control-plane/events", 256 * KIB);
    // The next scrub of any partition removes the records of merged ones.
    varies("properties scrub/partition/#", 30);

    // The named classes limit these, but a test with little data does not reach the limits.
    limited("(bytes of )?files /[\\w-]+/raft/log/#/(current/#|history)"); // RetentionPlan
    limited("instances replication\\.(retention|ratis\\.history)\\..*"); // the same
    limited("merged partitions"); // PartitionRecord
    limited("instances control\\..*\\.Metadata(\\$Remembered|Result\\$.*)"); // MetadataDraft
    limited("instances model\\..*"); // MapHistory, whose bytes count towards the heap
    limited("instances (control\\.service\\.RecentReplies|proto\\.wire\\.).*"); // RecentReplies
    limited("instances runtime\\.log\\.(RecentLog|FilteredEvent).*"); // RecentLog
    limited("instances router\\..*\\.SlowRequestLog.*");
    limited("instances control\\.placement\\.history\\.RecordLog.*"); // LoadHistory
    limited("instances router\\..*\\.(Probes\\$Sent|Timestamp)"); // Probes
    limited("instances router\\.request\\.partiql\\.syntax\\..*"); // StatementParser
    limited("instances router\\..*\\.CacheConfiguration\\$TableTag"); // CacheConfiguration
    limited("instances router\\.security\\.policy\\..*"); // ResourcePolicies
    limited("instances router\\.security\\.auth\\.SigningKey"); // SignatureVerifier
    limited("instances router\\.security\\.audit\\.AuditedTables.*");
    limited("instances runtime\\..*\\.PendingHandshakes.*"); // by its timeout
    limited("instances router\\..*\\.ResourcePolicies\\$Parsed");
    limited("instances storage\\.stream\\.retention\\.RecordAges.*");
    limited("bytes of files /audit/.*"); // the setting audit-log-size
    limited("instances storage\\..*\\.Stored(GsiSource|Child|Count)"); // GsiSources, SplitApplier

    // These depend on timing: elections, retries, compactions and idle pools.
    varies("heap bytes", 16 * MIB);
    bounds.add(new Bound("threads|descriptors", 1, 1, 40));
    varies("partition jobs", 40);
    varies("series .*", 40);
    varies("accesses .*", 300);
    varies("files .*/(store\\.#/.*|bases|vectors|tasks)", 20);
    varies("objects (/jobs/.*|.*/(changes|base|tables)(/.*)?)", 20);
    varies("bytes of (files|objects) .*", 2 * MIB);
    varies("bytes of properties .*", 4 * KIB);
    varies("instances .*", 40);
    bounds.add(new Bound(".*", 1, 1, 1));
  }

  private void growsFor(int days, String measures, long slack) {
    bounds.add(new Bound(measures, days, NOISE, slack));
  }

  private void varies(String measures, long slack) {
    growsFor(1, measures, slack);
  }

  private void limited(String measures) {
    bounds.add(new Bound(measures, 1, 1, Integer.MAX_VALUE));
  }

  /** Describes each count that has grown too much. */
  List<String> exceeded(Census earlier, Census later) {
    var problems = new ArrayList<String>();
    later
        .counts()
        .forEach((measure, count) -> {
          if (measure.startsWith("instances") && later.day() - earlier.day() < INSTANCES_DAYS_MIN) {
            return;
          }
          var bound =
              bounds.stream()
                  .filter(each -> measure.matches(each.measures))
                  .findFirst()
                  .orElseThrow();
          long limit = bound.limit(earlier, later.day(), measure);
          if (count > limit) {
            problems.add(
                "%s: %d, but %d on day %d, which allows %d"
                    .formatted(measure, count, earlier.count(measure), earlier.day(), limit));
          }
        });
    return problems;
  }
}
