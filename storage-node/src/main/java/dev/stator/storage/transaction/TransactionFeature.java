package dev.stator.storage.transaction;

import dev.stator.coordination.transaction.Recovery;
import dev.stator.model.Bytes;
import dev.stator.model.key.Keyspace;
import dev.stator.model.recovery.UnfinishedTransaction;
import dev.stator.model.table.TableSchema;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandSpec;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.LockUsage;
import dev.stator.storage.partition.MergeFactsBuilder;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.partition.Mutation;
import dev.stator.storage.partition.MutationPlan;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.partition.SplitHooks;
import dev.stator.storage.partition.environment.Initializer;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the locks of items and the ledger of tokens, and protects locked items from other writers.
 */
public final class TransactionFeature implements LockUsage {

  private final DeletionClock deletions = new DeletionClock();
  private final LongAdder conflicts = new LongAdder();
  private volatile LockTable locks;
  private volatile Ledger ledger;

  @Override
  public List<RowFamily> rowFamilies() {
    return List.of(TransactionRows.LOCK, TransactionRows.LEDGER, TransactionRows.INCOMPLETE);
  }

  @Override
  @Initializer
  public void open(PartitionCore core, CommandTable commands) {
    locks = new LockTable(core.store());
    ledger = new Ledger(core.store());
    var range = core.store().range();
    if (range != null) {
      load(range, core.store().position().clock());
    }
    core.closedVersions()
        .add(tableId ->
            locks.versionMin(key -> core.tables().ownerId(Keyspace.sliceId(key)) == tableId));
    var participant = new Participant(core, locks, conflicts);
    commands.add(
        CommandSpec.of(TransactionCommand.Prepare.class, participant::prepare)
            .readingRows(prepare -> prepare.writes().stream().map(ItemWrite::rowKey).toList()));
    commands.add(
        CommandSpec.of(
                TransactionCommand.Finish.class,
                (_, finish, entry) -> participant.finish(finish, entry))
            .readingRows(finish -> finish.locks().stream().map(LockRef::rowKey).toList()));
    commands.add(
        CommandSpec.of(
            TransactionCommand.Decide.class, (_, decide, entry) -> ledger.decide(decide, entry)));
    commands.add(
        CommandSpec.of(
            TransactionCommand.Complete.class,
            (_, complete, entry) -> ledger.complete(complete.id(), entry)));
    commands.add(
        CommandSpec.of(
            TransactionCommand.ExpireLedger.class,
            (_, expire, entry) -> ledger.expire(expire.ledgerKeys(), entry)));
    commands.add(
        CommandSpec.of(
                TransactionCommand.Execute.class,
                new ExecuteApplier(participant, core.mutations(), ledger)::apply)
            .readingRows(execute -> execute.writes().stream().map(ItemWrite::rowKey).toList()));
    commands.add(
        CommandSpec.of(
            TransactionCommand.Claim.class, (_, claim, entry) -> ledger.claim(claim, entry)));
    commands.add(
        CommandSpec.of(
            TransactionCommand.Release.class,
            (_, release, entry) -> ledger.release(release.id(), entry)));
    core.prefetchKeys().registerForCommands(this::addPrefetchKeys);
    commands.intercept(LogCommand.WriteItem.class, this::rejectIfLocked);
    commands.atEntryEnd(_ -> {
      locks.endEntry();
      ledger.endEntry();
    });
  }

  @Override
  public void onMutation(Mutation mutation, MutationPlan plan, ApplyContext entry) {
    boolean waitsForLock =
        mutation.cause() == Mutation.Cause.EXPIRY || mutation.cause() == Mutation.Cause.REPLICATED;
    if (waitsForLock && locks.holder(mutation.key()) != null) {
      plan.refuse(Participant.CONFLICT);
    } else if (mutation.after() == null && mutation.before() != null) {
      plan.write(() -> deletions.deleted(mutation.key(), mutation.version()));
    }
  }

  @Override
  public void onSchemaChange(
      @Nullable TableSchema before, @Nullable TableSchema after, ApplyContext entry) {}

  @Override
  public void onTableDrop(int tableId, ApplyContext entry) {
    deletions.raiseAll(entry.clock());
  }

  @Override
  public SplitHooks splitHooks() {
    return new SplitHooks() {
      @Override
      public void onSplit(Bytes at, ApplyContext entry) {
        locks.forgetFrom(at);
        ledger.forgetFrom(at);
      }

      @Override
      public void onChildBootstrap(PartitionStore base, StoredChild child, StoreBatch batch) {}

      @Override
      public void onSplitDone() {}
    };
  }

  @Override
  public MergeHooks mergeHooks() {
    return new MergeHooks() {
      @Override
      public void export(PartitionStore store, MergeFactsBuilder facts) {
        facts.addCopiedBytes(store.approximateBytes(TransactionRows.LEDGER));
      }

      @Override
      public void beforeTables(CopiedFacts facts, ApplyContext entry) {}

      @Override
      public void afterTables(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {
        load(neighbour, entry.clock());
      }
    };
  }

  @Override
  public void close() {}

  @Override
  public long lockBytes() {
    var current = locks;
    return current == null ? 0 : current.memoryBytes(); // null until the replica has a store
  }

  private void load(StoredRange range, long clock) {
    locks.load(range.keys());
    ledger.load(range.keys());
    deletions.raiseAll(clock);
  }

  private void addPrefetchKeys(LogCommand command, Set<Bytes> keys) {
    if (!(command.body() instanceof TransactionCommand body)) {
      return;
    }
    switch (body) {
      case TransactionCommand.Prepare prepare ->
          prepare.writes().forEach(write -> locks.addPrefetchKey(write.rowKey(), keys));
      case TransactionCommand.Finish finish ->
          finish.locks().forEach(lock -> locks.addPrefetchKey(lock.rowKey(), keys));
      case TransactionCommand.Decide decide -> ledger.addPrefetchKey(decide.id().ledgerKey(), keys);
      case TransactionCommand.Complete complete ->
          ledger.addPrefetchKey(complete.id().ledgerKey(), keys);
      case TransactionCommand.Execute execute ->
          ledger.addPrefetchKey(execute.id().ledgerKey(), keys);
      case TransactionCommand.Release release ->
          ledger.addPrefetchKey(release.id().ledgerKey(), keys);
      case TransactionCommand.Claim claim -> ledger.addPrefetchKey(claim.ledgerKey(), keys);
      case TransactionCommand.ExpireLedger expire ->
          expire.ledgerKeys().forEach(key -> ledger.addPrefetchKey(key, keys));
    }
  }

  private Outcome rejectIfLocked(
      LogCommand command, LogCommand.WriteItem body, ApplyContext entry, CommandTable.Chain next) {
    if (locks.holder(body.write().rowKey()) == null) {
      return next.apply(command, entry);
    }
    conflicts.increment();
    return Participant.CONFLICT;
  }

  public static TransactionFeature of(PartitionStateMachine state) {
    return state.features().get(TransactionFeature.class);
  }

  /**
   * Returns the attempts that have locks here, or that have committed here and are not complete, in
   * a fixed order. Any thread.
   */
  public List<Recovery.OpenTransaction> openTransactions() {
    var open =
        new TreeMap<TransactionId, Recovery.OpenTransaction>(
            Comparator.comparing((TransactionId id) -> id.ledgerKey())
                .thenComparingLong(TransactionId::attempt));
    new TreeMap<>(locks.all())
        .forEach((key, holder) ->
            open.computeIfAbsent(
                    holder.id(),
                    id ->
                        new Recovery.OpenTransaction(
                            id, holder.notAfterMillis(), new ArrayList<>()))
                .lockedKeys()
                .add(key));
    ledger
        .incomplete()
        .forEach(id -> open.putIfAbsent(id, new Recovery.OpenTransaction(id, 0, List.of())));
    return List.copyOf(open.values());
  }

  /**
   * Like {@link #openTransactions}, with the items of those that have committed. Reads the disk.
   */
  public static List<UnfinishedTransaction> unfinished(PartitionStateMachine state) {
    var unfinished = new ArrayList<UnfinishedTransaction>();
    for (var open : of(state).openTransactions()) {
      var id = open.id();
      var range = state.range();
      var row =
          range != null && range.contains(id.ledgerKey())
              ? state.store().get(TransactionRows.LEDGER.key(id.ledgerKey()), LedgerRow::decode)
              : null;
      var commit = row == null ? null : row.commit();
      var keys = new ArrayList<>(open.lockedKeys());
      boolean committed = false;
      if (commit != null && commit.attempt() == id.attempt()) {
        committed = true;
        commit.locks().forEach(lock -> keys.add(lock.rowKey()));
      }
      unfinished.add(new UnfinishedTransaction(id, committed, keys));
    }
    return unfinished;
  }

  /** Returns how many writes have met a lock since the replica was opened. Any thread. */
  long conflicts() {
    return conflicts.sum();
  }

  /** Any thread. */
  Collection<LockTable.Holder> lockHolders() {
    return locks.all().values();
  }

  DeletionClock deletions() {
    return deletions;
  }
}
