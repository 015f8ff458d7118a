package dev.stator.client.experiment.bench;

import dev.stator.client.experiment.bench.check.GrowingTableLedger;
import dev.stator.client.experiment.bench.check.InsertLedger;
import dev.stator.client.experiment.bench.check.KeyedLedger;
import dev.stator.client.experiment.bench.check.Ledger;
import dev.stator.client.experiment.bench.check.TransactLedger;
import dev.stator.client.experiment.bench.driver.DriverSettings;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.RequestTemplate;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.transact.TablePartitions;
import dev.stator.client.experiment.bench.transact.TransactWork;
import dev.stator.client.experiment.bench.transact.TransactionKeys;
import dev.stator.client.experiment.bench.transact.TransactionSettings;
import dev.stator.client.experiment.bench.workload.Churn;
import dev.stator.client.experiment.bench.workload.InsertCounter;
import dev.stator.client.experiment.bench.workload.PlainWork;
import dev.stator.client.experiment.bench.workload.StreamReads;
import dev.stator.client.experiment.bench.workload.VectorSearches;
import dev.stator.client.support.discovery.Routers;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The generator of a run's operations.
 *
 * @param generator chooses the operations
 * @param ledger wraps the generator and checks the results; null without --check
 */
record Workload(Work generator, @Nullable Ledger ledger) {
  /** Sequence numbers start from the current time, so that runs write different values. */
  private static final long WRITES_PER_MILLI_MAX = 100;

  private static final long SEQUENCE_MAX = 900_000_000_000L;

  /**
   * @param elapsedNanos the time since the measurement began
   */
  static Workload of(BenchPlan plan, DriverSettings settings, LongSupplier elapsedNanos)
      throws InterruptedException {
    long firstSequence = System.currentTimeMillis() * WRITES_PER_MILLI_MAX % SEQUENCE_MAX;
    var transactions = plan.transactions();
    if (transactions != null) {
      var partitions =
          transactions.placement() == TransactionSettings.Placement.ANY
              ? null
              : TablePartitions.read(settings.routers(), settings.template().table());
      var work =
          new TransactWork(
              transactionKeys(plan, transactions, partitions),
              partitions,
              plan.connections(),
              plan.traffic().seed(),
              firstSequence);
      return new Workload(
          work,
          plan.check() ? new TransactLedger(work, Math.toIntExact(plan.table().keys())) : null);
    }
    if (plan.traffic().insertOnly()) {
      var ledger =
          new InsertLedger(
              plan.workload().only(Op.PUT) ? Op.PUT : Op.CONDITIONAL_PUT,
              plan.connections(),
              firstSequence);
      return new Workload(ledger, ledger);
    }
    if (plan.workload().has(Op.DELETE) && plan.workload().has(Op.PUT)) {
      return new Workload(
          new Churn(plan.table().keys(), plan.table().rows(), plan.connections()), null);
    }
    return mixed(plan, firstSequence, elapsedNanos);
  }

  /** Returns the stream or vector workload for a table that is already loaded. */
  static Workload withoutKeys(BenchPlan plan, Routers routers, String table) {
    int items = plan.traffic().requestItems();
    return new Workload(
        plan.workload().has(Op.GET_RECORDS)
            ? StreamReads.open(routers, table, Op.GET_RECORDS.items(items))
            : new VectorSearches(table, Op.SEARCH_VECTORS.items(items)),
        null);
  }

  private static Workload mixed(BenchPlan plan, long firstSequence, LongSupplier elapsedNanos) {
    var mix = plan.workload();
    var inserts = new InsertCounter(plan.table().keys());
    var chooser =
        plan.traffic().distribution().chooser(plan.items(), inserts::itemCount, elapsedNanos);
    var work =
        new PlainWork(
            mix, chooser, inserts, plan.connections(), plan.traffic().seed(), firstSequence);
    if (!plan.check()) {
      return new Workload(work, null);
    }
    boolean countsUpdates =
        !plan.table().loaded() && !mix.has(Op.PUT) && !mix.has(Op.CONDITIONAL_PUT);
    return new Workload(
        work,
        mix.has(Op.INSERT)
            ? new GrowingTableLedger(
                work,
                plan.items(),
                inserts::itemCount,
                plan.connections(),
                firstSequence,
                plan.traffic().consistentReads())
            : new KeyedLedger(
                work,
                plan.items(),
                plan.connections(),
                firstSequence,
                plan.traffic().consistentReads(),
                countsUpdates));
  }

  private static TransactionKeys transactionKeys(
      BenchPlan plan, TransactionSettings transactions, @Nullable TablePartitions partitions) {
    LongUnaryOperator partitionOfKey =
        key -> partitions == null ? 0 : partitions.partitionId(RequestTemplate.partitionKey(key));
    return new TransactionKeys(
        transactions, Math.toIntExact(plan.table().keys()), plan.connections(), partitionOfKey);
  }

  Work work() {
    return ledger == null ? generator : ledger;
  }

  /** Returns whether the workload ends by itself instead of after --seconds. */
  boolean isFinite() {
    return generator instanceof Churn;
  }

  long scannedItems() {
    return generator instanceof PlainWork plain ? plain.scannedItems() : 0;
  }

  long conflicts() {
    return generator instanceof TransactWork transactions ? transactions.conflicts() : 0;
  }
}
