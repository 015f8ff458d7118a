package dev.stator.chaos.sim.transaction;

import dev.stator.chaos.planted.ForwardingFeature;
import dev.stator.coordination.transaction.ReadValidation;
import dev.stator.coordination.transaction.Recovery;
import dev.stator.coordination.transaction.Step;
import dev.stator.coordination.transaction.StepFunction;
import dev.stator.model.Bytes;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.Observation;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.Features;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.PartitionFeature;
import dev.stator.storage.partition.SplitHooks;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import dev.stator.storage.transaction.StoredLock;
import dev.stator.storage.transaction.TransactionRows;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Planted bugs that the checkers must find. Each decorates the transaction feature or changes what
 * a step function is given.
 */
enum TransactionBug {
  NONE,

  /** Recovery discards the locks of an attempt that has committed. */
  PARTIAL_COMMIT,

  /** The child of a split starts without locks. */
  LOCK_LOST_IN_SPLIT,

  /** A merge does not copy locks. */
  LOCK_LOST_IN_MERGE,

  /**
   * Finish ignores the lock's version, so it also commits the lock of a delayed duplicate prepare.
   */
  DUPLICATE_PREPARE_APPLIED,

  /** A condition check does not lock its item. */
  CHECK_WITHOUT_LOCK,

  /** A read transaction ignores its second round. */
  READ_NOT_VALIDATED,

  /** Each attempt has its own ledger row. */
  TOKEN_IGNORED,

  /** An Execute that is cancelled still applies the writes that had no objection. */
  PARTIAL_EXECUTE,

  /** A delayed duplicate of an aborted Execute is evaluated again. */
  ABORTED_EXECUTE_REPEATED,

  /** The ledger grants a claim without storing it. */
  CLAIM_NOT_STORED,

  /** An attempt that meets a claim only reads the claimant's decision, and does not abort it. */
  CLAIMANT_NOT_ABORTED,

  /** The claim of an attempt that has committed is released. */
  COMMITTED_CLAIM_RELEASED,

  /** A two-phase commit is granted although the token is claimed. */
  CLAIM_IGNORED_BY_COMMIT,

  /** Two-phase commit always decides in the token's row, as it does before cluster version 5. */
  DECISION_IN_TOKEN_ROW,

  /** The child of a split starts without ledger rows. */
  LEDGER_LOST_IN_SPLIT,

  /** A read of one partition accepts locked items, and items that changed during its one round. */
  ONE_ROUND_READ_NOT_VALIDATED;

  Features features() {
    return switch (this) {
      case LOCK_LOST_IN_SPLIT -> childWithout(TransactionRows.LOCK);
      case LEDGER_LOST_IN_SPLIT -> childWithout(TransactionRows.LEDGER, TransactionRows.INCOMPLETE);
      case LOCK_LOST_IN_MERGE ->
          intercepting((_, commands) ->
              commands.intercept(
                  LogCommand.MergeRows.class,
                  (_, rows, entry, next) -> next.apply(LogCommand.of(withoutLocks(rows)), entry)));
      case DUPLICATE_PREPARE_APPLIED ->
          intercepting((core, commands) ->
              commands.intercept(
                  TransactionCommand.Finish.class,
                  (_, finish, entry, next) ->
                      next.apply(
                          LogCommand.of(
                              new TransactionCommand.Finish(
                                  finish.id(),
                                  finish.locks().stream()
                                      .map(lock -> withStoredVersion(lock, core))
                                      .toList())),
                          entry)));
      case CHECK_WITHOUT_LOCK ->
          intercepting((core, commands) ->
              commands.intercept(
                  TransactionCommand.Prepare.class,
                  (command, prepare, entry, next) -> {
                    var write = prepare.writes().getFirst();
                    return prepare.writes().size() == 1
                            && write.operation() instanceof ItemWrite.Operation.Check
                            && entry.range().contains(write.rowKey())
                        ? new Outcome.Each(List.of(core.itemWrites().apply(write, entry)))
                        : next.apply(command, entry);
                  }));
      case PARTIAL_EXECUTE -> intercepting(ExecuteBugs::partialExecute);
      case ABORTED_EXECUTE_REPEATED -> intercepting(ExecuteBugs::abortedExecuteRepeated);
      case CLAIM_NOT_STORED -> intercepting(ExecuteBugs::claimNotStored);
      case CLAIMANT_NOT_ABORTED -> intercepting(ExecuteBugs::claimantNotAborted);
      case COMMITTED_CLAIM_RELEASED -> intercepting(ExecuteBugs::committedClaimReleased);
      case CLAIM_IGNORED_BY_COMMIT -> intercepting(ExecuteBugs::claimIgnoredByCommit);
      case NONE,
          PARTIAL_COMMIT,
          DECISION_IN_TOKEN_ROW,
          READ_NOT_VALIDATED,
          TOKEN_IGNORED,
          ONE_ROUND_READ_NOT_VALIDATED ->
          Features.STANDARD;
    };
  }

  StepFunction<Boolean> recovery(Recovery real) {
    return this == PARTIAL_COMMIT ? new RecoveryThatAlwaysAborts(real) : real;
  }

  List<Observation> secondRound(List<Observation> first, List<Observation> second) {
    return this == READ_NOT_VALIDATED ? first : second;
  }

  boolean isSnapshotOfOnePartition(List<Observation> round) {
    return this == ONE_ROUND_READ_NOT_VALIDATED || ReadValidation.isSnapshotOfOnePartition(round);
  }

  private static Features childWithout(RowFamily... families) {
    return ForwardingFeature.decorate(
        Features.STANDARD, "transaction", real -> new ChildWithoutRows(real, List.of(families)));
  }

  String token(String token, long attempt) {
    return this == TOKEN_IGNORED ? token + attempt : token;
  }

  private static Features intercepting(BiConsumer<PartitionCore, CommandTable> register) {
    return ForwardingFeature.decorate(
        Features.STANDARD, "transaction", ForwardingFeature.intercepting(register));
  }

  private static LogCommand.MergeRows withoutLocks(LogCommand.MergeRows rows) {
    var part = rows.part();
    var kept =
        part.rows().stream()
            .filter(row -> !TransactionRows.LOCK.owns(row.key().toArray()))
            .toList();
    return new LogCommand.MergeRows(
        rows.jobId(),
        rows.n(),
        new LogCommand.CopiedPart(part.start(), part.end(), part.digest(), kept));
  }

  private static LockRef withStoredVersion(LockRef lock, PartitionCore core) {
    var stored = core.store().get(TransactionRows.LOCK.key(lock.rowKey()), StoredLock::decode);
    return stored == null || lock.version() == 0
        ? lock
        : new LockRef(lock.rowKey(), stored.version());
  }

  private record RecoveryThatAlwaysAborts(Recovery real) implements StepFunction<Boolean> {
    @Override
    public Step<Boolean> start() {
      return real.start();
    }

    @Override
    public Step<Boolean> next(List<? extends @Nullable Outcome> outcomes) {
      return outcomes.getFirst() instanceof Outcome.Decided
          ? real.next(List.of(new Outcome.Decided(null)))
          : real.next(outcomes);
    }
  }

  private static final class ChildWithoutRows extends ForwardingFeature {
    private final List<RowFamily> families;

    ChildWithoutRows(PartitionFeature real, List<RowFamily> families) {
      super(real);
      this.families = families;
    }

    @Override
    public SplitHooks splitHooks() {
      var real = super.splitHooks();
      return new SplitHooks() {
        @Override
        public void onSplit(Bytes at, ApplyContext entry) {
          real.onSplit(at, entry);
        }

        @Override
        public void onChildBootstrap(PartitionStore base, StoredChild child, StoreBatch batch) {
          real.onChildBootstrap(base, child, batch);
          families.forEach(family -> batch.deleteRange(family, family.key(), family.end()));
        }

        @Override
        public void onSplitDone() {
          real.onSplitDone();
        }
      };
    }
  }
}
