package dev.stator.router.request.operation.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.router.request.operation.TestRouter;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which protocol the router chooses, and how it handles the replies to Execute. */
class SinglePartitionTransactionTest {
  private static final String TWO_PHASE = "Prepare Decide Finish Complete";
  private static final Outcome APPLIED = new Outcome.Applied(null, null, 0, 5, 7);

  private final TestRouter router = new TestRouter().withMusic();
  private final List<TransactionCommand> commands = new CopyOnWriteArrayList<>();
  private final Queue<StorageReply> executeReplies = new ArrayDeque<>();
  private boolean overloadedReplay;

  @BeforeEach
  void script() {
    router.cluster.script(call -> {
      var command =
          (TransactionCommand) CommandCodec.decode(((StorageCall.Write) call).command()).body();
      commands.add(command);
      if (command instanceof TransactionCommand.Execute && overloadedReplay) {
        return new StorageReply.Overloaded();
      }
      return command instanceof TransactionCommand.Execute && !executeReplies.isEmpty()
          ? executeReplies.remove()
          : new StorageReply.Written(answer(command));
    });
  }

  private Outcome answer(TransactionCommand command) {
    return switch (command) {
      case TransactionCommand.Claim claim -> new Outcome.Claimed(claim.claim());
      case TransactionCommand.Decide _ when overloadedReplay -> {
        Bytes fingerprint = ((TransactionCommand.Execute) commands.getFirst()).fingerprint();
        yield new Outcome.Decided(new CommitRecord(1, fingerprint, List.of(5), List.of()));
      }
      case TransactionCommand.Decide decide -> new Outcome.Decided(decide.commit());
      case TransactionCommand.Finish finish ->
          new Outcome.Each(Collections.nCopies(finish.locks().size(), APPLIED));
      default -> new Outcome.Each(Collections.nCopies(command.writes().size(), APPLIED));
    };
  }

  private String write(String... tables) {
    commands.clear();
    var puts =
        List.of(tables).stream()
            .map("{'Put':{'TableName':'%s','Item':{'p':{'S':'a'},'s':{'N':'1'}}}}"::formatted)
            .toList();
    return router.call(
        "TransactWriteItems", "{'ClientRequestToken':'t','TransactItems':" + puts + "}");
  }

  private String commit(String... tables) {
    assertEquals("{}", write(tables));
    assertEquals(0, router.memory.usedBytes());
    return sent();
  }

  private String sent() {
    return String.join(
        " ", commands.stream().map(command -> command.getClass().getSimpleName()).toList());
  }

  private double commits(String protocol) {
    return router.registry.getSampleValue(
        "stator_router_transaction_commits_total",
        new String[] {"protocol"},
        new String[] {protocol});
  }

  private void encrypt() {
    router.properties = router.properties.with(EncryptionState.CLUSTER_KEY, "key");
  }

  @Test
  void executeWaitsForClusterVersion3() {
    router.cluster.clusterVersion(2);
    assertEquals(TWO_PHASE, commit("Music"));
    router.cluster.clusterVersion(3);
    assertEquals("Execute", commit("Music"));
    assertEquals(List.of(1.0, 1.0), List.of(commits("two_phase"), commits("one_round")));
  }

  @Test
  void anEncryptedTableSharesNoExecuteWithAnotherTableOrWithItsToken() {
    router.call(
        "CreateTable",
        "{'TableName':'Other','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'p','KeyType':'HASH'}],"
            + "'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'}]}");
    assertEquals("Execute", commit("Music", "Other"));
    encrypt();
    assertEquals(TWO_PHASE, commit("Music", "Other"));
    assertEquals("Claim Execute", commit("Music"));
    assertEquals(1, commits("two_rounds"));
  }

  @Test
  void aRefusedClaimThrottlesItsTransaction() {
    encrypt();
    router.cluster.script(_ -> new StorageReply.Overloaded());
    String reply = write("Music");
    assertTrue(reply.contains("#ThrottlingException"), reply);
  }

  @Test
  void aThrottledReplayIsNotCancelled() {
    overloadedReplay = true;
    assertEquals("{}", write("Music"));
    assertEquals(0, commits("one_round"));
  }

  @Test
  void anExpiredExecuteIsRepeatedWithThePartitionsClock() {
    long clockMillis = System.currentTimeMillis() + 86_400_000;
    executeReplies.add(new StorageReply.Written(new Outcome.Expired(clockMillis)));
    assertEquals("Execute Execute", commit("Music"));
    assertTrue(((TransactionCommand.Execute) commands.getLast()).notAfterMillis() > clockMillis);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theClaimStaysIfAnEarlierCopyMayHaveCommitted(boolean expired) {
    encrypt();
    executeReplies.add(new StorageReply.Unknown(null));
    executeReplies.add(
        new StorageReply.Written(expired ? new Outcome.Expired(1) : new Outcome.Stale("old")));
    String reply = write("Music");
    assertTrue(reply.contains("took effect is unknown"), reply);
    assertEquals("Claim Execute Execute", sent());
  }
}
