package dev.stator.control.core.reconcile.table;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.ActivateTable;
import dev.stator.control.core.metadata.MetadataCommand.RemoveTable;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.reconcile.Keys;
import dev.stator.control.core.reconcile.PartitionLeaders;
import dev.stator.control.core.reconcile.Presplit;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.control.core.reconcile.ReplicaCounts;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.key.Keyspace;
import dev.stator.model.load.TableLoad;
import dev.stator.model.table.Slices;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.definition.DeletedTableAccess;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.OrderResult;
import dev.stator.runtime.concurrent.Parallel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a table's schema to, or drops it from, every partition that holds some of its keys. The
 * table then becomes ACTIVE or is removed. Any pre-splits come first ({@link Presplit}).
 *
 * <p>Each command names the range epoch in the map. A partition that has split since rejects it,
 * because its child would miss the command. One that applied it passes it on to later children. So
 * once all partitions of one map have applied it, it covers every key, whatever splits follow.
 *
 * <p>A deleted index's rows are dropped only after every partition has the schema without it, so
 * that none still sends rows to it.
 */
public final class TableReconciler implements Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(TableReconciler.class);

  private final PartitionLeaders leaders;
  private final NodeReports reports;
  private final BiPredicate<ClusterImage, TableRecord> hasKeys;

  public TableReconciler(PartitionLeaders leaders, NodeReports reports) {
    this(leaders, reports, (_, _) -> true);
  }

  /**
   * @param hasKeys tests whether a table has the encryption keys that its schema must wait for
   */
  public TableReconciler(
      PartitionLeaders leaders,
      NodeReports reports,
      BiPredicate<ClusterImage, TableRecord> hasKeys) {
    this.leaders = leaders;
    this.reports = reports;
    this.hasKeys = hasKeys;
  }

  @Override
  public List<Work> due(Metadata metadata) {
    var work = new ArrayList<Work>();
    var planned = new ReplicaCounts(metadata, reports);
    for (var table : metadata.image().tables().changing()) {
      if (TableLoad.acceptsRows(metadata.image(), table)) {
        continue;
      }
      var plan = plan(table, metadata.image());
      var splits = Presplit.due(metadata, reports, table, planned);
      if (!splits.isEmpty()) {
        work.add(
            new Work(
                Keys.table(ClusterCodec.tableKey(table)),
                context -> submit(context, table, splits)));
      } else if (plan != null
          && !Presplit.underWay(metadata, reports, table)
          && (table.status() == TableRecord.Status.DELETING
              || hasKeys.test(metadata.image(), table))) {
        var partitions = holding(metadata.image(), table.allRows());
        if (!partitions.isEmpty() && partitions.stream().allMatch(PartitionRecord::active)) {
          work.add(
              new Work(
                  Keys.table(ClusterCodec.tableKey(table)),
                  context -> distribute(context, metadata.image(), table, partitions, plan)));
        }
      }
    }
    return work;
  }

  /**
   * @param body the command for every partition that holds rows of the table
   * @param completion the control plane command to propose once all have applied it and dropped the
   *     rows of deleted indexes
   */
  private record Plan(LogCommand.Body body, MetadataCommand completion) {}

  private static @Nullable Plan plan(TableRecord table, ClusterImage image) {
    long mapVersion = image.version();

    var key = ClusterCodec.tableKey(table);
    int tableId = table.schema().tableId();
    return switch (table.status()) {
      case CREATING, UPDATING ->
          new Plan(
              LogCommand.SetTable.of(table.schema(), image),
              new ActivateTable(key, tableId, table.schema().version()));
      case DELETING ->
          new Plan(new LogCommand.DropTable(tableId, mapVersion), new RemoveTable(key, tableId));
      case ACTIVE -> null;
    };
  }

  private static boolean submit(
      ReconcileContext context, TableRecord table, List<JobSpec.Split> splits)
      throws InterruptedException {
    for (var split : splits) {
      context.propose(new SubmitJob(split, Presplit.origin(table)));
    }
    return true;
  }

  /** Returns the partitions that overlap one of the slices. */
  static List<PartitionRecord> holding(ClusterImage image, List<Slices> slices) {
    return slices.stream()
        .flatMap(rows -> Keyspace.ranges(rows).stream())
        .flatMap(range -> image.partitionMap().overlapping(range).stream())
        .distinct()
        .sorted(Comparator.comparing(PartitionRecord::start))
        .toList();
  }

  private boolean distribute(
      ReconcileContext context,
      ClusterImage image,
      TableRecord table,
      List<PartitionRecord> partitions,
      Plan plan)
      throws InterruptedException {
    if (!proposeToAll(context, image, table, partitions, plan.body())) {
      return false;
    }
    // Only now have all writes to a deleted index stopped.
    for (var rows : table.leaving()) {
      for (int slice = 0; slice < rows.count(); slice++) {
        var dropped = new LogCommand.DropTable(rows.idOf(slice), image.version());
        if (!proposeToAll(context, image, table, holding(image, List.of(rows)), dropped)) {
          return false;
        }
      }
    }
    if (table.status() == TableRecord.Status.DELETING && !keepAccessRules(context, image, table)) {
      return false;
    }
    context.propose(plan.completion());
    return true;
  }

  private static boolean keepAccessRules(
      ReconcileContext context, ClusterImage image, TableRecord table) throws InterruptedException {
    var changes = DeletedTableAccess.changes(image, table);
    if (!changes.isEmpty()
        && context.propose(new MetadataCommand.ChangeProperties(changes))
            instanceof MetadataResult.Refused(var reason)) {
      LOG.warn(
          "Table {} stays DELETING until its tags and policy can be kept: {}",
          table.name(),
          reason);
      return false;
    }
    return true;
  }

  /**
   * Proposes a command to every partition with rows of the table, and returns whether all applied
   * it.
   */
  public boolean proposeToTable(
      ReconcileContext context, ClusterImage image, TableRecord table, LogCommand.Body body)
      throws InterruptedException {
    return proposeToAll(context, image, table, holding(image, table.allRows()), body);
  }

  /** Proposes a command to the partitions and returns whether all applied it. */
  private boolean proposeToAll(
      ReconcileContext context,
      ClusterImage image,
      TableRecord table,
      List<PartitionRecord> partitions,
      LogCommand.Body body)
      throws InterruptedException {
    var results =
        Parallel.map(
            partitions,
            partition -> {
              // The command is idempotent, so it needs no request ID.
              var command =
                  CommandCodec.encode(new LogCommand(Bytes.EMPTY, 0, partition.rangeEpoch(), body));
              return leaders.order(
                  image,
                  partition,
                  node -> context.orders().propose(node, partition.partitionId(), command));
            });
    for (int i = 0; i < results.size(); i++) {
      if (!(results.get(i) instanceof OrderResult.Done)) {
        LOG.warn(
            "Table {} ({}) waits for partition {}: {}",
            table.name(),
            table.status(),
            partitions.get(i).partitionId(),
            results.get(i));
        return false;
      }
    }
    return true;
  }
}
