package dev.stator.chaos.sim.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.chaos.check.Verdict;
import dev.stator.coordination.transaction.TransactionResult;
import dev.stator.coordination.transaction.WriteCoordinator;
import dev.stator.coordination.transaction.WriteTransaction;
import dev.stator.model.Bytes;
import dev.stator.model.transaction.TransactionId;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.Features;
import dev.stator.storage.read.RowResult;
import dev.stator.storage.row.RowFormat;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Seeds;
import dev.stator.testing.Slow;
import dev.stator.testing.Soak;
import dev.stator.testing.Tier;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seeds of the transaction simulation; see docs/internals/simulator.md. */
@Slow
@ProductionJvm
class TransactionSimulationTest {
  private static final int SEEDS = Integer.getInteger("sim.transactionSeeds", Tier.choose(8, 500));
  private static final int SEEDS_PER_BUG_MAX = 300;

  /**
   * What the seeds must include together, so that a change of the simulation cannot silently weaken
   * it.
   */
  private static final List<String> REQUIRED_EVENTS =
      List.of(
          "coordinator crash before Prepare",
          "coordinator crash during Prepare",
          "coordinator crash after Prepare",
          "coordinator crash before Decide",
          "coordinator crash after Decide",
          "coordinator crash before Finish",
          "coordinator crash during Finish",
          "coordinator crash after Finish",
          "coordinator crash before return",
          "coordinator crash before Claim",
          "coordinator crash after Claim",
          "coordinator crash before Execute",
          "coordinator crash after Execute",
          "commit in one round",
          "commit in two rounds",
          "cancellation in one round",
          "cancellation in two rounds",
          "fallback in one round",
          "fallback in two rounds",
          "Execute answered Decided",
          "Execute answered Rejected",
          "Execute answered Stale",
          "coordinator Claim met a claim",
          "coordinator Decide met a claim",
          "Claim with Prepare",
          "locks without a claim",
          "commit beside an item",
          "claimant aborted",
          "claimant had committed",
          "snapshot in one round",
          "recovery crash before Decide",
          "recovery crash after Decide",
          "recovery crash before Finish",
          "recovery crash during Finish",
          "recovery crash after Finish",
          "recovery crash before return",
          "result Committed",
          "result Replayed",
          "result Cancelled",
          "result FingerprintMismatch",
          "result InProgress",
          "result Aborted",
          "result Unknown",
          "snapshot",
          "plain write conflict",
          "lost message",
          "duplicated message",
          "replayed entry",
          "replica crash with locks",
          "split with locks",
          "merge with locks",
          "table drop with locks",
          "clock jump",
          "ledger expiry");

  @Test
  void transactionsAreSerializableAndAtomicUnderFaults() throws IOException {
    long first = Seeds.get();
    var counts = new TreeMap<String, Long>();
    for (long seed = first; seed < first + SEEDS; seed++) {
      var report = TransactionSimulation.run(seed, TransactionBug.NONE);
      assertTrue(report.verdict().passed(), "seed " + seed + ": " + report.verdict());
      report.counts().forEach((event, count) -> counts.merge(event, count, Long::sum));
    }
    System.out.println(counts);
    assertEquals(
        List.of(),
        REQUIRED_EVENTS.stream().filter(event -> !counts.containsKey(event)).toList(),
        "events that never occurred");
  }

  @Test
  void aSeedRepeatsExactly() throws IOException {
    long seed = Seeds.get();
    assertEquals(
        TransactionSimulation.run(seed, TransactionBug.NONE),
        TransactionSimulation.run(seed, TransactionBug.NONE));
  }

  /** The sample that CI runs. */
  @Test
  void theBankCheckerFindsAPartialCommit() throws IOException {
    aHistoryCheckerFindsThePlantedBug(TransactionBug.PARTIAL_COMMIT, "bank");
  }

  @Soak
  @ParameterizedTest
  @CsvSource({
    "PARTIAL_COMMIT, bank",
    "LOCK_LOST_IN_SPLIT,",
    "LOCK_LOST_IN_MERGE,",
    "DUPLICATE_PREPARE_APPLIED,",
    "CHECK_WITHOUT_LOCK, write-skew",
    "READ_NOT_VALIDATED, list-append",
    "TOKEN_IGNORED, token",
    "PARTIAL_EXECUTE,",
    "ABORTED_EXECUTE_REPEATED,",
    "CLAIM_NOT_STORED, token",
    "CLAIMANT_NOT_ABORTED, token",
    "COMMITTED_CLAIM_RELEASED, token",
    "CLAIM_IGNORED_BY_COMMIT, token",
    "DECISION_IN_TOKEN_ROW, outage",
    "LEDGER_LOST_IN_SPLIT,",
    "ONE_ROUND_READ_NOT_VALIDATED,"
  })
  void aHistoryCheckerFindsThePlantedBug(TransactionBug bug, @Nullable String checker)
      throws IOException {
    long first = Seeds.get();
    for (long seed = first; seed < first + SEEDS_PER_BUG_MAX; seed++) {
      for (var verdict : TransactionSimulation.run(seed, bug).verdicts().entrySet()) {
        boolean counts =
            checker == null
                ? !List.of(TransactionSimulation.CLEANUP, TransactionSimulation.OUTAGE)
                    .contains(verdict.getKey())
                : verdict.getKey().equals(checker);
        if (counts && verdict.getValue() instanceof Verdict.Violation) {
          System.out.println(bug + " was found by seed " + seed + ": " + verdict);
          return;
        }
      }
    }
    throw new AssertionError(bug + " was not found in " + SEEDS_PER_BUG_MAX + " seeds");
  }

  /**
   * The coordinator misses the ledger's answer, and is paused while recovery finishes the commit
   * and the token expires.
   */
  @Test
  void aCommitThatTheLedgerHasForgottenIsNotReportedAsAborted() throws IOException {
    var loop = new EventLoop(Seeds.get());
    loop.deactivate();
    try (var cluster = new SimulatedCluster(loop, Features.STANDARD)) {
      var write = new SimulatedTables(loop, cluster).temporaryWrite();
      var partition = cluster.partitions().getFirst();
      new SimulatedSweeper(loop, cluster, 0, TransactionBug.NONE).start();
      var id = new TransactionId(TransactionId.ledgerKey("account", "region", "token"), 1);
      var coordinator =
          new WriteCoordinator(
              new WriteTransaction(
                  id, Bytes.utf8("request"), loop.wallMillis() + 1_000, List.of(write)),
              _ -> 1);
      var result =
          coordinator
              .run(requests -> {
                var command = requests.getFirst().command();
                if (command instanceof TransactionCommand.Decide) {
                  partition.apply(command);
                  loop.runFor(1_000);
                  loop.jump(Duration.ofMinutes(11));
                }
                return List.of(partition.apply(command));
              })
              .result();
      assertInstanceOf(
          RowFormat.Row.class,
          ((RowResult.Found) partition.state().reader().read(write.rowKey(), true)).row());
      assertEquals(new TransactionResult.Unknown(), result);
    }
  }
}
