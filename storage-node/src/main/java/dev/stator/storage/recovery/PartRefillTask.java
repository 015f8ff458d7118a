package dev.stator.storage.recovery;

import dev.stator.archive.cut.SnapshotReader;
import dev.stator.archive.load.PartRefill;
import dev.stator.archive.load.PartRestore;
import dev.stator.archive.task.TaskType;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.RelativeKeys;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.datatask.DataTaskHandler;
import dev.stator.storage.datatask.TaskContext;
import dev.stator.storage.feature.NodeContext;
import dev.stator.storage.ingest.BulkLoader;
import java.io.IOException;

/** Reads one part of a snapshot, and sends the rows of a lost range to the recreated partition. */
public final class PartRefillTask implements DataTaskHandler<PartRefill, PartRestore.Result> {
  private final NodeContext node;

  public PartRefillTask(NodeContext node) {
    this.node = node;
  }

  @Override
  public TaskType<PartRefill, PartRestore.Result> type() {
    return PartRefill.TASK;
  }

  /** The partition is unavailable until it is refilled. */
  @Override
  public BackgroundPacer.Work startWork(PartRefill request, BackgroundPacer pacer) {
    return BackgroundPacer.idle().start();
  }

  @Override
  public PartRestore.Result run(PartRefill request, TaskContext context)
      throws IOException, InterruptedException {
    var map = node.replicas().map();
    if (map.version() < request.mapVersion()) {
      throw new IOException("The node's cluster map is out of date");
    }
    var table = request.target().find(map);
    if (table == null || table.status() == TableRecord.Status.DELETING) {
      return new PartRestore.Result(0);
    }
    long items = 0;
    try (var loader = BulkLoader.forRefill(node, table.schema(), request.beforeTerm());
        var reader =
            SnapshotReader.open(
                request.part(), context.stores().archive(), context.keys(), context.scratch())) {
      for (var row = reader.next(); row != null; row = reader.next()) {
        if (request.range().contains(RelativeKeys.rowKey(table.schema(), row.key()))) {
          loader.addRow(row.key(), row.item());
          context.advance(1, row.item().length());
          items++;
        }
      }
      loader.finish();
    }
    return new PartRestore.Result(items);
  }
}
