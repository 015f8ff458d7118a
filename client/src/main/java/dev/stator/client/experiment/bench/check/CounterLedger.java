package dev.stator.client.experiment.bench.check;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import dev.stator.proto.json.JsonMappers;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/**
 * Counts verified and lost writes while a load runs, in a fixed amount of memory. Thread-safe.
 *
 * <p>The table starts empty, every write is an {@link Op#UPDATE} that increments its item's
 * counter, and every read is strongly consistent. A read must therefore return at least the number
 * of writes that were acknowledged before it began. Any shortfall is the number of lost writes, and
 * later increments do not hide it.
 *
 * <p>A write with an unknown outcome may have been applied too. Once a read has shown that, the
 * item's expected counter includes it. Until then, it can hide one lost write of the same item.
 */
public final class CounterLedger {
  /**
   * Numbers of writes.
   *
   * @param rejected throttled, so they must have no effect
   * @param unknown failed or timed out, so they may have been applied
   * @param verified acknowledged, and found by a later read
   * @param lost acknowledged, and missing in a later read
   * @param duplicated applied more often than they were sent, or applied although rejected
   */
  public record Counts(
      long acknowledged, long rejected, long unknown, long verified, long lost, long duplicated) {}

  private static final class Item {
    long inFlight;
    long acknowledged;
    long unknown;
    long unknownApplied;
    long checked;
    long lost;
    long duplicated;
    boolean readAtEnd;
  }

  /** The increments that a read must include. */
  private record Expected(long acknowledged, long unknownApplied) {}

  private final Item[] items;
  private long rejected;
  private int cursor;
  private boolean followsCursor;

  public CounterLedger(int keyCount) {
    this.items = new Item[keyCount];
    Arrays.setAll(items, _ -> new Item());
  }

  /** Returns work that records the updates of {@code work} and checks its reads. */
  public Work track(Work work, int workerCount) {
    var expected = new Expected[workerCount];
    return new Work() {
      @Override
      public boolean next(int worker, WorkerOperation operation) {
        if (!work.next(worker, operation)) {
          return false;
        }
        expected[worker] = begin(operation);
        return true;
      }

      @Override
      public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
        if (operation.op.isWrite()) {
          endWrite(operation, result);
        } else if (result == Result.OK) {
          check(operation.key, expected[worker], counter(answer.text()));
        }
        work.done(worker, operation, result, answer);
      }
    };
  }

  private synchronized Expected begin(WorkerOperation operation) {
    var item = items[(int) operation.key];
    if (operation.op.isWrite()) {
      item.inFlight++;
    }
    return new Expected(item.acknowledged, item.unknownApplied);
  }

  private synchronized void endWrite(WorkerOperation operation, Result result) {
    var item = items[(int) operation.key];
    item.inFlight--;
    if (result == Result.OK) {
      item.acknowledged++;
    } else if (operation.wasRejected(result)) {
      rejected++;
    } else {
      item.unknown++;
    }
  }

  /** A missing item, or a counter that is not a number, counts as 0. */
  private static long counter(String response) {
    try {
      return Math.max(0, JsonMappers.standard().readTree(response).at("/Item/c/N").asLong());
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  private synchronized void check(long key, Expected expected, long counter) {
    var item = items[(int) key];
    long shortfall = expected.acknowledged() + expected.unknownApplied() - counter;
    long surplus = counter - item.acknowledged - item.inFlight;
    item.checked = Math.max(item.checked, expected.acknowledged());
    item.lost = Math.max(item.lost, Math.min(shortfall, expected.acknowledged()));
    item.unknownApplied = Math.max(item.unknownApplied, Math.min(surplus, item.unknown));
    item.duplicated = Math.max(item.duplicated, surplus - item.unknown);
  }

  /**
   * Returns reads that run concurrently with the load. They alternate between the item with the
   * most unverified writes and the next item in key order.
   */
  public Work continuousReadBack(int workerCount, BooleanSupplier continues) {
    return track(
        new Work() {
          @Override
          public boolean next(int worker, WorkerOperation operation) {
            operation.set(Op.GET, nextToVerify(), 0);
            return continues.getAsBoolean();
          }

          @Override
          public void done(int worker, WorkerOperation operation, Result result, Answer answer) {}
        },
        workerCount);
  }

  private synchronized int nextToVerify() {
    followsCursor = !followsCursor;
    cursor = followsCursor ? (cursor + 1) % items.length : cursor;
    int best = cursor;
    for (int key = 0; !followsCursor && key < items.length; key++) {
      if (items[key].acknowledged - items[key].checked
          > items[best].acknowledged - items[best].checked) {
        best = key;
      }
    }
    return best;
  }

  /** Returns one read of each item that {@link #unreadItems} counts. The load must have ended. */
  public Work finalReadBack(int workerCount, BooleanSupplier continues) {
    return track(
        new Work() {
          private int key;

          @Override
          public boolean next(int worker, WorkerOperation operation) {
            synchronized (CounterLedger.this) {
              while (key < items.length && !isUnread(items[key])) {
                key++;
              }
              operation.set(Op.GET, key++, 0);
              return operation.key < items.length && continues.getAsBoolean();
            }
          }

          @Override
          public void done(int worker, WorkerOperation operation, Result result, Answer answer) {
            synchronized (CounterLedger.this) {
              items[(int) operation.key].readAtEnd = result == Result.OK;
            }
          }
        },
        workerCount);
  }

  /** Returns the number of items with acknowledged writes that no final read has returned. */
  public synchronized long unreadItems() {
    return Arrays.stream(items).filter(CounterLedger::isUnread).count();
  }

  private static boolean isUnread(Item item) {
    return item.acknowledged > 0 && !item.readAtEnd;
  }

  public synchronized Counts counts() {
    long lost = Arrays.stream(items).mapToLong(item -> item.lost).sum();
    return new Counts(
        Arrays.stream(items).mapToLong(item -> item.acknowledged).sum(),
        rejected,
        Arrays.stream(items).mapToLong(item -> item.unknown).sum(),
        Arrays.stream(items).mapToLong(item -> item.checked).sum() - lost,
        lost,
        Arrays.stream(items).mapToLong(item -> item.duplicated).sum());
  }
}
