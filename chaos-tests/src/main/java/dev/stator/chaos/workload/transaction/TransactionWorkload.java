package dev.stator.chaos.workload.transaction;

import dev.stator.chaos.check.RecordedCall;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.check.transaction.Action;
import dev.stator.chaos.check.transaction.ItemValue;
import dev.stator.chaos.check.transaction.Operation;
import dev.stator.chaos.check.transaction.TransactionCall;
import dev.stator.chaos.check.transaction.TransactionHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Generates operations, records their responses and checks them. It does no I/O. Thread-safe.
 *
 * <p>Each operation stays within one small group of keys, so that clients collide. The group is
 * replaced after a number of operations, which keeps items small and spreads them over the
 * partitions. Half of a group's keys share a table, and in every second group all do. Transactions
 * within one partition therefore race with two-phase commits for the same items and tokens.
 */
public abstract class TransactionWorkload {
  private final String name;
  private final int keysPerGroup;
  private final int operationsPerGroup;
  private final List<RecordedCall<TransactionCall>> calls = new ArrayList<>();
  private int operations;

  TransactionWorkload(String name, int keysPerGroup, int operationsPerGroup) {
    this.name = name;
    this.keysPerGroup = keysPerGroup;
    this.operationsPerGroup = operationsPerGroup;
  }

  /** Returns a new instance of each workload. */
  public static List<TransactionWorkload> all() {
    return List.of(
        new BankWorkload(), new ListAppendWorkload(), new WriteSkewWorkload(), new TokenWorkload());
  }

  public final String name() {
    return name;
  }

  public final synchronized Operation next(Random random) {
    int number = operations++;
    var keys = new ArrayList<>(group(number / operationsPerGroup));
    Collections.shuffle(keys, random);
    return generate(number, keys, random);
  }

  public final synchronized void record(RecordedCall<TransactionCall> call) {
    calls.add(call);
    observe(call.action());
  }

  final synchronized List<RecordedCall<TransactionCall>> calls() {
    return List.copyOf(calls);
  }

  /** Returns the groups of keys that have been used. */
  public final synchronized List<List<String>> groups() {
    return IntStream.range(0, Math.ceilDiv(operations, operationsPerGroup))
        .mapToObj(this::group)
        .toList();
  }

  public final synchronized Verdict check(Map<String, ItemValue> finalItems) {
    return checkHistory(new TransactionHistory(calls, finalItems));
  }

  private List<String> group(int group) {
    return IntStream.range(0, keysPerGroup)
        .mapToObj(key -> name + "-" + group + (group % 2 == 1 || key % 2 == 0 ? ":" : "-") + key)
        .toList();
  }

  /** Returns a transaction with a new token. */
  final Operation.Transact transact(int number, List<Action> actions) {
    return new Operation.Transact(name + "-" + number, actions);
  }

  /**
   * Creates an operation.
   *
   * @param number unique in this workload
   * @param keys the current group, in random order
   */
  abstract Operation generate(int number, List<String> keys, Random random);

  /** Lets later operations depend on a response. */
  void observe(TransactionCall call) {}

  abstract Verdict checkHistory(TransactionHistory history);
}
