package dev.stator.client.operate.admin.recovery;

import dev.stator.admin.ShortHex;
import dev.stator.admin.recovery.AffectedTransactions;
import dev.stator.admin.recovery.RecoveryReport;
import dev.stator.model.heat.KeyText;
import dev.stator.model.recovery.ReplicaState;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.proto.recovery.RefillSource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Formats recovery plans for the operator. */
final class RecoveryText {
  static final String WARNING =
      """
      What may be lost, permanently:
        - Acknowledged writes that did not reach the survivor, and their stream records.
          Deleted items can reappear.
        - Parts of transactions, which can leave other partitions with the rest.
      The abandoned replicas are set aside when their nodes run, and never serve again. Make sure
      that the lost nodes are stopped, not just unreachable, and that their disks are not just
      unmounted. If one of them can be restarted with its data, do that instead: it loses nothing.
      """;

  static final String REFILL_WARNING =
      """
      A partition that is created again also loses:
        - All its writes after the times above, and all its items of the tables that stay empty.
        - All its stream records. Stream readers, triggers and other consumers report a gap.
      """;

  private static final int TRANSACTIONS_SHOWN_MAX = 20;
  private static final int COPIES_SHOWN_MAX = 5;

  private RecoveryText() {}

  static String plan(RecoveryReport report) {
    var plan = report.plan();
    var text =
        new StringBuilder(
            "Partition %d %s: %s%n"
                .formatted(
                    plan.partitionId(),
                    ShortHex.range(report.range().start(), report.range().end()),
                    switch (plan.verdict()) {
                      case RECOVERABLE -> "can be recovered from " + plan.survivorNode();
                      case REFILLABLE -> "can be created again on " + plan.survivorNode();
                      case IN_PROGRESS -> "is being recovered";
                      case HAS_MAJORITY -> "needs no recovery";
                      case REFUSED -> "cannot be recovered now";
                    }));
    if (!plan.reason().isEmpty()) {
      text.append(plan.reason().indent(2));
    }
    var survivor = plan.survivor();
    if (survivor != null) {
      line(text, "Tables", list(report.tables()));
      line(text, "Global indexes", list(report.indexes()));
      line(text, "Running jobs", list(report.jobs()));
      line(text, "Survivor's log", log(survivor));
      line(
          text,
          "Last leader contact",
          time(survivor.leaderContactMillis(), "none since the replica was opened"));
      line(text, "Abandoned replicas", list(plan.abandoned()));
      line(
          text,
          "May lose writes after",
          time(survivor.appliedMillis(), "unknown; check when the survivor last ran"));
    }
    if (plan.refill() != null) {
      report
          .sources()
          .forEach(source -> line(text, "Table " + source.table().name(), source(source)));
      line(text, "Global indexes", list(report.indexes()));
      line(text, "Running jobs", list(report.jobs()));
      line(text, "Abandoned replicas", list(plan.abandoned()));
    }
    return text.toString();
  }

  private static String source(RefillSource source) {
    var time = Instant.ofEpochMilli(source.millis());
    return switch (source.kind()) {
      case PITR -> "as of " + time + ", from point-in-time recovery";
      case BACKUP -> "as of " + time + ", from backup " + source.backupId();
      case CLUSTER_BACKUP -> "as of " + time + ", from cluster backup " + source.backupId();
      case OTHER_REGIONS ->
          "copied back from its other regions; until then, reads here miss items and writes are refused";
      case SKIPPED -> "STAYS EMPTY in this range, although it has an archive";
      case NONE -> "STAYS EMPTY in this range; it has no archive";
    };
  }

  static List<String> copyBacks(List<CopyBack> pending) {
    var lines = new ArrayList<String>();
    pending.stream()
        .limit(COPIES_SHOWN_MAX)
        .forEach(copy -> lines.add("Table " + copy.table().name() + ": " + copy.describe()));
    if (pending.size() > COPIES_SHOWN_MAX) {
      lines.add("... and " + (pending.size() - COPIES_SHOWN_MAX) + " more.");
    }
    return lines;
  }

  static String transactions(AffectedTransactions affected) {
    var all = affected.transactions();
    var text =
        new StringBuilder(
            "Unfinished transactions that may end up partly applied: " + all.size() + "\n");
    for (var transaction : all.subList(0, Math.min(all.size(), TRANSACTIONS_SHOWN_MAX))) {
      text.append(
          "  %s: %s%n"
              .formatted(
                  transaction.id(), transaction.committed() ? "committed" : "outcome unknown"));
      for (var item : transaction.items()) {
        text.append(
            "    %s %s%s%n"
                .formatted(
                    item.table(),
                    KeyText.describe(item.key()),
                    item.recovered() ? " (in a recovered partition)" : ""));
      }
    }
    if (all.size() > TRANSACTIONS_SHOWN_MAX) {
      text.append("  Pass --json to list all of them.\n");
    }
    if (!affected.complete()) {
      text.append("  There can be more: a node did not list all of its transactions.\n");
    }
    return text.toString();
  }

  private static String log(ReplicaState survivor) {
    return survivor.lastIndex() < 0
        ? "unknown"
        : "ends at entry %d of term %d, %d not applied yet; all of it is kept"
            .formatted(
                survivor.lastIndex(),
                survivor.lastTerm(),
                survivor.lastIndex() - survivor.appliedIndex());
  }

  private static String time(long millis, String unknown) {
    return millis == 0 ? unknown : Instant.ofEpochMilli(millis).toString();
  }

  private static String list(List<String> names) {
    return names.isEmpty() ? "none" : String.join(", ", names);
  }

  private static void line(StringBuilder text, String label, String value) {
    text.append("  %-23s %s%n".formatted(label + ":", value));
  }
}
