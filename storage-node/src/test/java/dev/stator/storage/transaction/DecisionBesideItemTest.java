package dev.stator.storage.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.coordination.transaction.Partitioner;
import dev.stator.coordination.transaction.Recovery;
import dev.stator.coordination.transaction.Request;
import dev.stator.coordination.transaction.Step;
import dev.stator.coordination.transaction.TransactionResult;
import dev.stator.coordination.transaction.WriteCoordinator;
import dev.stator.coordination.transaction.WriteTransaction;
import dev.stator.model.Bytes;
import dev.stator.model.key.Keyspace;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.store.StoreResources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two-phase commit whose token is in a partition without any of its items. One replica stands for
 * all partitions: that of the token, and one for each item.
 */
class DecisionBesideItemTest {
  private static final Bytes TOKEN = TransactionId.ledgerKey("account", "region", "token");
  private static final Bytes X = Commands.row(Commands.TABLE, "x");
  private static final ItemWrite[] WRITES = {
    Commands.putIfAbsent("x", 1), Commands.putIfAbsent("y", 1)
  };

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(64 << 20, 32 << 20);
  private final List<String> rounds = new ArrayList<>();
  private final Set<Long> unavailable = new HashSet<>();
  private final Set<Long> unresponsive = new HashSet<>();
  private TestReplica replica;
  private long attempts;

  private Partitioner partitioner =
      new Partitioner() {
        @Override
        public long partitionOf(Bytes key) {
          return Keyspace.token(key);
        }

        @Override
        public boolean isUnresponsive(Bytes key) {
          return unresponsive.contains(partitionOf(key));
        }
      };

  @BeforeEach
  void open() throws IOException {
    open(TransactionCommand.DECISION_BESIDE_ITEM_VERSION);
  }

  private void open(int version) throws IOException {
    replica = TestReplica.make(root.resolve("version-" + version), resources);
    replica.apply(
        Commands.command(new LogCommand.RaiseSemanticsVersion(version)), Commands.setTable());
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  @Test
  void theClaimAddsNoRound() {
    assertInstanceOf(TransactionResult.Committed.class, run("a", WRITES));
    assertEquals(List.of("Prepare Prepare Claim", "Decide", "Finish Finish", "Complete"), rounds);
    assertEquals(List.of(), openTransactions());
  }

  @Test
  void aTokenInThePartitionOfAnItemNeedsNoClaim() {
    partitioner = key -> key.equals(X) ? 1 : 2;
    assertInstanceOf(TransactionResult.Committed.class, run("a", WRITES));
    assertEquals(List.of("Prepare Prepare", "Decide", "Finish Finish", "Complete"), rounds);
  }

  @Test
  void theDecisionFollowsAnItemWhoseCollectionIsDivided() {
    partitioner =
        key ->
            key.length() >= X.length() && key.slice(0, X.length()).equals(X)
                ? 1
                : key.equals(TOKEN) ? 2 : 3;
    stopAfter(1);
    assertEquals(1, partitioner.partitionOf(openTransactions().getFirst().id().ledgerKey()));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void recoveryDoesNotNeedThePartitionOfTheToken(int completedRounds) {
    stopAfter(completedRounds);
    unavailable.add(partitioner.partitionOf(TOKEN));
    recover();
    assertEquals(List.of(), openTransactions());
    boolean committed = completedRounds > 1;
    assertEquals(committed ? Commands.item("y", 1) : null, replica.item("y"));

    unavailable.clear();
    if (!committed) {
      assertInstanceOf(TransactionResult.Aborted.class, run("a", WRITES)); // frees the token
      assertInstanceOf(TransactionResult.Committed.class, run("a", WRITES));
    }
    assertInstanceOf(TransactionResult.Replayed.class, run("a", WRITES));
    assertEquals(new TransactionResult.FingerprintMismatch(), run("b", Commands.put("z", 1)));
    assertEquals(List.of(), openTransactions());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anAttemptThatMeetsAnOutageLeavesNoLock(boolean ofToken) {
    unavailable.add(partitioner.partitionOf(ofToken ? TOKEN : X));
    assertInstanceOf(TransactionResult.Aborted.class, run("a", WRITES));
    assertEquals(List.of(), openTransactions());

    unresponsive.addAll(unavailable);
    assertInstanceOf(TransactionResult.Aborted.class, run("a", WRITES));
    assertEquals(List.of(ofToken ? "Claim" : "Prepare Claim", "Release"), rounds);

    unavailable.clear();
    assertInstanceOf(TransactionResult.Committed.class, run("a", WRITES));
  }

  @Test
  void aCancellationFreesItsToken() {
    replica.apply(Commands.command(Commands.put("y", 2)));
    assertInstanceOf(TransactionResult.Cancelled.class, run("a", WRITES));
    assertNull(replica.item("x"));
    assertInstanceOf(TransactionResult.Committed.class, run("b", Commands.put("z", 1)));
  }

  @Test
  void aConcurrentRetryDoesNotAbortTheFirstAttempt() {
    var first = coordinator("a", WRITES);
    var decide = first.next(send(requests(first.start())));
    assertEquals(new TransactionResult.InProgress(), run("a", WRITES));
    assertInstanceOf(TransactionResult.Committed.class, finish(first, decide));
  }

  @Test
  void anotherRequestWithTheTokenAbortsTheFirstAttempt() {
    var first = coordinator("a", WRITES);
    var decide = first.next(send(requests(first.start())));
    assertInstanceOf(TransactionResult.Aborted.class, run("b", Commands.put("z", 1)));
    assertInstanceOf(TransactionResult.Committed.class, run("b", Commands.put("z", 1)));
    assertInstanceOf(TransactionResult.Aborted.class, finish(first, decide));
    assertNull(replica.item("x"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRetryFinishesTheCommitEvenAfterItsClaimHasExpired(boolean expired) {
    stopAfter(2);
    replica.nowMillis += expired ? 2 * LedgerRow.CLAIM_MILLIS : 0;
    assertInstanceOf(TransactionResult.Replayed.class, run("a", WRITES));
    assertEquals(Commands.item("y", 1), replica.item("y"));
    assertEquals(List.of(), openTransactions());
  }

  @Test
  void aRetryCompletesTheRowThatDecided() {
    stopAfter(3);
    assertInstanceOf(TransactionResult.Replayed.class, run("a", WRITES));
    assertEquals(List.of(), openTransactions());
  }

  /** A router of 0.4.0 names the token's row when it finishes the commit that it replays. */
  @Test
  void aFinishMayNameTheRowOfTheToken() {
    for (var request : requests(stopAfter(2))) {
      var finish = (TransactionCommand.Finish) request.command();
      replica.apply(
          Commands.command(
              new TransactionCommand.Finish(
                  finish.id().withoutPrefix(), finish.locks(), finish.commitVersion())));
    }
    assertEquals(Commands.item("y", 1), replica.item("y"));
    assertEquals(0, TransactionFeature.of(replica.current()).lockBytes());
  }

  @Test
  void theRowOfTheTokenDecidesUntilThePartitionsAreUpgraded() throws IOException {
    replica.close();
    open(TransactionCommand.DECISION_BESIDE_ITEM_VERSION - 1);
    assertInstanceOf(TransactionResult.Committed.class, run("a", WRITES));
    assertEquals(
        List.of("Prepare Prepare Claim", "Release", "Prepare Prepare", "Decide"),
        rounds.subList(0, 4));
    assertInstanceOf(TransactionResult.Replayed.class, run("a", WRITES));
  }

  private WriteCoordinator coordinator(String fingerprint, ItemWrite... writes) {
    long notAfter = replica.nowMillis + 10_000;
    var id = new TransactionId(TOKEN, attempts += 10);
    return WriteCoordinator.of(
        new WriteTransaction(id, Bytes.utf8(fingerprint), notAfter, List.of(writes)),
        _ -> notAfter,
        partitioner);
  }

  private TransactionResult run(String fingerprint, ItemWrite... writes) {
    rounds.clear();
    var coordinator = coordinator(fingerprint, writes);
    return finish(coordinator, coordinator.start());
  }

  private TransactionResult finish(WriteCoordinator coordinator, Step<TransactionResult> from) {
    var step = from;
    while (step instanceof Step.Send<TransactionResult>(var requests)) {
      step = coordinator.next(send(requests));
    }
    var end = (Step.Return<TransactionResult>) step;
    send(end.followUp());
    return end.result();
  }

  /** Runs an attempt whose router then dies, and returns the step that it did not take. */
  private Step<TransactionResult> stopAfter(int completedRounds) {
    var coordinator = coordinator("a", WRITES);
    var step = coordinator.start();
    for (int round = 0; round < completedRounds; round++) {
      step = coordinator.next(send(requests(step)));
    }
    return step;
  }

  private void recover() {
    for (var open : openTransactions()) {
      var end = new Recovery(open, partitioner).run(this::send);
      assertTrue(end.result());
      send(end.followUp());
    }
  }

  private List<Outcome> send(List<Request> requests) {
    rounds.add(
        requests.stream()
            .map(request -> request.command().getClass().getSimpleName())
            .collect(Collectors.joining(" ")));
    return requests.stream()
        .map(request ->
            unavailable.contains(partitioner.partitionOf(request.routingKey()))
                ? null
                : replica.applyOne(request.encode().buffer()))
        .toList();
  }

  private static List<Request> requests(Step<TransactionResult> step) {
    return ((Step.Send<TransactionResult>) step).requests();
  }

  private List<Recovery.OpenTransaction> openTransactions() {
    return TransactionFeature.of(replica.current()).openTransactions();
  }
}
