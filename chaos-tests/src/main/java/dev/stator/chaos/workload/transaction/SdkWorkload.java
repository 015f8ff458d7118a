package dev.stator.chaos.workload.transaction;

import dev.stator.chaos.check.History;
import dev.stator.chaos.check.HistoryWriter;
import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.check.transaction.ItemValue;
import dev.stator.chaos.check.transaction.Operation;
import dev.stator.chaos.check.transaction.TransactionCall;
import dev.stator.chaos.workload.Answer;
import dev.stator.chaos.workload.DynamoStore;
import dev.stator.chaos.workload.OutcomeCounts;
import dev.stator.chaos.workload.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.model.TransactionCanceledException;

/**
 * Runs a transaction workload against a cluster, through the AWS SDK. At the end no item may be
 * locked.
 */
public final class SdkWorkload implements Workload<DynamoStore> {
  /**
   * The clients of a workload start their calls together, once per round. They collide often and
   * still use little CPU.
   */
  private static final Duration ROUND = Duration.ofMillis(200);

  private static final Duration JITTER = Duration.ofMillis(20);
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);
  private static final int KEYS_PER_CALL_MAX = 100;
  private static final int COMMITS_MIN = 30;
  private static final int SNAPSHOTS_MIN = 10;

  private final TransactionWorkload workload;
  private final long roundOffsetNanos;
  private final OutcomeCounts tally = new OutcomeCounts();
  private final LongAdder commits = new LongAdder();
  private final LongAdder snapshots = new LongAdder();
  private final History<TransactionCall> finalReads = new History<>();
  private volatile boolean reads;

  private SdkWorkload(TransactionWorkload workload, long roundOffsetNanos) {
    this.workload = workload;
    this.roundOffsetNanos = roundOffsetNanos;
  }

  /** Returns all workloads, with their rounds spread evenly over time. */
  public static List<SdkWorkload> all() {
    var workloads = TransactionWorkload.all();
    return IntStream.range(0, workloads.size())
        .mapToObj(i -> new SdkWorkload(workloads.get(i), i * ROUND.toNanos() / workloads.size()))
        .toList();
  }

  @Override
  public String name() {
    return workload.name();
  }

  @Override
  public void call(DynamoStore store, int client, Random random) {
    LockSupport.parkNanos(
        Math.floorMod(roundOffsetNanos - History.now(), ROUND.toNanos())
            + random.nextLong(JITTER.toNanos()));
    var operation = workload.next(random);
    if (operation instanceof Operation.Read) {
      reads = true;
    }
    long invokedNanos = History.now();
    var call =
        switch (tally.count(new SdkOperations(store).send(operation))) {
          case Answer.Known<TransactionCall>(var known) -> known;
          case Answer.NotApplied<TransactionCall>(var reason, _) ->
              new TransactionCall(operation, result(reason));
          case Answer.Unknown<TransactionCall> _ ->
              new TransactionCall(operation, TransactionCall.Result.UNKNOWN);
        };
    workload.record(call.recorded(client, invokedNanos, History.now()));
    if (call.isSnapshot()) {
      snapshots.increment();
    } else if (call.succeeded() && operation instanceof Operation.Transact) {
      commits.increment();
    }
  }

  private static TransactionCall.Result result(Answer.Reason reason) {
    return switch (reason) {
      case CANCELLED, CONDITION_FAILED -> TransactionCall.Result.CANCELLED;
      case TOKEN_MISMATCH -> TransactionCall.Result.MISMATCH;
      case THROTTLED -> TransactionCall.Result.FAILED;
    };
  }

  @Override
  public boolean hasCoverage() {
    return Workload.super.hasCoverage()
        && commits.sum() >= COMMITS_MIN
        && (!reads || snapshots.sum() >= SNAPSHOTS_MIN);
  }

  @Override
  public Verdict judge(DynamoStore store) {
    var operations = new SdkOperations(store);
    var items = new HashMap<String, ItemValue>();
    try {
      for (var keys : batches()) {
        long invoked = History.now();
        var found = readUnlocked(operations, keys);
        finalReads.returned(
            History.FINAL_READER,
            invoked,
            new TransactionCall(new Operation.Read(keys), TransactionCall.Result.OK, found));
        items.putAll(found);
      }
    } catch (TransactionCanceledException cancelled) {
      return new Verdict.Violation(
          "a lock is left after " + RECOVERY_TIMEOUT.toSeconds() + " s: " + cancelled.getMessage());
    } catch (SdkException failure) {
      return new Verdict.Undecided("the final read failed: " + failure.getMessage());
    }
    return workload.check(items);
  }

  /** Waits until a transaction can lock all the items, and reads them. */
  private static Map<String, ItemValue> readUnlocked(SdkOperations operations, List<String> keys) {
    long deadline = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
    while (true) {
      try {
        operations.lockAll(keys);
        return operations.read(keys);
      } catch (SdkException failure) {
        if (System.nanoTime() - deadline > 0) {
          throw failure;
        }
        LockSupport.parkNanos(ROUND.toNanos());
      }
    }
  }

  /**
   * Keeps each group in one batch, because a transaction with an unknown outcome may still commit
   * between two batches.
   */
  private List<List<String>> batches() {
    var batches = new ArrayList<List<String>>();
    for (var group : workload.groups()) {
      if (batches.isEmpty() || batches.getLast().size() + group.size() > KEYS_PER_CALL_MAX) {
        batches.add(new ArrayList<>());
      }
      batches.getLast().addAll(group);
    }
    return batches;
  }

  @Override
  public void export(HistoryWriter out) throws IOException {
    out.write(name(), null, workload.calls());
    out.write(name(), null, finalReads.operations());
  }

  @Override
  public OutcomeCounts tally() {
    return tally;
  }
}
