package dev.stator.storage.bulkput;

import dev.stator.archive.task.DataJobException;
import dev.stator.model.Bytes;
import dev.stator.model.bulkput.RecordIds;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.PutItems;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.storage.bulkput.receipt.ReceiptFeature;
import dev.stator.storage.feature.ControlPlaneContact;
import dev.stator.storage.ingest.LeaderCaller;
import dev.stator.storage.ingest.Retries;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends puts to their partitions' leaders in batches. A put is repeated until it has an outcome, so
 * backpressure, elections and splits only delay it.
 *
 * <p>A batch without conditions is one {@link PutItems} command. The puts that this command does
 * not write, and conditional puts, are commands of their own, so that each gets its own outcome.
 */
final class PutSender {
  /** Fits into a log entry. It also bounds the existing items that a batch asks for. */
  private static final int BATCH_BYTES_MAX = 224 << 10;

  /** The most commands that a log entry takes. */
  private static final int SINGLE_WRITES_MAX = 512;

  private static final Duration NO_PROGRESS_TIMEOUT = Duration.ofMinutes(1);

  private final LeaderCaller leaders;
  private final TableSchema table;
  private final long jobNumber;
  private final PutResults results;
  private final Pacing pacing;
  private final ControlPlaneContact.Lease lease;
  private final RateLimit rateLimit;

  /** The partitions' clock minus this node's, measured when a deadline was last rejected. */
  private volatile long clockOffsetMillis;

  private record SingleWrites(List<PendingPut> puts, List<StorageCall> calls) {}

  /**
   * @param jobNumber 0 to use request IDs instead of receipts
   * @param lease limits the deadline of every write
   */
  PutSender(
      LeaderCaller leaders,
      TableSchema table,
      long jobNumber,
      PutResults results,
      Pacing pacing,
      ControlPlaneContact.Lease lease,
      RateLimit rateLimit) {
    this.leaders = leaders;
    this.table = table;
    this.jobNumber = jobNumber;
    this.results = results;
    this.pacing = pacing;
    this.lease = lease;
    this.rateLimit = rateLimit;
  }

  /** Sorts the puts, and returns when each has an outcome. */
  void send(List<PendingPut> puts) throws IOException, InterruptedException {
    puts.sort(PendingPut::compareForBatching);
    var batches = new ArrayList<List<PendingPut>>();
    int from = 0;
    while (from < puts.size()) {
      int to = endOfBatch(puts, from);
      batches.add(puts.subList(from, to));
      from = to;
    }
    // Spreads the batches in flight over the partitions.
    Collections.shuffle(batches);
    Parallel.run(batches.size(), pacing.batchesInFlight(), batch -> deliver(batches.get(batch)));
  }

  private int endOfBatch(List<PendingPut> puts, int from) throws IOException {
    var first = puts.get(from);
    var partition = leaders.partitionOf(first.rowKey);
    long bytes = first.row().packedBytes();
    long units = rateLimit.estimate(first);
    int to = from + 1;
    for (; to < puts.size() && to - from < pacing.batchWrites() && !rateLimit.isFull(units); to++) {
      var put = puts.get(to);
      bytes += put.row().packedBytes();
      units += rateLimit.estimate(put);
      if (bytes > BATCH_BYTES_MAX
          || put.isConditional() != first.isConditional()
          || !partition.contains(put.rowKey)) {
        break;
      }
    }
    return to;
  }

  private void deliver(List<PendingPut> batch) throws IOException, InterruptedException {
    var charge = rateLimit.new Charge();
    int written =
        batch.size() > 1 && !batch.getFirst().isConditional() ? putTogether(batch, charge) : 0;
    putSingly(new ArrayDeque<>(batch.subList(written, batch.size())), charge);
  }

  /** Repeats one command until it has an outcome, and returns how many puts it has written. */
  private int putTogether(List<PendingPut> puts, RateLimit.Charge charge)
      throws IOException, InterruptedException {
    var rows = new ArrayList<LoadRows.Row>(puts.size());
    puts.forEach(put -> rows.add(put.row()));
    var body = new PutItems(table.tableId(), table.version(), rows);
    var ids = recordIds(puts);
    var requestId = ids == null ? PendingPut.randomId() : Bytes.EMPTY;
    charge.beforeSending(puts);
    var retries = new Retries(NO_PROGRESS_TIMEOUT);
    while (true) {
      var partition = leaders.partitionOf(puts.getFirst().rowKey);
      var command =
          new LogCommand(
              requestId,
              deadlineMillis(),
              0,
              SdkAttempt.UNKNOWN,
              LogCommand.ENTRY_ITEM_BYTES_MAX,
              body,
              ids);
      var write = new StorageCall.Write(partition.partitionId(), CommandCodec.encode(command));
      var reply = pacing.send(() -> leaders.call(partition, write));
      switch (reply) {
        case StorageReply.Written(Outcome.ItemsPut(var items, var units, var indexes)) -> {
          charge.addUsed(results.written(units, indexes));
          return items;
        }
        case StorageReply.Written(Outcome.Rejected rejected)
            when ReceiptFeature.failsRecord(rejected) -> {
          return 0;
        }
        default -> retries.pause(partition, failure(reply));
      }
    }
  }

  private void putSingly(Deque<PendingPut> pending, RateLimit.Charge charge)
      throws IOException, InterruptedException {
    var retries = new Retries(NO_PROGRESS_TIMEOUT);
    while (!pending.isEmpty()) {
      var partition = leaders.partitionOf(pending.getFirst().rowKey);
      var writes = nextWrites(pending, partition);
      if (writes.puts().isEmpty()) {
        continue;
      }
      charge.beforeSending(writes.puts());
      var replies = pacing.send(() -> leaders.callAll(partition, writes.calls()));
      var failures = new ArrayList<StorageReply>();
      long units = 0;
      for (int i = 0; i < replies.size(); i++) {
        units += settle(writes.puts().get(i), replies.get(i), pending, failures);
      }
      charge.addUsed(units);
      if (failures.size() < replies.size()) {
        retries = new Retries(NO_PROGRESS_TIMEOUT);
      }
      if (!failures.isEmpty()) {
        retries.pause(partition, failures.getFirst());
      }
    }
  }

  /** Removes the next puts of one partition from the queue, and encodes them. */
  private SingleWrites nextWrites(Deque<PendingPut> pending, PartitionRecord partition)
      throws IOException {
    var puts = new ArrayList<PendingPut>();
    var calls = new ArrayList<StorageCall>();
    long notAfterMillis = deadlineMillis();
    long bytes = 0;
    while (!pending.isEmpty()
        && bytes < BATCH_BYTES_MAX
        && puts.size() < SINGLE_WRITES_MAX
        && partition.contains(pending.getFirst().rowKey)) {
      var put = pending.removeFirst();
      if (put.notAfterMillis == 0) {
        put.notAfterMillis = notAfterMillis;
      }
      var command = put.encode(table, recordIds(List.of(put)));
      if (command == null) {
        results.invalid(
            put.index,
            "The item, the expressions and their values must not take more than 1 MB together",
            put.item);
        continue;
      }
      puts.add(put);
      calls.add(new StorageCall.Write(partition.partitionId(), command));
      bytes += command.length() + put.oldImageBytes;
    }
    return new SingleWrites(puts, calls);
  }

  /** Returns the end of the lease by the partitions' clocks, or throws if it has ended. */
  private long deadlineMillis() throws IOException {
    return System.currentTimeMillis() + clockOffsetMillis + lease.remaining().toMillis();
  }

  /**
   * Records a put's outcome, or queues the put again. Returns its write units.
   *
   * @param failures receives the reply if the put should wait before its next attempt
   */
  private long settle(
      PendingPut put, StorageReply reply, Deque<PendingPut> pending, List<StorageReply> failures)
      throws IOException {
    switch (reply) {
      case StorageReply.Written(Outcome.Applied applied) -> {
        long units = applied.units();
        return results.written(units, applied.indexes());
      }
      case StorageReply.Written(Outcome.ConditionFailed failed) -> {
        if (failed.size() == 0 || failed.existing() != null || !results.reportsOldImages()) {
          return results.conditionFailed(put, failed);
        }
        put.oldImageBytes = failed.size();
      }
      case StorageReply.Written(Outcome.Rejected rejected)
          when ReceiptFeature.failsRecord(rejected) -> {
        results.invalid(put.index, rejected.message(), put.item);
        return 0;
      }
      case StorageReply.Written(Outcome.Expired _) -> {
        put.notAfterMillis = 0;
        failures.add(failure(reply));
      }
      default -> failures.add(failure(reply));
    }
    pending.addLast(put);
    return 0;
  }

  private @Nullable RecordIds recordIds(List<PendingPut> puts) {
    return jobNumber == 0
        ? null
        : new RecordIds(
            jobNumber, puts.stream().map(put -> put.number).toList(), results.reportsOldImages());
  }

  /**
   * Interprets a reply that has no result for its puts, and returns it as {@link Retries} needs it.
   *
   * @throws DataJobException if the table's key is revoked
   */
  private StorageReply failure(StorageReply reply) {
    return switch (reply) {
      case StorageReply.Written(Outcome.Rejected(var error, var message)) -> {
        if (error == ErrorCode.ACCESS_DENIED) {
          throw new DataJobException("DynamoDBAccessDeniedException", message);
        }
        boolean transientError =
            error == ErrorCode.TRANSACTION_CONFLICT || error == ErrorCode.THROTTLING;
        yield transientError ? new StorageReply.Overloaded(message) : reply;
      }
      case StorageReply.Written(Outcome.Expired(long clockMillis)) -> {
        if (clockMillis != 0) {
          clockOffsetMillis = clockMillis - System.currentTimeMillis();
        }
        yield new StorageReply.Overloaded("a write's deadline has passed");
      }
      default -> reply;
    };
  }
}
