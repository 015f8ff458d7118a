package dev.stator.control.core.reconcile;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.recovery.ResumeOrder;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.log.FeedCommand;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.PutItems;
import dev.stator.proto.log.RepairIndex;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.proto.node.OrderResult;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One partition's Raft group, and what its log has decided. */
public final class FakeGroup {
  public final Set<String> voters = new TreeSet<>();

  /** While the configuration is joint, {@link #voters} has only those of both halves. */
  public VoterTransition transition = VoterTransition.NONE;

  public final Set<Integer> tables = new TreeSet<>();
  public final Map<Integer, Long> schemaVersions = new TreeMap<>();
  public final Map<Integer, TableSchema> schemas = new TreeMap<>();

  /** The indexes whose backfill has begun. */
  public final Set<Integer> backfilling = new TreeSet<>();

  /** The range epoch for which the group reported its backfill as complete. */
  public long backfilledAt;

  public final Set<Integer> dropped = new TreeSet<>();

  /** The first keys of the children that were split off, by child ID. */
  public final Map<Long, Bytes> children = new TreeMap<>();

  /** The child IDs of the splits that were cancelled. */
  public final Set<Long> cancelledSplits = new TreeSet<>();

  /** Voters that have not applied the split that makes a child. */
  final Map<Long, Set<String>> behind = new TreeMap<>();

  public long rangeEpoch = 1;
  long splitting;
  long merging;
  final Set<Long> adopted = new TreeSet<>();
  public @Nullable String leader;

  public @Nullable ResumeOrder lastResume;
  public long clock;

  OrderResult resume(ResumeOrder order) {
    lastResume = order;
    return new OrderResult.Done();
  }

  OrderResult progress(int tableId, int indexId, List<String> broken) {
    var schema = schemas.get(tableId);
    var index = schema == null ? null : schema.globalIndex(indexId);
    if (index == null || !index.backfilling()) {
      broken.add("asked for an index that is not being built: " + indexId);
    }
    return backfilling.add(indexId) ? new OrderResult.Working("begun") : new OrderResult.Done();
  }

  /** Applies a command. Adds to {@code broken} if only nodes may propose that command. */
  OrderResult apply(LogCommand.Body command, List<String> broken) {
    switch (command) {
      case LogCommand.SetTable(var schema, _, _) -> {
        if (dropped.contains(schema.tableId())) {
          broken.add("table " + schema.tableId() + " was set after it was dropped");
        }
        tables.add(schema.tableId());
        if (schemaVersions.merge(schema.tableId(), schema.version(), Math::max)
            == schema.version()) {
          schemas.put(schema.tableId(), schema);
        }
      }
      case LogCommand.DropTable(var tableId, _) -> {
        if (schemas.values().stream().anyMatch(each -> each.globalIndex(tableId) != null)) {
          broken.add("rows of index " + tableId + " were dropped while it was in use");
        }
        tables.remove(tableId);
        schemas.remove(tableId);
        dropped.add(tableId);
      }
      case LogCommand.CancelSplit(var childId) -> {
        if (children.containsKey(childId)) {
          return new OrderResult.Refused("The split has taken effect.");
        }
        cancelledSplits.add(childId);
      }
      case LogCommand.SetTableAccess _ -> {}
      case FeedCommand.CloseTime close -> clock = Math.max(clock, close.clockMin());
      case FeedCommand _ -> {}
      case ReplicaCommand _ -> broken.add("the control plane replicated changes");
      case LoadRows _, PutItems _, LogCommand.TrimReceipts _ ->
          broken.add("the control plane loaded rows");
      case LogCommand.WriteItem write -> broken.add("the control plane wrote an item");
      case LogCommand.PrepareSplit _, LogCommand.Split _, LogCommand.SplitDone _ ->
          broken.add("the control plane split a partition by itself");
      case LogCommand.MergeBegin _, LogCommand.MergeRows _, LogCommand.MergeOutcomes _ ->
          broken.add("the control plane copied rows by itself");
      case LogCommand.MergeCommit _, LogCommand.MergeCancel _, LogCommand.MergeSettled _ ->
          broken.add("the control plane merged partitions by itself");
      case LogCommand.Freeze _, LogCommand.Unfreeze _, LogCommand.Retire _ ->
          broken.add("the control plane froze a partition by itself");
      case LogCommand.TrimStreams _, LogCommand.Expire _, LogCommand.ListExpiries _ ->
          broken.add("the control plane removed what is old by itself");
      case LogCommand.RollShards _, LogCommand.RaiseShardFloor _ ->
          broken.add("the control plane changed stream shards by itself");
      case LogCommand.IndexRows _,
          LogCommand.IndexesShipped _,
          LogCommand.Reindex _,
          RepairIndex _,
          LogCommand.SkipSequenceNumbers _,
          LogCommand.RaiseSemanticsVersion _,
          TransactionCommand _ ->
          broken.add("the control plane shipped index rows by itself");
      case LogCommand.Verify _, LogCommand.StopOutvoted _ ->
          broken.add("the control plane verified");
    }
    return new OrderResult.Done();
  }

  /** Splits the group, and returns the child. */
  FakeGroup split(long childId, Bytes at) {
    var child = new FakeGroup();
    child.voters.addAll(voters);
    child.tables.addAll(tables);
    child.schemaVersions.putAll(schemaVersions);
    child.schemas.putAll(schemas);
    child.backfilling.addAll(backfilling);
    child.dropped.addAll(dropped);
    child.leader = leader;
    rangeEpoch++;
    child.rangeEpoch = rangeEpoch;
    children.put(childId, at);
    return child;
  }

  /** Takes over the neighbour's contents, which ends the neighbour. */
  void adopt(long partitionId, FakeGroup neighbour) {
    tables.addAll(neighbour.tables);
    neighbour.schemaVersions.forEach((table, at) -> schemaVersions.merge(table, at, Math::max));
    neighbour.schemas.forEach((table, schema) ->
        schemas.merge(table, schema, (a, b) -> a.version() >= b.version() ? a : b));
    backfilling.retainAll(neighbour.backfilling);
    dropped.addAll(neighbour.dropped);
    rangeEpoch = Math.max(rangeEpoch, neighbour.rangeEpoch) + 1;
    adopted.add(partitionId);
    neighbour.voters.clear();
    neighbour.leader = null;
  }
}
