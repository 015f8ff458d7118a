package dev.stator.router.request.operation.tags;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.fault.StrictRule;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import java.util.Map;

/** ListTagsOfResource: returns all tags of a table or stream, at most 50, in one page. */
public final class ListTagsOfResource implements OperationHandler {
  @Override
  public Reply handle(Call call) {
    var resource = ResourceArn.checked(call.members().text("ResourceArn"));
    var arn = resource.table(call.principal(), "ListTagsOfResource");
    var stream = resource.streamLabel();
    var table = call.tables().tagged(arn, stream, call.nowMillis());
    if (table == null || table.status() == TableRecord.Status.CREATING) {
      throw resource.absent();
    }
    Map<String, String> tags = TableDefinitionCodec.current(table).tags(stream);
    if (call.context().isStrict(StrictRule.STALE_METADATA)) {
      tags = call.delays().metadata().tags(table, stream, tags);
    }
    var out = new JsonOutput().beginObject().name("Tags").beginArray();
    tags.forEach((key, value) ->
        out.beginObject().name("Key").text(key).name("Value").text(value).endObject());
    return Reply.ok(out.endArray().endObject());
  }
}
