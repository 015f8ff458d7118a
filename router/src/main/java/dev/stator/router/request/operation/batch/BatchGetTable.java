package dev.stator.router.request.operation.batch;

import dev.stator.expression.Expressions;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.Projection;
import dev.stator.model.item.InvalidValue;
import dev.stator.model.item.ItemReader;
import dev.stator.router.request.compile.ItemCompiler;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.json.MemberText;
import dev.stator.router.request.operation.RequestExpressions;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.validation.Members;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One table's entry in a BatchGetItem request.
 *
 * @param name the table's name or ARN, as the request gives it
 * @param keys distinct encoded keys
 * @param projection null for whole items
 */
record BatchGetTable(
    String name, Members members, List<Bytes> keys, @Nullable Projection projection) {
  /** Reads and validates an entry in DynamoDB's order. */
  static BatchGetTable read(String name, Members members, Expressions expressions) {
    var projection = RequestExpressions.keyReadProjection(members, expressions);
    return new BatchGetTable(name, members, keys(members), projection);
  }

  private static List<Bytes> keys(Members members) {
    var keys = new ArrayList<Bytes>();
    var seen = new HashSet<Map<Bytes, Bytes>>();
    for (var element : members.elements("Keys")) {
      if (element instanceof InvalidValue(var message)) {
        throw RequestException.validation(message);
      }
      var key = (Bytes) element;
      if (!seen.add(attributesOf(key))) {
        throw RequestException.validation("Provided list of item keys contains duplicates");
      }
      keys.add(key);
    }
    return keys;
  }

  /** Returns the attributes by name, so that their order does not affect equality. */
  private static Map<Bytes, Bytes> attributesOf(Bytes key) {
    var attributes = new HashMap<Bytes, Bytes>();
    var reader = new ItemReader(key);
    for (int rest = reader.enterItem(); rest > 0; rest--) {
      reader.readName();
      var name = reader.content();
      attributes.put(name, reader.readValue());
    }
    return attributes;
  }

  List<GetPlan> compile(TableRecord table) {
    return ItemCompiler.batchGets(table, keys, members.flag("ConsistentRead"), projection);
  }

  /** Writes this entry for UnprocessedKeys, with only the given keys. */
  void writeUnprocessed(JsonOutput out, List<Bytes> unprocessed) {
    out.beginObject().name("Keys").beginArray();
    unprocessed.forEach(out::item);
    out.endArray();
    for (var member : members.shape().members()) {
      var value = members.get(member);
      if (value != null && !member.name().equals("Keys")) {
        out.name(member.name());
        MemberText.write(out, value);
      }
    }
    out.endObject();
  }
}
