package dev.stator.chaos.sim.transaction;

import dev.stator.chaos.check.transaction.Action;
import dev.stator.chaos.check.transaction.ItemValue;
import dev.stator.chaos.check.transaction.Operation;
import dev.stator.chaos.check.transaction.TransactionCall;
import dev.stator.chaos.check.transaction.TransactionCall.Result;
import dev.stator.coordination.transaction.ReadValidation;
import dev.stator.coordination.transaction.SinglePartitionCoordinator;
import dev.stator.coordination.transaction.Step;
import dev.stator.coordination.transaction.StepFunction;
import dev.stator.coordination.transaction.TransactionResult;
import dev.stator.coordination.transaction.WriteCoordinator;
import dev.stator.coordination.transaction.WriteTransaction;
import dev.stator.model.Bytes;
import dev.stator.model.transaction.Observation;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.transaction.TransactionCalls;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Does the router's part of each operation, with the real coordinator and read validation. */
final class OperationRunner {
  private static final long DEADLINE_MILLIS = 1_000;
  private static final int CRASH_PERCENT = 3;
  private static final int ONE_IN_TEMPORARY_TABLE = 3;
  private static final int ONE_FROM_EARLIER_RELEASE = 6;
  private static final int ONE_ALWAYS_CLAIMS = 6;

  private final EventLoop loop;
  private final SimulatedTables tables;
  private final OutageCheck outageCheck;
  private final StepDriver coordinators;
  private final TransactionBug bug;

  OperationRunner(
      EventLoop loop,
      SimulatedTables tables,
      OutageCheck outageCheck,
      int entryItemBytesMax,
      TransactionBug bug) {
    this.loop = loop;
    this.tables = tables;
    this.outageCheck = outageCheck;
    this.coordinators = new StepDriver(loop, "coordinator", CRASH_PERCENT, entryItemBytesMax);
    this.bug = bug;
  }

  void run(Operation operation, SimulatedRouter router, Consumer<TransactionCall> then) {
    Consumer<Result> end = result -> then.accept(new TransactionCall(operation, result));
    switch (operation) {
      case Operation.Transact transact -> transact(transact, router, end);
      case Operation.Write(var action) -> write(action, router, end);
      case Operation.Read read ->
          observe(
              read,
              true,
              router,
              end,
              (first, onePartition) -> {
                if (first.size() == 1) {
                  then.accept(validate(read, first, first));
                } else if (onePartition && bug.isSnapshotOfOnePartition(first)) {
                  loop.count("snapshot in one round");
                  then.accept(validate(read, first, first));
                } else {
                  observe(
                      read,
                      false,
                      router,
                      end,
                      (second, _) -> then.accept(validate(read, first, second)));
                }
              });
    }
  }

  private void transact(Operation.Transact transact, SimulatedRouter router, Consumer<Result> end) {
    var writes = new ArrayList<ItemWrite>();
    transact.actions().forEach(action -> writes.add(SimulatedTables.write(action)));
    if (loop.random().nextInt(ONE_IN_TEMPORARY_TABLE) == 0) {
      writes.add(loop.random().nextBoolean() ? 0 : writes.size(), tables.temporaryWrite());
    }
    long attempt = loop.random().nextLong();
    var id =
        new TransactionId(
            TransactionId.ledgerKey("account", "region", bug.token(transact.token(), attempt)),
            attempt);
    var transaction =
        new WriteTransaction(
            id,
            Bytes.utf8(transact.actions().toString()),
            loop.wallMillis() + DEADLINE_MILLIS,
            writes);
    coordinators.run(
        coordinator(transaction, router),
        router,
        result -> {
          result.ifPresent(known -> loop.count("result " + known.getClass().getSimpleName()));
          end.accept(result.map(OperationRunner::resultOf).orElse(Result.UNKNOWN));
        });
  }

  /** Mixes the protocols, so that they race for one token. */
  private StepFunction<TransactionResult> coordinator(
      WriteTransaction transaction, SimulatedRouter router) {
    if (loop.random().nextInt(ONE_FROM_EARLIER_RELEASE) == 0) {
      outageCheck.exempt(transaction.id());
      return new EarlierRelease(new WriteCoordinator(transaction, router));
    }
    var partitioner = outageCheck.track(transaction, router);
    Function<WriteTransaction, WriteCoordinator> twoPhase =
        attempt ->
            bug == TransactionBug.DECISION_IN_TOKEN_ROW
                ? new WriteCoordinator(attempt, partitioner)
                : WriteCoordinator.of(attempt, _ -> attempt.notAfterMillis(), partitioner);
    var single =
        SinglePartitionCoordinator.of(
            transaction,
            transaction.notAfterMillis(),
            loop.random().nextInt(ONE_ALWAYS_CLAIMS) == 0,
            partitioner,
            twoPhase);
    return single != null ? single : twoPhase.apply(transaction);
  }

  /** A coordinator that does not know claims, and so decodes them as Done. */
  private record EarlierRelease(WriteCoordinator real) implements StepFunction<TransactionResult> {
    @Override
    public Step<TransactionResult> start() {
      return real.start();
    }

    @Override
    public Step<TransactionResult> next(List<? extends @Nullable Outcome> outcomes) {
      return real.next(
          outcomes.getFirst() instanceof Outcome.Claimed ? List.of(new Outcome.Done()) : outcomes);
    }
  }

  private static Result resultOf(TransactionResult result) {
    return switch (result) {
      case TransactionResult.Committed _, TransactionResult.Replayed _ -> Result.OK;
      case TransactionResult.Cancelled _ -> Result.CANCELLED;
      case TransactionResult.FingerprintMismatch _ -> Result.MISMATCH;
      case TransactionResult.InProgress _, TransactionResult.Aborted _ -> Result.FAILED;
      case TransactionResult.Unknown _ -> Result.UNKNOWN;
    };
  }

  /**
   * A rejection is not remembered under the request ID, so another copy of a rejected write can
   * still be applied.
   */
  private void write(Action action, SimulatedRouter router, Consumer<Result> end) {
    var write = SimulatedTables.write(action);
    var requestId = new byte[16];
    loop.random().nextBytes(requestId);
    var command =
        new LogCommand(
            Bytes.wrap(requestId),
            loop.wallMillis() + DEADLINE_MILLIS,
            0,
            new LogCommand.WriteItem(write));
    router.call(
        write.rowKey(),
        SimulatedRouter.proposing(command),
        reply -> {
          if (reply.response() instanceof Outcome.Rejected && !reply.repeated()) {
            loop.count("plain write conflict");
            end.accept(Result.CANCELLED);
          } else {
            end.accept(reply.response() instanceof Outcome.Applied ? Result.OK : Result.UNKNOWN);
          }
        });
  }

  private static void observe(
      Operation.Read read,
      boolean withItems,
      SimulatedRouter router,
      Consumer<Result> end,
      BiConsumer<List<Observation>, Boolean> then) {
    var asked = new HashSet<Long>();
    var rowKeys = read.keys().stream().map(SimulatedTables::rowKey).toList();
    router.<Observation>callAll(
        rowKeys,
        i ->
            (partition, responder) -> {
              asked.add(partition.id());
              responder.respond(
                  TransactionCalls.observe(partition.state(), rowKeys.get(i), withItems));
            },
        round -> {
          if (round.contains(null)) {
            end.accept(Result.FAILED);
          } else {
            then.accept(List.copyOf(round), asked.size() == 1);
          }
        });
  }

  private TransactionCall validate(
      Operation.Read read, List<Observation> first, List<Observation> second) {
    if (!ReadValidation.conflicts(first, bug.secondRound(first, second)).isEmpty()) {
      return new TransactionCall(read, Result.CANCELLED);
    }
    var items = new HashMap<String, ItemValue>();
    for (int i = 0; i < first.size(); i++) {
      var item = first.get(i).item();
      if (item != null) {
        items.put(read.keys().get(i), SimulatedTables.value(item));
      }
    }
    loop.count("snapshot");
    return new TransactionCall(read, Result.OK, items);
  }
}
