package dev.stator.router.request.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.expression.ConditionEvaluator;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.router.request.operation.TestRouter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A partition throttles every write, and the test decides what it remembers of earlier ones. */
class RetriedWritesTest {
  private static final String ITEM = "{'p':{'S':'a'},'s':{'N':'1'}}";
  private static final String STATEMENT =
      "{'Statement':'UPDATE Music SET n = n + 1 WHERE p = ? AND s = 1','Parameters':[{'S':'a'}]}";
  private static final Map<String, String> BODIES =
      Map.of(
          "PutItem", "{'TableName':'Music','Item':" + ITEM + "}",
          "DeleteItem", "{'TableName':'Music','Key':" + ITEM + "}",
          "BatchWriteItem", "{'RequestItems':{'Music':[{'PutRequest':{'Item':" + ITEM + "}}]}}",
          "ExecuteStatement", STATEMENT,
          "BatchExecuteStatement", "{'Statements':[" + STATEMENT + "]}");
  private static final StorageReply APPLIED =
      new StorageReply.Written(new Outcome.Applied(null, null, 0, 5, 7));
  private static final StorageReply NOT_APPLIED =
      new StorageReply.Written(new Outcome.ConditionFailed(null, 0, 1));
  private static final StorageReply OVERLOADED =
      new StorageReply.Overloaded("The index lags.", OverloadCause.NODE_BUSY);

  private final TestRouter router = new TestRouter().withMusic();
  private final List<LogCommand> writes = new CopyOnWriteArrayList<>();
  private final List<LogCommand> lookups = new CopyOnWriteArrayList<>();
  private volatile StorageReply lookupReply = APPLIED;
  private volatile StorageReply writeReply;

  RetriedWritesTest() {
    router.call(
        "TagResource",
        "{'ResourceArn':'arn:aws:dynamodb:us-east-1:000000000000:table/Music','Tags':[{'Key':'stator:enforce-capacity','Value':'true'}]}");
    writeReply = new StorageReply.Throttled(true, 1, 0);
    router.cluster.script(call -> {
      if (call instanceof StorageCall.Limited(StorageCall.Write write)) {
        writes.add(CommandCodec.decode(write.command()));
        return writeReply;
      }
      lookups.add(CommandCodec.decode(((StorageCall.Write) call).command()));
      return lookupReply;
    });
  }

  private String send(String operation, int attempt) {
    return router.call(
        operation,
        BODIES.get(operation),
        Map.of(
            "authorization",
            TestRouter.AUTHORIZATION,
            "x-amz-date",
            "20200101T000000Z",
            "amz-sdk-invocation-id",
            "6f1c2b34-5d6e-4f70-8a91-b2c3d4e5f607",
            "amz-sdk-request",
            "attempt=" + attempt + "; max=10"));
  }

  private static void assertThrottled(String reply) {
    assertTrue(reply.contains("Throttling"), reply);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          PutItem               | {}
          DeleteItem            | {}
          BatchWriteItem        | {'UnprocessedItems':{}}
          ExecuteStatement      | {'Items':[]}
          BatchExecuteStatement | {'Responses':[{'TableName':'Music'}]}
          """)
  void retryOfAnAppliedWriteGetsItsResultWithoutCapacity(String operation, String expected) {
    assertEquals(expected, send(operation, 2));
    assertEquals(writes.getFirst().requestId(), lookups.getFirst().requestId());
  }

  @Test
  void lookupCannotChangeAnItemOrBeRecorded() {
    send("PutItem", 2);
    var lookup = ((LogCommand.WriteItem) lookups.getFirst().body()).write();
    var put =
        (ItemWrite.Operation.Put)
            ((LogCommand.WriteItem) writes.getFirst().body()).write().operation();
    assertEquals(new ItemWrite.Operation.Check(), lookup.operation());
    assertNotNull(lookup.condition());
    assertFalse(ConditionEvaluator.holds(lookup.condition(), null));
    assertFalse(ConditionEvaluator.holds(lookup.condition(), put.item()));
  }

  @Test
  void retryOfAWriteThatWasNotAppliedIsThrottled() {
    lookupReply = NOT_APPLIED;
    assertThrottled(send("PutItem", 2));
    lookupReply =
        new StorageReply.Written(new Outcome.Rejected(ErrorCode.TRANSACTION_CONFLICT, "locked"));
    assertThrottled(send("DeleteItem", 2));
  }

  @Test
  void retriesOfAttemptsThatThisRouterThrottledNeedNoLookup() {
    for (int attempt = 1; attempt <= 4; attempt++) {
      assertThrottled(send("PutItem", attempt));
    }
    assertEquals(List.of(), lookups);
  }

  @Test
  void attemptAtAnotherRouterMakesEveryLaterRetryLookUpItsResult() {
    assertThrottled(send("PutItem", 1));
    lookupReply = NOT_APPLIED;
    assertThrottled(send("PutItem", 3));
    lookupReply = APPLIED; // The second attempt was delayed.
    assertEquals("{}", send("PutItem", 4));
  }

  @Test
  void secondCopyOfOneAttemptLooksUpItsResult() {
    assertThrottled(send("PutItem", 1));
    var throttled = writeReply;
    writeReply = APPLIED;
    assertEquals("{}", send("PutItem", 2));
    writeReply = throttled;
    assertEquals("{}", send("PutItem", 2));
  }

  @Test
  void batchWithAResponseMayHaveAppliedSomeStatements() {
    assertThrottled(send("BatchExecuteStatement", 1));
    assertFalse(send("BatchExecuteStatement", 2).contains("Error"));
  }

  @Test
  void overloadCostsNoLookupAndIsNotReportedAsAThrottledStatementOfARetry() {
    writeReply = OVERLOADED;
    assertThrottled(send("BatchExecuteStatement", 1));
    String reply = send("BatchExecuteStatement", 2);
    assertTrue(reply.contains("'Code':'InternalServerError'"), reply);
    assertTrue(send("PutItem", 2).startsWith("400"));
    assertEquals(List.of(), lookups);
  }

  @Test
  void statementWithoutARecordedResultHasAnUnknownOutcome() {
    for (var lookup : List.of(OVERLOADED, NOT_APPLIED)) {
      lookupReply = lookup;
      String reply = send("BatchExecuteStatement", 2);
      assertTrue(reply.contains("'Code':'InternalServerError'"), reply);
    }
  }
}
