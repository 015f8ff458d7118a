package dev.stator.client.experiment.bench.check;

import dev.stator.client.experiment.bench.driver.ItemKeys;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;

/**
 * Checks workloads that insert items and read them, but change none (YCSB D and E). A strongly
 * consistent read must return every item in its range that existed when the read started.
 */
public final class GrowingTableLedger implements Ledger {
  private final Work work;
  private final ItemKeys items;
  private final LongSupplier itemCount;
  private final long firstSequence;
  private final boolean checksReads;
  private final long[] itemCountAtStart;
  private final InsertOutcomes outcomes = new InsertOutcomes();
  private final AckViolations findings = new AckViolations();

  /**
   * @param itemCount the lowest item number whose insert has not ended
   * @param firstSequence distinguishes the items from those of an earlier run
   * @param checksReads whether reads are strongly consistent
   */
  public GrowingTableLedger(
      Work work,
      ItemKeys items,
      LongSupplier itemCount,
      int workerCount,
      long firstSequence,
      boolean checksReads) {
    this.work = work;
    this.items = items;
    this.itemCount = itemCount;
    this.firstSequence = firstSequence;
    this.checksReads = checksReads;
    this.itemCountAtStart = new long[workerCount];
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    if (!work.next(worker, operation)) {
      return false;
    }
    operation.sequence = firstSequence + operation.key;
    itemCountAtStart[worker] = itemCount.getAsLong();
    return true;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
    if (operation.op == Op.INSERT) {
      endInsert(operation, result);
    } else if (checksReads && result == Result.OK) {
      findings.checkedRead();
      if (operation.op == Op.RANGE_QUERY) {
        checkPage(worker, operation, QueryPage.parse(answer.text()));
      } else if (StoredItem.parse(answer.text()) == null && existed(worker, operation.key)) {
        findings.stale("k" + operation.key + " read nothing");
      }
    }
    work.done(worker, operation, result, answer);
  }

  private synchronized void endInsert(WorkerOperation operation, Result result) {
    outcomes.add(operation.key - items.initialItems(), operation, result);
  }

  /** Returns whether an item is known to have existed when the worker's read started. */
  private synchronized boolean existed(int worker, long item) {
    return item < items.initialItems()
        || (item < itemCountAtStart[worker]
            && outcomes.isAcknowledged(item - items.initialItems()));
  }

  private void checkPage(int worker, WorkerOperation operation, QueryPage page) {
    long partition = items.partition(operation.key);
    long next = items.sort(operation.key);
    for (long sort : page.sortKeys()) {
      if (sort < next) {
        findings.stale(
            "a query from k" + operation.key + " returned sort key " + sort + " out of order");
        return;
      }
      checkSkipped(worker, partition, next, sort);
      next = sort + 1;
    }
    if (!page.hasMore() && page.sortKeys().size() < operation.limit) {
      checkSkipped(worker, partition, next, Long.MAX_VALUE);
    }
  }

  private void checkSkipped(int worker, long partition, long fromSort, long toSort) {
    for (long sort = fromSort;
        sort < toSort && items.item(partition, sort) < itemCountAtStart[worker];
        sort++) {
      if (existed(worker, items.item(partition, sort))) {
        findings.stale("a query skipped k" + items.item(partition, sort));
        return;
      }
    }
  }

  @Override
  public synchronized long acknowledged() {
    return outcomes.acknowledgedCount();
  }

  @Override
  public AckViolations findings() {
    return findings;
  }

  @Override
  public Work readBack() {
    long first = items.initialItems();
    return new ReadBack(
        LongStream.range(0, outcomes.end()).filter(outcomes::isKnown).map(number -> first + number),
        findings,
        (key, item) -> outcomes.check(key - first, key, firstSequence + key, item, findings));
  }
}
