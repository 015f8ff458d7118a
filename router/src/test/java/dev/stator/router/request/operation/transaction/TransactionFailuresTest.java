package dev.stator.router.request.operation.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.transaction.Observation;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.testing.Await;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How transactions and plain writes handle storage replies that a black-box test cannot provoke.
 */
class TransactionFailuresTest {
  private static final String PUT =
      "{'Put':{'TableName':'Music','Item':{'p':{'S':'a'},'s':{'N':'1'}}}}";
  private static final String PUT_ITEM =
      "{'TableName':'Music','Item':{'p':{'S':'a'},'s':{'N':'1'}}}";
  private static final String WRITE = "{'ClientRequestToken':'t','TransactItems':[" + PUT + "]}";
  private static final String READ =
      "{'TransactItems':[{'Get':{'TableName':'Music','Key':{'p':{'S':'a'},'s':{'N':'1'}}}},"
          + "{'Get':{'TableName':'Music','Key':{'p':{'S':'a'},'s':{'N':'2'}}}}]}";
  private static final Outcome CONFLICT =
      new Outcome.Rejected(ErrorCode.TRANSACTION_CONFLICT, "Transaction is ongoing for the item");
  private static final Outcome SAME_TOKEN =
      new Outcome.Rejected(ErrorCode.TRANSACTION_IN_PROGRESS, "Same token");

  private final TestRouter router = new TestRouter().withMusic();
  private final List<LogCommand.Body> commands = new CopyOnWriteArrayList<>();

  /**
   * Answers commands with {@code replies}, or with success where it returns null. Every transaction
   * falls back to two-phase commit.
   */
  private void script(Function<LogCommand.Body, @Nullable StorageReply> replies) {
    router.cluster.script(call -> {
      var body = CommandCodec.decode(((StorageCall.Write) call).command()).body();
      if (body instanceof TransactionCommand.Execute) {
        return new StorageReply.Written(each(new Outcome.Moved(1)));
      }
      commands.add(body);
      return Objects.requireNonNullElseGet(
          replies.apply(body), () -> new StorageReply.Written(success(body)));
    });
  }

  private static Outcome success(LogCommand.Body body) {
    var applied = new Outcome.Each(List.of(new Outcome.Applied(null, null, 0, 5, 7)));
    return switch (body) {
      case TransactionCommand.Prepare _, TransactionCommand.Finish _ -> applied;
      case TransactionCommand.Decide decide -> new Outcome.Decided(decide.commit());
      default -> new Outcome.Done();
    };
  }

  /** Answers the first Prepare commands with these outcomes. */
  private void scriptPrepares(Outcome... outcomes) {
    var left = new ArrayDeque<>(List.of(outcomes));
    script(body ->
        body instanceof TransactionCommand.Prepare && !left.isEmpty()
            ? new StorageReply.Written(left.remove())
            : null);
  }

  private static Outcome each(Outcome outcome) {
    return new Outcome.Each(List.of(outcome));
  }

  private <T> List<T> sent(Class<T> type) {
    return commands.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private static void assertContains(String expected, String reply) {
    assertTrue(reply.contains(expected), reply);
  }

  private double conflicts(String operation) {
    return router.registry.getSampleValue(
        "TransactionConflict_total",
        new String[] {"TableName", "Operation"},
        new String[] {"Music", operation});
  }

  @Test
  void theNameOfAKeyDoesNotDecideWhetherAnErrorCancelsTheTransaction() {
    String key = "cannot contain an empty";
    router.call(
        "CreateTable",
        "{'TableName':'Odd','BillingMode':'PAY_PER_REQUEST','AttributeDefinitions':[{'AttributeName':'%s','AttributeType':'S'}],'KeySchema':[{'AttributeName':'%s','KeyType':'HASH'}]}"
            .formatted(key, key));
    String write = "{'TransactItems':[{'Put':{'TableName':'Odd','Item':{'" + key + "':%s}}}]}";
    String wrongType = router.call("TransactWriteItems", write.formatted("{'N':'1'}"));
    assertTrue(wrongType.contains("#TransactionCanceledException"), wrongType);
    String empty = router.call("TransactWriteItems", write.formatted("{'S':''}"));
    assertTrue(empty.contains("#ValidationException"), empty);
  }

  @Test
  void clusterOfVersionOneRejectsTransactions() {
    router.cluster.clusterVersion(1);
    assertContains("stator upgrade finalize", router.call("TransactWriteItems", WRITE));
    assertContains("stator upgrade finalize", router.call("TransactGetItems", READ));
  }

  @Test
  void commitSendsEachCommandOnce() {
    scriptPrepares();
    assertEquals("{}", router.call("TransactWriteItems", WRITE));
    assertEquals(
        List.of("Prepare", "Decide", "Finish", "Complete"),
        commands.stream().map(body -> body.getClass().getSimpleName()).toList());
    assertEquals(0, router.memory.usedBytes());
  }

  @Test
  void abortedAttemptIsRepeatedWithANewNumberAndWaitsForItsOwnLocks() {
    scriptPrepares(new Outcome.Expired(), each(SAME_TOKEN));
    assertEquals("{}", router.call("TransactWriteItems", WRITE));
    var ids =
        sent(TransactionCommand.Prepare.class).stream()
            .map(TransactionCommand.Prepare::id)
            .toList();
    assertEquals(3, Set.copyOf(ids).size());
    assertEquals(1, ids.stream().map(TransactionId::ledgerKey).distinct().count());
  }

  @Test
  void tokenThatHoldsLocksIsInProgress() {
    scriptPrepares(each(SAME_TOKEN));
    assertContains(
        "400 {'__type':'com.amazonaws.dynamodb.v20120810#TransactionInProgressException','Message':",
        router.call("TransactWriteItems", WRITE));
  }

  @Test
  void conflictCancelsAndIsCounted() {
    scriptPrepares(each(CONFLICT));
    assertContains(
        "[{'Code':'TransactionConflict','Message':'Transaction is ongoing for the item'}]",
        router.call("TransactWriteItems", WRITE));
    assertEquals(1, conflicts("TransactWriteItems"));
    assertEquals(
        1.0,
        router.registry.getSampleValue(
            "stator_router_transaction_cancellations_total",
            new String[] {"reason"},
            new String[] {"TransactionConflict"}));
  }

  @Test
  void throttledPrepareCancels() {
    script(
        body -> body instanceof TransactionCommand.Prepare ? new StorageReply.Overloaded() : null);
    assertContains("specific reasons [ThrottlingError]", router.call("TransactWriteItems", WRITE));
  }

  @Test
  void deletedTableIsAPlainError() {
    scriptPrepares(
        each(new Outcome.Rejected(ErrorCode.RESOURCE_NOT_FOUND, "Requested resource not found")));
    assertContains("#ResourceNotFoundException", router.call("TransactWriteItems", WRITE));
  }

  @Test
  void finishIsRetriedBeyondTheThrottlingLimit() {
    script(body ->
        body instanceof TransactionCommand.Finish
                && sent(TransactionCommand.Finish.class).size() < 12
            ? new StorageReply.Overloaded()
            : null);
    assertEquals("{}", router.call("TransactWriteItems", WRITE));
    assertEquals(12, sent(TransactionCommand.Finish.class).size());
  }

  @Test
  void unknownDecisionIsAServerErrorAndReleasesNothing() {
    script(body ->
        body instanceof TransactionCommand.Decide
            ? new StorageReply.Written(new Outcome.Expired())
            : null);
    assertContains(
        "500 {'__type':'com.amazonaws.dynamodb.v20120810#InternalServerError'",
        router.call("TransactWriteItems", WRITE));
    assertEquals(List.of(), sent(TransactionCommand.Finish.class));
  }

  @Test
  void conflictAfterAnAttemptWithUnknownOutcomeIsAServerError() {
    script(_ ->
        commands.size() == 1 ? new StorageReply.Unknown(null) : new StorageReply.Written(CONFLICT));
    assertContains(
        "#InternalServerError",
        router.call("PutItem", "{'TableName':'Music','Item':{'p':{'S':'a'},'s':{'N':'1'}}}"));
  }

  @Test
  void plainWritesOfALockedItemConflict() {
    script(_ -> new StorageReply.Written(CONFLICT));
    var key = "{'p':{'S':'a'},'s':{'N':'1'}}";
    var error =
        "400 {'__type':'com.amazonaws.dynamodb.v20120810#TransactionConflictException','message':'Transaction is ongoing for the item'}";
    assertEquals(error, router.call("PutItem", "{'TableName':'Music','Item':" + key + "}"));
    assertEquals(error, router.call("UpdateItem", "{'TableName':'Music','Key':" + key + "}"));
    assertEquals(error, router.call("DeleteItem", "{'TableName':'Music','Key':" + key + "}"));
    var items = "{'Music':[{'PutRequest':{'Item':" + key + "}}]}";
    assertEquals(
        "{'UnprocessedItems':" + items + "}",
        router.call("BatchWriteItem", "{'RequestItems':" + items + "}"));
    assertEquals(1, conflicts("PutItem"));
    assertEquals(1, conflicts("BatchWriteItem"));
  }

  /**
   * The second item is locked in the first {@code attempts} attempts, of four observations each.
   */
  private void scriptLockedReads(int attempts) {
    var calls = new AtomicInteger();
    router.cluster.script(_ -> {
      int call = calls.getAndIncrement();
      return new StorageReply.Observed(
          new Observation(null, 0, 1, 2, call % 2 == 1 && call / 4 < attempts));
    });
  }

  @Test
  void readIsRetriedAfterAConflict() {
    scriptLockedReads(2);
    assertEquals("{'Responses':[{},{}]}", router.call("TransactGetItems", READ));
  }

  @Test
  void inStrictModeAReadIsCancelledByItsFirstConflict() {
    router.properties = router.properties.with(StrictMode.KEY, "conflicts");
    scriptLockedReads(1);
    String reply = router.call("TransactGetItems", READ);
    assertTrue(reply.contains("[None, TransactionConflict]"), reply);
  }

  @Test
  void aReadIgnoresPlaceholdersWithoutAProjection() {
    scriptLockedReads(0);
    String read = READ.replace("'Key':", "'ExpressionAttributeNames':{'#v':'v'},'Key':");
    assertTrue(read.contains("#v"), read);
    assertEquals("{'Responses':[{},{}]}", router.call("TransactGetItems", read));
  }

  /** Returns the number of observations of a read whose second item has this version. */
  private int observations(long secondVersion) {
    var calls = new AtomicInteger();
    router.cluster.script(_ -> {
      boolean second = calls.getAndIncrement() % 2 == 1;
      return new StorageReply.Observed(
          new Observation(null, 9, second ? secondVersion : 1, second ? 9 : 5, false));
    });
    assertEquals("{'Responses':[{},{}]}", router.call("TransactGetItems", READ));
    return calls.get();
  }

  @Test
  void readOfOnePartitionTakesOneRoundUnlessAnItemChangedDuringIt() {
    assertEquals(2, observations(5));
    assertEquals(4, observations(6));
  }

  @Test
  void readIsCancelledIfTheConflictLasts() {
    scriptLockedReads(Integer.MAX_VALUE);
    assertContains(
        "specific reasons [None, TransactionConflict]", router.call("TransactGetItems", READ));
  }

  @ParameterizedTest
  @ValueSource(longs = {-525_600, 3, 525_600})
  void aTransactionAdoptsTheClockOfItsLedger(long leadMinutes) {
    long clockMillis = System.currentTimeMillis() + leadMinutes * 60_000 + Await.TIMEOUT.toMillis();
    var expired = new StorageReply.Written(new Outcome.Expired(clockMillis));
    script(body ->
        switch (body) {
          case TransactionCommand.Prepare prepare when prepare.writes().isEmpty() -> expired;
          case TransactionCommand.Decide decide
              when decide.commit() != null
                  && Math.abs(decide.notAfterMillis() - clockMillis) > 3_600_000 ->
              expired;
          case TransactionCommand.Decide decide when decide.notAfterMillis() < clockMillis ->
              new StorageReply.Written(new Outcome.Decided(null));
          default -> null;
        });
    assertEquals("{}", router.call("TransactWriteItems", WRITE));
    assertEquals(
        2,
        sent(TransactionCommand.Decide.class).stream()
            .filter(each -> each.commit() != null)
            .count());
  }

  @Test
  void anExpiredCommitIsNotAbortedIfAnEarlierCopyMayHaveCommitted() {
    var replies =
        new ArrayDeque<StorageReply>(
            List.of(
                new StorageReply.Unknown(null), new StorageReply.Written(new Outcome.Expired(1))));
    script(body -> body instanceof TransactionCommand.Decide ? replies.poll() : null);
    assertContains("took effect is unknown", router.call("TransactWriteItems", WRITE));
    assertEquals(List.of(), sent(TransactionCommand.Finish.class));
  }

  @ParameterizedTest
  @ValueSource(longs = {-365, 365})
  void plainWritesAdoptThePartitionClockAfterOneRejection(long leadDays) {
    long clockMillis = System.currentTimeMillis() + leadDays * 86_400_000;
    router.cluster.script(call -> {
      var command = CommandCodec.decode(((StorageCall.Write) call).command());
      commands.add(command.body());
      return new StorageReply.Written(
          Math.abs(command.notAfterMillis() - clockMillis) > 3_600_000
              ? new Outcome.Expired(clockMillis)
              : new Outcome.Applied(null, null, 0, 5, 7));
    });
    assertEquals("{}", router.call("PutItem", PUT_ITEM));
    assertEquals("{}", router.call("PutItem", PUT_ITEM));
    assertEquals(3, commands.size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"PutItem", "TransactWriteItems"})
  void anSdkRetryAdoptsANewLeadOnlyFromVersion3(String operation) {
    var expired =
        new StorageReply.Written(new Outcome.Expired(System.currentTimeMillis() + 86_400_000));
    var applied = new StorageReply.Written(new Outcome.Applied(null, null, 0, 5, 7));
    var later = operation.equals("PutItem") ? applied : null;
    script(_ -> commands.size() == 1 ? expired : later);
    var retry =
        Map.of(
            "authorization",
            TestRouter.AUTHORIZATION,
            "x-amz-date",
            "20260101T000000Z",
            "amz-sdk-invocation-id",
            "6f1c0b52-7d0e-4c57-9d1b-2f6a3c8e4a10",
            "amz-sdk-request",
            "attempt=2; max=3");
    var body = operation.equals("PutItem") ? PUT_ITEM : WRITE;
    router.cluster.clusterVersion(2);
    assertContains("may have jumped", router.call(operation, body, retry));
    assertContains("may have jumped", router.call(operation, body, retry));
    assertEquals("{}", router.call(operation, body));
    router.cluster.clusterVersion(3);
    assertEquals("{}", router.call(operation, body, retry));
  }

  @Test
  void aPlainWriteGetsNoNewDeadlineIfAnEarlierCopyMayHaveBeenApplied() {
    var expired = new Outcome.Expired(System.currentTimeMillis() + 86_400_000);
    script(_ ->
        commands.size() == 1 ? new StorageReply.Unknown(null) : new StorageReply.Written(expired));
    assertContains("s ahead of the router", router.call("PutItem", PUT_ITEM));
    assertEquals(2, commands.size());
  }
}
