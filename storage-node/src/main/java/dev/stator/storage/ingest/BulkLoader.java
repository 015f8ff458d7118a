package dev.stator.storage.ingest;

import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.Keyspace;
import dev.stator.model.key.RelativeKeys;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Decision;
import dev.stator.model.write.ItemDecider;
import dev.stator.model.write.ItemWrite;
import dev.stator.proto.log.LoadRows.Row;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.feature.NodeContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads rows or items into a table that a restore or import has created. Used by one thread.
 *
 * <p>It accepts any order: it buffers rows, sorts them, and sends one run to each partition. Sorted
 * input is cheaper to apply. Of several items with one key, an unspecified one remains. The buffer
 * and the batches in flight hold at most about 10 MiB, and the methods block while partitions apply
 * backpressure. After an {@link IOException}, the task can run again from its start.
 */
public final class BulkLoader implements AutoCloseable {
  private static final int BUFFER_BYTES_MAX = 4 << 20;

  /** The objects and array headers of a buffered row. */
  private static final int ROW_OVERHEAD_BYTES = 120;

  /** Leaves room for other commands in a log entry of 256 KiB. */
  private static final int BATCH_BYTES_MAX = 224 << 10;

  private static final Duration MAP_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration BATCH_TIMEOUT = Duration.ofMinutes(1);

  private final LeaderCaller leaders;
  private final TableSchema table;
  private final BatchSender sender;
  private final BackgroundPacer.Work work;
  private final int batchBytesMax;
  private final List<Row> buffer = new ArrayList<>();
  private long bufferedBytes;

  BulkLoader(LeaderCaller leaders, TableSchema table, Duration batchTimeout) {
    this(leaders, table, 0, batchTimeout, BackgroundPacer.idle().start());
  }

  BulkLoader(
      LeaderCaller leaders,
      TableSchema table,
      long refillBeforeTerm,
      Duration batchTimeout,
      BackgroundPacer.Work work) {
    this.work = work;
    this.leaders = leaders;
    this.table = table;
    this.sender = new BatchSender(leaders, table.tableId(), refillBeforeTerm, batchTimeout);
    // Each index adds to the time for which a batch delays other tables' writes.
    this.batchBytesMax = BATCH_BYTES_MAX / (1 + table.indexes().size());
  }

  public static BulkLoader open(NodeContext node, LoadTarget target, BackgroundPacer.Work work)
      throws IOException, InterruptedException {
    var leaders = LeaderCaller.of(node);
    return new BulkLoader(
        leaders, leaders.awaitSchema(target, MAP_TIMEOUT), 0, BATCH_TIMEOUT, work);
  }

  /** Returns a loader for a recreated partition, which rejects the rows from a Raft term on. */
  public static BulkLoader forRefill(NodeContext node, TableSchema table, long beforeTerm) {
    return new BulkLoader(
        LeaderCaller.of(node), table, beforeTerm, BATCH_TIMEOUT, BackgroundPacer.idle().start());
  }

  /** Adds an archived row, without validation. Indexes leave out an item that does not fit them. */
  public void addRow(Bytes relativeKey, Bytes item) throws IOException, InterruptedException {
    add(RelativeKeys.rowKey(table, relativeKey), item);
  }

  /**
   * Adds an encoded item if PutItem would accept it.
   *
   * @return null if the item was added; otherwise PutItem's error message
   */
  public @Nullable String addItem(Bytes item) throws IOException, InterruptedException {
    Bytes key;
    try {
      key = Keyspace.baseRow(table, item);
    } catch (RequestException e) {
      return e.text();
    }
    var put =
        new ItemWrite(
            table.tableId(),
            table.version(),
            key,
            new ItemWrite.Operation.Put(item),
            null,
            ItemWrite.Returns.NONE);
    if (ItemDecider.decide(table, put, null) instanceof Decision.Rejected(_, var message)) {
      return message;
    }
    add(key, item);
    return null;
  }

  /** Returns when all rows are committed. */
  public void finish() throws IOException, InterruptedException {
    flush();
    sender.awaitAll();
  }

  /** Copies the item, because it can be a view of the caller's much larger or reused buffer. */
  private void add(Bytes key, Bytes item) throws IOException, InterruptedException {
    int offset = item.arrayOffset();
    buffer.add(
        new Row(key, Bytes.wrap(Arrays.copyOfRange(item.array(), offset, offset + item.length()))));
    bufferedBytes += ROW_OVERHEAD_BYTES + key.length() + item.length();
    if (bufferedBytes >= BUFFER_BYTES_MAX) {
      flush();
    }
  }

  private void flush() throws IOException, InterruptedException {
    buffer.sort((one, other) -> one.key().compareTo(other.key()));
    int next = 0;
    while (next < buffer.size()) {
      next = sendBatch(next);
    }
    buffer.clear();
    bufferedBytes = 0;
  }

  /** Sends the next buffered rows of one partition, and returns the position after them. */
  private int sendBatch(int from) throws IOException, InterruptedException {
    var partition = leaders.partitionOf(buffer.get(from).key());
    var batch = new ArrayList<Row>();
    long bytes = 0;
    int next = from;
    for (; next < buffer.size(); next++) {
      var row = buffer.get(next);
      if (next + 1 < buffer.size() && buffer.get(next + 1).key().equals(row.key())) {
        continue;
      }
      bytes += row.packedBytes();
      if (!batch.isEmpty() && (bytes > batchBytesMax || !partition.contains(row.key()))) {
        break;
      }
      batch.add(row);
    }
    sender.send(batch);
    if (work.yields()) {
      sender.awaitAll();
      work.paceStep();
    }
    return next;
  }

  /** Stops sending. Rows may be missing unless {@link #finish} has returned. */
  @Override
  public void close() {
    sender.close();
  }
}
