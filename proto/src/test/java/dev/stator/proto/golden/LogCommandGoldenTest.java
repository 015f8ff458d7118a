package dev.stator.proto.golden;

import static dev.stator.proto.golden.Samples.END;
import static dev.stator.proto.golden.Samples.INDEX_COUNTS;
import static dev.stator.proto.golden.Samples.ITEM;
import static dev.stator.proto.golden.Samples.PARTITION;
import static dev.stator.proto.golden.Samples.PLAIN_TABLE;
import static dev.stator.proto.golden.Samples.RANGE;
import static dev.stator.proto.golden.Samples.SEQUENCE;
import static dev.stator.proto.golden.Samples.SHARD;
import static dev.stator.proto.golden.Samples.START;
import static dev.stator.proto.golden.Samples.TABLE_ID;
import static dev.stator.proto.golden.Samples.VALUE;

import dev.stator.model.Bytes;
import dev.stator.model.bulkput.RecordIds;
import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Operand;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.expression.UpdateExpression.Form;
import dev.stator.model.feed.FeedCursor;
import dev.stator.model.global.Stamp;
import dev.stator.model.key.KeyRange;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.model.table.Derived;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.ReplicaIdentity;
import dev.stator.model.table.StreamView;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TokenClaim;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.ItemWrite.Operation;
import dev.stator.model.write.ItemWrite.Returns;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.PutItems;
import dev.stator.proto.log.RepairIndex;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.testing.GoldenBytes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of the commands in a partition's log. */
class LogCommandGoldenTest {
  private static final Bytes REQUEST_ID = Bytes.ofHex("000102030405060708090a0b0c0d0e0f");
  private static final Bytes DIGEST = Bytes.utf8("digest");
  private static final PartitionRecord NEIGHBOUR = PARTITION.withAdopted(List.of());
  private static final List<LogCommand.TableCount> COUNTS =
      List.of(new LogCommand.TableCount(TABLE_ID, 10, 1000, INDEX_COUNTS));
  private static final LogCommand.IndexSource SOURCE =
      new LogCommand.IndexSource(RANGE, 1, 2, 3, 4);

  private GoldenBytes golden;

  @Test
  void commandsKeepTheirBytes() throws IOException {
    golden = GoldenBytes.open("log-commands");
    itemWrites();
    tables();
    splits();
    merges();
    backgroundWork();
    transactions();
    feed();
    golden.requireEveryCaseOf(
        LogCommand.Body.class,
        SdkAttempt.class,
        Operation.class,
        Condition.class,
        Condition.Comparator.class,
        Operand.class,
        UpdateExpression.Action.class,
        UpdateExpression.Value.class,
        Form.class,
        KeyType.class,
        IndexProjection.Kind.class,
        StreamView.class);
    golden.verify();
  }

  private void feed() throws IOException {
    var cursor = new FeedCursor(new ShardId(1, 2), new SequenceNumber(3, 4), 5);
    check("feed add consumer", new FeedCommand.AddConsumer(TABLE_ID, "pitr", true));
    check("feed remove consumer", new FeedCommand.RemoveConsumer(TABLE_ID, "pitr"));
    check("feed acknowledge", new FeedCommand.Acknowledge(TABLE_ID, "pitr", List.of(cursor)));
    check("feed close time", new FeedCommand.CloseTime(TABLE_ID, "pitr", 6));
    check("feed limit", new FeedCommand.Limit(7, 8));
  }

  private void transactions() throws IOException {
    var id = new TransactionId(START, 1);
    var locks = List.of(new LockRef(START, 2));
    check(
        "transaction prepare",
        new TransactionCommand.Prepare(id, 3, write(new Operation.Check()).writes()));
    check(
        "transaction commit",
        new TransactionCommand.Decide(id, 3, new CommitRecord(1, DIGEST, List.of(4), locks)));
    check("transaction abort", new TransactionCommand.Decide(id, 3, null));
    check("transaction finish", new TransactionCommand.Finish(id, locks));
    check("transaction finish with a commit version", new TransactionCommand.Finish(id, locks, 77));
    check("transaction complete", new TransactionCommand.Complete(id));
    check(
        "transaction execute",
        new TransactionCommand.Execute(id, 3, DIGEST, write(new Operation.Check()).writes()));
    check("transaction claim", new TransactionCommand.Claim(DIGEST, new TokenClaim(id, 3)));
    check("transaction release", new TransactionCommand.Release(id));
    check("expire ledger", new TransactionCommand.ExpireLedger(List.of(START)));
  }

  private void itemWrites() throws IOException {
    var put = write(new Operation.Put(ITEM));
    check("put", new LogCommand(REQUEST_ID, 1000, 0, put));
    check(
        "put, first attempt", new LogCommand(REQUEST_ID, 1000, 0, new SdkAttempt.First(8), 9, put));
    check("put, retry", new LogCommand(REQUEST_ID, 1000, 0, SdkAttempt.RETRY, 9, put));
    for (var form : Form.values()) {
      var expression = new UpdateExpression(Samples.actions(), form);
      check("update, " + form, write(new Operation.Update(ITEM, expression)));
    }
    var returns = new Returns(true, true, true);
    check(
        "conditional delete",
        new LogCommand.WriteItem(
            new ItemWrite(
                TABLE_ID, 2, START, new Operation.Delete(), Samples.condition(), returns)));
  }

  private static LogCommand.WriteItem write(Operation operation) {
    return new LogCommand.WriteItem(
        new ItemWrite(TABLE_ID, 2, START, operation, null, Returns.NONE));
  }

  private void tables() throws IOException {
    check("set table without map version", new LogCommand.SetTable(PLAIN_TABLE, 0));
    for (var view : StreamView.values()) {
      check("set table, " + view, new LogCommand.SetTable(Samples.fullTable(view), 12));
    }
    check("drop table without map version", new LogCommand.DropTable(TABLE_ID, 0));
    check("drop table", new LogCommand(Bytes.EMPTY, 0, 3, new LogCommand.DropTable(TABLE_ID, 12)));
  }

  private void splits() throws IOException {
    check("prepare split", new LogCommand.PrepareSplit(1, START));
    check("split", new LogCommand.Split(1, START, 2, List.of("n1", "n2"), 3, 4, COUNTS));
    check("split done", new LogCommand.SplitDone(2));
    check("cancel split", new LogCommand.CancelSplit(2));
  }

  private void merges() throws IOException {
    check("begin merge", new LogCommand.MergeBegin(1, NEIGHBOUR, List.of(2L, 3L)));
    var rows = List.of(new LogCommand.CopiedRow(START, VALUE));
    check(
        "copy rows",
        new LogCommand.MergeRows(1, 2, new LogCommand.CopiedPart(START, END, DIGEST, rows)));
    check("copy outcomes", new LogCommand.MergeOutcomes(1, 2, VALUE));
    check("commit merge", new LogCommand.MergeCommit(1, 2, DIGEST, facts(1), List.of(8)));
    check(
        "commit merge at version 2", new LogCommand.MergeCommit(1, 2, DIGEST, facts(2), List.of()));
    check("cancel merge", new LogCommand.MergeCancel(1, "reason"));
    check("reject merge", new LogCommand.MergeCancel(1, "reason", NEIGHBOUR));
    check("merge settled", new LogCommand.MergeSettled(1));
    check("freeze", new LogCommand.Freeze(1, 2, 3));
    check("unfreeze", new LogCommand.Unfreeze(1));
    check("retire", new LogCommand.Retire(1, NEIGHBOUR));
  }

  private static LogCommand.CopiedFacts facts(int semanticsVersion) {
    return new LogCommand.CopiedFacts(
        3,
        4,
        COUNTS,
        List.of(PLAIN_TABLE),
        List.of(5),
        List.of(SOURCE),
        true,
        List.of(VALUE),
        6,
        7,
        semanticsVersion,
        List.of(),
        List.of(),
        List.of(),
        Bytes.EMPTY);
  }

  private void backgroundWork() throws IOException {
    check("raise semantics version", new LogCommand.RaiseSemanticsVersion(2));
    check("set table access", new LogCommand.SetTableAccess(TABLE_ID, true, 7));
    check("skip sequence numbers", new LogCommand.SkipSequenceNumbers(1L << 30));
    check("load rows", LoadRows.of(TABLE_ID, List.of(new LoadRows.Row(START, ITEM))));
    replicaCommands();
    check("verify", new LogCommand.Verify(1));
    check("stop outvoted", new LogCommand.StopOutvoted("n1"));
    check("expire", new LogCommand.Expire(List.of(new LogCommand.Expiring(START, 1000))));
    check("list expiries", new LogCommand.ListExpiries(TABLE_ID, 1, 2));
    check(
        "trim streams",
        new LogCommand.TrimStreams(1000, List.of(new LogCommand.ShardTrim(SHARD, SEQUENCE))));
    check(
        "trim feed records",
        new LogCommand.TrimStreams(
            1000, List.of(new LogCommand.ShardTrim(SHARD, SEQUENCE.next(), SEQUENCE))));
    check("set table with timed shard IDs", new LogCommand.SetTable(PLAIN_TABLE, 7, true));
    check("roll shards", new LogCommand.RollShards(List.of(SHARD)));
    check("raise shard floor", new LogCommand.RaiseShardFloor(TABLE_ID, "label", 1000));
    var written = new LogCommand.IndexRowChange(START, 5, 6, ITEM, 7);
    var removed = new LogCommand.IndexRowChange(END, 8, 9, null, 0);
    check("index rows", new LogCommand.IndexRows(SOURCE, List.of(written, removed)));
    check("indexes shipped", new LogCommand.IndexesShipped(1, 2));
    check(
        "indexes shipped in a term, with a deferred slice",
        new LogCommand.IndexesShipped(
            3, 4, List.of(new LogCommand.SliceCursor(TABLE_ID, 1, 2)), 5));
    check("reindex", new LogCommand.Reindex(TABLE_ID, 1));
    check(
        "repair index",
        new RepairIndex(TABLE_ID, 1, List.of(new RepairIndex.Suspect(DIGEST, END))));
    check("refill rows", new LoadRows(TABLE_ID, DIGEST, 7));
    var puts = new PutItems(TABLE_ID, 2, List.of(new LoadRows.Row(START, ITEM)));
    check("put items", puts);
    var ids = new RecordIds(3, List.of(4L), true);
    check("put records", new LogCommand(Bytes.EMPTY, 0, 0, SdkAttempt.UNKNOWN, 0, puts, ids));
    check(
        "trim receipts",
        new LogCommand.TrimReceipts(TABLE_ID, new SettledRecords(3, RecordRanges.ALL)));
  }

  private void replicaCommands() throws IOException {
    var replica = new ReplicaIdentity("eu-west-1", 9, true);
    check(
        "set global table",
        new LogCommand.SetTable(PLAIN_TABLE.changed(Derived.NOTHING.withReplica(replica))));
    var stamp = new Stamp(7, "us-east-1");
    var rows =
        List.of(
            new ReplicaCommand.StampedRow(START, stamp, ITEM),
            new ReplicaCommand.StampedRow(END, stamp, null));
    check("replicate", new ReplicaCommand.Replicate(TABLE_ID, 9, 5, rows));
    check(
        "raise bounds",
        new ReplicaCommand.RaiseBounds(TABLE_ID, 9, new KeyRange(START, END), 3, 4, 5));
    check("remove tombstones", new ReplicaCommand.RemoveTombstones(TABLE_ID, 9, List.of(END)));
  }

  private void check(String name, LogCommand.Body body) throws IOException {
    check(name, LogCommand.of(body));
  }

  private void check(String name, LogCommand command) throws IOException {
    golden.check(
        name,
        command,
        value -> CommandCodec.encode(value).toArray(),
        bytes -> CommandCodec.decode(Bytes.wrap(bytes)));
  }
}
