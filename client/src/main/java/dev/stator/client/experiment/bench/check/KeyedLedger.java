package dev.stator.client.experiment.bench.check;

import dev.stator.client.experiment.bench.driver.ItemKeys;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks reads and writes of a fixed set of keys, which all workers share. Each write stores its
 * own sequence number. A strongly consistent read must return a write that the item could hold when
 * the read started ({@link WriteHistory}), or one that started later. If all writes are updates,
 * the item's counter must also include each acknowledged update once and no throttled one.
 */
public final class KeyedLedger implements Ledger {
  /** What a worker's current read may return. */
  private record ReadStart(List<Long> possibleWrites, long lastNumber) {}

  private final Work work;
  private final long firstSequence;
  private final boolean checksReads;
  private final boolean queryReadsOneItem;
  private final WriteHistory history;
  private final @Nullable UpdateCounts updates;
  private final @Nullable ReadStart[] reads;
  private final BitSet written = new BitSet();
  private final AckViolations findings = new AckViolations();
  private long acknowledged;

  /**
   * Every key must hold an item.
   *
   * @param firstSequence above the sequence numbers of the existing items
   * @param checksReads whether reads are strongly consistent
   * @param countsUpdates whether all writes are updates, and no item has a counter yet
   */
  public KeyedLedger(
      Work work,
      ItemKeys items,
      int workerCount,
      long firstSequence,
      boolean checksReads,
      boolean countsUpdates) {
    int keyCount = Math.toIntExact(items.initialItems());
    this.work = work;
    this.firstSequence = firstSequence;
    this.checksReads = checksReads;
    this.queryReadsOneItem = items.rows() == 1;
    this.history = new WriteHistory(keyCount);
    this.updates = countsUpdates ? new UpdateCounts(keyCount) : null;
    this.reads = new ReadStart[workerCount];
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    if (!work.next(worker, operation)) {
      return false;
    }
    begin(worker, operation);
    return true;
  }

  private synchronized void begin(int worker, WorkerOperation operation) {
    int key = (int) operation.key;
    reads[worker] = null;
    if (operation.op.isWrite()) {
      operation.sequence = firstSequence + history.begin(key);
      written.set(key);
    } else if (checksReads
        && operation.op != Op.SCAN
        && (operation.op != Op.QUERY || queryReadsOneItem)) {
      reads[worker] = new ReadStart(history.possibleWrites(key), history.lastNumber());
    }
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    var read = reads[worker];
    if (operation.op.isWrite()) {
      endWrite(operation, result);
    } else if (read != null && result == Result.OK) {
      findings.checkedRead();
      checkRead(operation.key, read, StoredItem.parse(answer.text()));
    }
    work.done(worker, operation, result, answer);
    if (operation.continues()) {
      begin(worker, operation);
    }
  }

  private synchronized void endWrite(WorkerOperation operation, Result result) {
    int key = (int) operation.key;
    if (result == Result.OK) {
      acknowledged++;
      history.acknowledged(key, operation.sequence - firstSequence);
    } else if (operation.wasRejected(result)) {
      history.rejected(key, operation.sequence - firstSequence);
    } else if (result == Result.CONDITION_FAILED) {
      findings.lost("k" + key + " was written but is missing");
    }
    if (updates != null) {
      updates.add(key, operation, result);
    }
  }

  private synchronized void checkRead(long key, ReadStart read, @Nullable StoredItem item) {
    if (item == null) {
      findings.stale("k" + key + " read nothing");
    } else if (number(item) <= read.lastNumber() && !read.possibleWrites().contains(number(item))) {
      findings.stale(describe(key, item, read.possibleWrites()));
    }
  }

  /** Returns the number of the write that an item holds, or 0 if it is not from this run. */
  private long number(StoredItem item) {
    long number = item.sequence() - firstSequence;
    return number > 0 && number <= history.lastNumber() ? number : 0;
  }

  private String describe(long key, StoredItem item, List<Long> possibleWrites) {
    return "k%d holds write %d, expected one of %s".formatted(key, number(item), possibleWrites);
  }

  @Override
  public synchronized long acknowledged() {
    return acknowledged;
  }

  @Override
  public AckViolations findings() {
    return findings;
  }

  @Override
  public Work readBack() {
    return new ReadBack(written.stream().asLongStream(), findings, this::checkFinal);
  }

  private synchronized void checkFinal(long key, @Nullable StoredItem item) {
    var possible = history.possibleWrites((int) key);
    if (item == null) {
      findings.lost("k" + key + " is missing");
    } else if (number(item) > possible.getLast()) {
      // The latest write that was not rejected is always possible.
      findings.throttledApplied(describe(key, item, possible));
    } else if (!possible.contains(number(item))) {
      findings.lost(describe(key, item, possible));
    } else if (updates != null) {
      updates.check((int) key, item, findings);
    }
  }
}
