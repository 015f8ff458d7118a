package dev.stator.router.request.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.item.ItemWriter;
import dev.stator.model.item.Items;
import dev.stator.router.request.compile.ItemCompiler;
import dev.stator.router.request.compile.RangeCompiler;
import dev.stator.router.request.compile.RangeOptions;
import dev.stator.router.request.compile.ScanSegment;
import dev.stator.router.request.legacy.ComparisonOperator;
import dev.stator.router.request.legacy.LegacyCondition;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.request.plan.BatchPlan;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.ReturnValues;
import dev.stator.router.request.plan.TableStatsPlan;
import dev.stator.router.request.plan.WriteOptions;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.plan.WriteResult;
import dev.stator.router.security.access.ItemAction;
import dev.stator.router.security.auth.Principal;
import dev.stator.runtime.admission.Cost;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compiles and executes plans without any JSON request, as another front end would. */
class PipelineTest {
  private static final Principal CALLER =
      new Principal("000000000000", "me", "us-east-1", "us-east-1");
  private static final RangeOptions ALL_ITEMS =
      new RangeOptions(null, true, null, null, null, false, 100, null);

  private final TestRouter router = new TestRouter().withMusic();
  private final Pipeline pipeline = router.pipeline;
  private final RequestContext request = RequestContext.background(CALLER);
  private final TableRecord table = pipeline.resolve("Music", ItemAction.GET_ITEM, null, request);

  @Test
  void writesAndReadsReturnTypedResults() {
    pipeline.execute(
        ItemCompiler.batchWrite(List.of(put("a", 1), put("a", 2), put("b", 1))), request);

    assertEquals(key("a", 2), pipeline.execute(get("a", 2), request).item());
    var partition =
        new LegacyCondition("p", ComparisonOperator.EQ, List.of(Items.attribute(key("a", 1), "p")));
    var query = RangeCompiler.query(table, List.of(partition), true, ALL_ITEMS);
    assertEquals(
        List.of(key("a", 2), key("a", 1)), pipeline.execute(query, request).page().items());
    var scan = RangeCompiler.scan(table, ScanSegment.ALL, ALL_ITEMS);
    assertEquals(3, pipeline.execute(scan, request).page().count());
    assertEquals(3, pipeline.execute(new TableStatsPlan(table), request).items());

    var delete =
        ItemCompiler.delete(
            table, key("b", 1), new WriteOptions(null, ReturnValues.ALL_OLD, false));
    var deleted = assertInstanceOf(WriteResult.Applied.class, pipeline.execute(delete, request));
    assertEquals(key("b", 1), deleted.attributes());
  }

  @Test
  void capacityIsCountedOnceAndOnlyForProcessedParts() {
    pipeline.execute(ItemCompiler.batchWrite(List.of(put("a", 1), put("a", 2))), request);
    router.cluster.overload(get("a", 2).rowKey());

    var results =
        pipeline.execute(
            new BatchPlan.Get(List.of(get("a", 1), get("a", 2), get("a", 3))), request);
    pipeline.finish("Test", request, null, 1);

    assertNull(results.get(1));
    assertEquals(2, metric("ConsumedWriteCapacityUnits_total"));
    assertEquals(2, metric("ConsumedReadCapacityUnits_total"));
    assertEquals(1, metric("ReturnedItemCount_total"));
  }

  @Test
  void costEstimatesFollowTheResultsOfEachOperation() {
    var costs = new PlanCosts();
    var scan = RangeCompiler.scan(table, ScanSegment.ALL, ALL_ITEMS);
    assertEquals(Cost.CALL + (100 << 10), costs.of(scan));
    costs.observe(scan, pipeline.execute(scan, request));

    costs.observe(get("a", 1), new GetPlan.Result(null, 100, ConsumedUnits.NONE));
    assertEquals(Cost.CALL + 100, costs.of(get("b", 2)));
    for (int i = 0; i < 30; i++) {
      costs.observe(get("a", 1), new GetPlan.Result(null, 400_000, ConsumedUnits.NONE));
    }

    assertEquals(800_000, (double) costs.ofBatch(List.of(get("b", 1), get("b", 2))), 100_000);
    assertEquals(Cost.CALL, costs.of(scan));
  }

  @Test
  void aFailedConditionConsumesCapacity() {
    var exists = new LegacyCondition("p", ComparisonOperator.NOT_NULL, List.of()).toCondition();
    var put =
        ItemCompiler.put(table, key("a", 1), new WriteOptions(exists, ReturnValues.NONE, false));

    assertInstanceOf(WriteResult.ConditionFailed.class, pipeline.execute(put, request));
    pipeline.finish("Test", request, ErrorCode.CONDITIONAL_CHECK_FAILED, 1);

    assertEquals(1, metric("ConsumedWriteCapacityUnits_total"));
    assertEquals(1, metric("ConditionalCheckFailedRequests_total"));
  }

  private WritePlan put(String partition, int sort) {
    return ItemCompiler.batchPut(table, key(partition, sort));
  }

  private GetPlan get(String partition, int sort) {
    return ItemCompiler.get(table, key(partition, sort), true, null);
  }

  private static Bytes key(String partition, int sort) {
    return new ItemWriter()
        .beginItem()
        .name("p")
        .string(partition)
        .name("s")
        .number(Integer.toString(sort))
        .endItem()
        .take();
  }

  private Double metric(String name) {
    return router.registry.getSampleValue(
        name, new String[] {"TableName", "Operation"}, new String[] {"Music", "Test"});
  }
}
