package dev.stator.router.request.routing;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.ReplicaCommand.Replicate;
import dev.stator.proto.log.ReplicaCommand.StampedRow;
import dev.stator.router.delivery.global.storage.ReplicaStorage.Applied;
import dev.stator.router.request.plan.ConsumedUnits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies one batch of replicated changes. Each round sends one command to every partition that has
 * changes left, which keeps the changes of a key in order unless its item is locked. Belongs to the
 * calling thread.
 */
final class ReplicaWriter {
  /** The limits of one command. They are small, so that local writes do not wait long for it. */
  private static final int ROWS_MAX = 256;

  private static final int BYTES_MAX = 256 << 10;

  private final StorageClient client;
  private final TableSchema table;
  private final long incarnation;
  private final long fence;
  private int applied;
  private int superseded;
  private int duplicates;
  private ConsumedUnits units = ConsumedUnits.NONE;

  ReplicaWriter(StorageClient client, TableSchema table, long incarnation, long fence) {
    this.client = client;
    this.table = table;
    this.incarnation = incarnation;
    this.fence = fence;
  }

  /**
   * @throws RequestException if no change is settled for the duration of a request timeout
   */
  Applied apply(List<StampedRow> rows) {
    var pending = rows;
    while (!pending.isEmpty()) {
      pending = settleSome(pending);
    }
    return new Applied(applied, superseded, duplicates, units);
  }

  private List<StampedRow> settleSome(List<StampedRow> pending) {
    long deadlineNanos = client.deadlineNanos();
    var backoff = new RetryBackoff(client, deadlineNanos);
    while (true) {
      var left = round(pending, deadlineNanos);
      if (left.size() < pending.size()) {
        return left;
      }
      if (!backoff.pause(false)) {
        throw new RequestException(
            ErrorCode.THROTTLING,
            "Replicated changes of " + table.name() + " wait for locks or a busy partition.");
      }
    }
  }

  /** Returns the rows that must be sent again. */
  private List<StampedRow> round(List<StampedRow> pending, long deadlineNanos) {
    var groups = byPartition(pending);
    var sent = groups.stream().map(ReplicaWriter::firstCommand).toList();
    var calls = new ConcurrentCalls(client.timeouts);
    for (var rows : sent) {
      var first = rows.getFirst().rowKey();
      var command = encode(rows);
      calls.start(
          new RetryLoop(client, image -> image.partitionOf(first), false, deadlineNanos),
          partitionId -> new StorageCall.Write(partitionId, command));
    }
    var results = new Outcome.@Nullable Each[sent.size()];
    calls.await((i, reply) -> results[i] = outcomes(reply));
    var left = new ArrayList<StampedRow>();
    for (int group = 0; group < groups.size(); group++) {
      var rows = groups.get(group);
      var result = results[group];
      var outcomes = result == null ? List.<Outcome>of() : result.outcomes();
      for (int i = 0; i < rows.size(); i++) {
        if (i >= outcomes.size() || !settle(rows.get(i), outcomes.get(i))) {
          left.add(rows.get(i));
        }
      }
    }
    return left;
  }

  private List<List<StampedRow>> byPartition(List<StampedRow> rows) {
    var image = client.locations.image();
    var groups = new LinkedHashMap<Long, List<StampedRow>>();
    for (var row : rows) {
      var partition = image.partitionOf(row.rowKey());
      groups
          .computeIfAbsent(partition == null ? -1 : partition.partitionId(), _ -> new ArrayList<>())
          .add(row);
    }
    return List.copyOf(groups.values());
  }

  private static List<StampedRow> firstCommand(List<StampedRow> rows) {
    int count = 1;
    long bytes = rows.getFirst().bytes();
    while (count < Math.min(rows.size(), ROWS_MAX)
        && bytes + rows.get(count).bytes() <= BYTES_MAX) {
      bytes += rows.get(count++).bytes();
    }
    return rows.subList(0, count);
  }

  private Bytes encode(List<StampedRow> rows) {
    var body = new Replicate(table.tableId(), incarnation, fence, rows);
    return CommandCodec.encode(
        new LogCommand(
            Bytes.EMPTY, 0, 0, SdkAttempt.UNKNOWN, LogCommand.ENTRY_ITEM_BYTES_MAX, body));
  }

  /** Returns null if the partition applies backpressure. */
  private static Outcome.@Nullable Each outcomes(Supplier<StorageReply> reply) {
    StorageReply answer;
    try {
      answer = reply.get();
    } catch (RequestException e) {
      if (e.code().isThrottling()) {
        return null;
      }
      throw e;
    }
    if (answer instanceof StorageReply.Written(Outcome.Each each)) {
      return each;
    }
    throw RoutedReplicaStorage.failure(answer);
  }

  /** Counts a final outcome. Returns false if the row must be sent again. */
  private boolean settle(StampedRow row, Outcome outcome) {
    switch (outcome) {
      case Outcome.Applied write -> {
        applied++;
        units = units.plus(ConsumedUnits.of(write.units(), table, write.indexes()));
        client.trackGsiWrite(table, row.rowKey(), write);
      }
      case Outcome.Stale _ -> superseded++;
      case Outcome.Done _ -> duplicates++;
      default -> {
        return false;
      }
    }
    return true;
  }
}
