package dev.stator.router.request.operation.vector;

import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.item.ItemReader;
import dev.stator.model.item.NumberCodec;
import dev.stator.model.item.ValueType;
import dev.stator.router.request.compile.vector.OrderedComparisons;
import dev.stator.router.request.compile.vector.SearchCompiler;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.ConsumedCapacity;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.RequestExpressions;
import dev.stator.router.request.plan.SearchPlan;
import dev.stator.router.request.validation.Members;
import dev.stator.router.security.access.ItemAction;
import java.util.List;
import java.util.Objects;

/** SearchVectors: returns the items of a vector index that are nearest to a vector. */
public final class SearchVectors implements OperationHandler {
  private static final int TOP_K_MAX = 100;
  private static final String CONDITION = "SearchConditionExpression";
  private static final List<String> EXPRESSIONS = List.of("ProjectionExpression", CONDITION);

  @Override
  public Reply handle(Call call) {
    var request = call.members();
    int topK = topK(request);
    float[] vector = vector(request.elements("SearchVector"));
    var expressions = RequestExpressions.of(request, call.expressions(), EXPRESSIONS, List.of());
    var condition = expressions.condition(CONDITION);
    var projection = expressions.projection();
    expressions.rejectUnused();
    String indexName = request.requiredText("IndexName");
    var table = call.table(request.requiredText("TableName"), ItemAction.SEARCH_VECTORS, indexName);
    var plan = SearchCompiler.compile(table, indexName, vector, topK, condition, projection);
    if (condition != null && call.context().isStrict(StrictRule.REFUSALS)) {
      OrderedComparisons.requireNumbers(condition);
    }
    return render(request, call.execute(plan));
  }

  private static int topK(Members request) {
    long topK = Objects.requireNonNull(request.number("TopK"));
    if (topK < 1 || topK > TOP_K_MAX) {
      throw RequestException.validation(
          "Provided TopK value '%s' is out of valid range. The value must be between 1 and %s inclusive"
              .formatted(topK, TOP_K_MAX));
    }
    return (int) topK;
  }

  private static float[] vector(List<?> elements) {
    var vector = new float[elements.size()];
    for (int i = 0; i < vector.length; i++) {
      vector[i] = elements.get(i) instanceof Bytes value ? toFloat(value) : Float.NaN;
      if (!Float.isFinite(vector[i])) {
        throw RequestException.validation(
            "Search vector contains invalid values. SearchVector[%s] must be a 32-bit floating point number"
                .formatted(i));
      }
    }
    return vector;
  }

  /** Returns NaN for a value that is not a number. */
  private static float toFloat(Bytes value) {
    var reader = new ItemReader(value);
    if (reader.type() != ValueType.N) {
      return Float.NaN;
    }
    reader.readScalar();
    return NumberCodec.toFloat(reader.array(), reader.contentOffset(), reader.contentLength());
  }

  private static Reply render(Members request, SearchPlan.Result result) {
    long itemBytes = result.items().stream().mapToLong(each -> each.item().length()).sum();
    var out = JsonOutput.forItems(itemBytes).beginObject().name("SearchResults").beginArray();
    for (var each : result.items()) {
      out.beginObject().name("Item").item(each.item());
      out.name("Score").number((double) each.score()).endObject();
    }
    out.endArray();
    if (ConsumedCapacity.isRequested(request)) {
      out.name("ConsumedCapacity").beginObject();
      out.name("VectorSearchRequestBytes").number((double) result.meteredBytes());
      out.name("VectorSearchUnits").number((double) result.meteredBytes()).endObject();
    }
    return Reply.ok(out.endObject());
  }
}
