package dev.stator.admin.advisor;

import dev.stator.admin.advisor.StoredSizes.Size;
import dev.stator.admin.advisor.cost.CostModel;
import dev.stator.admin.advisor.cost.MonthlyCost;
import dev.stator.admin.advisor.cost.Prices;
import dev.stator.admin.advisor.cost.Workload;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The monthly cost of the measured usage on DynamoDB.
 *
 * @param listed the tables that cost the most on demand, most expensive first
 * @param tableCount includes the tables that are not listed
 * @param total of all tables, listed or not
 */
public record CostEstimate(
    Prices prices,
    List<TableCost> listed,
    int tableCount,
    MonthlyCost total,
    List<String> assumptions) {
  private static final Comparator<TableCost> MOST_EXPENSIVE_FIRST =
      Comparator.comparingDouble((TableCost each) -> -each.cost().onDemandTotal())
          .thenComparing(each -> each.table().name());

  /**
   * The mean usage and the cost of a table with all its indexes.
   *
   * @param bytes null if the size is unknown
   */
  public record TableCost(
      TableRecord table,
      boolean infrequentAccess,
      double readUnitsPerSecond,
      double writeUnitsPerSecond,
      @Nullable Long bytes,
      MonthlyCost cost) {}

  public CostEstimate {
    listed = List.copyOf(listed);
    assumptions = List.copyOf(assumptions);
  }

  /** Prices every table, and lists at most {@code limit} of them. */
  public static CostEstimate of(Measurements measurements, Prices prices, int limit) {
    var model = new CostModel(prices);
    var tables =
        measurements.tables().stream()
            .map(table -> price(measurements, table, model))
            .sorted(MOST_EXPENSIVE_FIRST)
            .toList();
    var total = tables.stream().map(TableCost::cost).reduce(MonthlyCost.ZERO, MonthlyCost::plus);
    var assumptions = new ArrayList<>(model.assumptions());
    assumptions.add(
        "A table's figures include its indexes. Rates are means over the period, multiplied by the"
            + " scale. A peak is a mean over 5 seconds. Sizes are not scaled.");
    var rest = measurements.sizes().unattributed();
    if (rest.bytes() > 0) {
      boolean included = measurements.scope().only() == null;
      total = included ? total.plus(model.storage(rest.bytes(), rest.rows())) : total;
      assumptions.add(
          "Small idle tables and indexes that share a partition report no size of their own."
              + (included
                  ? " Their " + Figures.size(rest.bytes()) + " count only in the total."
                  : ""));
    }
    return new CostEstimate(
        prices, tables.stream().limit(limit).toList(), tables.size(), total, assumptions);
  }

  private static TableCost price(Measurements measurements, TableRecord table, CostModel model) {
    boolean infrequentAccess =
        TableDefinitionCodec.current(table).tableClass().equals("STANDARD_INFREQUENT_ACCESS");
    boolean pitr = PitrSettings.of(measurements.image(), table) != null;
    var subjects = measurements.subjects(table);
    var workloads =
        subjects.stream()
            .filter(subject -> !subject.isLocalIndex())
            .map(subject -> workload(subject, infrequentAccess, pitr && subject.index() == null))
            .toList();
    boolean sizeKnown = subjects.getFirst().size() != null || measurements.sizes().isComplete();
    return new TableCost(
        table,
        infrequentAccess,
        workloads.stream().mapToDouble(workload -> workload.reads().mean()).sum(),
        workloads.stream().mapToDouble(workload -> workload.writes().mean()).sum(),
        sizeKnown ? workloads.stream().mapToLong(Workload::bytes).sum() : null,
        workloads.stream().map(model::monthly).reduce(MonthlyCost.ZERO, MonthlyCost::plus));
  }

  private static Workload workload(Subject subject, boolean infrequentAccess, boolean pitr) {
    var size = Objects.requireNonNullElse(subject.size(), Size.ZERO);
    return new Workload(
        subject.reads(), subject.writes(), size.bytes(), size.rows(), infrequentAccess, pitr);
  }
}
