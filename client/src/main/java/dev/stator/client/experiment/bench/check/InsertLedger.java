package dev.stator.client.experiment.bench.check;

import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Makes a new item with every write, so that each single outcome can be checked. */
public final class InsertLedger implements Ledger {
  private static final long KEYS_PER_WORKER = 1_000_000_000L;

  private final Op op;
  private final long firstSequence;
  private final long[] sent;
  private final InsertOutcomes[] outcomes;
  private final AckViolations findings = new AckViolations();

  /**
   * @param firstSequence distinguishes the items from those of an earlier run
   */
  public InsertLedger(Op op, int workerCount, long firstSequence) {
    this.op = op;
    this.firstSequence = firstSequence;
    this.sent = new long[workerCount];
    this.outcomes = new InsertOutcomes[workerCount];
    Arrays.setAll(outcomes, worker -> new InsertOutcomes());
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    long number = sent[worker]++;
    operation.set(op, worker * KEYS_PER_WORKER + number, firstSequence + number);
    return true;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    outcomes[worker].add(operation.key % KEYS_PER_WORKER, operation, result);
    if (result == Result.CONDITION_FAILED) {
      // Only this operation writes the key, so the condition failed on one of its own attempts.
      findings.doubled("k" + operation.key + " after " + operation.attempts + " attempts");
    }
  }

  @Override
  public long acknowledged() {
    return Arrays.stream(outcomes).mapToLong(InsertOutcomes::acknowledgedCount).sum();
  }

  @Override
  public AckViolations findings() {
    return findings;
  }

  @Override
  public Work readBack() {
    int workers = outcomes.length;
    var keys =
        LongStream.range(0, workers * Arrays.stream(sent).max().orElse(0))
            .filter(index -> outcomes[(int) (index % workers)].isKnown(index / workers))
            .map(index -> index % workers * KEYS_PER_WORKER + index / workers);
    return new ReadBack(keys, findings, this::check);
  }

  private void check(long key, @Nullable StoredItem item) {
    long number = key % KEYS_PER_WORKER;
    outcomes[(int) (key / KEYS_PER_WORKER)].check(
        number, key, firstSequence + number, item, findings);
  }
}
