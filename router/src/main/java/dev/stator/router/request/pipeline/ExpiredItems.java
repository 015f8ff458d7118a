package dev.stator.router.request.pipeline;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.ItemCollection;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Expiry;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.router.request.lag.ItemHistory;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.support.memory.RequestMemory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Deletes expired items on request. It scans the table, so it does not depend on the backfill of
 * the expiry index. It sends the same command as the TTL sweeper, which spares an item whose expiry
 * time has changed since the scan. Blocks; thread-safe.
 */
final class ExpiredItems {
  private static final int PAGE_ITEMS = 256;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

  private final StorageClient storage;
  private final ItemHistory history;

  ExpiredItems(StorageClient storage, ItemHistory history) {
    this.storage = storage;
    this.history = history;
  }

  /** Deletes the items whose expiry time is at most {@code atMillis}, and returns their number. */
  long delete(TableRecord table, long atMillis, RequestMemory memory) {
    var schema = table.schema();
    if (schema.expiryAttribute() == null) {
      return 0;
    }
    memory.use(Limits.PAGE_BYTES_MAX + 2L * Limits.ITEM_BYTES_MAX); // Covers the calls below.
    long deleted = 0;
    for (var range : Keyspace.tableRanges(schema)) {
      var items = readPage(schema, range);
      while (!items.isEmpty() && !memory.isAbandoned()) {
        for (var item : items) {
          long seconds = Expiry.seconds(schema, item);
          if (Expiry.isDue(seconds, atMillis + Expiry.CLOCKS_APART_MILLIS)
              && deleteItem(table, Keyspace.baseRow(schema, item), seconds)) {
            deleted++;
          }
        }
        var last = Keyspace.baseRow(schema, items.getLast());
        items = readPage(schema, ItemCollection.behind(last, range, false));
      }
    }
    return deleted;
  }

  private List<Bytes> readPage(TableSchema schema, KeyRange range) {
    var read =
        new RangeRead(
            schema.tableId(),
            range,
            /* backwards= */ false,
            PAGE_ITEMS,
            Limits.PAGE_BYTES_MAX,
            /* consistent= */ true,
            /* filter= */ null,
            /* projection= */ null,
            /* countOnly= */ false);
    return storage.range(schema, read, RequestMemory.unlimited()).items();
  }

  /**
   * Returns false if the item has got another expiry time. The command reports no result. It has no
   * effect on an item that is locked, has moved, or is within the allowance for clock skew.
   */
  private boolean deleteItem(TableRecord table, Bytes rowKey, long seconds) {
    var schema = table.schema();
    var expire = new LogCommand.Expire(List.of(new LogCommand.Expiring(rowKey, seconds)));
    var command = CommandCodec.encode(LogCommand.of(expire));
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    do {
      var _ = storage.write(schema, rowKey, _ -> command, RequestMemory.unlimited());
      var item = storage.read(schema.tableId(), rowKey, true, RequestMemory.unlimited()).item();
      if (item == null) {
        history.forget(table, rowKey);
        return true;
      }
      if (Expiry.seconds(schema, item) != seconds) {
        return false;
      }
      LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
    } while (System.nanoTime() - deadlineNanos < 0);
    throw new RequestException(
        ErrorCode.SERVICE_UNAVAILABLE,
        "An expired item of %s could not be deleted. A transaction may have locked it. Try again."
            .formatted(table.name()));
  }
}
