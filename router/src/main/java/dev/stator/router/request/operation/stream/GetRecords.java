package dev.stator.router.request.operation.stream;

import dev.stator.proto.item.ChangePage;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.json.StreamRecordWriter;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.plan.StreamPlan;
import dev.stator.router.request.table.StreamArn;
import dev.stator.router.request.table.TableStream;
import java.util.List;
import java.util.Map;

/**
 * GetRecords: returns the records of a shard from an iterator's position, and the next iterator.
 */
public final class GetRecords implements OperationHandler {
  private static final int RECORDS_MAX = 1_000;
  private static final long BYTES_MAX = 1 << 20;

  /** A page can be empty before the end of its shard, and the API has no member that says so. */
  private static final Map<String, String> MORE_RECORDS = Map.of("X-Stator-More-Records", "1");

  @Override
  public Reply handle(Call call) {
    long nowMillis = call.nowMillis();
    var iterator = ShardIterator.read(call.members().requiredText("ShardIterator"), nowMillis);
    int limit = StreamMembers.limit(call, RECORDS_MAX, "should be less than or equal to ");
    var arn = StreamArn.of(call.principal(), iterator.streamArn());
    var stream = call.tables().stream(arn, call.nowMillis());
    var idle = IdleShard.find(call, stream, iterator.shard());
    if (idle != null) {
      var empty = new ChangePage(idle, List.of(), idle.start(), /* more= */ false);
      return render(stream, iterator, empty, nowMillis);
    }
    var plan =
        new StreamPlan.ReadRecords(
            arn, iterator.shard(), iterator.from(), iterator.trimHorizon(), limit, BYTES_MAX);
    var page = call.execute(plan);
    boolean withheld =
        iterator.startsEmpty()
            && !page.changes().isEmpty()
            && !call.delaysEndedSince(iterator.issuedMillis());
    return withheld ? emptyPage(iterator, nowMillis) : render(stream, iterator, page, nowMillis);
  }

  /** Returns no records, and an iterator for the same position. */
  private static Reply emptyPage(ShardIterator iterator, long nowMillis) {
    var next = iterator.afterEmptyPage(nowMillis);
    var out = new JsonOutput().beginObject().name("Records").beginArray().endArray();
    out.name("NextShardIterator").text(next.text());
    return new Reply(null, out.endObject(), MORE_RECORDS);
  }

  private static Reply render(
      TableStream stream, ShardIterator iterator, ChangePage page, long nowMillis) {
    var shard = page.shard();
    if (shard == null) {
      throw TableStream.trimmed();
    }
    var out = JsonOutput.forItems(page.bytes()).beginObject();
    var records = new StreamRecordWriter(out, stream);
    out.name("Records").beginArray();
    page.changes().forEach(change -> records.write(shard.id(), change));
    out.endArray();
    boolean drained = shard.end() != null && page.next().compareTo(shard.end()) >= 0;
    if (!drained) {
      var next =
          new ShardIterator(
              iterator.streamArn(),
              shard.id(),
              page.next(),
              /* trimHorizon= */ false,
              /* startsEmpty= */ false,
              nowMillis);
      out.name("NextShardIterator").text(next.text());
    }
    return new Reply(null, out.endObject(), page.more() ? MORE_RECORDS : Map.of());
  }
}
