package dev.stator.router.request.pipeline;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.ProjectionEvaluator;
import dev.stator.model.item.Items;
import dev.stator.model.key.ItemCollection;
import dev.stator.proto.item.MessageSizes;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.router.request.lag.ItemHistory;
import dev.stator.router.request.lag.LaggingRangeRead;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.RangePlan;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.support.memory.RequestMemory;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Executes gets, queries and scans, and computes their capacity units. */
final class ItemReads {
  private final StorageClient storage;
  private final @Nullable ItemHistory history;

  ItemReads(StorageClient storage) {
    this(storage, null);
  }

  /**
   * @param history the earlier states that reads return, or null for the current ones
   */
  ItemReads(StorageClient storage, @Nullable ItemHistory history) {
    this.history = history;
    this.storage = storage;
  }

  GetPlan.Result get(GetPlan plan, RequestMemory memory) {
    var found =
        storage.read(plan.table().schema().tableId(), plan.rowKey(), plan.consistent(), memory);
    var item = found.item();
    int size = found.size();
    var earlier = history == null ? null : history.find(plan.table(), plan.rowKey());
    if (earlier != null) {
      item = earlier.item();
      size = item == null ? 0 : Items.size(item);
      memory.use(size);
    }
    return result(plan, item, size);
  }

  /** Projects a whole item of this size, and computes the cost of reading it. */
  static GetPlan.Result result(GetPlan plan, @Nullable Bytes item, int size) {
    var projection = plan.projection();
    return new GetPlan.Result(
        item == null || projection == null ? item : ProjectionEvaluator.project(projection, item),
        size,
        ConsumedUnits.of(CapacityUnits.read(size, plan.consistent())));
  }

  RangePlan.Result query(RangePlan.Query plan, RequestMemory memory) {
    var page = range(plan, plan.read(), memory);
    return result(plan, endsRange(page, plan) ? page.last() : page);
  }

  /** Whether no item can ever follow the page. DynamoDB then returns no LastEvaluatedKey. */
  private static boolean endsRange(RangePage page, RangePlan.Query plan) {
    var lastKey = page.lastKey();
    var read = plan.read();
    return page.more()
        && lastKey != null
        && ItemCollection.behind(plan.order().row(lastKey), read.range(), read.backwards())
            .isEmpty();
  }

  /** Reads one range after another until the page is full. */
  RangePlan.Result scan(RangePlan.Scan plan, RequestMemory memory) {
    var read = plan.read();
    var page = RangePage.EMPTY;
    for (var range : plan.ranges()) {
      int itemsLeft = read.itemsMax() - page.scanned();
      long bytesLeft = read.bytesMax() - page.weight();
      var next = range(plan, read.with(range, itemsLeft, bytesLeft), memory);
      page = page.and(next);
      if (next.more()) {
        break;
      }
    }
    return result(plan, page);
  }

  private RangePage range(RangePlan plan, RangeRead read, RequestMemory memory) {
    if (MessageSizes.of(read) > MessageSizes.CALL_BYTES_MAX) {
      throw RequestException.validation(
          "The expressions must not take more than 14 MB with their names and values filled in");
    }
    var schema = plan.table().schema();
    Map<Bytes, ItemHistory.Entry> changed =
        history == null ? Map.of() : history.findAll(plan.table());
    return changed.isEmpty()
        ? storage.range(schema, read, memory)
        : new LaggingRangeRead(plan.order(), read, changed, memory)
            .run(part -> storage.range(schema, part, memory));
  }

  /**
   * An index is charged for its own rows, and the table for the items that were fetched from it.
   */
  private static RangePlan.Result result(RangePlan plan, RangePage page) {
    boolean consistent = plan.read().consistent();
    double scanned = CapacityUnits.read(page.scannedBytes(), consistent);
    var index = plan.order().index();
    if (index == null) {
      return new RangePlan.Result(page, ConsumedUnits.of(scanned));
    }
    double fetched =
        page.fetchedBytes() == 0 ? 0 : CapacityUnits.read(page.fetchedBytes(), consistent);
    return new RangePlan.Result(page, ConsumedUnits.of(fetched, index, scanned));
  }
}
