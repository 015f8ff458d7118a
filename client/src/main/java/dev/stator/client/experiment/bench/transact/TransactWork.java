package dev.stator.client.experiment.bench.transact;

import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.RequestTemplate;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.experiment.bench.transact.TransactionSettings.TokenPlacement;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The transact workload. A cancelled transaction is counted, and is not retried. */
public final class TransactWork implements Work {

  private final TransactionKeys keys;
  private final @Nullable TablePartitions partitions;
  private final SplittableRandom[] random;
  private final long[] sequences;
  private final LongAdder conflicts = new LongAdder();

  /**
   * @param partitions null if neither items nor tokens are placed
   * @param writtenBefore sequence numbers start after it, so that every write changes its item
   */
  public TransactWork(
      TransactionKeys keys,
      @Nullable TablePartitions partitions,
      int workerCount,
      long seed,
      long writtenBefore) {
    this.partitions = partitions;
    this.keys = keys;
    this.random = new SplittableRandom[workerCount];
    Arrays.setAll(random, worker -> new SplittableRandom(seed + worker));
    this.sequences = new long[workerCount];
    Arrays.setAll(sequences, worker -> writtenBefore + worker);
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    if (operation.transactionKeys.length == 0) {
      operation.transactionKeys = new long[keys.settings().items()];
    }
    keys.choose(worker, random[worker], operation.transactionKeys);
    sequences[worker] += sequences.length;
    operation.set(Op.TRANSACT, operation.transactionKeys[0], sequences[worker]);
    var tokens = keys.settings().tokens();
    if (partitions != null && tokens != TokenPlacement.ANY) {
      long items = partitions.partitionId(RequestTemplate.partitionKey(operation.key));
      operation.tokenFilter =
          token ->
              (partitions.partitionIdOfToken(token) == items) == (tokens == TokenPlacement.SAME);
    }
    return true;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    if (result == Result.CONFLICT) {
      conflicts.increment();
    }
  }

  public long conflicts() {
    return conflicts.sum();
  }

  public int partitionsPerTransaction() {
    return keys.partitionsPerTransaction();
  }
}
