package dev.stator.proto.golden;

import static dev.stator.proto.golden.Samples.END;
import static dev.stator.proto.golden.Samples.INDEX_COUNTS;
import static dev.stator.proto.golden.Samples.ITEM;
import static dev.stator.proto.golden.Samples.PARTITION;
import static dev.stator.proto.golden.Samples.PATH;
import static dev.stator.proto.golden.Samples.RANGE;
import static dev.stator.proto.golden.Samples.SEQUENCE;
import static dev.stator.proto.golden.Samples.SHARD;
import static dev.stator.proto.golden.Samples.START;
import static dev.stator.proto.golden.Samples.TABLE_ID;
import static dev.stator.proto.golden.Samples.VALUE;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Projection;
import dev.stator.model.global.Stamp;
import dev.stator.model.key.KeyRange;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.Observation;
import dev.stator.model.transaction.TokenClaim;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.IndexEffects;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.CallBatchCodec;
import dev.stator.proto.item.ChangePage;
import dev.stator.proto.item.NumberedCall;
import dev.stator.proto.item.NumberedReply;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.ReplyBatchCodec;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.OutcomeCodec;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.vector.VectorIndexStatus;
import dev.stator.proto.vector.VectorMatches;
import dev.stator.proto.vector.VectorSearch;
import dev.stator.proto.wire.CallBatch;
import dev.stator.proto.wire.ReplyBatch;
import dev.stator.testing.GoldenBytes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes that routers and storage nodes exchange. */
class StorageCallGoldenTest {
  private GoldenBytes golden;

  @Test
  void callsKeepTheirBytes() throws IOException {
    golden = GoldenBytes.open("storage-calls");
    check("write", new StorageCall.Write(1, VALUE));
    check("get", new StorageCall.Get(1, TABLE_ID, START, true));
    var filter = new Condition.AttributeExists(PATH);
    var projection = new Projection(List.of(PATH));
    check(
        "range",
        new StorageCall.Range(
            1,
            new RangeRead(TABLE_ID, RANGE, true, 2, 3, true, filter, projection, true, 4, true)));
    check(
        "unbounded range",
        new StorageCall.Range(
            1, new RangeRead(TABLE_ID, KeyRange.ALL, false, 2, 3, false, null, null, false)));
    check("count", new StorageCall.Count(1, TABLE_ID, START));
    check("await shipped", new StorageCall.AwaitShipped(1, RANGE, 2));
    check("shards", new StorageCall.Shards(1, TABLE_ID, "label", START));
    check("shards with a floor", new StorageCall.Shards(1, TABLE_ID, "label", START, 9));
    check("changes", new StorageCall.Changes(1, SHARD, SEQUENCE, 4, 5));
    check("observe", new StorageCall.Observe(1, START, true));
    check("replica scan", new StorageCall.ReplicaScan(1, TABLE_ID, 9, RANGE, true, 2, 3));
    check("limited", new StorageCall.Limited(new StorageCall.Observe(1, START, true)));
    var vector = VectorSearch.encode(new float[] {1, -2.5f});
    check(
        "vector search",
        new StorageCall.SearchVectors(
            1,
            new VectorSearch(
                TABLE_ID, 2, List.of(RANGE), vector, 3, VALUE, filter, projection, "v", 4, true)));
    check(
        "plain vector search",
        new StorageCall.SearchVectors(
            1,
            new VectorSearch(
                TABLE_ID, 2, List.of(KeyRange.ALL), vector, 3, null, null, null, null, 4, false)));
    check("vector status", new StorageCall.VectorStatus(1, TABLE_ID, 2, START));
    check("get many", new StorageCall.GetMany(1, TABLE_ID, List.of(START, END), true));
    check(
        "range with a version check",
        new StorageCall.Range(
            1,
            new RangeRead(TABLE_ID, RANGE, false, 2, 3, true, null, null, false),
            new StorageCall.VersionCheck(new ReplicaVersion(4, -5), true)));
    golden.requireEveryCaseOf(StorageCall.class);
    golden.verify();
  }

  @Test
  void repliesKeepTheirBytes() throws IOException {
    golden = GoldenBytes.open("storage-replies");
    check("written", new StorageReply.Written(new Outcome.Done()));
    check("found", new StorageReply.Found(ITEM, 1, 2));
    check("not found", new StorageReply.Found(null, 0, 0));
    check(
        "range",
        new StorageReply.Ranged(new RangePage(List.of(ITEM), 1, 2, 3, 4, 5, START, END, true)));
    check("counted", new StorageReply.Counted(1, 2, INDEX_COUNTS, RANGE));
    check("shipped", new StorageReply.Shipped());
    var shard = new Shard(SHARD, new ShardId(1, 2), SEQUENCE, SEQUENCE.next());
    check("shards", new StorageReply.Shards(List.of(shard), RANGE));
    var trimmed = new Shard(SHARD, null, SEQUENCE.next(), null, SEQUENCE);
    check("shards with a floor", new StorageReply.Shards(List.of(trimmed), RANGE, 9));
    var changes = List.of(new ChangePage.PlacedChange(SEQUENCE, VALUE));
    check(
        "changes", new StorageReply.Changes(new ChangePage(shard, changes, SEQUENCE.next(), true)));
    check("moved", new StorageReply.Moved(List.of(PARTITION)));
    check("not leader", new StorageReply.NotLeader("n1"));
    check("no leader known", new StorageReply.NotLeader(null));
    check("overloaded", new StorageReply.Overloaded());
    check("overloaded with reason", new StorageReply.Overloaded("reason"));
    check("unknown", new StorageReply.Unknown("n1"));
    check("no partition", new StorageReply.NoPartition());
    check("unavailable", new StorageReply.Unavailable("reason"));
    var stamped = new ReplicaCommand.StampedRow(START, new Stamp(7, "us-east-1"), ITEM);
    check("replica rows", new StorageReply.ReplicaRows(List.of(stamped), 2, 3, START));
    check("observed", new StorageReply.Observed(new Observation(ITEM, 1, 2, 3, true)));
    check("throttled", new StorageReply.Throttled(true, TABLE_ID, 2));
    var matches =
        List.of(new VectorMatches.Match(START, 0.5, ITEM), new VectorMatches.Match(END, 2, null));
    check("matched", new StorageReply.Matched(new VectorMatches(matches, 3, RANGE)));
    check("vector status", new StorageReply.VectorStatus(new VectorIndexStatus(true, 1, 2, RANGE)));
    check("index incomplete", new StorageReply.IndexIncomplete());
    check(
        "found many",
        new StorageReply.FoundMany(
            List.of(
                new StorageReply.FoundMany.Result(0, new StorageReply.Found(ITEM, 1, 2)),
                new StorageReply.FoundMany.Result(3, new StorageReply.Found(null, 0, 0)))));
    check("found none of many", StorageReply.FoundMany.NONE);
    check("unchanged", new StorageReply.Unchanged());
    golden.requireEveryCaseOf(StorageReply.class);
    golden.verify();
  }

  @Test
  void outcomesKeepTheirBytes() throws IOException {
    golden = GoldenBytes.open("outcomes");
    check("applied", new Outcome.Applied(null, null, 1, 2, 3));
    var effects = new IndexEffects(List.of(4), List.of(new IndexEffects.GlobalUnits(5, 6)), 7);
    check("applied with images", new Outcome.Applied(ITEM, VALUE, 1, 2, 3, effects));
    check("condition failed", new Outcome.ConditionFailed(ITEM, 1));
    check("moved", new Outcome.Moved(1));
    check("expired", new Outcome.Expired());
    check("stale", new Outcome.Stale("reason"));
    check("done", new Outcome.Done());
    for (var error : ErrorCode.values()) {
      check("rejected, " + error.wireName(), new Outcome.Rejected(error, "m"));
    }
    check("each", new Outcome.Each(List.of(new Outcome.Done(), new Outcome.Moved(1))));
    check("aborted", new Outcome.Decided(null));
    check(
        "committed",
        new Outcome.Decided(
            new CommitRecord(1, VALUE, List.of(2), List.of(new LockRef(START, 3)))));
    check("claimed", new Outcome.Claimed(new TokenClaim(new TransactionId(START, 1), 2)));
    var sums = new IndexEffects(List.of(4), List.of(new IndexEffects.GlobalUnits(5, 6)), 7);
    check("items put", new Outcome.ItemsPut(2, 3, sums));
    golden.requireEveryCaseOf(Outcome.class);
    golden.verify();
  }

  private void check(String name, StorageCall call) throws IOException {
    golden.check(
        name,
        List.of(new NumberedCall(7, call)),
        calls -> CallBatchCodec.toMessage(calls).toByteArray(),
        bytes -> CallBatchCodec.fromMessage(CallBatch.parseFrom(bytes)));
  }

  private void check(String name, StorageReply reply) throws IOException {
    golden.check(
        name,
        List.of(new NumberedReply(7, reply)),
        replies -> ReplyBatchCodec.toMessage(replies).toByteArray(),
        bytes -> ReplyBatchCodec.fromMessage(ReplyBatch.parseFrom(bytes)));
  }

  private void check(String name, Outcome outcome) throws IOException {
    golden.check(name, outcome, OutcomeCodec::encode, bytes -> OutcomeCodec.decode(bytes));
  }
}
