package dev.stator.storage.globaltable;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.global.Stamp;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.log.ReplicaCommand.RaiseBounds;
import dev.stator.proto.log.ReplicaCommand.RemoveTombstones;
import dev.stator.proto.log.ReplicaCommand.Replicate;
import dev.stator.proto.log.ReplicaCommand.StampedRow;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandSpec;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.Refusals;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies the {@link ReplicaCommand}s. Used by the apply thread only. */
final class ReplicaApplier {
  static final Outcome OTHER_INCARNATION =
      new Outcome.Rejected(
          ErrorCode.RESOURCE_NOT_FOUND, "The table is not a replica of this global table.");
  static final Outcome FENCED =
      new Outcome.Rejected(
          ErrorCode.RESOURCE_NOT_FOUND, "The replicas of the global table have changed.");
  static final Outcome SUPERSEDED = new Outcome.Stale("");
  static final Outcome DUPLICATE = new Outcome.Done();

  private final PartitionCore core;
  private final StampStore stamps;

  ReplicaApplier(PartitionCore core, StampStore stamps) {
    this.core = core;
    this.stamps = stamps;
  }

  void register(CommandTable commands) {
    commands.add(
        CommandSpec.of(Replicate.class, (_, body, entry) -> replicate(body, entry))
            .readingRows(body -> body.rows().stream().map(StampedRow::rowKey).toList()));
    commands.add(CommandSpec.of(RaiseBounds.class, (_, raise, entry) -> raise(raise, entry)));
    commands.add(
        CommandSpec.of(RemoveTombstones.class, (_, remove, entry) -> remove(remove, entry)));
  }

  static void addPrefetchKeys(LogCommand command, Set<Bytes> keys) {
    if (command.body() instanceof RemoveTombstones remove) {
      remove.rowKeys().forEach(key -> keys.add(Bytes.wrap(StampRows.TOMBSTONE.key(key))));
    }
  }

  /** A command whose first row is skipped is rejected whole, so each repetition makes progress. */
  private Outcome replicate(Replicate replicate, ApplyContext entry) {
    var rows = replicate.rows();
    if (rows.isEmpty()) {
      return new Outcome.Each(List.of());
    }
    if (!entry.range().contains(rows.getFirst().rowKey())) {
      return entry.moved();
    }
    if (entry.budget().isFull(rows.getFirst().rowKey())) {
      return Refusals.ENTRY_FULL;
    }
    var table = table(replicate);
    if (table == null) {
      return OTHER_INCARNATION;
    }
    if (replicate.fence() < stamps.bounds(table.tableId()).fence()) {
      return FENCED;
    }
    if (!core.tables().access().isAccessible(table.tableId())) {
      return Refusals.TABLE_INACCESSIBLE;
    }
    if (!rows.stream().allMatch(row -> Keyspace.isOf(table, row.rowKey()))) {
      return Refusals.KEY_OF_ANOTHER_TABLE;
    }
    var outcomes = new ArrayList<Outcome>(rows.size());
    for (var row : rows) {
      var key = row.rowKey();
      var outcome =
          !entry.range().contains(key) || entry.budget().isFull(key)
              ? Refusals.ENTRY_FULL
              : apply(table, row, entry);
      boolean skipped = outcome.equals(Refusals.ENTRY_FULL);
      if (skipped && outcomes.isEmpty()) {
        return outcome;
      }
      outcomes.add(skipped ? entry.moved() : outcome);
    }
    return new Outcome.Each(outcomes);
  }

  private Outcome apply(TableSchema table, StampedRow change, ApplyContext entry) {
    var before = entry.row(change.rowKey());
    if (!entry.budget().tryCharge(change.rowKey(), before == null ? 0 : before.size())) {
      return Refusals.ENTRY_FULL;
    }
    var current = stamps.stampOf(table, change.rowKey(), before);
    boolean expiresItem = change.item() == null && before != null && change.stamp().equals(current);
    var ignored = expiresItem ? null : whyIgnored(table, change.stamp(), current);
    if (ignored != null) {
      return ignored;
    }
    var mutation =
        Mutation.replicated(table, change.rowKey(), before, change.item(), change.stamp(), entry);
    // Admission cannot weigh the replaced items, so all copies count against the entry's limit.
    long bytes = (2L + table.indexes().size()) * (mutation.sizeBefore() + mutation.sizeAfter());
    if (!entry.budget().tryCharge(change.rowKey(), bytes)) {
      return Refusals.ENTRY_FULL;
    }
    var plan = core.mutations().commit(mutation, entry);
    return Objects.requireNonNullElseGet(
        plan.refusal(),
        () ->
            new Outcome.Applied(
                null,
                null,
                mutation.sizeBefore(),
                mutation.sizeAfter(),
                mutation.version(),
                plan.indexEffects()));
  }

  private @Nullable Outcome whyIgnored(TableSchema table, Stamp stamp, @Nullable Stamp current) {
    if (stamp.version() <= stamps.bounds(table.tableId()).floor() || stamp.equals(current)) {
      return DUPLICATE;
    }
    if (current == null || stamp.compareTo(current) > 0) {
      return null;
    }
    // The batches of one region can overtake each other, which is no conflict.
    return stamp.region().equals(current.region()) ? DUPLICATE : SUPERSEDED;
  }

  private Outcome raise(RaiseBounds raise, ApplyContext entry) {
    if (!raise.covered().equals(entry.range().keys().intersection(raise.covered()))) {
      return entry.moved();
    }
    if (table(raise) == null) {
      return OTHER_INCARNATION;
    }
    stamps.raiseBounds(
        new StoredBounds(raise.tableId(), raise.floor(), raise.minimumStamp(), raise.fence()),
        entry);
    return new Outcome.Done();
  }

  private Outcome remove(RemoveTombstones remove, ApplyContext entry) {
    var table = table(remove);
    if (table == null) {
      return OTHER_INCARNATION;
    }
    long floor = stamps.bounds(table.tableId()).floor();
    for (var key : remove.rowKeys()) {
      var tombstone =
          entry.range().contains(key) && Keyspace.isOf(table, key) ? stamps.tombstone(key) : null;
      if (tombstone != null && tombstone.isPassedBy(floor)) {
        stamps.removeTombstone(key, entry);
      }
    }
    return new Outcome.Done();
  }

  private @Nullable TableSchema table(ReplicaCommand command) {
    var table = core.tables().get(command.tableId());
    return StampFeature.hasIncarnation(table, command.incarnation()) ? table : null;
  }
}
