package dev.stator.router.request.plan;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.table.VectorIndex;
import dev.stator.proto.vector.VectorSearch;
import java.util.List;

/**
 * Finds the items of a vector index that are nearest to a vector. It consumes no capacity units.
 *
 * @param search covers all keys that can match
 * @param scope has a partition key only if the search is limited to one item collection of the
 *     table
 */
public record SearchPlan(TableRecord table, VectorIndex index, VectorSearch search, ReadScope scope)
    implements Plan<SearchPlan.Result>, TableAccess {
  /** A projected item, and its score. */
  public record ScoredItem(Bytes item, float score) {}

  /**
   * @param items best first
   * @param meteredBytes the bytes that were examined and returned
   */
  public record Result(List<ScoredItem> items, long meteredBytes) {}
}
