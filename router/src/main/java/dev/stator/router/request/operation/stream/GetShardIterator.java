package dev.stator.router.request.operation.stream;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.plan.StreamPlan;
import dev.stator.router.request.table.StreamArn;
import dev.stator.router.request.table.TableStream;
import java.util.Map;

/** GetShardIterator: returns an iterator for GetRecords. */
public final class GetShardIterator implements OperationHandler {
  /** The position of a LATEST iterator, for AT_SEQUENCE_NUMBER after the iterator has expired. */
  private static final String POSITION_HEADER = "X-Stator-Sequence-Number";

  @Override
  public Reply handle(Call call) {
    var start = new IteratorStart(call);
    start.check();
    var arn = StreamArn.of(call.principal(), call.members().requiredText("StreamArn"));
    var stream = call.tables().findStream(arn, call.nowMillis());
    if (stream == null) {
      throw absent("Stream");
    }
    var id = ShardId.parse(call.members().requiredText("ShardId"));
    var idle = id == null ? null : IdleShard.find(call, stream, id);
    var shard = idle == null ? shard(call, stream) : idle;
    var iterator =
        new ShardIterator(
            stream.arn(),
            shard.id(),
            idle == null ? start.position(stream, shard) : idle.start(),
            start.trimHorizon(),
            /* startsEmpty= */ call.context().isStrict(StrictRule.STREAM_PAGES),
            call.nowMillis());
    var out = new JsonOutput().beginObject();
    out.name("ShardIterator").text(iterator.text()).endObject();
    return new Reply(
        null, out, start.latest() ? Map.of(POSITION_HEADER, iterator.from().text()) : Map.of());
  }

  private static Shard shard(Call call, TableStream stream) {
    var id = call.members().requiredText("ShardId");
    return call.execute(new StreamPlan.FindShard(stream, id)).orElseThrow(() -> absent("Shard"));
  }

  private static RequestException absent(String what) {
    return new RequestException(
        ErrorCode.RESOURCE_NOT_FOUND, "Requested resource not found: " + what + " does not exist");
  }
}
