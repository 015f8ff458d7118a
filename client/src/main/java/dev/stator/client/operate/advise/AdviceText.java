package dev.stator.client.operate.advise;

import dev.stator.admin.advisor.CostEstimate;
import dev.stator.admin.advisor.Finding;
import dev.stator.admin.advisor.Finding.Severity;
import dev.stator.admin.advisor.Findings;
import dev.stator.admin.advisor.Measurements;
import dev.stator.admin.advisor.cost.MonthlyCost;
import dev.stator.client.Columns;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.runtime.text.Figures;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats findings and a cost estimate for a terminal. */
final class AdviceText {
  private static final int LINE_LENGTH = 100;
  private static final String INDENT = " ".repeat(10);

  private final List<String> lines = new ArrayList<>();

  /** Whether tables are in several accounts or regions, so that a name alone can be ambiguous. */
  private final boolean qualified;

  private AdviceText(ClusterImage image) {
    var scopes = image.tables().values().stream().map(each -> each.account() + each.region());
    qualified = scopes.distinct().count() > 1;
  }

  static String format(Measurements measurements, Findings findings, CostEstimate cost) {
    if (cost.tableCount() == 0) {
      return "The cluster has no tables.\n";
    }
    var text = new AdviceText(measurements.image());
    text.lines.add(
        "Usage of %s from %s to %s (%s)."
            .formatted(
                Figures.count(cost.tableCount(), "table"),
                Measurements.time(measurements.span().startMillis()),
                Measurements.time(measurements.span().endMillis()),
                Figures.duration(measurements.period())));
    if (measurements.scale() != 1) {
      text.lines.add(
          "Scale %s: rates and costs are multiplied by it, but counts of requests are not."
              .formatted(
                  BigDecimal.valueOf(measurements.scale()).stripTrailingZeros().toPlainString()));
    }
    measurements.caveats().forEach(caveat -> text.wrap("Note: ", caveat));
    text.findings(findings);
    text.cost(cost);
    return String.join("\n", text.lines) + "\n";
  }

  private void findings(Findings findings) {
    lines.add("");
    if (findings.listed().isEmpty()) {
      lines.add("No findings.");
      return;
    }
    lines.add(
        "Findings: %s critical, %s, %s info."
            .formatted(
                Figures.count(findings.count(Severity.CRITICAL)),
                Figures.count(findings.count(Severity.WARNING), "warning"),
                Figures.count(findings.count(Severity.INFO))));
    findings.listed().forEach(this::finding);
    if (findings.omitted() > 0) {
      lines.add("");
      lines.add(Figures.count(findings.omitted()) + " more. Raise --limit, or name a table.");
    }
  }

  private void finding(Finding finding) {
    lines.add("");
    lines.add(
        "%-10s%s%s: %s (over %s)"
            .formatted(
                finding.severity(),
                name(finding.table()),
                finding.index() == null ? "" : "/" + finding.index(),
                finding.text().title(),
                Figures.duration(finding.period())));
    wrap(INDENT, finding.text().evidence());
    finding
        .keys()
        .forEach(key -> lines.add(INDENT + "  " + key.key().text() + "  " + key.measure()));
    wrap(INDENT + "Action: ", finding.text().advice());
  }

  private void cost(CostEstimate cost) {
    var prices = cost.prices();
    lines.add("");
    lines.add(
        "Estimated monthly cost on DynamoDB in %s, at %s prices of %s:"
            .formatted(prices.currency(), prices.region(), prices.date()));
    lines.add("");
    var rows = new ArrayList<List<String>>();
    rows.add(
        List.of(
            "TABLE", "RCU", "WCU", "SIZE", "STORAGE", "PITR", "ON DEMAND", "AUTO SCALING", "PEAK"));
    for (var table : cost.listed()) {
      Long bytes = table.bytes();
      var usage =
          List.of(
              name(table.table()) + (table.infrequentAccess() ? " (IA)" : ""),
              Figures.amount(table.readUnitsPerSecond()),
              Figures.amount(table.writeUnitsPerSecond()),
              bytes == null ? "-" : Figures.size(bytes));
      rows.add(row(usage, table.cost()));
    }
    int omitted = cost.tableCount() - cost.listed().size();
    String total = omitted == 0 ? "Total" : "Total, with " + Figures.count(omitted) + " more";
    rows.add(row(List.of(total, "", "", ""), cost.total()));
    lines.addAll(Columns.table("lrrrrrrrr", rows));
    lines.add("");
    wrap(
        "- ",
        "RCU and WCU are mean units per second. The last three columns are alternatives, and each"
            + " includes storage and PITR. AUTO SCALING and PEAK are for provisioned capacity.");
    cost.assumptions().forEach(assumption -> wrap("- ", assumption));
  }

  private static List<String> row(List<String> usage, MonthlyCost cost) {
    var amounts =
        Stream.of(
                cost.storage(),
                cost.pitr(),
                cost.onDemandTotal(),
                cost.autoScaledTotal(),
                cost.provisionedForPeakTotal())
            .map(amount -> String.format(Locale.ROOT, "%,.2f", amount));
    return Stream.concat(usage.stream(), amounts).toList();
  }

  private String name(TableRecord table) {
    return qualified
        ? ClusterImage.tableKey(table.account(), table.region(), table.name())
        : table.name();
  }

  /** Adds a paragraph whose first line has a prefix, and whose other lines are indented as far. */
  private void wrap(String prefix, String paragraph) {
    var line = new StringBuilder(prefix);
    for (String word : paragraph.split(" ", -1)) {
      if (line.length() + word.length() > LINE_LENGTH) {
        lines.add(line.toString().stripTrailing());
        line = new StringBuilder(" ".repeat(prefix.length()));
      }
      line.append(word).append(' ');
    }
    lines.add(line.toString().stripTrailing());
  }
}
