package dev.stator.router.request.routing;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.fault.StoredFaults;
import dev.stator.proto.item.StorageCall;
import dev.stator.router.request.routing.PendingGsiWrites.Latest;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Waits up to 5 seconds until this router's writes to a table have reached its global indexes, so
 * that a test in local mode sees its own writes. Used for one request.
 *
 * <p>It asks each partition that was written to. A partition that has split since has handed its
 * pending changes to the partitions that now hold its range, so those are asked.
 */
final class GsiPropagationWaiter {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final StorageClient client;
  private final PendingGsiWrites writes;
  private final int tableId;
  private final TableSchema table;
  private final long deadlineNanos;

  GsiPropagationWaiter(StorageClient client, PendingGsiWrites writes, TableSchema table) {
    this.client = client;
    this.writes = writes;
    this.tableId = table.tableId();
    this.table = table;
    this.deadlineNanos = client.scheduler.nanoTime() + TIMEOUT_NANOS;
  }

  void await() {
    var pending = writes.of(tableId);
    if (pending.isEmpty() || isDelayedByFault()) {
      return;
    }
    if (pending.size() == 1) {
      awaitOne(pending.getFirst());
    } else {
      awaitAll(pending);
    }
  }

  /** The lab delays an index so that reads see stale results. */
  private boolean isDelayedByFault() {
    var faults = writes.faults.active(client.map.get(), client.scheduler.currentTimeMillis());
    return StoredFaults.indexDelayMillis(faults, client.map.get(), table) > 0;
  }

  private void awaitAll(List<Latest> pending) {
    ConcurrentCalls.runAll(pending.size(), i -> awaitOne(pending.get(i)));
  }

  private void awaitOne(Latest latest) {
    try {
      Bytes from = latest.range().start();
      while (from != null) {
        from = new Part(new KeyRange(from, latest.range().end()), latest.version()).await();
      }
      writes.propagated(tableId, latest);
    } catch (RequestException timeout) {
      // Read the index without waiting any longer.
    }
  }

  /** The remainder of a range. Its partitions are asked one after another. */
  private final class Part {
    private final KeyRange rest;
    private final long version;

    /** The part of the range in the partition that is being asked. */
    private @Nullable KeyRange held;

    Part(KeyRange rest, long version) {
      this.rest = rest;
      this.version = version;
    }

    /** Returns the key at which to continue, or null at the end of the range. */
    @Nullable Bytes await() {
      new RetryLoop(client, this::locate, false, deadlineNanos).run(this::call, true);
      var end = Objects.requireNonNull(held).end();
      return Objects.equals(end, rest.end()) ? null : end;
    }

    private @Nullable PartitionRecord locate(ClusterImage image) {
      var partition = image.partitionOf(rest.start());
      held = partition == null ? null : partition.range().intersection(rest);
      return partition;
    }

    private StorageCall call(long partitionId) {
      return new StorageCall.AwaitShipped(partitionId, Objects.requireNonNull(held), version);
    }
  }
}
