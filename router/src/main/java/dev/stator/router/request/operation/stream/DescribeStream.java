package dev.stator.router.request.operation.stream;

import dev.stator.model.definition.StreamSettings;
import dev.stator.model.stream.Shard;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.OperationHandler;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.table.TableDescription;
import dev.stator.router.request.plan.StreamPlan;
import dev.stator.router.request.table.TableStream;
import dev.stator.router.request.validation.Members;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** DescribeStream: describes a stream and a page of its shards. */
public final class DescribeStream implements OperationHandler {
  /**
   * The router's time in milliseconds since 1970. Proxies replace the headers Server and Date, so
   * {@code stator migrate} takes the kind of its source and the time from this one.
   */
  private static final String TIME_HEADER = "X-Stator-Time";

  @Override
  public Reply handle(Call call) {
    var request = call.members();
    int limit =
        StreamMembers.limit(call, StreamMembers.PAGE_MAX, "cannot be greater than the maximum: ");
    var parent = requestedParent(request.members("ShardFilter"));
    var after = request.text("ExclusiveStartShardId");
    var stream = StreamMembers.stream(call);
    var page = new StreamPlan.ShardPage(after, parent, limit);
    var shards = call.execute(new StreamPlan.ListShards(stream, page));
    var idle = IdleShard.of(call, stream);
    if (idle != null) {
      shards = Stream.concat(page.select(List.of(idle)).stream(), shards.stream()).toList();
    }
    boolean more = shards.size() > limit;
    var out = new JsonOutput(1024).beginObject().name("StreamDescription").beginObject();
    describe(out, stream);
    shards(out, more ? shards.subList(0, limit) : shards, more);
    return new Reply(
        null, out.endObject().endObject(), Map.of(TIME_HEADER, Long.toString(call.nowMillis())));
  }

  private static @Nullable String requestedParent(@Nullable Members filter) {
    if (filter == null) {
      return null;
    }
    var parent = filter.text("ShardId");
    if (filter.text("Type") == null || parent == null) {
      throw StreamMembers.invalid("ShardFilter needs a Type and a ShardId");
    }
    return parent;
  }

  private static void describe(JsonOutput out, TableStream stream) {
    out.name("StreamArn").text(stream.arn());
    out.name("StreamLabel").text(stream.label());
    out.name("StreamStatus").text(stream.status().name());
    out.name("StreamViewType").text(stream.schema().view().name());
    TableDescription.date(
        out, "CreationRequestDateTime", StreamSettings.enabledMillis(stream.label()));
    out.name("TableName").text(stream.table().name());
    TableDescription.keySchema(out, stream.table().schema());
  }

  private static void shards(JsonOutput out, List<Shard> shards, boolean more) {
    if (more) {
      out.name("LastEvaluatedShardId").text(shards.getLast().id().toString());
    }
    out.name("Shards").beginArray();
    for (var shard : shards) {
      out.beginObject().name("ShardId").text(shard.id().toString());
      out.name("SequenceNumberRange").beginObject();
      out.name("StartingSequenceNumber").text(shard.start().text());
      var last = shard.last();
      if (last != null) {
        out.name("EndingSequenceNumber").text(last.text());
      }
      out.endObject();
      if (shard.parent() != null) {
        out.name("ParentShardId").text(shard.parent().toString());
      }
      out.endObject();
    }
    out.endArray();
  }
}
