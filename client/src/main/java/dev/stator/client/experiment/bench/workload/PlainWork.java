package dev.stator.client.experiment.bench.workload;

import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.client.experiment.bench.keys.KeyChooser;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;

/** Picks operations from a mix and keys from a distribution. Any worker may use any key. */
public final class PlainWork implements Work {
  private static final String SCANNED_COUNT = "\"ScannedCount\":";

  private final OperationMix workload;
  private final KeyChooser chooser;
  private final InsertCounter inserts;
  private final SplittableRandom[] random;
  private final long[] sequences;
  private final LongAdder scannedItems = new LongAdder();

  /**
   * @param writtenBefore sequence numbers start after it, so that each write changes an item that
   *     an earlier run with the same seed wrote
   */
  public PlainWork(
      OperationMix workload,
      KeyChooser chooser,
      InsertCounter inserts,
      int workerCount,
      long seed,
      long writtenBefore) {
    this.workload = workload;
    this.chooser = chooser;
    this.inserts = inserts;
    this.random = new SplittableRandom[workerCount];
    Arrays.setAll(random, worker -> new SplittableRandom(seed + worker));
    this.sequences = new long[workerCount];
    Arrays.setAll(sequences, worker -> writtenBefore + worker);
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    sequences[worker] += sequences.length;
    var op = workload.pick(random[worker]);
    operation.set(
        op, op == Op.INSERT ? inserts.begin() : chooser.next(random[worker]), sequences[worker]);
    if (op == Op.UPDATE || op == Op.READ_MODIFY_WRITE) {
      operation.field = random[worker].nextInt(YcsbWorkload.FIELDS);
    } else if (op == Op.RANGE_QUERY) {
      operation.limit = 1 + random[worker].nextInt(YcsbWorkload.SCAN_LENGTH_MAX);
    }
    return true;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    if (operation.op == Op.INSERT) {
      inserts.end(operation.key);
    } else if (result == Result.OK && operation.op == Op.READ_MODIFY_WRITE) {
      operation.continueWith(Op.UPDATE);
    } else if (result == Result.OK && (operation.op == Op.SCAN || operation.op == Op.RANGE_QUERY)) {
      scannedItems.add(scannedCount(answer.text()));
    }
  }

  private static long scannedCount(String page) {
    int at = page.lastIndexOf(SCANNED_COUNT) + SCANNED_COUNT.length();
    int end = at;
    while (end < page.length() && Character.isDigit(page.charAt(end))) {
      end++;
    }
    return end > at ? Long.parseLong(page, at, end, 10) : 0;
  }

  /** Returns the number of items that scans have returned. */
  public long scannedItems() {
    return scannedItems.sum();
  }
}
