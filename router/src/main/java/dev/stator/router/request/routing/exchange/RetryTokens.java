package dev.stator.router.request.routing.exchange;

import java.util.concurrent.atomic.AtomicInteger;

/** Limits repeated calls to a fraction of the answered ones, plus a burst. Thread-safe. */
public final class RetryTokens {
  private final int answersPerRetry;
  private final int balanceMax;
  private final AtomicInteger balance;

  public RetryTokens(int answersPerRetry, int burst) {
    this.answersPerRetry = answersPerRetry;
    this.balanceMax = answersPerRetry * burst;
    this.balance = new AtomicInteger(balanceMax);
  }

  /** Counts an answer. This writes nothing while the balance is full, as it normally is. */
  public void answered() {
    if (balance.get() < balanceMax) {
      balance.incrementAndGet();
    }
  }

  public boolean tryTake() {
    return balance.getAndUpdate(left -> left >= answersPerRetry ? left - answersPerRetry : left)
        >= answersPerRetry;
  }
}
