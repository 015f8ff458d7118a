package dev.stator.storage.globaltable;

import dev.stator.model.Bytes;
import dev.stator.model.global.Stamp;
import dev.stator.model.table.ReplicaIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.MergeFactsBuilder;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationPlan;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.PartitionFeature;
import dev.stator.storage.partition.Refusals;
import dev.stator.storage.partition.SplitHooks;
import dev.stator.storage.partition.environment.Initializer;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.table.TableRows;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives every write of a global table a stamp, and keeps a tombstone for every deletion.
 *
 * <p><b>A local write wins over what the region has seen.</b> Its stamp is greater than the key's
 * previous stamp, whatever the clocks do. It is also above the floor, which stands for the removed
 * tombstones. Stamps never advance the partition's clock, so a region with a fast clock cannot
 * disturb TTL, retries or backups elsewhere.
 *
 * <p><b>A write that changes nothing gets a stamp too.</b> Otherwise an earlier write in another
 * region, which has not arrived yet, would replace it.
 *
 * <p><b>An expiry deletes one write.</b> Its tombstone has the stamp of the expired item. An update
 * that extends the item's life in another region therefore wins, even if it arrives after the
 * expiry.
 *
 * <p><b>Rows belong to one incarnation.</b> They are deleted when the table's incarnation changes.
 * A partition can skip schema versions, and a merge can join two partitions with different ones.
 */
public final class StampFeature implements PartitionFeature {
  private PartitionCore core;
  private StampStore stamps;

  @Override
  public List<RowFamily> rowFamilies() {
    return List.of(StampRows.STAMP, StampRows.TOMBSTONE, StampRows.BOUNDS);
  }

  @Override
  @Initializer
  public void open(PartitionCore core, CommandTable commands) {
    this.core = core;
    stamps = new StampStore(core.store());
    new ReplicaApplier(core, stamps).register(commands);
    commands.atEntryEnd(_ -> stamps.endEntry());
    core.prefetchKeys().registerForItems(StampFeature::addPrefetchKeys);
    core.prefetchKeys().registerForCommands(ReplicaApplier::addPrefetchKeys);
  }

  /** Apply reads one of the two rows, depending on whether the item exists. */
  private static void addPrefetchKeys(TableSchema table, Bytes itemKey, Set<Bytes> keys) {
    if (table.replica() != null) {
      keys.add(Bytes.wrap(StampRows.STAMP.key(itemKey)));
      keys.add(Bytes.wrap(StampRows.TOMBSTONE.key(itemKey)));
    }
  }

  @Override
  public void onMutation(Mutation mutation, MutationPlan plan, ApplyContext entry) {
    var replica = mutation.table().replica();
    if (replica == null) {
      return;
    }
    if (!replica.acceptsWrites() && mutation.cause() == Mutation.Cause.CLIENT) {
      plan.refuse(Refusals.NO_SUCH_TABLE);
      return;
    }
    var previous = stamps.stampOf(mutation.table(), mutation.key(), mutation.before());
    var stamp =
        switch (mutation.cause()) {
          case CLIENT, TRANSACTION, LOAD, REFILL -> localStamp(mutation, replica, previous);
          case EXPIRY -> Objects.requireNonNull(previous);
          case REPLICATED -> Objects.requireNonNull(mutation.remoteStamp());
        };
    plan.stamp(stamp);
    plan.write(() -> stamps.write(mutation, previous, stamp, entry));
  }

  private Stamp localStamp(Mutation mutation, ReplicaIdentity replica, @Nullable Stamp previous) {
    var bounds = stamps.bounds(mutation.table().tableId());
    long above = Math.max(bounds.floor(), bounds.minimumStamp());
    if (previous != null) {
      above = Math.max(above, previous.version());
    }
    return new Stamp(Math.max(mutation.version(), above + 1), replica.region());
  }

  @Override
  public void onSchemaChange(
      @Nullable TableSchema before, @Nullable TableSchema after, ApplyContext entry) {
    if (before == null || before.replica() == null || haveSameIncarnation(before, after)) {
      return;
    }
    stamps.removeBounds(before.tableId(), entry);
    if (after != null) {
      // In a merge, the stored range still excludes the neighbour, whose rows may be current.
      stamps.clear(before, Objects.requireNonNull(core.store().range()).keys(), entry);
    }
  }

  /** Whether a schema is that of a global table's replica with this incarnation. */
  static boolean hasIncarnation(@Nullable TableSchema table, long incarnation) {
    var replica = table == null ? null : table.replica();
    return replica != null && replica.incarnation() == incarnation;
  }

  private static boolean haveSameIncarnation(TableSchema one, @Nullable TableSchema other) {
    var replica = one.replica();
    return replica != null && hasIncarnation(other, replica.incarnation());
  }

  @Override
  public void onTableDrop(int tableId, ApplyContext entry) {}

  @Override
  public SplitHooks splitHooks() {
    return SplitHooks.NONE;
  }

  @Override
  public MergeHooks mergeHooks() {
    return new MergeHooks() {
      @Override
      public void export(PartitionStore store, MergeFactsBuilder facts) {
        facts.stampBounds(
            StoredBounds.readAll(store).values().stream()
                .map(bounds -> Bytes.wrap(bounds.encode()))
                .toList());
        facts.addCopiedBytes(
            store.approximateBytes(StampRows.STAMP) + store.approximateBytes(StampRows.TOMBSTONE));
      }

      @Override
      public CopiedFacts forRefilledSurvivor(PartitionStore survivor, CopiedFacts facts) {
        return facts.withStampBounds(
            facts.stampBounds().stream()
                .map(each -> withoutFloorOfLostKeys(survivor, each))
                .toList());
      }

      @Override
      public void beforeTables(CopiedFacts facts, ApplyContext entry) {}

      @Override
      public void afterTables(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {
        merge(facts, neighbour, entry);
      }
    };
  }

  /** With its neighbour's floor, the survivor would ignore the copies of its older items. */
  private static Bytes withoutFloorOfLostKeys(PartitionStore survivor, Bytes encoded) {
    var bounds = StoredBounds.decode(encoded.toArray());
    return TableRows.schema(survivor, bounds.tableId()) == null
        ? encoded
        : Bytes.wrap(
            new StoredBounds(bounds.tableId(), 0, bounds.minimumStamp(), bounds.fence()).encode());
  }

  /** The facts omit a schema that equals the survivor's, or that the survivor does not need. */
  private void merge(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {
    var outdated = new HashSet<Integer>();
    for (var theirs : facts.tables()) {
      if (theirs.replica() != null
          && !haveSameIncarnation(theirs, core.tables().get(theirs.tableId()))) {
        outdated.add(theirs.tableId());
        stamps.clear(theirs, neighbour.keys(), entry);
      }
    }
    for (var encoded : facts.stampBounds()) {
      var bounds = StoredBounds.decode(encoded.toArray());
      if (!outdated.contains(bounds.tableId()) && core.tables().get(bounds.tableId()) != null) {
        stamps.raiseBounds(bounds, entry);
      }
    }
  }

  @Override
  public void close() {}
}
