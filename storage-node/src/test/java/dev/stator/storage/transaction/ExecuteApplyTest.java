package dev.stator.storage.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.coordination.transaction.Request;
import dev.stator.coordination.transaction.SinglePartitionCoordinator;
import dev.stator.coordination.transaction.Step;
import dev.stator.coordination.transaction.StepFunction;
import dev.stator.coordination.transaction.TransactionResult;
import dev.stator.coordination.transaction.WriteCoordinator;
import dev.stator.coordination.transaction.WriteTransaction;
import dev.stator.model.Bytes;
import dev.stator.model.expression.Condition;
import dev.stator.model.item.Items;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.IndexedSongs;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.store.StoreResources;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Transactions without locks on one partition. The simulator covers splits and crashes. */
class ExecuteApplyTest {
  private static final Bytes LEDGER_KEY = TransactionId.ledgerKey("account", "region", "token");
  private static final long DEADLINE_MILLIS = 10_000;

  enum Protocol {
    ONE_ROUND,
    TWO_ROUNDS,
    TWO_PHASE
  }

  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(64 << 20, 32 << 20);
  private final List<String> sent = new ArrayList<>();
  private TestReplica replica;
  private long attempts;

  @BeforeEach
  void open() throws IOException {
    replica = TestReplica.make(root.resolve("new"), resources);
    replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(3)), Commands.setTable());
  }

  @AfterEach
  void close() {
    replica.close();
    resources.close();
  }

  private List<Outcome> send(List<Request> requests) {
    requests.forEach(request -> sent.add(request.command().getClass().getSimpleName()));
    return requests.stream().map(request -> replica.applyOne(request.encode().buffer())).toList();
  }

  private StepFunction<TransactionResult> coordinator(
      Protocol protocol, String fingerprint, ItemWrite... writes) {
    long notAfter = replica.nowMillis + DEADLINE_MILLIS;
    var id = new TransactionId(LEDGER_KEY, attempts += 10);
    var transaction = new WriteTransaction(id, Bytes.utf8(fingerprint), notAfter, List.of(writes));
    return protocol == Protocol.TWO_PHASE
        ? new WriteCoordinator(transaction, _ -> 1)
        : SinglePartitionCoordinator.of(
            transaction,
            notAfter,
            protocol == Protocol.TWO_ROUNDS,
            _ -> 1,
            next -> new WriteCoordinator(next, _ -> 1));
  }

  private TransactionResult run(Protocol protocol, String fingerprint, ItemWrite... writes) {
    sent.clear();
    var end = coordinator(protocol, fingerprint, writes).run(this::send);
    send(end.followUp());
    return end.result();
  }

  /** Runs an attempt up to its Execute, and returns that request. */
  private List<Request> pauseBeforeExecute(Protocol protocol, ItemWrite... writes) {
    var coordinator = coordinator(protocol, "a", writes);
    var step = coordinator.start();
    return requests(
        protocol == Protocol.TWO_ROUNDS ? coordinator.next(send(requests(step))) : step);
  }

  private static List<Request> requests(Step<TransactionResult> step) {
    return ((Step.Send<TransactionResult>) step).requests();
  }

  private void pass(long millis) {
    replica.nowMillis += millis;
    replica.apply(
        Commands.command(
            new TransactionCommand.ExpireLedger(new LedgerScanner(replica.current()).step())));
  }

  @ParameterizedTest
  @CsvSource({"ONE_ROUND, Execute", "TWO_ROUNDS, Claim Execute"})
  void aCommitLeavesNothingToRecover(Protocol protocol, String commands) {
    assertInstanceOf(
        TransactionResult.Committed.class,
        run(protocol, "a", Commands.put("x", 1), Commands.add("y", 2)));
    assertEquals(commands, String.join(" ", sent));
    assertEquals(Commands.item("x", 1), replica.item("x"));
    assertEquals(Commands.item("y", 2), replica.item("y"));
    assertEquals(List.of(), TransactionFeature.of(replica.current()).openTransactions());
  }

  /** At version 3, an Execute must store the same ledger row as the release of that version. */
  @ParameterizedTest
  @CsvSource({
    "ONE_ROUND, 4, true",
    "TWO_ROUNDS, 4, true",
    "TWO_PHASE, 3, true",
    "ONE_ROUND, 3, false"
  })
  void aReplayIsSizedOnTheDeletedItem(Protocol protocol, int version, boolean sized) {
    replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(version)));
    replica.apply(Commands.command(Commands.put("x", 1)));
    run(protocol, "a", Commands.delete("x"));
    assertEquals(
        new TransactionResult.Replayed(List.of(sized ? Items.size(Commands.item("x", 1)) : 0)),
        run(protocol, "a", Commands.delete("x")));
  }

  @ParameterizedTest
  @EnumSource
  void allProtocolsHonourATokenForTenMinutes(Protocol first) {
    run(first, "a", Commands.putIfAbsent("x", 1));
    pass(LedgerRow.TOKEN_MILLIS - 1_000);
    for (var second : Protocol.values()) {
      assertEquals(
          new TransactionResult.Replayed(List.of(Items.size(Commands.item("x", 1)))),
          run(second, "a", Commands.putIfAbsent("x", 1)));
      assertEquals(
          new TransactionResult.FingerprintMismatch(), run(second, "b", Commands.put("y", 1)));
    }
    assertNull(replica.item("y"));
    pass(LedgerRow.CLAIM_MILLIS - LedgerRow.TOKEN_MILLIS + 2_000);
    assertTrue(replica.store().isEmpty(TransactionRows.LEDGER));
  }

  @Test
  void aClaimOutlastsACommitAtTheDeadlineAndItsTable() {
    var execute = pauseBeforeExecute(Protocol.TWO_ROUNDS, Commands.add("x", 1));
    pass(DEADLINE_MILLIS - 1);
    assertInstanceOf(Outcome.Each.class, send(execute).getFirst());
    replica.apply(Commands.command(new LogCommand.DropTable(Commands.TABLE.tableId())));
    pass(LedgerRow.TOKEN_MILLIS - 1);
    assertInstanceOf(
        TransactionResult.Replayed.class, run(Protocol.ONE_ROUND, "a", Commands.add("x", 1)));
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_ROUND", "TWO_ROUNDS"})
  void aDuplicateGetsTheOriginalOutcomeUntilItsDeadlineRejectsIt(Protocol protocol) {
    replica.apply(Commands.command(Commands.putRandom("x", 3_000, new Random(Seeds.get()))));
    var execute = pauseBeforeExecute(protocol, Commands.put("x", 1), Commands.add("y", 1));
    var original = send(execute);
    assertEquals(original, send(execute));
    pass(LedgerRow.CLAIM_MILLIS + 1);
    assertInstanceOf(Outcome.Expired.class, send(execute).getFirst());
    assertEquals(Commands.item("y", 1), replica.item("y"));
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_ROUND", "TWO_ROUNDS"})
  void aCancellationHasEveryReasonAndIsFinalButFreesItsToken(Protocol protocol) {
    replica.apply(Commands.command(Commands.put("x", 1)));
    var lock =
        new TransactionCommand.Prepare(
            new TransactionId(TransactionId.ledgerKey("account", "region", "other"), 1),
            Long.MAX_VALUE,
            List.of(Commands.put("z", 1)));
    replica.apply(Commands.command(lock));
    var writes =
        new ItemWrite[] {Commands.put("y", 1), Commands.putIfAbsent("x", 2), Commands.put("z", 2)};
    var reasons = ((TransactionResult.Cancelled) run(protocol, "a", writes)).outcomes();
    assertInstanceOf(Outcome.Applied.class, reasons.get(0));
    var existing = Commands.item("x", 1);
    assertEquals(
        List.of(new Outcome.ConditionFailed(existing, Items.size(existing)), Participant.CONFLICT),
        reasons.subList(1, 3));

    var cancelled = pauseBeforeExecute(protocol, writes[0], writes[1]);
    assertInstanceOf(Outcome.Each.class, send(cancelled).getFirst());
    replica.apply(Commands.command(Commands.delete("x")));
    assertEquals(List.of(new Outcome.Decided(null)), send(cancelled));
    assertNull(replica.item("y"));
    if (protocol == Protocol.TWO_ROUNDS) {
      assertInstanceOf(TransactionResult.Aborted.class, run(protocol, "b", writes[0]));
    }
    assertInstanceOf(TransactionResult.Committed.class, run(protocol, "b", writes[0]));
  }

  @ParameterizedTest
  @EnumSource
  void anAttemptThatMeetsAClaimAbortsTheClaimant(Protocol protocol) {
    var delayed = pauseBeforeExecute(Protocol.TWO_ROUNDS, Commands.put("x", 1));
    assertInstanceOf(TransactionResult.Aborted.class, run(protocol, "b", Commands.put("y", 1)));
    assertInstanceOf(TransactionResult.Committed.class, run(protocol, "b", Commands.put("y", 1)));
    assertEquals(List.of(new Outcome.Decided(null)), send(delayed));
    assertNull(replica.item("x"));
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_ROUND", "TWO_ROUNDS"})
  void aReplayWaitsForAndThenFinishesATwoPhaseCommit(Protocol protocol) {
    var slow = coordinator(Protocol.TWO_PHASE, "a", Commands.add("x", 1));
    var decide = requests(slow.next(send(requests(slow.start()))));
    assertEquals(new TransactionResult.InProgress(), run(protocol, "a", Commands.add("x", 1)));
    send(decide);
    assertInstanceOf(TransactionResult.Replayed.class, run(protocol, "a", Commands.add("x", 1)));
    assertEquals(Commands.item("x", 1), replica.item("x"));
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_ROUND", "TWO_ROUNDS"})
  void largeStoredItemsFallBackToTwoPhaseCommit(Protocol protocol) {
    var random = new Random(Seeds.get());
    var updates = new ItemWrite[8];
    for (int i = 0; i < updates.length; i++) {
      replica.apply(Commands.command(Commands.putRandom("k" + i, 390_000, random)));
      updates[i] = Commands.add("k" + i, 1);
    }
    assertInstanceOf(TransactionResult.Committed.class, run(protocol, "a", updates));
    assertTrue(sent.containsAll(List.of("Execute", "Prepare")), sent::toString);
    IntStream.range(0, updates.length)
        .forEach(i -> assertNotNull(Items.attribute(replica.item("k" + i), "n")));
  }

  @ParameterizedTest
  @CsvSource({"5, 0", "6, 3"})
  void longConditionsAreSpreadOverEntriesFromVersion6(int version, int prepares) {
    replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(version)));
    var random = new Random(Seeds.get());
    var checks = new ItemWrite[6];
    for (int i = 0; i < checks.length; i++) {
      replica.apply(Commands.command(Commands.putRandom("k" + i, 390_000, random)));
      var none = new Condition.Not(Commands.failingCheck("k" + i, 100).condition());
      checks[i] = Commands.write(Commands.TABLE, "k" + i, new ItemWrite.Operation.Check(), none);
    }

    assertInstanceOf(TransactionResult.Committed.class, run(Protocol.ONE_ROUND, "a", checks));
    assertEquals(prepares, sent.stream().filter("Prepare"::equals).count(), sent::toString);
  }

  @Test
  void anExecuteThatAFullEntrySkipsCanStillCommit() {
    var large = Commands.putRandom("large", 390_000, new Random(Seeds.get()));
    var execute = pauseBeforeExecute(Protocol.ONE_ROUND, Commands.add("x", 1));
    var entry = new ArrayList<ByteBuffer>();
    for (int i = 0; i < 7; i++) {
      var id = new TransactionId(TransactionId.ledgerKey("account", "region", "other" + i), 1);
      var other = new TransactionCommand.Execute(id, Long.MAX_VALUE, Bytes.EMPTY, List.of(large));
      entry.add(new Request(id.ledgerKey(), other).encode().buffer());
      large = Commands.add("large", 1);
    }
    entry.add(execute.getFirst().encode().buffer());
    assertEquals(Refusals.ENTRY_FULL, replica.apply(entry.toArray(ByteBuffer[]::new)).getLast());
    send(execute);
    assertEquals(Commands.item("x", 1), replica.item("x"));
  }

  @Test
  void theLimitOfACollectionCountsTheItemsTogether() throws IOException {
    replica.apply(Commands.set(IndexedSongs.TABLE));
    var songs = new IndexedSongs(new Random(Seeds.get()));
    var first = write(songs.putWhole(IndexedSongs.key(1, 1), 900));
    var second = write(songs.putWhole(IndexedSongs.key(1, 2), 900));
    var elsewhere = write(songs.putWhole(IndexedSongs.key(2, 1), 900));
    var alone = (Outcome.Applied) replica.applyOne(Commands.command(first));
    replica.apply(IndexedSongs.delete(IndexedSongs.key(1, 1)));
    replica.limitCollections(alone.indexes().collectionBytes() * 3 / 2);

    var cancelled = (TransactionResult.Cancelled) run(Protocol.ONE_ROUND, "a", first, second);
    assertEquals(Refusals.COLLECTION_TOO_LARGE, cancelled.outcomes().getLast());
    var committed = (TransactionResult.Committed) run(Protocol.ONE_ROUND, "a", first, elsewhere);
    assertEquals(alone.indexes(), committed.outcomes().getFirst().indexes());
  }

  private static ItemWrite write(ByteBuffer command) {
    var bytes = new byte[command.remaining()];
    command.get(bytes);
    return ((LogCommand.WriteItem) CommandCodec.decode(Bytes.wrap(bytes)).body()).write();
  }

  @ParameterizedTest
  @CsvSource({"ONE_ROUND, Execute", "TWO_ROUNDS, Claim"})
  void aPartitionThatIsNotUpgradedRunsTwoPhaseCommit(Protocol protocol, String refused)
      throws IOException {
    replica.close();
    replica = TestReplica.make(root.resolve("old"), resources);
    replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(2)), Commands.setTable());
    assertInstanceOf(TransactionResult.Committed.class, run(protocol, "a", Commands.put("x", 1)));
    assertEquals(List.of(refused, "Prepare", "Decide", "Finish", "Complete"), sent);
  }
}
