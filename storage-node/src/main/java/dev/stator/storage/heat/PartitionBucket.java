package dev.stator.storage.heat;

import dev.stator.model.throughput.LimitSettings;
import dev.stator.model.throughput.UnpaidCosts;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The read or write limit of one partition. Not thread-safe.
 *
 * <p>The cost of a call is known only afterwards. So a call is admitted while any capacity is left,
 * and can leave a debt.
 */
final class PartitionBucket {
  /** One second of burst and five of debt, which bounds the pause after expensive calls. */
  private static final double UNPAID_SECONDS_MAX = 6;

  private static final int TRANSACTIONS_MAX = 16;

  private final boolean write;
  private final UnpaidCosts unpaid = new UnpaidCosts();

  /** The attempts that were admitted last. A large one arrives as several commands. */
  private final ArrayDeque<Long> transactions = new ArrayDeque<>(0);

  private long paidNanos;

  PartitionBucket(boolean write, long nowNanos) {
    this.write = write;
    this.paidNanos = nowNanos;
  }

  /**
   * @param transaction the attempt that the call belongs to, or null
   */
  boolean admits(@Nullable Long transaction, LimitSettings settings, long nowNanos) {
    return secondsOverLimit(settings, nowNanos) < 0
        || (transaction != null && transactions.contains(transaction));
  }

  /** Admits the further commands of a transaction's attempt, whatever they cost. */
  void remember(long transaction) {
    if (!transactions.contains(transaction)) {
      if (transactions.size() == TRANSACTIONS_MAX) {
        transactions.removeFirst();
      }
      transactions.addLast(transaction);
    }
  }

  /** Debits units, or refunds them if they are negative. */
  void debit(double units, LimitSettings settings, long nowNanos) {
    pay(settings, nowNanos);
    if (units < 0) {
      unpaid.pay(-units);
    } else {
      double fullScaleRate = settings.partitionRate(write) * settings.scale();
      unpaid.add(units, UNPAID_SECONDS_MAX * fullScaleRate, settings.scale(), nowNanos);
    }
  }

  /** Returns the time until calls are admitted again, which is negative if they are now. */
  double secondsOverLimit(LimitSettings settings, long nowNanos) {
    pay(settings, nowNanos);
    double rate = settings.partitionRate(write);
    return unpaid.excess(rate, settings.scale()) / rate;
  }

  boolean isIdle(LimitSettings settings, long nowNanos) {
    pay(settings, nowNanos);
    return unpaid.total() == 0;
  }

  private void pay(LimitSettings settings, long nowNanos) {
    if (nowNanos - paidNanos > 0) {
      unpaid.pay(settings.partitionRate(write) * (nowNanos - paidNanos) / 1e9);
      paidNanos = nowNanos;
    }
  }
}
