package dev.stator.router.request.partiql;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.item.RangeRead;
import dev.stator.router.request.compile.RangeCompiler;
import dev.stator.router.request.compile.ScanSegment;
import dev.stator.router.request.pipeline.Pipeline;
import dev.stator.router.request.pipeline.RequestContext;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.RangePlan;
import dev.stator.router.request.plan.WritePlan;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a {@link SelectPlan}. As in a Query, the page ends when the limit or 1 MB of
 * items has been evaluated, before the filter. All accesses of the plan share these bounds.
 */
public final class SelectPager {
  private static final int SMALL_SELECT_LIST_WEIGHT = 256;

  private final Pipeline pipeline;
  private final RequestContext request;
  private final SelectPlan plan;
  private final List<Bytes> rows = new ArrayList<>();
  private ConsumedUnits units = ConsumedUnits.NONE;
  private @Nullable Bytes lastKey;
  private int itemsLeft;
  private long bytesLeft = Limits.PAGE_BYTES_MAX;

  private SelectPager(Pipeline pipeline, RequestContext request, SelectPlan plan, int itemsMax) {
    this.pipeline = pipeline;
    this.request = request;
    this.plan = plan;
    this.itemsLeft = Math.min(itemsMax, rowsMax(plan));
  }

  /**
   * @param startRow the row key after which to continue, or null for the first page
   */
  public static SelectPage read(
      Pipeline pipeline,
      RequestContext request,
      SelectPlan plan,
      @Nullable Bytes startRow,
      int itemsMax) {
    var reads = new ArrayList<DataPlan<?>>(plan.accesses().size());
    plan.accesses().forEach(access -> reads.add(access.plan()));
    return new SelectPager(pipeline, request, plan, itemsMax)
        .read(startRow == null ? reads : after(startRow, reads));
  }

  /** Every row repeats the select list, so large constants or many operands shorten the page. */
  private static int rowsMax(SelectPlan plan) {
    int constantBytes =
        plan.columns().row(new ItemWriter().beginItem().endItem().take(), false).length();
    int weight = Math.max(constantBytes, plan.columns().operandsPerRow());
    return weight <= SMALL_SELECT_LIST_WEIGHT
        ? Integer.MAX_VALUE
        : Math.max(1, Limits.PAGE_BYTES_MAX / weight);
  }

  private SelectPage read(List<DataPlan<?>> reads) {
    for (var read : reads) {
      if (itemsLeft <= 0 || bytesLeft <= 0 || !readToEnd(read)) {
        return new SelectPage(rows, lastKey, units);
      }
    }
    return new SelectPage(rows, null, units);
  }

  /** Returns false if the page became full before the end of the read. */
  private boolean readToEnd(DataPlan<?> next) {
    return switch (next) {
      case GetPlan get -> get(get);
      case RangePlan.Query(var table, var order, var read, var scope) ->
          range(new RangePlan.Query(table, order, bounded(read), scope));
      case RangePlan.Scan(var table, var order, var read, var ranges, var scope) ->
          range(new RangePlan.Scan(table, order, bounded(read), ranges, scope));
      case WritePlan _ -> throw new IllegalStateException("A SELECT cannot write");
    };
  }

  private RangeRead bounded(RangeRead read) {
    return read.with(read.range(), itemsLeft, bytesLeft);
  }

  private boolean get(GetPlan get) {
    var result = pipeline.execute(get, request);
    units = units.plus(result.units());
    var item = result.item();
    if (item != null) {
      lastKey = get.key();
      itemsLeft--;
      bytesLeft -= result.itemBytes();
      var row = plan.row(item, request);
      if (row != null) {
        rows.add(row);
      }
    }
    return true;
  }

  private boolean range(RangePlan range) {
    var result = pipeline.execute(range, request);
    units = units.plus(result.units());
    var page = result.page();
    if (page.lastKey() != null) {
      lastKey = page.lastKey();
    }
    itemsLeft -= page.scanned();
    bytesLeft -= page.weight();
    page.items().forEach(item -> rows.add(plan.row(item, true, request)));
    return !page.more();
  }

  /** Returns the reads that remain after a row, which one of them must contain. */
  private static List<DataPlan<?>> after(Bytes row, List<DataPlan<?>> reads) {
    for (int i = 0; i < reads.size(); i++) {
      var rest = remainder(row, reads.get(i));
      if (rest != null) {
        var remaining = new ArrayList<DataPlan<?>>(rest);
        remaining.addAll(reads.subList(i + 1, reads.size()));
        return remaining;
      }
    }
    throw NextToken.invalid();
  }

  /** Returns what remains of one read after a row, or null if the read does not contain the row. */
  private static @Nullable List<DataPlan<?>> remainder(Bytes row, DataPlan<?> plan) {
    if (plan instanceof GetPlan get && get.rowKey().equals(row)) {
      return List.of();
    }
    if (plan instanceof RangePlan.Query(var table, var order, var read, var scope)
        && read.range().contains(row)) {
      var rest =
          read.backwards()
              ? new KeyRange(read.range().start(), row)
              : new KeyRange(ItemCollection.behind(row), read.range().end());
      return List.of(
          new RangePlan.Query(
              table, order, read.with(rest, read.itemsMax(), read.bytesMax()), scope));
    }
    if (plan instanceof RangePlan.Scan(var table, var order, var read, var ranges, var scope)
        && ranges.stream().anyMatch(range -> range.contains(row))) {
      return List.of(
          new RangePlan.Scan(
              table, order, read, RangeCompiler.after(row, ranges, ScanSegment.ALL), scope));
    }
    return null;
  }
}
