package dev.stator.router.request.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.Usage;
import dev.stator.model.history.Usage.Requests;
import dev.stator.model.transaction.Observation;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.router.request.operation.TestRouter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The usage that index reads and transactions leave in a router's report. */
class UsageRecordingTest {
  private static final String KEY = "{'p':{'S':'a'},'s':{'S':'b'}}";
  private static final String WRITE =
      "{'TransactItems':[{'Put':{'TableName':'Songs','Item':" + KEY + "}}]}";
  private static final Outcome APPLIED =
      new Outcome.Each(List.of(new Outcome.Applied(null, null, 0, 1_500, 7)));

  private final TestRouter router = new TestRouter();

  @BeforeEach
  void createTable() {
    succeed(
        "CreateTable",
        """
        {'TableName':'Songs','BillingMode':'PAY_PER_REQUEST',
         'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},
           {'AttributeName':'s','AttributeType':'S'},{'AttributeName':'g','AttributeType':'S'}],
         'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],
         'GlobalSecondaryIndexes':[{'IndexName':'Wide','Projection':{'ProjectionType':'ALL'},
           'KeySchema':[{'AttributeName':'g','KeyType':'HASH'}]}],
         'LocalSecondaryIndexes':[{'IndexName':'Near','Projection':{'ProjectionType':'ALL'},
           'KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'g','KeyType':'RANGE'}]}]}
        """);
  }

  @Test
  void everyWayToReadAnIndexCountsForIt() {
    Map.of("Wide", "g", "Near", "p")
        .forEach((index, key) -> {
          succeed(
              "Query",
              """
              {'TableName':'Songs','IndexName':'%s','KeyConditionExpression':'%s = :v',
               'ExpressionAttributeValues':{':v':{'S':'a'}}}
              """
                  .formatted(index, key));
          succeed("Scan", "{'TableName':'Songs','IndexName':'" + index + "','Select':'COUNT'}");
          succeed("ExecuteStatement", "{'Statement':'SELECT * FROM Songs." + index + "'}");
          succeed(
              "ExecuteStatement",
              "{'Statement':'SELECT * FROM Songs.%s WHERE %s = ?','Parameters':[{'S':'a'}]}"
                  .formatted(index, key));
        });

    var usage = drain();
    for (String index : List.of("Wide", "Near")) {
      assertEquals(2, usage.get(index).query().count(), index);
      assertEquals(2, usage.get(index).scan().count(), index);
    }
    assertEquals(0, usage.get("").reads());
    assertEquals(usage.get("Near").readUnits(), usage.get("").readUnits());
  }

  @Test
  void anOverloadedIndexReadCountsForTheIndex() {
    router.cluster.script(_ -> new StorageReply.Overloaded("Busy"));

    router.call("Scan", "{'TableName':'Songs','IndexName':'Wide'}");

    assertEquals(
        Throttles.of(OverloadCause.NODE_BUSY),
        drain().getOrDefault("Wide", Usage.NONE).throttledReads());
  }

  @Test
  void transactionsCountTwiceTheUnits() {
    answerPrepareWith(new StorageReply.Written(APPLIED));

    succeed("TransactWriteItems", WRITE);
    succeed(
        "TransactGetItems", "{'TransactItems':[{'Get':{'TableName':'Songs','Key':" + KEY + "}}]}");

    var usage = drain().get("");
    assertEquals(new Requests(1, 4, 0, 0), usage.write());
    assertEquals(new Requests(1, 2, 0, 0), usage.get());
    assertEquals(1_500, usage.largestItemBytes());
  }

  @Test
  void aThrottledWriteTransactionCountsOnceWithItsCause() {
    assertEquals(
        Throttles.of(OverloadCause.DISK_FULL),
        throttlesOf(new StorageReply.Overloaded("Full", OverloadCause.DISK_FULL)));
    var tooManyLocks = new Outcome.Rejected(ErrorCode.THROTTLING, "Too many locks");
    assertEquals(
        Throttles.of(OverloadCause.NODE_BUSY),
        throttlesOf(new StorageReply.Written(new Outcome.Each(List.of(tooManyLocks)))));
  }

  private Throttles throttlesOf(StorageReply prepared) {
    answerPrepareWith(prepared);
    String reply = router.call("TransactWriteItems", WRITE);
    assertTrue(reply.contains("[ThrottlingError]"), reply);
    return drain().getOrDefault("", Usage.NONE).throttledWrites();
  }

  private void answerPrepareWith(StorageReply prepared) {
    router.cluster.script(call -> {
      if (!(call instanceof StorageCall.Write write)) {
        return new StorageReply.Observed(new Observation(null, 0, 1, 1, false));
      }
      return switch (CommandCodec.decode(write.command()).body()) {
        case TransactionCommand.Prepare _, TransactionCommand.Execute _ -> prepared;
        case TransactionCommand.Decide decide ->
            new StorageReply.Written(new Outcome.Decided(decide.commit()));
        case TransactionCommand.Finish _ -> new StorageReply.Written(APPLIED);
        default -> new StorageReply.Written(new Outcome.Done());
      };
    });
  }

  private void succeed(String operation, String json) {
    String reply = router.call(operation, json);
    assertTrue(reply.startsWith("{"), reply);
  }

  /** Returns the usage by index name, which is empty for the table. */
  private Map<String, Usage> drain() {
    return router.traffic.drain(1, 0).usage().entrySet().stream()
        .collect(Collectors.toMap(each -> each.getKey().index(), Map.Entry::getValue));
  }
}
