package dev.stator.storage.recovery;

import dev.stator.archive.load.IndexScan;
import dev.stator.archive.task.TaskType;
import dev.stator.model.Bytes;
import dev.stator.model.index.RowBuckets;
import dev.stator.model.index.SecondaryIndex;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.RepairIndex;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.datatask.DataTaskHandler;
import dev.stator.storage.datatask.TaskContext;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.ingest.LeaderCaller;
import dev.stator.storage.ingest.Retries;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;

/**
 * Scans items or index rows for an index repair. It must run on the leader of its range, because a
 * partition that is being refilled can be read only on its own node.
 */
public final class IndexScanTask implements DataTaskHandler<IndexScan, IndexScan.Result> {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int PAGE_ITEMS_MAX = 2_000;
  private static final long PAGE_BYTES_MAX = 256 << 10;

  private final NodeContext node;

  public IndexScanTask(NodeContext node) {
    this.node = node;
  }

  @Override
  public TaskType<IndexScan, IndexScan.Result> type() {
    return IndexScan.TASK;
  }

  /** The index returns wrong results until it is repaired. */
  @Override
  public BackgroundPacer.Work startWork(IndexScan request, BackgroundPacer pacer) {
    return BackgroundPacer.idle().start();
  }

  @Override
  public IndexScan.Result run(IndexScan scan, TaskContext context)
      throws IOException, InterruptedException {
    // During a copy-back, other nodes refuse these reads without naming the leader.
    var leaders = LeaderCaller.localFirst(node);
    var table = leaders.awaitSchema(scan.table(), TIMEOUT);
    var index =
        SecondaryIndex.global(table).stream()
            .filter(each -> each.schema().id() == scan.indexId())
            .findFirst()
            .orElseThrow(() -> new IOException("The index is not in the node's cluster map"));
    var repaired = BitSet.valueOf(scan.repairedBuckets().toArray());
    var sums = new HashMap<Integer, Long>();
    var repairs = new IndexRepairSender(LeaderCaller.of(node), table.tableId(), scan.indexId());
    long rows = 0;
    for (var from = scan.range().start(); from != null; ) {
      var page = read(leaders, table, scan, from);
      for (var item : page.items()) {
        var baseRow = Keyspace.baseRow(table, item);
        var row = index.row(baseRow, item);
        if (row == null) {
          continue;
        }
        int bucket = RowBuckets.bucketOf(row.key());
        if (repaired.isEmpty()) {
          // An index row is hashed as it is stored, which can differ from its own projection.
          sums.merge(
              bucket, RowBuckets.hash(row.key(), scan.indexRows() ? item : row.item()), Long::sum);
        } else if (repaired.get(bucket)) {
          repairs.add(
              new RepairIndex.Suspect(baseRow, scan.indexRows() ? row.key() : Bytes.EMPTY),
              item.length());
        }
        rows++;
      }
      context.advance(page.items().size(), page.itemBytes());
      from = page.resume();
    }
    repairs.flush();
    if (!repaired.isEmpty() && !scan.indexRows()) {
      repairs.awaitPropagation(scan.range());
    }
    return new IndexScan.Result(rows, sums);
  }

  private static RangePage read(LeaderCaller leaders, TableSchema table, IndexScan scan, Bytes from)
      throws IOException, InterruptedException {
    var read =
        new RangeRead(
            table.tableId(),
            new KeyRange(from, scan.range().end()),
            /* backwards= */ false,
            PAGE_ITEMS_MAX,
            PAGE_BYTES_MAX,
            /* consistent= */ true,
            /* filter= */ null,
            /* projection= */ null,
            /* countOnly= */ false,
            scan.indexRows() ? scan.indexId() : 0,
            /* fetches= */ false);
    var retries = new Retries(TIMEOUT);
    while (true) {
      var partition = leaders.partitionOf(from);
      var reply = leaders.call(partition, new StorageCall.Range(partition.partitionId(), read));
      if (reply instanceof StorageReply.Ranged(var page)) {
        return page;
      }
      retries.pause(partition, reply);
    }
  }
}
