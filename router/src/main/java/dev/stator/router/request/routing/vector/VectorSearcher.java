package dev.stator.router.request.routing.vector;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.ConditionEvaluator;
import dev.stator.model.item.ItemEdits;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.model.item.NumberCodec;
import dev.stator.model.vector.VectorEntries;
import dev.stator.proto.vector.VectorMatches.Match;
import dev.stator.router.request.lag.ItemHistory;
import dev.stator.router.request.plan.SearchPlan;
import dev.stator.router.request.plan.SearchPlan.ScoredItem;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.table.Tables;
import dev.stator.router.support.memory.RequestMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Executes vector searches. Blocks; thread-safe.
 *
 * <p>Partitions return large items only for their best matches, so that replies stay small. The
 * other items are read by key if they are among the best of all partitions. Such an item can have
 * changed in between, so it is checked and scored again. If it no longer matches, the search is
 * repeated.
 */
public final class VectorSearcher {
  private static final int RESPONSE_BYTES_MAX = 16 << 20;
  private static final int METERED_BYTES_MIN = 1024;
  private static final int SEARCHES_MAX = 3;
  private static final int LAGGING_ITEMS_MAX = 1_000;

  private final StorageClient storage;
  private final Tables tables;

  public VectorSearcher(StorageClient storage, Tables tables) {
    this.storage = storage;
    this.tables = tables;
  }

  /**
   * @param changed in strict mode, the earlier states to search instead of the current ones
   * @throws RequestException if a partition does not answer, or if the items are too large or keep
   *     changing
   */
  public SearchPlan.Result search(
      SearchPlan plan, Map<Bytes, ItemHistory.Entry> changed, RequestMemory memory) {
    boolean lags = !changed.isEmpty() && changed.size() <= LAGGING_ITEMS_MAX;
    var sent = lags ? withMoreMatches(plan, changed.size()) : plan;
    for (int searches = 0; searches < SEARCHES_MAX; searches++) {
      var best =
          new BestMatches(sent, storage.readsFromLeaders(), () -> requireIndex(plan), memory);
      storage.scatter(plan.search().ranges(), memory, best);
      var matches = lags ? earlierMatches(plan, best, changed) : best.matches();
      var result = result(plan, matches, best.examinedBytes(), memory);
      if (result.items().size() == matches.size()) {
        return result;
      }
    }
    throw new RequestException(
        ErrorCode.SERVICE_UNAVAILABLE, "The nearest items changed during the search. Try again.");
  }

  private static SearchPlan withMoreMatches(SearchPlan plan, int more) {
    var search = plan.search().withTopK(plan.search().topK() + more);
    return new SearchPlan(plan.table(), plan.index(), search, plan.scope());
  }

  private static List<Match> earlierMatches(
      SearchPlan plan, BestMatches best, Map<Bytes, ItemHistory.Entry> changed) {
    var matches = new ArrayList<>(best.matches());
    matches.removeIf(match -> changed.containsKey(match.rowKey()));
    changed.forEach((rowKey, entry) -> {
      var item = entry.item();
      var scored = item == null ? null : score(plan, item);
      if (scored != null) {
        matches.add(new Match(rowKey, scored.score(), scored.item()));
      }
    });
    return matches.stream().sorted(best.order()).limit(plan.search().topK()).toList();
  }

  /** Partitions forget a deleted index, so a search would retry until its deadline. */
  private void requireIndex(SearchPlan plan) {
    var table = Tables.requireUsable(tables.find(TableArn.of(plan.table())));
    if (table.schema().vectorIndex(plan.index().id()) == null) {
      throw RequestException.validation(
          "The table does not have the specified index: " + plan.index().name());
    }
  }

  private SearchPlan.Result result(
      SearchPlan plan, List<Match> matches, long examinedBytes, RequestMemory memory) {
    List<ScoredItem> items = new ArrayList<>(matches.size());
    long bytes = 0;
    for (var match : matches) {
      var found =
          match.item() == null
              ? read(plan, match, memory)
              : new ScoredItem(match.item(), (float) match.score());
      if (found == null) {
        continue;
      }
      bytes += Items.size(found.item());
      if (bytes > RESPONSE_BYTES_MAX) {
        throw RequestException.validation(
            "The search results exceed the response limit of 16 MB. Lower TopK, or return fewer attributes with ProjectionExpression.");
      }
      items.add(new ScoredItem(roundVector(found.item(), plan, memory), found.score()));
    }
    items.sort((left, right) -> plan.index().distance().compare(left.score(), right.score()));
    return new SearchPlan.Result(items, Math.max(METERED_BYTES_MIN, examinedBytes + bytes));
  }

  /** Returns null if the item no longer matches. */
  private @Nullable ScoredItem read(SearchPlan plan, Match match, RequestMemory memory) {
    var search = plan.search();
    var item = storage.read(search.tableId(), match.rowKey(), false, memory).item();
    if (item == null) {
      return null;
    }
    try {
      var scored = score(plan, item);
      memory.charge(scored == null ? 0 : scored.item().length());
      return scored;
    } finally {
      memory.release(item.length());
    }
  }

  /** Returns null if the item is not in the index, or fails the condition. */
  private static @Nullable ScoredItem score(SearchPlan plan, Bytes item) {
    var search = plan.search();
    float[] vector = new VectorEntries(plan.table().schema(), plan.index()).vector(item);
    if (vector == null
        || (search.condition() != null && !ConditionEvaluator.holds(search.condition(), item))) {
      return null;
    }
    return new ScoredItem(
        search.project(item), plan.index().distance().score(search.floats(), vector));
  }

  /** As in DynamoDB, a returned vector has the index's 32-bit values, not the table's numbers. */
  private static Bytes roundVector(Bytes item, SearchPlan plan, RequestMemory memory) {
    var name = Bytes.utf8(plan.index().attribute());
    var vector = Items.attribute(item, name);
    if (vector == null) {
      return item;
    }
    var reader = new ItemReader(vector);
    var writer = new ItemWriter().beginList();
    for (int rest = reader.enter(); rest > 0; rest--) {
      reader.readScalar();
      writer.number(
          Float.toString(
              NumberCodec.toFloat(reader.array(), reader.contentOffset(), reader.contentLength())));
    }
    memory.use(item.length());
    return ItemEdits.with(item, name, writer.endList().take());
  }
}
