package dev.stator.router.delivery.trigger;

import dev.stator.model.Bytes;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.proto.item.ChangePage;
import dev.stator.proto.item.ChangePage.PlacedChange;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.json.StreamRecordWriter;
import dev.stator.router.request.pipeline.Pipeline;
import dev.stator.router.request.pipeline.RequestContext;
import dev.stator.router.request.plan.StreamPlan;
import dev.stator.router.request.table.StreamArn;
import dev.stator.router.request.table.TableArn;
import dev.stator.router.request.table.TableStream;
import dev.stator.router.request.table.Tables;
import dev.stator.router.security.auth.Principal;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;

/**
 * Reads a table's stream through the pipeline, with the same plans as DescribeStream and
 * GetRecords.
 */
final class TableStreamSource implements StreamSource {
  /** A small record's buffer is mostly slack, so its JSON is copied out. */
  private static final int TRIMMED_BYTES_MAX = 16 << 10;

  private final Tables tables;
  private final Pipeline pipeline;
  private final InstantSource clock;
  private final StreamArn arn;
  private final Principal principal;

  TableStreamSource(Tables tables, Pipeline pipeline, InstantSource clock, TriggerSpec trigger) {
    this.tables = tables;
    this.pipeline = pipeline;
    this.principal =
        new Principal(trigger.account(), "trigger", trigger.region(), trigger.region());
    this.clock = clock;
    var table = new TableArn(trigger.account(), trigger.region(), trigger.table());
    this.arn =
        new StreamArn(table + "/stream/" + trigger.streamLabel(), table, trigger.streamLabel());
  }

  private TableStream stream() {
    return tables.stream(arn, clock.millis());
  }

  @Override
  public List<Shard> shards() {
    return pipeline.execute(
        new StreamPlan.ListShards(stream(), /* page= */ null),
        RequestContext.background(principal));
  }

  @Override
  public boolean enabled() {
    return stream().enabled();
  }

  @Override
  public ChangePage read(ShardId shard, SequenceNumber from, int changesMax, long bytesMax) {
    var plan = new StreamPlan.ReadRecords(arn, shard, from, true, changesMax, bytesMax);
    return pipeline.execute(plan, RequestContext.background(principal));
  }

  @Override
  public Bytes json(ShardId shard, PlacedChange change, int bytesMax) {
    var out = new JsonOutput(bytesMax);
    new StreamRecordWriter(out, stream()).writeEvent(shard, change);
    return out.length() <= TRIMMED_BYTES_MAX
        ? Bytes.wrap(Arrays.copyOf(out.buffer(), out.length()))
        : Bytes.wrap(out.buffer(), 0, out.length());
  }
}
