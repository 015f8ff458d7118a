package dev.stator.router.request.operation.batch;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictRule;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.ConsumedCapacity;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.plan.BatchPlan;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.validation.Members;
import dev.stator.router.security.access.ItemAction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * BatchGetItem: reads up to 100 items from one or more tables, each independently. Keys that cannot
 * be read now, or that would make the response too large, are returned as unprocessed.
 */
public final class BatchGetItem implements OperationHandler {
  /**
   * The reads from one table.
   *
   * <p>A table that the request names in two ways is reported once, under its first name. Each key
   * uses the settings of the entry that lists it. A key in both entries is read once, with the
   * settings of the strongly consistent entry, or else of the first.
   */
  private static final class TableReads {
    final String name;
    final Map<Bytes, Read> readsByRow = new LinkedHashMap<>();

    TableReads(String name) {
      this.name = name;
    }

    void add(BatchGetTable entry, TableRecord table) {
      for (var plan : entry.compile(table)) {
        readsByRow.merge(
            plan.rowKey(),
            new Read(entry, plan),
            (first, second) ->
                second.plan.consistent() && !first.plan.consistent() ? second : first);
      }
    }
  }

  private record Read(BatchGetTable entry, GetPlan plan) {}

  /** One table's part of the response. */
  public record TableResponse(
      String name, List<Bytes> items, Map<BatchGetTable, List<Bytes>> unprocessed, double units) {
    public List<Bytes> unprocessedKeys() {
      return unprocessed.values().stream().flatMap(List::stream).toList();
    }
  }

  @Override
  public Reply handle(Call call) {
    return render(call.members(), execute(call));
  }

  /** Validates and executes the request, without rendering its result. */
  public static List<TableResponse> execute(Call call) {
    var request = call.members();
    var tables = compile(call, entries(request, call));
    var parts = new ArrayList<GetPlan>();
    tables.forEach(table -> table.readsByRow.values().forEach(read -> parts.add(read.plan)));
    var results = call.execute(new BatchPlan.Get(parts));
    var responses = groupByTable(tables, results);
    if (call.context().isStrict(StrictRule.BATCH_ORDER)) {
      responses.forEach(response -> shuffle(response.items));
    }
    return responses;
  }

  /** Uses Sattolo's algorithm, which leaves no item in its position. */
  private static void shuffle(List<Bytes> items) {
    for (int i = items.size() - 1; i > 0; i--) {
      Collections.swap(items, i, ThreadLocalRandom.current().nextInt(i));
    }
  }

  private static List<BatchGetTable> entries(Members request, Call call) {
    var given = request.dictionary("RequestItems");
    if (given == null) {
      throw RequestException.validation("The requestItems parameter is required for BatchGetItem");
    }
    if (given.isEmpty()) {
      throw RequestException.validation(
          "1 validation error detected: Value at 'RequestItems' failed to satisfy constraint: Member must have length greater than or equal to 1");
    }
    rejectMixing(given.values());
    var parts = new ArrayList<BatchGetTable>();
    int keys = 0;
    for (var entry : given.entrySet()) {
      var part = BatchGetTable.read(entry.getKey(), (Members) entry.getValue(), call.expressions());
      keys += part.keys().size();
      if (keys > Limits.BATCH_GET_KEYS_MAX) {
        throw RequestException.validation("Too many items requested for the BatchGetItem call");
      }
      parts.add(part);
    }
    return parts;
  }

  /** AttributesToGet for one table cannot be combined with an expression for another. */
  private static void rejectMixing(Collection<Object> parts) {
    boolean expressions =
        parts.stream().anyMatch(part -> ((Members) part).has("ProjectionExpression"));
    boolean legacy = parts.stream().anyMatch(part -> ((Members) part).has("AttributesToGet"));
    if (expressions && legacy) {
      throw RequestException.validation(
          "Can not use both expression and non-expression parameters in the same request: Non-expression parameters: {AttributesToGet} Expression parameters: {ProjectionExpression}");
    }
  }

  private static Collection<TableReads> compile(Call call, List<BatchGetTable> entries) {
    TableArn.accountOfAll(call.principal(), entries.stream().map(BatchGetTable::name).toList());
    var tables = new LinkedHashMap<Integer, TableReads>();
    for (var entry : entries) {
      var table = call.table(entry.name(), ItemAction.BATCH_GET_ITEM);
      tables
          .computeIfAbsent(table.schema().tableId(), id -> new TableReads(entry.name()))
          .add(entry, table);
    }
    return tables.values();
  }

  private static List<TableResponse> groupByTable(
      Collection<TableReads> tables, List<GetPlan.@Nullable Result> results) {
    var responses = new ArrayList<TableResponse>(tables.size());
    int position = 0;
    for (var table : tables) {
      var items = new ArrayList<Bytes>();
      var unprocessed = new LinkedHashMap<BatchGetTable, List<Bytes>>();
      double units = 0;
      for (var read : table.readsByRow.values()) {
        var result = results.get(position++);
        if (result == null) {
          unprocessed.computeIfAbsent(read.entry, _ -> new ArrayList<>()).add(read.plan.key());
          continue;
        }
        units += result.units().total();
        if (result.item() != null) {
          items.add(result.item());
        }
      }
      responses.add(new TableResponse(table.name, items, unprocessed, units));
    }
    return responses;
  }

  private static Reply render(Members request, List<TableResponse> tables) {
    long bytes = 0;
    for (var table : tables) {
      bytes += table.items.stream().mapToLong(Bytes::length).sum();
    }
    var out = JsonOutput.forItems(bytes).beginObject();
    if (ConsumedCapacity.isRequested(request)) {
      out.name("ConsumedCapacity").beginArray();
      for (var table : tables) {
        ConsumedCapacity.writeTable(out, request, table.name, ConsumedUnits.of(table.units));
      }
      out.endArray();
    }
    out.name("Responses").beginObject();
    for (var table : tables) {
      out.name(table.name).beginArray();
      table.items.forEach(out::item);
      out.endArray();
    }
    out.endObject().name("UnprocessedKeys").beginObject();
    for (var table : tables) {
      table.unprocessed.forEach((part, keys) -> {
        out.name(part.name());
        part.writeUnprocessed(out, keys);
      });
    }
    return Reply.ok(out.endObject().endObject());
  }
}
