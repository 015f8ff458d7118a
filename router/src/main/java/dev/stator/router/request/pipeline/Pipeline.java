package dev.stator.router.request.pipeline;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictRule;
import dev.stator.proto.cluster.IndexBuild;
import dev.stator.proto.item.ChangePage;
import dev.stator.router.request.cache.ReadCache;
import dev.stator.router.request.capacity.CapacityLimiter;
import dev.stator.router.request.history.RequestKind;
import dev.stator.router.request.history.TrafficRecorder;
import dev.stator.router.request.lag.StrictDelays;
import dev.stator.router.request.plan.BatchPlan;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.DataResult;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.IndependentBatchPlan;
import dev.stator.router.request.plan.Plan;
import dev.stator.router.request.plan.RangePlan;
import dev.stator.router.request.plan.SearchPlan;
import dev.stator.router.request.plan.StreamPlan;
import dev.stator.router.request.plan.TableStatsPlan;
import dev.stator.router.request.plan.TransactPlan;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.plan.WriteResult;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.request.routing.vector.VectorSearcher;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.table.Tables;
import dev.stator.router.security.access.Authorizer;
import dev.stator.router.security.access.ItemAction;
import dev.stator.router.security.access.PlanAuthorizer;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.router.support.admission.UnparsedRequest;
import io.prometheus.client.CollectorRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes plans for every front end of the router, and for triggers. Blocks; thread-safe.
 *
 * <p>A front end creates a {@link RequestContext}, calls {@link #resolve} for each table name,
 * compiles a plan, calls {@link #execute}, renders the result and calls {@link #finish}.
 *
 * <p>No plan reaches storage without passing {@link #execute}, which sees the whole plan, and every
 * read or write of items outside a transaction also passes {@link #executePart}, except for the
 * cache hits and {@linkplain DataAccess#isPlainRead plain reads} of a batch. So authorization, and
 * any other check of the whole request, is at the start of the former. A check for each table
 * access, such as throttling, belongs in the latter ({@link DataAccess}): in a batch, its retryable
 * error leaves only that part unprocessed.
 */
public final class Pipeline {
  private final Tables tables;
  private final PlanAuthorizer authorizer;
  private final DataAccess data;
  private final StrictDelays delays;
  private final ExpiredItems expired;
  private final InjectedFaults faults;
  private final BatchReader batchReader;
  private final Transactions transactions;
  private final StreamReads streams;
  private final TableStatsReader stats;
  private final VectorSearcher vectors;
  private final OperationMetrics metrics;
  private final TrafficRecorder traffic;
  private final RouterAdmission admission;
  private final PlanCosts costs = new PlanCosts();
  private final PlanAdmission plans;
  private final OverloadThrottles throttles;

  /**
   * @param indexBuilds returns the progress of all index backfills, within the given timeout
   */
  public Pipeline(
      Tables tables,
      Authorizer authorizer,
      StorageClient storage,
      CapacityLimiter capacity,
      ReadCache cache,
      TrafficRecorder traffic,
      RouterAdmission admission,
      Function<Duration, List<IndexBuild>> indexBuilds,
      CollectorRegistry registry) {
    this.tables = tables;
    this.authorizer = new PlanAuthorizer(authorizer);
    this.delays = new StrictDelays(tables, authorizer.clock());
    this.expired = new ExpiredItems(storage, delays.items());
    this.data = new DataAccess(storage, capacity, cache, delays.items());
    this.batchReader = new BatchReader(storage, data);
    this.faults = new InjectedFaults(storage, capacity);
    this.traffic = traffic;
    this.admission = admission.register(registry);
    this.plans = new PlanAdmission(tables, costs);
    this.throttles = new OverloadThrottles(tables, traffic, admission).register(registry);
    this.transactions = new Transactions(storage, capacity, faults, traffic, throttles, registry);
    this.streams = new StreamReads(storage, arn -> tables.stream(arn, authorizer.clock().millis()));
    this.stats = new TableStatsReader(storage, indexBuilds, tables::map);
    this.vectors = new VectorSearcher(storage, tables);
    this.metrics = new OperationMetrics(tables).register(registry);
  }

  /**
   * Returns a table whose items the request reads or writes. The request's metrics are recorded
   * under this table even if it fails later.
   *
   * @param action the action that the request's plan will need
   * @param indexName the index that the request reads, or null
   * @throws RequestException if the action cannot be allowed, or else if the table does not exist
   *     or its key is revoked
   */
  public TableRecord resolve(
      String nameOrArn, ItemAction action, @Nullable String indexName, RequestContext request) {
    request.startTableLookup();
    var arn = TableArn.ofItems(request.principal(), nameOrArn);
    var found = tables.find(arn);
    authorizer.authorizeTable(request.access(), action, arn, found, indexName);
    var table = Tables.requireUsable(found);
    if (request.isStrict(StrictRule.TABLE_STATUS)) {
      Tables.requireUsable(delays.tables().shown(table));
      table = indexName == null ? table : delays.statuses().duringBackfill(table);
    }
    request.usage(table);
    tables.keys().requireAccessible(table);
    return table;
  }

  public RouterAdmission admission() {
    return admission;
  }

  /**
   * Waits for the turn of a request that has not been parsed. Otherwise {@link #execute} waits.
   *
   * @throws RequestException a throttling error
   */
  public void admit(UnparsedRequest unparsed, RequestContext request) {
    plans.admit(unparsed, request);
  }

  /**
   * Deletes the items that had expired at a past time, as TTL does, and returns their number. The
   * caller must have authorized this.
   */
  public long deleteExpired(TableRecord table, long atMillis, RequestContext request) {
    tables.keys().requireAccessible(table);
    tables.requireWritable();
    return expired.delete(table, atMillis, request.memory());
  }

  public StrictDelays delays() {
    return delays;
  }

  /** Brings the item counts that strict mode reports for a table up to date. */
  public void updateItemCounts(TableRecord table) {
    delays.counts().update(table, stats.afterPropagation(table));
  }

  /** Authorizes a plan that is only described to the caller, as by PartiQL's EXPLAIN. */
  public void authorize(DataPlan<?> plan, RequestContext request) {
    authorizer.authorize(plan, request.access());
  }

  /**
   * Authorizes and executes a plan, and adds the capacity that it consumed to the request.
   *
   * @throws RequestException if the plan is denied or rejected, or if storage is overloaded or
   *     unavailable
   */
  @SuppressWarnings("unchecked") // Each case produces the result type that its plan declares.
  public <R> R execute(Plan<R> plan, RequestContext request) {
    var deniedParts = authorizer.authorize(plan, request.access());
    if (writes(plan)) {
      tables.requireWritable();
    }
    nameIndex(plan, request);
    var requestFaults = request.faults();
    if (requestFaults != null) {
      requestFaults.begin(plan);
    }
    plans.admit(plan, request);
    Object result =
        switch (plan) {
          case DataPlan<?> single -> {
            var done = executePart(single, request, RequestContext.NOT_IN_BATCH);
            if (done.units().total() > 0) { // A cache hit has not passed the table's limit.
              request.admit();
            }
            account(single, done, request);
            yield done;
          }
          case BatchPlan.Get(var parts) -> {
            request.kind(RequestKind.READ);
            var done =
                batchReader.read(
                    parts,
                    request,
                    i -> executePart(parts.get(i), request, i),
                    (part, failure) -> countThrottle(part, failure, request));
            account(parts, done, request);
            yield done;
          }
          case BatchPlan.Write(var parts) -> {
            var done =
                BatchWriter.write(
                    parts.size(),
                    i -> executePart(parts.get(i), request, i),
                    i -> request.usage(parts.get(i).table()).conflicted());
            account(parts, done, request);
            yield done;
          }
          case TransactPlan.Get get -> transactions.read(get, request);
          case TransactPlan.Write write ->
              data.transact(
                  write,
                  request,
                  () -> transactions.write(write, request, read -> execute(read, request)));
          case TransactPlan.Invalid<?> invalid ->
              data.transact(invalid, request, () -> transactions.cancel(invalid, request));
          case IndependentBatchPlan batch -> executeIndependently(batch, deniedParts, request);
          case StreamPlan.ReadRecords read -> readRecords(read, request);
          case StreamPlan.ListShards(var stream, var page) ->
              page == null ? streams.shards(stream) : streams.shardPage(stream, page);
          case StreamPlan.FindShard(var stream, var id) -> {
            tables.keys().requireAccessible(stream.table());
            yield streams.shard(stream, id, request);
          }
          case StreamPlan.SeekLatest(_, var shard) -> streams.latest(shard);
          case StreamPlan.SeekTime(_, var shard, var millis) -> streams.firstSince(shard, millis);
          case TableStatsPlan(var table) -> stats.of(table);
          case SearchPlan search -> search(search, request);
        };
    return (R) result;
  }

  private static boolean writes(Plan<?> plan) {
    return switch (plan) {
      case DataPlan<?> single -> single instanceof WritePlan;
      case BatchPlan.Write _, TransactPlan.Write _ -> true;
      case IndependentBatchPlan(var parts) -> parts.values().stream().anyMatch(Pipeline::writes);
      // An invalid transaction is cancelled, or returns the result of an earlier write.
      case BatchPlan.Get _, TransactPlan.Get _, TransactPlan.Invalid<?> _ -> false;
      case StreamPlan<?> _, TableStatsPlan _, SearchPlan _ -> false;
    };
  }

  /**
   * Executes one read or write. The parts of a batch call this concurrently.
   *
   * @param position the part's position in its batch, or {@link RequestContext#NOT_IN_BATCH}
   */
  @SuppressWarnings("unchecked") // A fault's result has the type that its plan declares.
  private <R extends DataResult> R executePart(
      DataPlan<R> plan, RequestContext request, int position) {
    boolean write = plan instanceof WritePlan;
    request.kind(write ? RequestKind.WRITE : RequestKind.READ);
    try {
      var fault = request.fault(plan);
      return fault == null
          ? data.execute(plan, request, position)
          : (R) faults.execute(plan, fault, request, each -> data.execute(each, request, position));
    } catch (RequestException e) {
      countThrottle(plan, e, request);
      var original =
          plan instanceof WritePlan retried
              ? RetriedWrites.originalResult(data, retried, e, request, position)
              : null;
      if (original == null) {
        throw e;
      }
      return (R) original;
    }
  }

  private void countThrottle(DataPlan<?> plan, RequestException e, RequestContext request) {
    if (e.code().isThrottling()) {
      boolean write = plan instanceof WritePlan;
      request.markThrottleCounted();
      if (e.throttlingReasons().isEmpty()) { // CapacityLimiter counts the other reasons.
        var index = plan instanceof RangePlan range ? range.order().index() : null;
        throttles.record(
            plan.table(), index == null ? "" : index.name(), write, e.overloadCause(), request);
      } else {
        request.memory().timeline().setThrottleReason("capacity_limit");
      }
    }
  }

  private ChangePage readRecords(StreamPlan.ReadRecords read, RequestContext request) {
    if (tables.keys().anyRevoked()) {
      tables.keys().requireAccessible(streams.find(read.stream()).table());
    }
    var page = streams.records(read, request);
    costs.observe(read, page);
    request.usages().getFirst().returned(page.changes().size());
    return page;
  }

  private static void nameIndex(Plan<?> plan, RequestContext request) {
    var index = plan instanceof RangePlan range ? range.order().index() : null;
    if (index != null) {
      request.memory().timeline().setIndex(index.name());
    } else if (plan instanceof SearchPlan search) {
      request.memory().timeline().setIndex(search.index().name());
    }
  }

  private SearchPlan.Result search(SearchPlan plan, RequestContext request) {
    request.kind(RequestKind.READ);
    if (request.fault(plan) != null) { // Other faults of a search affect the whole request.
      request.markThrottleCounted();
      throw faults.throttled(plan);
    }
    boolean lags = request.isStrict(StrictRule.STALE_READS);
    var result =
        vectors.search(
            plan, lags ? delays.items().findAll(plan.table()) : Map.of(), request.memory());
    costs.observe(plan, result);
    var usage = request.usage(plan.table());
    usage.returned(result.items().size());
    usage.searched(result.meteredBytes());
    return result;
  }

  private Map<Integer, IndependentBatchPlan.PartOutcome> executeIndependently(
      IndependentBatchPlan batch, Map<Integer, RequestException> denied, RequestContext request) {
    var outcomes =
        IndependentBatches.execute(
            batch,
            (i, part) -> {
              var denial = denied.get(i);
              if (denial != null) {
                throw denial;
              }
              try {
                return executePart(part, request, i);
              } catch (RequestException e) {
                throw RetriedWrites.statementError(part, e, request);
              }
            });
    batch
        .parts()
        .forEach((position, part) -> {
          if (outcomes.get(position) instanceof IndependentBatchPlan.Completed(var result)) {
            account(part, result, request);
          }
        });
    return outcomes;
  }

  /** Unprocessed parts consume nothing. */
  private void account(
      List<? extends DataPlan<?>> parts,
      List<? extends @Nullable DataResult> results,
      RequestContext request) {
    for (int i = 0; i < parts.size(); i++) {
      DataResult result = results.get(i);
      if (result != null) {
        account(parts.get(i), result, request);
      }
    }
  }

  private void account(DataPlan<?> plan, DataResult result, RequestContext request) {
    var usage = request.usage(plan.table());
    costs.observe(plan, result);
    double units = result.units().total();
    switch (result) {
      case GetPlan.Result get -> {
        usage.consumedRead(units);
        usage.returned(get.item() == null ? 0 : 1);
      }
      case RangePlan.Result range -> {
        usage.consumedRead(units);
        usage.returned(range.page().count());
      }
      case WriteResult _ when DataAccess.isConflict(result) -> usage.conflicted();
      case WriteResult _ -> usage.consumedWrite(units);
    }
    if (!DataAccess.isConflict(result)) {
      traffic.consumed(plan, result, plan instanceof WritePlan);
    }
  }

  /**
   * Records the metrics of a completed request, under each of its tables.
   *
   * @param request null if the request could not be authenticated or parsed
   * @param error null if the request succeeded
   */
  public void finish(
      String operation, @Nullable RequestContext request, @Nullable ErrorCode error, long nanos) {
    var usages = request == null ? List.of(new TableUsage(null)) : request.usages();
    var kind = request == null ? RequestKind.OTHER : request.kind();
    boolean throttled = error != null && error.isThrottling();
    if (throttled && (request == null || !request.isThrottleCounted())) {
      // Only a lack of memory throttles a request before it is parsed.
      var cause = request == null ? OverloadCause.ROUTER_MEMORY : request.overloadCause();
      throttles.record(usages.getFirst().table(), "", kind == RequestKind.WRITE, cause, request);
    }
    for (var usage : usages) {
      metrics.record(operation, usage, error, nanos);
      throttled |= usage.isThrottled();
    }
    traffic.finished(usages.getFirst().table(), kind, error, throttled, nanos);
    for (int i = 1; i < usages.size(); i++) {
      var table = usages.get(i).table();
      if (table != null) {
        traffic.finishedInTable(table, kind, error, throttled, nanos);
      }
    }
  }
}
