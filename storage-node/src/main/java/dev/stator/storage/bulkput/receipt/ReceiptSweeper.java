package dev.stator.storage.bulkput.receipt;

import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.DataJob;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.feature.NodeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the receipts of the records that the cluster map shows as settled, in the partitions that
 * this node leads. A failed proposal is repeated in the next round.
 */
public final class ReceiptSweeper implements FeatureService {
  private static final Duration PERIOD = Duration.ofSeconds(2);

  private final NodeContext node;
  private final BackgroundLoop loop = new BackgroundLoop("receipt-sweeper", this::trimAll);

  public ReceiptSweeper(NodeContext node) {
    this.node = node;
  }

  @Override
  public void start() {
    loop.start();
  }

  private Duration trimAll() {
    var round = new Round(node.replicas().map());
    for (var replica : node.replicas().all()) {
      if (replica.partition().log().servingTerm() != 0) {
        for (var trim : round.trims(replica.state().features().get(ReceiptFeature.class))) {
          var _ = replica.partition().proposeDerived(CommandCodec.encode(LogCommand.of(trim)));
        }
      }
    }
    return PERIOD;
  }

  /** Compares partitions with one map, whose jobs it decodes only if a partition has receipts. */
  static final class Round {
    private final ClusterImage map;
    private @Nullable Map<Integer, SettledRecords> activeByTable;

    Round(ClusterImage map) {
      this.map = map;
    }

    List<LogCommand.TrimReceipts> trims(ReceiptFeature partition) {
      var trims = new ArrayList<LogCommand.TrimReceipts>();
      partition
          .settledByTable()
          .forEach((tableId, stored) -> {
            var ended = new SettledRecords(stored.jobNumber(), RecordRanges.ALL);
            // A map below the job's number can be older than the job.
            if (!stored.equals(ended) && map.version() >= stored.jobNumber()) {
              var settled = stored.union(activeByTable().getOrDefault(tableId, ended));
              if (!settled.equals(stored)) {
                trims.add(new LogCommand.TrimReceipts(tableId, settled));
              }
            }
          });
      return trims;
    }

    private Map<Integer, SettledRecords> activeByTable() {
      if (activeByTable == null) {
        activeByTable = new HashMap<>();
        for (var job : DataJob.active(map)) {
          var table =
              job.kind() == DataJob.Kind.BULK_PUT ? BulkPutSpec.of(job).table().find(map) : null;
          if (table != null) {
            activeByTable.put(table.schema().tableId(), SettledRecords.of(job));
          }
        }
      }
      return activeByTable;
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
