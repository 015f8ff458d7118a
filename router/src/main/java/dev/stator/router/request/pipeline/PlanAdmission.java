package dev.stator.router.request.pipeline;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.history.RequestKind;
import dev.stator.router.request.plan.BatchPlan;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.IndependentBatchPlan;
import dev.stator.router.request.plan.Plan;
import dev.stator.router.request.plan.SearchPlan;
import dev.stator.router.request.plan.StreamPlan;
import dev.stator.router.request.plan.TableStatsPlan;
import dev.stator.router.request.plan.TransactPlan;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.table.Tables;
import dev.stator.router.support.admission.UnparsedRequest;
import dev.stator.runtime.admission.Cost;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Makes a client's plan wait for its table's turn. A plan with several tables counts towards the
 * first. Thread-safe.
 */
final class PlanAdmission {
  /** The tenant of requests whose table does not exist. */
  private static final int NO_TABLE = 0;

  private final Tables tables;
  private final PlanCosts costs;

  PlanAdmission(Tables tables, PlanCosts costs) {
    this.tables = tables;
    this.costs = costs;
  }

  void admit(Plan<?> plan, RequestContext request) {
    switch (plan) {
      case DataPlan<?> single ->
          acquire(single.table(), single instanceof WritePlan, costs.of(single), request);
      case BatchPlan.Get(var parts) -> acquire(parts, costs.ofBatch(parts), request);
      case BatchPlan.Write(var parts) -> acquire(parts, costs.ofBatch(parts), request);
      case IndependentBatchPlan(var parts) ->
          acquire(parts.values(), costs.ofBatch(parts.values()), request);
      case TransactPlan<?> transaction ->
          acquire(transaction.parts(), costs.ofTransaction(transaction), request);
      case SearchPlan search -> acquire(search.table(), false, costs.of(search), request);
      case StreamPlan.ReadRecords read ->
          acquire(tables.find(read.stream().table()), false, costs.of(read), request);
      case StreamPlan.ListShards(var stream, _) ->
          acquire(stream.table(), false, Cost.CALL, request);
      case StreamPlan.FindShard(var stream, _) ->
          acquire(stream.table(), false, Cost.CALL, request);
      case StreamPlan.SeekLatest _, StreamPlan.SeekTime _ -> {} // FindShard precedes them.
      case TableStatsPlan _ -> {} // Table operations must work during overload.
    }
  }

  void admit(UnparsedRequest unparsed, RequestContext request) {
    var table = tables.find(TableArn.ofItems(request.principal(), unparsed.tableName()));
    if (table != null) {
      acquire(table, unparsed.write(), costs.of(unparsed), request);
      request.unparsed(unparsed);
    }
  }

  private void acquire(Collection<? extends DataPlan<?>> parts, long cost, RequestContext request) {
    if (!parts.isEmpty()) {
      var first = parts.iterator().next();
      acquire(first.table(), first instanceof WritePlan, cost, request);
    }
  }

  private void acquire(
      @Nullable TableRecord table, boolean write, long cost, RequestContext request) {
    var permit = request.memory().permit();
    if (permit == null) {
      return;
    }
    var unparsed = request.unparsed();
    if (unparsed != null) {
      costs.observe(unparsed, cost);
    }
    try {
      permit.acquire(table == null ? NO_TABLE : table.schema().tableId(), cost);
    } catch (RequestException refused) {
      request.kind(write ? RequestKind.WRITE : RequestKind.READ);
      if (table != null) {
        request.usage(table);
      }
      throw refused;
    }
  }
}
